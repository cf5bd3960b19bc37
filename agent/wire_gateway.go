package agent

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/spf13/pflag"

	"kubehenge.dev/agent/gateway"
	"kubehenge.dev/agent/machines"
	"kubehenge.dev/proxmox"
)

// GatewayOptions say where the provider reaches Proxmox VE through the agent.
type GatewayOptions struct {
	// Listen is the address of the provider gateway; empty serves none.
	Listen string
	// CertDir holds tls.crt and tls.key, and in ca.crt who vouches for them.
	CertDir string
}

func (o *GatewayOptions) flags(f *pflag.FlagSet) {
	f.StringVar(&o.Listen, "gateway-listen", "", "address at which the provider (capmox) reaches Proxmox VE through the agent, such as :9445 (default: none)")
	f.StringVar(&o.CertDir, "gateway-cert-dir", "", "directory with the gateway's tls.crt, tls.key and ca.crt; reloaded on change (default: --hooks-cert-dir)")
}

func (o *Options) checkGateway() error {
	if o.Gateway.CertDir == "" {
		o.Gateway.CertDir = o.Hooks.CertDir
	}
	if o.Gateway.Listen != "" && o.Gateway.CertDir == "" {
		return errors.New("--gateway-listen needs --gateway-cert-dir or --hooks-cert-dir")
	}
	return nil
}

// addGateway serves the provider on every replica.
func (p *parts) addGateway(context.Context) error {
	o := p.options
	if o.Gateway.Listen == "" {
		return nil
	}
	url, transport, err := proxmox.Wire(o.ProxmoxURL, p.proxmoxCA)
	if err != nil {
		return err
	}
	server := &gateway.Server{Listen: o.Gateway.Listen, CertDir: o.Gateway.CertDir, Handler: &gateway.Gateway{
		URL: url, Transport: transport, Guests: p.proxmox.Machines().List, Clock: p.clock, Log: p.manager.GetLogger().WithName("gateway"),
		Machines: machines.RecordsFrom(p.manager.GetClient()), Live: machines.RecordsFrom(p.manager.GetAPIReader()), Writer: p.manager.GetClient(),
	}}
	if err := p.manager.AddReadyzCheck("gateway", server.Started); err != nil {
		return err
	}
	if err := p.manager.Add(server); err != nil {
		return err
	}
	return p.manager.Add(&gateway.Publisher{Client: p.manager.GetClient(), CAFile: filepath.Join(o.Gateway.CertDir, "ca.crt"), Clock: p.clock})
}
