package appliance

import (
	"net/http"

	"kubehenge.dev/appliance/commit"
	"kubehenge.dev/appliance/view/capacity"
	"kubehenge.dev/appliance/view/change"
	"kubehenge.dev/appliance/view/cluster"
	"kubehenge.dev/appliance/view/fleet"
	"kubehenge.dev/appliance/wire"
)

// access is who may call a route at all.
type access int

const (
	// anyone needs no session.
	anyone access = iota
	// signedIn needs a session.
	signedIn
	// seesCluster needs a session and VM.Audit on the pool of the cluster in the path; without it the cluster is not found.
	seesCluster
	// administers needs a session and Sys.Modify on the workload pool.
	administers
	// readsRepository needs a session and VM.Audit on the workload pool.
	readsRepository
)

// route is one line of the API. What changes something (every method but GET) needs the session's CSRF token too. Privileges that depend on the change
// itself are asked for by appliance/commit, with the rules of render/permission; they are named here for the reader.
type route struct {
	method, path string
	access       access
	privileges   string
	handle       func(*request) (any, error)
	doc          description
}

// routes are the whole API. Their order decides which of two types with the same name keeps it in the document.
var routes = []route{
	{http.MethodGet, "/api/openapi.json", anyone, "", showDocument,
		description{"getDocument", "This document.", nil, media{"application/json", "The document."}}},

	{http.MethodGet, "/api/realms", anyone, "", listRealms,
		description{"listRealms", "The realms that people may sign in to.", nil, wire.Realms{}}},
	{http.MethodPost, "/api/session", anyone, "", signIn,
		description{"signIn", "Sign in. Where a second factor is wanted, the answer is 401 with factors, and the request is made again with one.", wire.SignIn{}, wire.Session{}}},
	{http.MethodGet, "/api/session", signedIn, "", showSession,
		description{"getSession", "Who is signed in.", nil, wire.Session{}}},
	{http.MethodDelete, "/api/session", signedIn, "", signOut,
		description{"signOut", "Sign out.", nil, nil}},
	{http.MethodGet, "/api/openid/{realm}", anyone, "", beginOpenID,
		description{"beginOpenID", "Send the browser to the provider of an OpenID realm.", nil, redirect}},
	{http.MethodGet, "/api/openid/callback", anyone, "", finishOpenID,
		description{"finishOpenID", "Where providers send browsers back to.", nil, redirect}},

	{http.MethodGet, "/api/fleet", signedIn, "VM.Audit on each cluster's pool, for what is said of it", showFleet,
		description{"getFleet", "What there is to choose from, how full networks are, and how far the agent is.", nil, fleet.Fleet{}}},
	{http.MethodGet, "/api/capacity", signedIn, "what Proxmox VE shows the person", showCapacity,
		description{"getCapacity", "Nodes and storages as Proxmox VE shows them to the person, networks, and what the clusters of each namespace take.", nil, capacity.Capacity{}}},
	{http.MethodGet, "/api/tasks", signedIn, "what Proxmox VE shows the person", listTasks,
		description{"listTasks", "Proxmox VE's tasks that the person may see, the newest first.", nil, wire.Tasks{}}},
	{http.MethodGet, "/api/clusters", signedIn, "VM.Audit on each cluster's pool", listClusters,
		description{"listClusters", "The clusters that the person may see.", nil, wire.Clusters{}}},
	{http.MethodPost, "/api/clusters", signedIn, "VM.Allocate on the workload pool, Datastore.AllocateSpace, SDN.Use", createCluster,
		description{"createCluster", "Create a cluster. An endpoint and ranges that are left out are chosen.", wire.NewCluster{}, commit.Result{}}},
	{http.MethodPost, "/api/clusters/preview", signedIn, "", previewCluster,
		description{"previewCluster", "What creating a cluster would commit.", wire.NewCluster{}, wire.Preview{}}},
	{http.MethodGet, "/api/clusters/{namespace}/{name}", seesCluster, "", showCluster,
		description{"getCluster", "All that is shown of one cluster.", nil, wire.Cluster{}}},
	{http.MethodGet, "/api/clusters/{namespace}/{name}/volumes", seesCluster, "what Proxmox VE shows the person", listVolumes,
		description{"listVolumes", "The volumes of a cluster, which are deleted with it, as Proxmox VE shows them to the person, and why there may be more.", nil, cluster.Volumes{}}},
	{http.MethodPost, "/api/clusters/{namespace}/{name}/change", seesCluster, "VM.Allocate on the cluster's pool", changeCluster,
		description{"changeCluster", "Set fields of a cluster's claim.", wire.Change{}, commit.Result{}}},
	{http.MethodPost, "/api/clusters/{namespace}/{name}/scale", seesCluster, "VM.Allocate on the cluster's pool", scaleCluster,
		description{"scaleCluster", "Change the number of nodes of the control plane or of a worker pool.", wire.Scale{}, commit.Result{}}},
	{http.MethodPost, "/api/clusters/{namespace}/{name}/upgrade", seesCluster, "VM.Allocate on the cluster's pool", upgradeCluster,
		description{"upgradeCluster", "Upgrade the Kubernetes version.", wire.Upgrade{}, commit.Result{}}},
	{http.MethodPost, "/api/clusters/{namespace}/{name}/plan", seesCluster, "", planChange,
		description{"planChange", "What a change of a cluster would do, without making it.", wire.Fields{}, wire.Plan{}}},
	{http.MethodPost, "/api/clusters/{namespace}/{name}/delete", seesCluster, "VM.Allocate on the cluster's pool", deleteCluster,
		description{"deleteCluster", "Delete a cluster.", wire.Delete{}, commit.Result{}}},
	{http.MethodPost, "/api/clusters/{namespace}/{name}/remove", seesCluster, "VM.Allocate on the cluster's pool, or where that was", removeCluster,
		description{"removeCluster", "Remove the directory of a deleted cluster from the repository. Refused while anything of the cluster is left.", wire.Delete{}, commit.Result{}}},
	{http.MethodPost, "/api/clusters/{namespace}/{name}/undo", seesCluster, "VM.Allocate on the pool of every cluster that the commit changed", undoCommit,
		description{"undoCommit", "Undo a commit.", wire.Undo{}, commit.Result{}}},

	{http.MethodPost, "/api/clusters/{namespace}/{name}/kubeconfig", seesCluster, "Sys.Modify on the cluster's pool", downloadKubeconfig,
		description{"getKubeconfig", "The administrator's kubeconfig of a cluster. It is recorded who got it.", wire.Nothing{}, media{"application/yaml", "The kubeconfig."}}},

	{http.MethodGet, "/api/events", signedIn, "", streamEvents,
		description{"streamEvents", "What changed, as it changes, until the session ends.", nil, media{"text/event-stream", "Events named changed; their data says what to ask for again."}}},

	{http.MethodGet, "/api/clusters/{namespace}/{name}/changes", seesCluster, "", listClusterChanges,
		description{"listClusterChanges", "The commits that touched a cluster, the newest first.", nil, change.List{}}},
	{http.MethodGet, "/api/changes", signedIn, "VM.Audit on the pool of a cluster that the commit touched", listChanges,
		description{"listChanges", "The commits that touched something that the person may see, the newest first.", nil, change.List{}}},
	{http.MethodGet, "/api/changes/{commit}", signedIn, "VM.Audit on the pool of a cluster that the commit touched", showChange,
		description{"getChange", "One commit, with the diff of the files that the person may see.", nil, change.Change{}}},
	{http.MethodGet, "/api/repository", readsRepository, "", showRepository,
		description{"getRepository", "The address and status of the repository.", nil, change.Repository{}}},

	{http.MethodGet, "/api/audit", administers, "", showAudit,
		description{"listEvents", "Who changed what and got which secret, the newest first.", nil, wire.Events{}}},
}
