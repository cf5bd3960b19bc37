package appliance

import (
	_ "embed"
	"net/http"
)

// document describes the API in OpenAPI 3.1. A test makes it out of routes and the types, and fails where it is not what the file says.
//
//go:embed openapi.json
var document []byte

func showDocument(r *request) (any, error) {
	r.w.Header().Set("Content-Type", "application/json; charset=utf-8")
	_, _ = r.w.Write(document) // the browser is gone
	return answered, nil
}

// description is what the document says of a route. Request and answer are values of the bodies' types; nil for none.
type description struct {
	name, summary   string
	request, answer any
}

// media is an answer that is no JSON: its media type, and what it is.
type media struct{ kind, of string }

// redirect is the answer that sends the browser elsewhere.
var redirect = media{"text/html", "The browser is sent on."}

// accesses are what the document says of who may call a route.
var accesses = map[access]string{
	signedIn:        "Needs a session.",
	seesCluster:     "Needs a session and VM.Audit on the pool of the cluster; without it the cluster is not found.",
	administers:     "Needs a session and Sys.Modify on the workload pool.",
	readsRepository: "Needs a session and VM.Audit on the workload pool.",
}

// statuses are the errors that a route may answer with.
func (r route) statuses() []int {
	var list []int
	if r.access != anyone {
		list = append(list, http.StatusUnauthorized)
	}
	if r.method != http.MethodGet || r.access == administers || r.access == readsRepository {
		list = append(list, http.StatusForbidden)
	}
	if r.access == seesCluster || r.path == "/api/changes/{commit}" {
		list = append(list, http.StatusNotFound)
	}
	if r.access == seesCluster && r.method == http.MethodPost {
		list = append(list, http.StatusConflict, http.StatusUnprocessableEntity)
	}
	return list
}
