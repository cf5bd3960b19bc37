package status

import (
	"fmt"
	"regexp"
	"strings"
)

// What capmox's condition messages hold of Proxmox VE's answers: go-proxmox makes the status line, such as
// "595 No route to host" or "500 hostname lookup 'pve9' failed", the text of the error.
var (
	answer     = regexp.MustCompile(`(?:^|[\s:"])(4\d\d|5\d\d) ([^\n"]*)`)
	nodeName   = regexp.MustCompile(`(?:node with name|on node|node|lookup) '?"?([a-z0-9][-a-z0-9.]*)`)
	nodePath   = regexp.MustCompile(`(?:^|[/\s])nodes/([^/\s]+)`)
	noTemplate = regexp.MustCompile(`(?i)(?:found|no) ?(\d*) ?(?:vm )?templates? .*tags? ?"?\[?([^\]"]*)`)
)

// proxmoxAnswer is the HTTP status in a provider's message; empty when there is none.
func proxmoxAnswer(message string) string {
	if m := answer.FindStringSubmatch(message); m != nil {
		return m[1]
	}
	return ""
}

// ExplainProvider says in plain words what a message of the Proxmox VE provider's means.
func ExplainProvider(message string) string { return explainProvider(message) }

// explainProvider says in plain words what a provider's message means.
func explainProvider(message string) string {
	for _, explain := range providerRules {
		if s := explain(message); s != "" {
			return s
		}
	}
	return "the Proxmox VE provider says: " + firstLine(message)
}

// providerRules explain a provider's message, the most telling first; each returns "" when it knows nothing.
var providerRules = []func(string) string{
	func(m string) string {
		if m == "" {
			return unsaid
		}
		return ""
	},
	explainRefusal,
	explainAnswer,
	explainTemplate,
	explainISO,
}

// unsaid is told where nobody has said anything.
const unsaid = "the Proxmox VE provider does not say why"

func explainAnswer(message string) string {
	m := answer.FindStringSubmatch(message)
	if m == nil {
		return ""
	}
	s := "Proxmox VE answers " + m[1]
	if node := mentionedNode(message); node != "" {
		s += " for node " + node
	}
	if reason := firstLine(m[2]); m[1] != "595" && reason != "" {
		s += " (" + reason + ")"
	}
	return s
}

func mentionedNode(message string) string {
	for _, re := range []*regexp.Regexp{nodePath, nodeName} {
		if m := re.FindStringSubmatch(message); m != nil {
			return strings.TrimRight(m[1], ".:'")
		}
	}
	return ""
}

// explainTemplate tells what capmox found when it looked, which may be another thing by now.
func explainTemplate(message string) string {
	m := noTemplate.FindStringSubmatch(message)
	if m == nil {
		return ""
	}
	found := m[1] + " VM templates"
	if m[1] == "" || m[1] == "0" {
		found = "no VM template"
	}
	return fmt.Sprintf("capmox found %s with the tags %s, and needs exactly one", found, strings.Join(templateTags(message), " and "))
}

// templateTags are the tags in capmox's message that it found no VM template, or several; nil in any other.
func templateTags(message string) []string {
	m := noTemplate.FindStringSubmatch(message)
	if m == nil {
		return nil
	}
	return strings.FieldsFunc(m[2], func(r rune) bool { return r == ' ' || r == ';' || r == ',' })
}

// explainISO tells why the boot medium of a machine was not made. Only where go-proxmox found no storage, its storages are
// to blame.
func explainISO(message string) string {
	_, why, is := strings.Cut(message, "inject CloudInit ISO")
	switch {
	case !is:
		return ""
	case strings.Contains(why, "unable to find the item you are looking for"):
		return "no storage for its boot ISO: the provider's token needs access to a storage with content type iso"
	}
	why = firstLine(strings.TrimLeft(why, ": "))
	if why == "" {
		return "its boot ISO cannot be created, and the Proxmox VE provider does not say why"
	}
	return "its boot ISO cannot be created: " + why
}

// sshCommand is how Proxmox VE quotes a command of its own on another node, some two hundred characters of it.
var sshCommand = regexp.MustCompile(`command '[^\n]*?/ssh [^\n]*?HostKeyAlias=([-A-Za-z0-9.]+)[^\n]*?' failed`)

// localCommand is any other command with its arguments.
var localCommand = regexp.MustCompile(`command '(?:[^ ']*/)?([^ '/]+) [^\n]*?' failed`)

// firstLine is a message's first line, cut where it gets too long for a table.
func firstLine(message string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(message), "\n")
	line = sshCommand.ReplaceAllString(line, "ssh to Proxmox VE node $1 failed")
	line = localCommand.ReplaceAllString(line, "$1 failed")
	const most = 200
	if len(line) > most {
		line = strings.ToValidUTF8(line[:most], "") + "..."
	}
	return line
}
