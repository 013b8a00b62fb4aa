package plugin

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
)

type condition struct {
	Type    string    `json:"type"`
	Status  string    `json:"status"`
	Reason  string    `json:"reason"`
	Message string    `json:"message"`
	Since   time.Time `json:"lastTransitionTime"`
}

// sections explain a condition and reason. The sections that are named after these reasons are about the backup.
var sections = map[string]string{
	"BooksCurrent/Behind":  "an-export-or-a-webhook-is-behind",
	"BooksCurrent/Failing": "an-export-or-a-webhook-is-failing",
	"DesksReady/Failing":   "desks",
}

// step points to the section of the manual that explains the condition.
func (k condition) step() string {
	return "see docs/troubleshooting.md#" + cmp.Or(sections[k.Type+"/"+k.Reason], strings.ToLower(k.Reason))
}

// isNotable reports whether the condition is unhealthy, and does not only repeat another. That includes every False
// condition that a newer operator adds.
func (k condition) isNotable() bool {
	switch k.Type {
	case "Ready", "GenesisReady", "Reconciling", "Stalled":
		return false
	case "Progressing", "Degraded":
		return k.Status == "True"
	}
	return k.Status == "False"
}

// needsAction reports whether the condition gets a next step.
func (k condition) needsAction() bool {
	intended := k.Reason == "NotConfigured" || k.Reason == "Rehearsal"
	stalled := k.Type == "Stalled" && k.Status == "True"
	return k.isNotable() && !intended || stalled || k.Reason == "NoAPI"
}

// condition returns that of a type; the zero value if there is none.
func (s *status) condition(kind string) condition {
	for _, k := range s.Conditions {
		if k.Type == kind {
			return k
		}
	}
	return condition{}
}

// shows reports whether the status command prints a condition. It leaves out those that the table of parts has.
func (s *status) shows(k condition) bool {
	switch k.Type {
	case "Ready", "Progressing":
		return true
	case "BackedUp", "ClientsReady", "CertificatesReady":
		return false
	case "BooksCurrent":
		return k.isNotable() && len(s.Exports)+len(s.Webhooks) == 0
	case "DesksReady":
		return k.isNotable() && len(s.Desks) == 0
	}
	return k.isNotable()
}

// showsMessage reports whether the message is printed with a condition that is shown.
func (s *status) showsMessage(k condition) bool {
	if s.Outdated != "" {
		return k.isNotable() // the message of a healthy condition is a promise about the present
	}
	isUnconfirmed := k.Type == "Ready" && k.Status == "True" && s.Operator != operatorRunning
	return k.Reason != "Stable" && !isUnconfirmed // the message of Stable adds nothing
}

func (s *status) showCondition(w io.Writer, k condition) {
	if s.Outdated != "" {
		cli.Row(w, k.Type, fmt.Sprintf("was %s (%s)", k.Status, k.Reason))
	} else {
		cli.Row(w, k.Type, fmt.Sprintf("%s (%s) since %s", k.Status, k.Reason, cli.Time(k.Since)))
	}
	if s.showsMessage(k) {
		cli.Row(w, "", "  "+k.Message)
	}
}
