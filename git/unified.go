package git

import (
	"bytes"
	"context"
	"fmt"
	"strings"
)

// maxArguments bounds how many bytes of names one git gets; systems allow a multiple of it.
const maxArguments = 64 << 10

// Diff is the unified diff of files between two commits, as git shows it, with renames among them. An empty before is no
// commit. What is longer than most bytes is cut at a line's end, and whole is then false.
func (r *Bare) Diff(ctx context.Context, before, after string, files []string, most int) (text string, whole bool, err error) {
	if before == "" {
		before = emptyTree.String()
	}
	for _, sha := range []string{before, after} {
		if _, err := parseHash(sha); err != nil {
			return "", false, err
		}
	}
	out := &limited{most: most}
	for chunk := range chunks(files) {
		if err := r.showDiff(ctx, out, before, after, chunk); err != nil {
			return "", false, err
		}
	}
	return out.text(), !out.over, nil
}

// chunks splits names so that each part fits on a command line.
func chunks(names []string) func(func([]string) bool) {
	return func(yield func([]string) bool) {
		for start := 0; start < len(names); {
			end, size := start, 0
			for end < len(names) && (end == start || size+len(names[end]) < maxArguments) {
				size += len(names[end]) + 1
				end++
			}
			if !yield(names[start:end]) {
				return
			}
			start = end
		}
	}
}

// showDiff runs git on some of the files. What .gitattributes in the repository says of them does not count, or whoever may write one could hide what they
// changed.
func (r *Bare) showDiff(ctx context.Context, out *limited, before, after string, files []string) error {
	args := append([]string{"--literal-pathspecs", "-c", "core.quotePath=false", "-c", "attr.tree=" + emptyTree.String(), "diff", "--no-color", "--no-ext-diff", "--no-textconv",
		"--find-renames", before, after, "--"}, files...)
	if err := r.run(ctx, out, args...); err != nil {
		return fmt.Errorf("show the diff of %.12s: %w", after, err)
	}
	return nil
}

// limited keeps the first bytes of what is written, and lets the writer go on.
type limited struct {
	kept []byte
	most int
	over bool
}

func (l *limited) Write(p []byte) (int, error) {
	room := max(0, l.most-len(l.kept))
	l.over = l.over || len(p) > room
	l.kept = append(l.kept, p[:min(len(p), room)]...)
	return len(p), nil
}

// text is what was kept; cut off, it ends with its last whole line.
func (l *limited) text() string {
	content := l.kept
	if l.over {
		content = content[:bytes.LastIndexByte(content, '\n')+1]
	}
	return strings.ToValidUTF8(string(content), "\uFFFD")
}
