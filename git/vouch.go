package git

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"golang.org/x/crypto/ssh"
)

// Vouch is a signed word for a commit that its own author did not sign, or not with an allowed key: a signed tag at
// refs/kubehenge/checked/<commit>, made by the server that checked the push.
type Vouch struct {
	Commit string
	By     Person
	// User is who pushed it, as the server knew them; empty where it does not say.
	User string

	payload   []byte
	signature string
}

// vouchName is the tag's own name, so that a tag made for anything else vouches for nothing.
func vouchName(commit string) string { return "kubehenge/checked/" + commit }

// Vouch is what the server's reference says about the tip, as of the last Fetch; nil when there is none.
func (r *Clone) Vouch(tip string) (*Vouch, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.vouch.IsZero() || r.tip.String() != tip {
		return nil, nil
	}
	return r.readVouch(r.vouch, tip)
}

// Vouched tells whether a commit has an attestation, whoever signed it.
func (r *Store) Vouched(commit string) (bool, error) {
	tag, err := r.vouchTag(commit)
	return !tag.IsZero(), err
}

// VouchOf is a commit's attestation; nil when there is none.
func (r *Store) VouchOf(commit string) (*Vouch, error) {
	tag, err := r.vouchTag(commit)
	if err != nil || tag.IsZero() {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.readVouch(tag, commit)
}

func (r *Store) vouchTag(commit string) (plumbing.Hash, error) {
	h, err := parseHash(commit)
	if err != nil {
		return h, err
	}
	return r.target(plumbing.ReferenceName(checkedRefs + h.String()))
}

// readVouch reads a tag that must attest the commit. The caller holds r.mu.
func (r *Objects) readVouch(tag plumbing.Hash, commit string) (*Vouch, error) {
	content, err := r.needed(plumbing.TagObject, tag, maxCommit)
	if err != nil {
		return nil, err
	}
	v, err := parseVouch(content)
	if err != nil {
		return nil, fmt.Errorf("tag %s: %w", tag, err)
	}
	if v.Commit != commit {
		return nil, fmt.Errorf("tag %s is about another commit: %w", tag, ErrMalformed)
	}
	return v, nil
}

// VerifyVouch says who of the allowed signers vouched.
func (s AllowedSigners) VerifyVouch(v *Vouch) (principal string, err error) {
	principal, err = s.verify(v.payload, v.signature, v.By.When)
	if err != nil {
		return "", fmt.Errorf("the word for commit %.12s %w", v.Commit, err)
	}
	return principal, nil
}

// parseVouch reads a tag object: four headers, a message, and the signature at the message's end, where `git tag -s` puts it.
func parseVouch(content []byte) (*Vouch, error) {
	at := bytes.Index(content, []byte("\n-----BEGIN SSH SIGNATURE-----")) + 1
	if at == 0 {
		at = len(content)
	}
	v := &Vouch{payload: content[:at], signature: string(content[at:])}
	headers, message, ok := strings.Cut(string(v.payload), "\n\n")
	lines := strings.Split(headers, "\n")
	if !ok || len(lines) != 4 {
		return nil, ErrMalformed
	}
	v.Commit = strings.TrimPrefix(lines[0], "object ")
	tagger, isTagger := strings.CutPrefix(lines[3], "tagger ")
	if lines[0] != "object "+v.Commit || !plumbing.IsHash(v.Commit) || lines[1] != "type commit" || lines[2] != "tag "+vouchName(v.Commit) || !isTagger {
		return nil, ErrMalformed
	}
	v.User = userIn(message)
	var err error
	v.By, err = parsePerson(tagger)
	return v, err
}

// encodeVouch is parseVouch's inverse.
func encodeVouch(commit, user string, by Person, signer ssh.Signer) ([]byte, error) {
	content := fmt.Sprintf("object %s\ntype commit\ntag %s\ntagger %s\n\nChecked\n", commit, vouchName(commit), by)
	if user != "" {
		content += "\n" + userTrailer + user + "\n"
	}
	armored, err := sign(signer, []byte(content))
	if err != nil {
		return nil, fmt.Errorf("sign the word for commit %s: %w", commit, err)
	}
	return []byte(content + armored), nil
}

// Attest signs that a commit has passed the checks, and names the user who pushed it, if any. An existing attestation is kept.
func (r *Store) Attest(ctx context.Context, commit, user string, by Person, signer ssh.Signer) error {
	if strings.ContainsAny(user, "\n\x00") {
		return errors.New("vouch for a commit: the user's name is no name")
	}
	if signer == nil {
		return errors.New("vouch for a commit: a signer is needed")
	}
	r.moving.Lock()
	defer r.moving.Unlock()
	if vouched, err := r.Vouched(commit); err != nil || vouched {
		return err
	}
	content, err := encodeVouch(commit, user, by, signer)
	if err != nil {
		return err
	}
	r.mu.Lock()
	tag, err := r.put(plumbing.TagObject, content)
	r.mu.Unlock()
	if err != nil {
		return err
	}
	return r.updateRef(ctx, plumbing.ReferenceName(checkedRefs+commit), plumbing.ZeroHash, tag)
}
