package build

import "slices"

// Binary is a child's program.
type Binary struct {
	// Name is the file's.
	Name string
	// Module is the folder of the module it is built from, relative to the checkout.
	Module string
	// Package is the main package.
	Package string
	// Flags and Env are go build's. They are the same for all that is built from the same packages, so that the compiler's
	// cache is shared.
	Flags, Env []string
	// LDFlags are the linker's.
	LDFlags string
	// Hint says what a person waits for while it is built.
	Hint string
}

// The names of the binaries.
const (
	ControlPlane     = "controlplane"
	CAPICore         = "capi-core"
	CAPIBootstrap    = "capi-bootstrap-kubeadm"
	CAPIControlPlane = "capi-control-plane-kubeadm"
	HelmAddon        = "capi-addon-helm"
	IPAM             = "capi-ipam-in-cluster"
	Guests           = "guests"
	Kubehenge        = "kubehenge"
)

// The versions the modules below are pinned to; their tests compare them with go.mod.
const (
	KubernetesVersion = "v1.36.3"
	CAPIVersion       = "v1.14.2"
)

const (
	controlPlaneModule = "lab/controlplane"
	capiModule         = "lab/providers/capi"
	ipamModule         = "lab/providers/ipam"
	rootModule         = "."
)

// All programs are built as the Makefile builds kubehenge, so that each package is compiled once. Leaving out debugging
// information and collecting the compiler's garbage less often both shorten the first build.
var (
	sharedFlags = []string{"-trimpath", "-gcflags=all=-dwarf=false"}
	sharedEnv   = []string{"CGO_ENABLED=0", "GOGC=400"}
)

// unoptimised are sharedFlags that compile some packages faster: those that no other program shares and that do little work.
func unoptimised(prefixes ...string) []string {
	flags := slices.Clone(sharedFlags)
	for _, prefix := range prefixes {
		flags = append(flags, "-gcflags="+prefix+"/...=-dwarf=false -N -l")
	}
	return flags
}

const childLDFlags = "-s -w"

// binaries are all children's programs, in the order in which they are built, two at a time. The first two share the least.
var binaries = []Binary{
	{
		Name: ControlPlane, Module: controlPlaneModule, Package: ".", Env: sharedEnv,
		Flags: unoptimised("k8s.io/kubernetes/cmd", "k8s.io/kubernetes/pkg/controller", "k8s.io/kubernetes/pkg/generated",
			"k8s.io/kubernetes/pkg/scheduler", "k8s.io/kubernetes/pkg/volume", "k8s.io/dynamic-resource-allocation"),
		LDFlags: childLDFlags + versionFlags("k8s.io/component-base/version", KubernetesVersion, "1", "36"),
		Hint:    "etcd, kube-apiserver, kube-controller-manager and kube-scheduler; about 6 minutes on two cores the first time",
	},
	{
		Name: IPAM, Module: ipamModule, Package: "sigs.k8s.io/cluster-api-ipam-provider-in-cluster",
		Flags: unoptimised("k8s.io", "sigs.k8s.io", "github.com/google/cel-go"), // it needs older versions of these
		Env:   sharedEnv, LDFlags: childLDFlags, Hint: "its in-cluster IPAM provider; about 4 minutes the first time, beside the others",
	},
	{
		Name: CAPICore, Module: capiModule, Package: "sigs.k8s.io/cluster-api/core",
		Flags: sharedFlags, Env: sharedEnv, LDFlags: capiFlags, Hint: "Cluster API",
	},
	{
		Name: CAPIBootstrap, Module: capiModule, Package: "sigs.k8s.io/cluster-api/bootstrap/kubeadm",
		Flags: sharedFlags, Env: sharedEnv, LDFlags: capiFlags, Hint: "its kubeadm bootstrap provider",
	},
	{
		Name: CAPIControlPlane, Module: capiModule, Package: "sigs.k8s.io/cluster-api/controlplane/kubeadm",
		Flags: sharedFlags, Env: sharedEnv, LDFlags: capiFlags, Hint: "its kubeadm control plane provider",
	},
	{
		Name: HelmAddon, Module: capiModule, Package: "sigs.k8s.io/cluster-api-addon-provider-helm",
		Flags: unoptimised("helm.sh", "oras.land"), Env: sharedEnv, LDFlags: childLDFlags, Hint: "its Helm add-on provider",
	},
	{
		Name: Guests, Module: "lab/guests", Package: ".",
		Flags: sharedFlags, Env: sharedEnv, LDFlags: childLDFlags, Hint: "what runs inside the simulated VMs",
	},
	{Name: Kubehenge, Module: rootModule, Package: ".", Flags: sharedFlags, Env: sharedEnv, LDFlags: childLDFlags, Hint: "kubehenge itself"},
}

var capiFlags = childLDFlags + versionFlags("sigs.k8s.io/cluster-api/version", CAPIVersion, "1", "14")

// versionFlags make a binary report its version. The date is fixed so that the same source gives the same bytes.
func versionFlags(pkg, version, major, minor string) string {
	set := func(key, value string) string { return " -X " + pkg + "." + key + "=" + value }
	return set("gitVersion", version) + set("gitMajor", major) + set("gitMinor", minor) +
		set("gitTreeState", "clean") + set("gitCommit", "unknown") + set("buildDate", "1970-01-01T00:00:00Z")
}

// Provider is a Cluster API provider's set of manifests.
type Provider struct {
	// Name is the file's, without extension: the binary that goes with it.
	Name string
	// Module is the folder of the module that pins it, relative to the checkout.
	Module string
	// Path is the Go module the manifests are in, Config the kustomization's folder in it.
	Path, Config string
}

var providers = []Provider{
	{CAPICore, capiModule, "sigs.k8s.io/cluster-api", "core/config/default"},
	{CAPIBootstrap, capiModule, "sigs.k8s.io/cluster-api", "bootstrap/kubeadm/config/default"},
	{CAPIControlPlane, capiModule, "sigs.k8s.io/cluster-api", "controlplane/kubeadm/config/default"},
	{HelmAddon, capiModule, "sigs.k8s.io/cluster-api-addon-provider-helm", "config/default"},
	{IPAM, ipamModule, "sigs.k8s.io/cluster-api-ipam-provider-in-cluster", "config/default"},
}
