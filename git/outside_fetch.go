package git

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// outsideRef keeps what was fetched, so that git does not throw it away and need not fetch it again.
const outsideRef = "refs/kubehenge/mirror/"

// aside is how folders begin in which objects wait that are not the repository's yet. Git's own clearing-up removes what a crash leaves under this name.
const aside = "tmp_objdir-mirror-"

// FetchOutside brings the branch of a repository elsewhere into the Store, beside its own branch, and returns its tip. What comes is put aside until
// all of it is there and was checked, so that a fetch which fails leaves nothing. ErrNoBranch where there is no such branch; ErrTooLarge where more
// comes at once than MaxPack.
func (r *Store) FetchOutside(ctx context.Context, o Outside) (tip string, err error) {
	dir, err := os.MkdirTemp(filepath.Join(r.dir, "objects"), aside)
	if err != nil {
		return "", fmt.Errorf("put aside what comes: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	err = r.outside(ctx, o, r.quarantined(dir),
		"-c", "fetch.unpackLimit=1", "fetch", "--quiet", "--no-tags", "--no-auto-maintenance", "--no-recurse-submodules", "--", o.URL, "refs/heads/"+o.Branch)
	if err != nil {
		return "", fmt.Errorf("fetch %s from %s: %w", o.Branch, clean(o.URL), err)
	}
	if tip, err = r.fetchHead(); err != nil {
		return "", err
	}
	return tip, r.keepOutside(ctx, filepath.Join(dir, "pack"), outsideRef+o.Branch, tip)
}

// fetchHead is what git's last fetch brought.
func (r *Store) fetchHead() (string, error) {
	said, err := os.ReadFile(filepath.Join(r.dir, "FETCH_HEAD"))
	if err != nil {
		return "", fmt.Errorf("read what was fetched: %w", err)
	}
	tip, _, _ := strings.Cut(string(said), "\t")
	_, err = parseHash(tip)
	return tip, err
}

// keepOutside takes fetched packs into the repository, and a reference that holds them.
func (r *Store) keepOutside(ctx context.Context, packs, ref, tip string) error {
	came, err := movePacks(packs, filepath.Join(r.dir, "objects", "pack"))
	if err != nil {
		return err
	}
	if err := r.run(ctx, nil, "update-ref", "--no-deref", ref, tip); err != nil {
		return fmt.Errorf("keep what was fetched: %w", err)
	}
	_, err = r.Commit(tip)
	if err == nil && came {
		_ = r.run(ctx, nil, "gc", "--auto", "--quiet") // it keeps packs few, and the next fetch tries again
	}
	return err
}

// movePacks moves packs from one folder to another. The index goes last, since a pack is there once its index is.
func movePacks(from, to string) (came bool, err error) {
	if err := os.MkdirAll(to, 0o700); err != nil {
		return false, fmt.Errorf("keep what was fetched: %w", err)
	}
	for _, kind := range []string{"*.pack", "*.rev", "*.idx"} {
		files, err := filepath.Glob(filepath.Join(from, "pack-"+kind))
		if err != nil {
			return false, err
		}
		for _, f := range files {
			if err := os.Rename(f, filepath.Join(to, filepath.Base(f))); err != nil {
				return false, fmt.Errorf("keep what was fetched: %w", err)
			}
			came = true
		}
	}
	return came, nil
}
