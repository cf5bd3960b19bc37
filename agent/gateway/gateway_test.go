package gateway

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	testclock "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"kubehenge.dev/agent/machines"
	"kubehenge.dev/proxmox"
)

const (
	ours   = "6b1f6d0a-0000-4000-8000-000000000001"
	theirs = "6b1f6d0a-0000-4000-8000-000000000002"
	pool   = "kubehenge/team-a.shop"
)

// fixed is a Proxmox VE with fixed answers, by method and path. It keeps what else was asked of it.
type fixed struct {
	answers map[string]string // "200 OK" or "500 VM is locked (backup)", a line break, and the body
	asked   []string
}

// RoundTrip answers a call; one that has no answer succeeds.
func (f *fixed) RoundTrip(r *http.Request) (*http.Response, error) {
	call := r.Method + " " + strings.TrimPrefix(r.URL.RequestURI(), apiPrefix)
	f.asked = append(f.asked, call)
	if r.Body != nil {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return nil, err
		}
		f.asked[len(f.asked)-1] += strings.Repeat(" "+string(body), min(len(body), 1))
	}
	said, found := f.answers[call]
	if !found {
		said = "200 OK\n" + `{"data":"UPID:pve1:1:1:1:task:1:a@pve:"}`
	}
	status, body, _ := strings.Cut(said, "\n")
	code := 0
	if _, err := fmt.Sscan(status, &code); err != nil {
		return nil, err
	}
	return &http.Response{Status: status, StatusCode: code, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(body))}, nil
}

func (f *fixed) changed() string {
	for _, call := range f.asked {
		if !strings.HasPrefix(call, "GET ") {
			return call
		}
	}
	return ""
}

func config(name, uuid string) string {
	return fmt.Sprintf("200 OK\n"+`{"data":{"name":%q,"smbios1":"uuid=%s"}}`, name, uuid)
}

func records(list ...machines.Record) machines.Records {
	return func(context.Context, ...client.ListOption) ([]machines.Record, error) { return list, nil }
}

func machine(id int, change ...func(*machines.Record)) machines.Record {
	m := machines.Record{Namespace: "team-a", VM: machines.VM{Name: "shop-1", UID: "1", ID: id, Pool: pool, ProviderID: "proxmox://" + ours}}
	for _, c := range change {
		c(&m)
	}
	return m
}

func going(m *machines.Record)  { m.Leaving = true }
func unseen(m *machines.Record) { m.ProviderID = "" }
func busy(m *machines.Record)   { m.Task = "UPID:pve1:1:1:1:qmclone:9000:a@pve:" }

// serve answers one call by a gateway in front of pve.
func serve(t *testing.T, pve *fixed, guests []proxmox.Machine, known machines.Records, method, path, body string) *answer {
	t.Helper()
	g := &Gateway{
		URL: "https://pve1.example.org:8006" + apiPrefix, Transport: pve, Machines: known, Live: known, Log: logr.Discard(),
		Guests: func(context.Context) ([]proxmox.Machine, error) { return guests, nil }, Clock: testclock.NewFakeClock(time.Unix(0, 0)),
	}
	r := httptest.NewRequest(method, apiPrefix+path, strings.NewReader(body))
	r.Header.Set("Authorization", "PVEAPIToken=provider@pve!capmox=secret")
	return g.answer(t.Context(), r)
}

const (
	cloneCall = `{"newid":2001,"name":"shop-1","pool":"kubehenge/team-a.shop","full":1}`
	gone500   = "500 Configuration file 'nodes/pve1/qemu-server/2000.conf' does not exist"
	taken     = "400 Parameter verification failed.\n" + `{"errors":{"vmid":"VM 2000 already exists"}}`
	taken31   = "400 Parameter verification failed.\n" + `{"errors":{"vmid":"guest ID 2000 is already in use"}}`
)

func listed(id int, name, pool string) []proxmox.Machine {
	return []proxmox.Machine{{Type: "qemu", VMID: id, Node: "pve1", Name: name, Pool: pool}}
}

func TestCallsOfTheProvider(t *testing.T) {
	const configOf2000 = "GET /nodes/pve1/qemu/2000/config"
	for _, c := range []struct {
		name       string
		pve        map[string]string
		guests     []proxmox.Machine
		machines   []machines.Record
		call, body string
		want       string // status and reason
		passed     bool
	}{
		{"its machine's VM is configured", map[string]string{configOf2000: config("renamed", ours)}, nil, []machines.Record{machine(2000)}, "POST /nodes/pve1/qemu/2000/config", "{}", "200 OK", true},
		{"another VM with the VMID is not", map[string]string{configOf2000: config("shop-1", theirs)}, nil, []machines.Record{machine(2000)}, "POST /nodes/pve1/qemu/2000/config", "{}", gone500, false},
		{"its machine's VM is deleted once the machine is", map[string]string{configOf2000: config("shop-1", ours)}, nil, []machines.Record{machine(2000, going)}, "DELETE /nodes/pve1/qemu/2000", "", "200 OK", true},
		{"and not before", map[string]string{configOf2000: config("shop-1", ours)}, nil, []machines.Record{machine(2000)}, "DELETE /nodes/pve1/qemu/2000", "", gone500, false},
		{"nor stopped", map[string]string{configOf2000: config("shop-1", ours)}, nil, []machines.Record{machine(2000)}, "POST /nodes/pve1/qemu/2000/status/stop", "", gone500, false},
		{"before its UUID is known, name and pool count", map[string]string{configOf2000: config("shop-1", ours)}, listed(2000, "shop-1", pool), []machines.Record{machine(2000, unseen)}, "POST /nodes/pve1/qemu/2000/config", "{}", "200 OK", true},
		{"a VM of the name in another pool is another's", map[string]string{configOf2000: config("shop-1", ours)}, listed(2000, "shop-1", "elsewhere"), []machines.Record{machine(2000, unseen)}, "POST /nodes/pve1/qemu/2000/config", "{}", gone500, false},
		{"a VM of nobody's is nobody's", map[string]string{configOf2000: config("precious", theirs)}, nil, nil, "DELETE /nodes/pve1/qemu/2000", "", gone500, false},
		{"a VM that cannot be read is left alone", map[string]string{configOf2000: "403 Permission check failed (/vms/2000, VM.Audit)\n{}"}, nil, []machines.Record{machine(2000, going)}, "DELETE /nodes/pve1/qemu/2000", "", "500 Permission check failed (/vms/2000, VM.Audit)", false},
		{"a template's configuration is shown", map[string]string{configOf2000: "200 OK\n" + `{"data":{"name":"kubeadm","template":1}}`}, nil, nil, configOf2000, "", "200 OK", false},
		{"another VM's is not", map[string]string{configOf2000: config("precious", theirs)}, nil, []machines.Record{machine(2000)}, configOf2000, "", gone500, false},

		{"a free VMID is free", nil, nil, nil, "GET /cluster/nextid?vmid=2000", "", "200 OK", false},
		{"a taken one is taken, in old words", map[string]string{"GET /cluster/nextid?vmid=2000": taken31}, nil, nil, "GET /cluster/nextid?vmid=2000", "", "400 Parameter verification failed.", false},
		{"a machine that goes is asked for its own VM", map[string]string{"GET /cluster/nextid?vmid=2000": taken, configOf2000: config("shop-1", ours)}, listed(2000, "shop-1", pool), []machines.Record{machine(2000, going)}, "GET /cluster/nextid?vmid=2000", "", "400 Parameter verification failed.", false},
		{"and let go where the VM is another's", map[string]string{"GET /cluster/nextid?vmid=2000": taken, configOf2000: config("precious", theirs)}, listed(2000, "precious", ""), []machines.Record{machine(2000, going)}, "GET /cluster/nextid?vmid=2000", "", "200 OK", false},
		{"and where its clone failed and the VM is out of sight", map[string]string{"GET /cluster/nextid?vmid=2000": taken}, nil, []machines.Record{machine(2000, going, unseen)}, "GET /cluster/nextid?vmid=2000", "", "200 OK", false},
		{"but not while its clone runs", map[string]string{"GET /cluster/nextid?vmid=2000": taken, "GET /nodes/pve1/tasks/UPID:pve1:1:1:1:qmclone:9000:a@pve:/status": "200 OK\n" + `{"data":{"status":"running"}}`}, nil, []machines.Record{machine(2000, going, unseen, busy)}, "GET /cluster/nextid?vmid=2000", "", "400 Parameter verification failed.", false},
		{"nor where its own VM may be out of sight", map[string]string{"GET /cluster/nextid?vmid=2000": taken}, nil, []machines.Record{machine(2000, going)}, "GET /cluster/nextid?vmid=2000", "", "400 Parameter verification failed.", false},

		{"a machine without VM is cloned", nil, nil, []machines.Record{machine(0, unseen)}, "POST /nodes/pve1/qemu/9000/clone", cloneCall, "200 OK", true},
		{"one that has a VM is not", nil, nil, []machines.Record{machine(2000)}, "POST /nodes/pve1/qemu/9000/clone", cloneCall, "500 machine shop-1 has VM 2000 already", false},
		{"nor one whose VM was not noted", nil, listed(2000, "shop-1", pool), []machines.Record{machine(0, unseen)}, "POST /nodes/pve1/qemu/9000/clone", cloneCall, "500 machine shop-1 was cloned as VM 2000 already", false},
		{"nor one whose VM is so new that the list lacks its name", map[string]string{configOf2000: config("shop-1", ours)}, listed(2000, "", pool), []machines.Record{machine(0, unseen)}, "POST /nodes/pve1/qemu/9000/clone", cloneCall, "500 machine shop-1 was cloned as VM 2000 already", false},
		{"nor one that goes", nil, nil, []machines.Record{machine(0, unseen, going)}, "POST /nodes/pve1/qemu/9000/clone", cloneCall, "500 machine shop-1 is being deleted", false},
		{"nor one that nobody knows", nil, nil, nil, "POST /nodes/pve1/qemu/9000/clone", cloneCall, `500 there is no machine shop-1 with the pool "kubehenge/team-a.shop"`, false},

		{"its machine's boot medium is deleted", map[string]string{configOf2000: config("shop-1", ours)}, nil, []machines.Record{machine(2000)}, "DELETE /nodes/pve1/storage/iso/content/iso:iso/user-data-2000.iso", "", "200 OK", true},
		{"also where its name is escaped", map[string]string{configOf2000: config("shop-1", ours)}, nil, []machines.Record{machine(2000)}, "DELETE /nodes/pve1/storage/iso/content/iso:iso%2Fuser-data-2000.iso", "", "200 OK", true},
		{"another VM's is not", map[string]string{configOf2000: config("precious", theirs)}, nil, []machines.Record{machine(2000)}, "DELETE /nodes/pve1/storage/iso/content/iso:iso/user-data-2000.iso", "", gone500, false},
		{"no other file is", nil, nil, []machines.Record{machine(2000)}, "DELETE /nodes/pve1/storage/iso/content/iso:iso/debian-13.iso", "", "500 iso:iso/debian-13.iso is no boot medium of a machine", false},
		{"nor a disk", nil, nil, []machines.Record{machine(2000)}, "DELETE /nodes/pve1/storage/shared/content/shared:vm-2000-disk-0", "", "500 shared:vm-2000-disk-0 is no boot medium of a machine", false},

		{"a missing privilege is named", map[string]string{configOf2000: config("shop-1", ours), "POST /nodes/pve1/qemu/2000/config": "403 Permission check failed (/vms/2000, VM.Config.CPU)\n{}"}, nil, []machines.Record{machine(2000)}, "POST /nodes/pve1/qemu/2000/config", "{}", "500 Permission check failed (/vms/2000, VM.Config.CPU)", true},
		{"a node that is away is named", map[string]string{"GET /nodes/pve1/qemu/2000/status/current": "595 No route to host\n"}, nil, nil, "GET /nodes/pve1/qemu/2000/status/current", "", "500 Proxmox VE node pve1 cannot be reached: No route to host", false},
		{"what the provider may do without stays as it is", map[string]string{"GET /cluster/status": "403 Permission check failed (/, Sys.Audit)\n{}"}, nil, nil, "GET /cluster/status", "", "403 Permission check failed (/, Sys.Audit)", false},
		{"what the provider never does is not passed on", nil, nil, nil, "PUT /access/password", "{}", "501 Kubehenge's provider gateway does not pass on PUT /access/password", false},
		{"nor another change of its machine's VM", nil, nil, []machines.Record{machine(2000)}, "POST /nodes/pve1/qemu/2000/migrate", "{}", "501 Kubehenge's provider gateway does not pass on POST /nodes/pve1/qemu/2000/migrate", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			pve := &fixed{answers: c.pve}
			method, path, _ := strings.Cut(c.call, " ")
			a := serve(t, pve, c.guests, records(c.machines...), method, path, c.body)
			if got := fmt.Sprintf("%d %s", a.status, a.reason); got != c.want {
				t.Errorf("answer is %q, want %q", got, c.want)
			}
			if got := pve.changed() != ""; got != c.passed {
				t.Errorf("Proxmox VE was asked for %q", pve.asked)
			}
		})
	}
}

func TestATakenVMIDIsToldInWordsThatTheProviderKnows(t *testing.T) {
	a := serve(t, &fixed{answers: map[string]string{"GET /cluster/nextid?vmid=2000": taken31}}, nil, records(), http.MethodGet, "/cluster/nextid?vmid=2000", "")
	if !strings.Contains(string(a.body), "VM 2000 already exists") {
		t.Errorf("body is %s", a.body)
	}
}

func TestOnlyBootMediaOfMachinesAreUploaded(t *testing.T) {
	for name, want := range map[string]string{
		"user-data-2000.iso": "200 OK", "user-data-2001.iso": "500 Configuration file 'nodes/pve1/qemu-server/2001.conf' does not exist", "debian-13.iso": "500 debian-13.iso is no boot medium of a machine",
	} {
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		if err := form.WriteField("content", "iso"); err != nil {
			t.Fatal(err)
		}
		file, err := form.CreateFormFile("filename", name)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprint(file, "medium")
		form.Close()

		pve := &fixed{answers: map[string]string{
			"GET /nodes/pve1/qemu/2000/config": config("shop-1", ours),
			"GET /nodes/pve1/qemu/2001/config": "500 Configuration file 'nodes/pve1/qemu-server/2001.conf' does not exist\n{}",
		}}
		known := records(machine(2000))
		g := &Gateway{URL: "https://pve1.example.org:8006" + apiPrefix, Transport: pve, Machines: known, Live: known, Log: logr.Discard()}
		r := httptest.NewRequest(http.MethodPost, apiPrefix+"/nodes/pve1/storage/iso/upload", bytes.NewReader(body.Bytes()))
		r.Header.Set("Authorization", "PVEAPIToken=provider@pve!capmox=secret")
		r.Header.Set("Content-Type", form.FormDataContentType())
		a := g.answer(t.Context(), r)
		if got := fmt.Sprintf("%d %s", a.status, a.reason); got != want {
			t.Errorf("%s: answer is %q, want %q", name, got, want)
		}
		if passed := "POST /nodes/pve1/storage/iso/upload " + body.String(); want == "200 OK" && pve.changed() != passed {
			t.Errorf("%s: Proxmox VE got %q, want %q", name, pve.changed(), passed)
		}
	}
}

func TestWhoeverHasNoTokenIsNotServed(t *testing.T) {
	g := &Gateway{Log: logr.Discard()}
	if a := g.answer(t.Context(), httptest.NewRequest(http.MethodGet, apiPrefix+"/version", nil)); a.status != http.StatusUnauthorized {
		t.Errorf("answer is %d %s", a.status, a.reason)
	}
}

func TestAFailedTaskGetsItsCauseFromTheLog(t *testing.T) {
	const (
		task   = "/nodes/pve1/tasks/UPID:pve1:1:1:1:qmclone:9000:a@pve:"
		failed = "clone failed: copy failed: command '/usr/bin/qemu-img convert a b' failed: exit code 1"
		cause  = "qemu-img: error while writing at byte 1: No space left on device"
		log    = "200 OK\n" + `{"data":[{"t":"transferred 1%"},{"t":"` + cause + `"},{"t":"Logical volume removed"},{"t":"TASK ERROR: x"}]}`
	)
	for _, c := range []struct{ exit, log, want string }{
		{failed, log, failed + ": " + cause},
		{failed, "500 no such task\n", failed},
		{"OK", log, "OK"},
		{"VM is locked (backup)", log, "VM is locked (backup)"},
	} {
		const body = `{"data":{"exitstatus":%q,"starttime":1798159259,"status":"stopped"}}`
		pve := &fixed{answers: map[string]string{"GET " + task + "/status": "200 OK\n" + fmt.Sprintf(body, c.exit), "GET " + task + "/log?limit=2000": c.log}}
		if a := serve(t, pve, nil, records(), http.MethodGet, task+"/status", ""); string(a.body) != fmt.Sprintf(body, c.want) {
			t.Errorf("the answer is %s, want the exit status %q", a.body, c.want)
		}
	}
}
