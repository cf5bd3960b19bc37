package gateway

import (
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
)

var (
	taskStatusPath = regexp.MustCompile(`^(/nodes/[^/]+/tasks/[^/]+)/status$`)
	// exitCodeOnly is how a task ends whose program failed, such as qemu-img or QEMU. What it printed is in the log alone.
	exitCodeOnly = regexp.MustCompile(`(exit code|exited with code) \d+$`)
	// programError is a line that such a program printed.
	programError = regexp.MustCompile(`^(qemu-[\w-]+|kvm|rbd|cp): `)
)

// withCause adds the cause from the log to the exit status of a failed task. The provider repeats the exit status in its
// condition, from where it reaches the claim. Any other answer is returned as it is.
func (g *Gateway) withCause(ctx context.Context, c *call, a *answer) *answer {
	task := taskStatusPath.FindStringSubmatch(c.path)
	var status map[string]any
	if task == nil || !a.ok() || a.data(&status) != nil {
		return a
	}
	exit, _ := status["exitstatus"].(string)
	if !exitCodeOnly.MatchString(exit) {
		return a
	}
	if cause := g.lastError(ctx, c, task[1]); cause != "" {
		status["exitstatus"] = exit + ": " + cause
		if body, err := json.Marshal(map[string]any{"data": status}); err == nil {
			a.body = body
		}
	}
	return a
}

// lastError is the last error of a program in a task's log; empty where none can be read.
func (g *Gateway) lastError(ctx context.Context, c *call, task string) string {
	var lines []struct {
		Text string `json:"t"`
	}
	if a, err := g.ask(ctx, c, task+"/log?limit=2000"); err != nil || !a.ok() || a.data(&lines) != nil {
		return ""
	}
	for _, line := range slices.Backward(lines) {
		if programError.MatchString(line.Text) {
			return strings.TrimSpace(line.Text)
		}
	}
	return ""
}
