package git

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"
)

// bareDir is an empty bare repository made by git.
func bareDir(t *testing.T) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "x.git")
	if out, err := exec.Command("git", "init", "-q", "--bare", "--initial-branch=main", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return dir
}

func bareGit(t *testing.T, dir string, args ...string) string {
	t.Helper()
	out, err := exec.Command("git", append([]string{"-C", dir}, args...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("git %v: %v: %s", args, err, out)
	}
	return strings.TrimSpace(string(out))
}

func put(file, content string) func(*Tree) (Change, error) {
	return func(*Tree) (Change, error) {
		return Change{Files: map[string][]byte{file: []byte(content)}, Message: "Put " + file, Author: Person{Name: "a", Email: "a@example.org"}}, nil
	}
}

func TestABareRepositoryIsWorkedOnInPlace(t *testing.T) {
	t.Parallel()
	dir, ctx := bareDir(t), context.Background()
	r, err := OpenStore(dir, "main")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := r.Head(ctx); !errors.Is(err, ErrNoBranch) {
		t.Errorf("before the first commit: %v", err)
	}
	first, err := r.CommitAndAdvance(ctx, put("a/b", "1"))
	if err != nil {
		t.Fatal(err)
	}
	if got := bareGit(t, dir, "rev-parse", "main"); got != first {
		t.Errorf("the branch is at %s, want %s", got, first)
	}
	// Somebody else pushes so much that git keeps it in a pack.
	other, err := Open(ctx, Options{URL: dir})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = other.Close() })
	files := map[string][]byte{}
	for i := range 200 {
		files[fmt.Sprintf("many/%d", i)] = fmt.Appendf(nil, "%d\n", i)
	}
	theirs, err := other.CommitAndPush(ctx, func(*Tree) (Change, error) {
		return Change{Files: files, Message: "Many", Author: Person{Name: "b", Email: "b@example.org"}}, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	bareGit(t, dir, "repack", "-q", "-a", "-d")
	bareGit(t, dir, "pack-refs", "--all")
	second, err := r.CommitAndAdvance(ctx, put("a/b", "2"))
	if err != nil {
		t.Fatal(err)
	}
	if got := bareGit(t, dir, "rev-list", "main"); got != second+"\n"+theirs+"\n"+first {
		t.Errorf("history %s", got)
	}
	if out := bareGit(t, dir, "fsck", "--strict"); strings.Contains(out, "error") || strings.Contains(out, "missing") {
		t.Error(out)
	}
}

func TestInPlaceNobodysCommitIsLost(t *testing.T) {
	t.Parallel()
	dir, ctx := bareDir(t), context.Background()
	a, err := OpenStore(dir, "main")
	if err != nil {
		t.Fatal(err)
	}
	b, err := OpenStore(dir, "main")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := a.CommitAndAdvance(ctx, put("x", "1")); err != nil {
		t.Fatal(err)
	}
	seen, err := b.Head(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := a.CommitAndAdvance(ctx, put("x", "2")); err != nil {
		t.Fatal(err)
	}
	change, _ := put("y", "1")(nil)
	change.Parent = seen
	late, err := b.CommitFiles(ctx, change) // on what is no longer the tip
	if err != nil {
		t.Fatal(err)
	}
	if err := b.Advance(ctx, late); !errors.Is(err, ErrNonFastForward) {
		t.Errorf("a late commit was pushed: %v", err)
	}
	if _, err := b.CommitAndAdvance(ctx, put("y", "1")); err != nil {
		t.Error(err)
	}
	if got := bareGit(t, dir, "show", "main:x"); got != "2" {
		t.Errorf("x is %s", got)
	}
}

func TestInPlaceAWordIsGivenOnce(t *testing.T) {
	t.Parallel()
	dir, ctx := bareDir(t), context.Background()
	r, err := OpenStore(dir, "main")
	if err != nil {
		t.Fatal(err)
	}
	sha, err := r.CommitAndAdvance(ctx, put("x", "1"))
	if err != nil {
		t.Fatal(err)
	}
	signer := fixedSigner(t, 7)
	for range 2 {
		if err := r.Attest(ctx, sha, "", Person{Name: "k", Email: "k@example.org"}, signer); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := r.Head(ctx); err != nil {
		t.Fatal(err)
	}
	v, err := r.VouchOf(sha)
	if err != nil || v == nil {
		t.Fatalf("no word: %v", err)
	}
	signers, err := ParseAllowedSigners([]byte("k " + string(ssh.MarshalAuthorizedKey(signer.PublicKey()))))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := signers.VerifyVouch(v); err != nil {
		t.Error(err)
	}
	if _, err := OpenStore(filepath.Join(dir, "nowhere"), "main"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("what is not there was opened: %v", err)
	}
}

func TestAStoreWorksOnASecondBranch(t *testing.T) {
	t.Parallel()
	dir, ctx := bareDir(t), t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	main, err := OpenStore(dir, "main")
	must(err)
	base, err := main.CommitAndAdvance(ctx, put("x", "1"))
	must(err)
	proposal, err := main.OnBranch("change/1")
	must(err)
	if _, err := proposal.Head(ctx); !errors.Is(err, ErrNoBranch) {
		t.Errorf("before the branch is created: %v", err)
	}
	must(proposal.Advance(ctx, base))
	proposed, err := proposal.CommitAndAdvance(ctx, put("x", "2"))
	must(err)
	if got := bareGit(t, dir, "rev-parse", "main", "change/1^", "change/1"); got != base+"\n"+base+"\n"+proposed {
		t.Errorf("main, the proposal's parent and the proposal are\n%s", got)
	}
	if err := proposal.Advance(ctx, base); !errors.Is(err, ErrNonFastForward) {
		t.Errorf("moving the branch back: %v", err)
	}
	forge := bareDir(t)
	must(proposal.PushOutside(ctx, Outside{URL: "file://" + forge, Branch: proposal.Branch()}, proposed))
	must(main.Advance(ctx, proposed))
	if here, there := bareGit(t, dir, "show", "main:x"), bareGit(t, forge, "show", "change/1:x"); here != "2" || there != "2" {
		t.Errorf("x is %s on main and %s on the forge", here, there)
	}
	for _, name := range []string{"", "../kubehenge/checked/x", "a b", "a.lock"} {
		if _, err := main.OnBranch(name); err == nil {
			t.Errorf("the branch name %q is accepted", name)
		}
	}
}

func TestAnAttestationOnAServerIsNotReplaced(t *testing.T) {
	t.Parallel()
	dir, ctx := bareDir(t), t.Context()
	server, err := OpenStore(dir, "main")
	if err != nil {
		t.Fatal(err)
	}
	sha, err := server.CommitAndAdvance(ctx, put("x", "1"))
	if err != nil {
		t.Fatal(err)
	}
	for _, user := range []string{"first@pve", "second@pve"} {
		r, err := Open(ctx, Options{URL: dir})
		if err != nil {
			t.Fatal(err)
		}
		_, err = r.Fetch(ctx)
		by := Person{Name: "k", Email: "k@example.org", When: time.Unix(1_800_000_000, 0)}
		if err := errors.Join(err, r.PushVouchFor(ctx, sha, user, by, fixedSigner(t, 7)), r.Close()); err != nil {
			t.Fatal(err)
		}
		if v, err := server.VouchOf(sha); err != nil || v == nil || v.User != "first@pve" {
			t.Errorf("after %s: %+v, %v", user, v, err)
		}
		if _, err := os.Stat(r.temp); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("the temporary directory after Close: %v", err)
		}
	}
}
