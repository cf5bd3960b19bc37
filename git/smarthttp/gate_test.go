package smarthttp_test

import (
	"context"
	"encoding/hex"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	kubehengegit "kubehenge.dev/git"
	"kubehenge.dev/git/smarthttp"
)

// gated serves a repository whose pushes are judged by check.
func gated(t *testing.T, check func(context.Context, smarthttp.Incoming) bool) *served {
	t.Helper()
	return serveBehind(t, func(h http.Handler) http.Handler { return identified{h} }, smarthttp.Rules{KeepHistory: true}, smarthttp.Options{BeforePush: check})
}

// identified is a handler behind somebody who authenticated already.
type identified struct{ next http.Handler }

func (i identified) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	i.next.ServeHTTP(w, r.WithContext(smarthttp.WithIdentity(r.Context(), "alice@pve")))
}

func TestAPushIsJudgedBeforeItIsTaken(t *testing.T) {
	t.Parallel()
	var seen smarthttp.Incoming
	allow := false
	s := gated(t, func(_ context.Context, in smarthttp.Incoming) bool {
		seen = in
		in.Tell("looked at it")
		in.Tell("clusters/\x1b[2Jx: no\rway")
		if objects, err := filepath.Glob(filepath.Join(in.Quarantine, "??", "*")); err != nil || len(objects) == 0 {
			t.Errorf("nothing is in quarantine %s: %v", in.Quarantine, err)
		}
		return allow
	})
	dir := checkout(t, s.server.URL+"/fleet.git")
	out, err := git(dir, "push", "origin", "main")
	if err == nil || !strings.Contains(out, "remote: looked at it") || !strings.Contains(out, "pre-receive hook declined") {
		t.Errorf("a refused push: %v\n%s", err, out)
	}
	if strings.Contains(out, "\x1b") || !strings.Contains(out, "clusters/?[2Jx: no?way") {
		t.Errorf("the pusher's terminal got %q", out)
	}
	if refs := must(t, s.dir, "for-each-ref"); refs != "" {
		t.Errorf("a refused push moved %s", refs)
	}
	if left, _ := filepath.Glob(filepath.Join(s.dir, "objects", "??", "*")); len(left) > 0 {
		t.Errorf("a refused push left %v", left)
	}
	allow = true
	must(t, dir, "push", "-q", "origin", "main")
	head := must(t, dir, "rev-parse", "HEAD")
	want := smarthttp.Incoming{Repository: "fleet.git", Dir: s.dir, Identity: "alice@pve"}
	if len(seen.Updates) != 1 || seen.Updates[0] != (smarthttp.Update{Ref: "refs/heads/main", Old: none, New: head}) ||
		seen.Repository != want.Repository || seen.Dir != want.Dir || seen.Identity != want.Identity {
		t.Errorf("asked about %+v", seen)
	}
}

func TestWhatGitRefusesByItselfIsNotAskedAbout(t *testing.T) {
	t.Parallel()
	asked := 0
	s := gated(t, func(context.Context, smarthttp.Incoming) bool { asked++; return true })
	req := httptest.NewRequest(http.MethodPost, "/fleet.git/git-receive-pack", strings.NewReader("0000"))
	req.Header.Set("Content-Type", "application/x-git-receive-pack-request")
	s.server.Config.Handler.ServeHTTP(httptest.NewRecorder(), req) // ends, although no hook ran
	if asked > 0 {
		t.Error("a push of nothing was judged")
	}
	if left, _ := filepath.Glob(filepath.Join(os.TempDir(), "kubehenge-gate-*")); len(left) > 10 {
		t.Errorf("gates are left behind: %v", left)
	}
}

func TestTheRepositorysOwnHooksDoNotReplaceTheCheck(t *testing.T) {
	t.Parallel()
	s := gated(t, func(context.Context, smarthttp.Incoming) bool { return false })
	own := filepath.Join(s.dir, "hooks")
	if err := os.MkdirAll(own, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(own, "pre-receive"), []byte("#!/bin/sh\nexit 0\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	must(t, s.dir, "config", "core.hooksPath", own)
	dir := checkout(t, s.server.URL+"/fleet.git")
	if out, err := git(dir, "push", "origin", "main"); err == nil {
		t.Errorf("the push was taken: %s", out)
	}
}

// Git before 2.31 knows nothing of configuration in these variables. The check must hold all the same.
func TestAnOldGitHasPushesJudgedToo(t *testing.T) {
	program, err := exec.LookPath("git")
	if err != nil {
		t.Fatal(err)
	}
	old := t.TempDir()
	script := "#!/bin/sh\nunset GIT_CONFIG_COUNT GIT_CONFIG_KEY_0 GIT_CONFIG_VALUE_0 GIT_CONFIG_GLOBAL\nexec " + program + " \"$@\"\n"
	if err := os.WriteFile(filepath.Join(old, "git"), []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", old+":"+os.Getenv("PATH"))
	s := gated(t, func(context.Context, smarthttp.Incoming) bool { return false })
	dir := checkout(t, s.server.URL+"/fleet.git")
	if out, err := git(dir, "push", "origin", "main"); err == nil {
		t.Errorf("the push was taken: %s", out)
	}
}

func TestOneReferenceOfAPushCanBeLeftOut(t *testing.T) {
	t.Parallel()
	s := gated(t, func(_ context.Context, in smarthttp.Incoming) bool { in.Leave("refs/tags/v1"); return true })
	dir := checkout(t, s.server.URL+"/fleet.git")
	must(t, dir, "tag", "-a", "v1", "-m", "v1")
	if out, err := git(dir, "push", "--follow-tags", "origin", "main"); err == nil || !strings.Contains(out, "main -> main") || !strings.Contains(out, "[remote rejected] v1") {
		t.Errorf("%v: %s", err, out)
	}
	if refs := must(t, s.dir, "for-each-ref", "--format=%(refname)"); refs != "refs/heads/main" {
		t.Errorf("references %s", refs)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.pushes) != 1 || len(s.pushes[0].Updates) != 1 || s.pushes[0].Updates[0].Ref != "refs/heads/main" {
		t.Errorf("told %+v", s.pushes)
	}
}

func TestOptionsOfAPushArePassedOver(t *testing.T) {
	t.Parallel()
	s := gated(t, func(context.Context, smarthttp.Incoming) bool { return true })
	must(t, checkout(t, s.server.URL+"/fleet.git"), "push", "-o", "ci.skip", "origin", "main")
}

// Converters and old clients left out a zero of the time zone, and wrote one too many in the mode of folders.
func TestOldHistoriesAreTaken(t *testing.T) {
	t.Parallel()
	s := gated(t, func(context.Context, smarthttp.Incoming) bool { return true })
	dir := checkout(t, s.server.URL+"/fleet.git")
	blob := pipe(t, dir, "a\n", "hash-object", "-w", "--stdin")
	name, err := hex.DecodeString(blob)
	if err != nil {
		t.Fatal(err)
	}
	below, err := hex.DecodeString(pipe(t, dir, "100644 a\x00"+string(name), "hash-object", "-t", "tree", "-w", "--literally", "--stdin"))
	if err != nil {
		t.Fatal(err)
	}
	tree := pipe(t, dir, "040000 folder\x00"+string(below), "hash-object", "-t", "tree", "-w", "--literally", "--stdin")
	commit := pipe(t, dir, "tree "+tree+"\nauthor a <a@example.org> 1700000000 -700\ncommitter a <a@example.org> 1700000000 -700\n\nOld\n",
		"hash-object", "-t", "commit", "-w", "--literally", "--stdin")
	must(t, dir, "push", "-q", "origin", commit+":refs/heads/main")
	r, err := kubehengegit.OpenStore(s.dir, "main")
	if err != nil {
		t.Fatal(err)
	}
	at, err := r.Tree(commit)
	if err != nil {
		t.Fatal(err)
	}
	if content, err := at.ReadFile("folder/a"); err != nil || string(content) != "a\n" {
		t.Errorf("got %q, %v", content, err)
	}
}

// pipe runs git with a standard input.
func pipe(t *testing.T, dir, input string, args ...string) string {
	t.Helper()
	cmd := exec.Command("git", args...)
	cmd.Dir, cmd.Stdin = dir, strings.NewReader(input)
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("git %v: %v", args, err)
	}
	return strings.TrimSpace(string(out))
}
