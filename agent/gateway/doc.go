// Package gateway stands between the provider (capmox) and Proxmox VE, as the address that the provider is given.
//
// The provider remembers a VM by its VMID alone, and stops and deletes whatever has that VMID. A VMID is no proof: a
// clone that failed leaves it free, and the next VM that anybody makes may get it. So the gateway lets a call that
// changes a VM pass only if the VM provably is the machine's (machines.VM.Owns), and otherwise answers as Proxmox VE
// does for a VM that does not exist. The provider then lets the machine go and the stranger's VM alone.
//
// It passes the provider's own token on, so that privileges stay as they are, and it has no store of its own: every replica
// of the agent can answer. While none runs, the provider waits and tries again.
//
//	server.go    where it listens
//	gateway.go   the way of a call
//	call.go      what a call is about
//	rules.go     the rules, in order
//	owner.go     whose VM it is
//	clone.go     one VM a machine
//	medium.go    boot media
//	cause.go     why a task failed
//	refused.go   missing privileges, recorded at the machine
//	upstream.go  asking Proxmox VE
//	answer.go    answers, and how they are translated for the provider
package gateway
