package plugin

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
)

// These limits keep the status on one screen. Its JSON has everything.
const (
	maxMemberRows = 5 // of exports, webhooks and desks; beyond it, those of one kind and state share a row
	maxNames      = 4 // in one row
)

type backupStatus struct {
	FirstHeight  uint64    `json:"firstHeight,omitempty"`
	Height       uint64    `json:"height,omitempty"`
	Time         time.Time `json:"time,omitzero"` // of the block at Height
	VerifiedTime time.Time `json:"verifiedTime,omitzero"`
	OtherChains  []string  `json:"otherChains,omitempty"`
	Warnings     []string  `json:"warnings,omitempty"`
}

// deliveryStatus is an export or a webhook.
type deliveryStatus struct {
	Name       string `json:"name"`
	State      string `json:"state,omitempty"`
	Height     uint64 `json:"height,omitempty"` // of the last block that is delivered
	LagSeconds int64  `json:"lagSeconds"`
	Message    string `json:"message,omitempty"`
}

type deskStatus struct {
	Name    string `json:"name"`
	State   string `json:"state,omitempty"`
	URL     string `json:"url,omitempty"`
	Message string `json:"message,omitempty"`
}

type clientStatus struct {
	Name   string `json:"name"`
	Secret string `json:"secret,omitempty"`
}

// part is a row about something that the spec declares beside the chain.
type part struct {
	kind, name string // such as "desk" and "finance"; the name is empty if the row stands for all of its kind
	state      string
	detail     string // how far it is, or where; may be empty
	message    string // what the operator says about it; may be empty
}

// parts lists the backup, the exports, webhooks and desks, the clients and the certificate, whether healthy or not.
func (s *status) parts() (parts []part) {
	if k := s.condition("BackedUp"); k.Type != "" || s.Backup != nil {
		parts = append(parts, backupPart(k, cmp.Or(s.Backup, &backupStatus{})))
	}

	members := slices.Concat(deliveryParts("export", s.Exports), deliveryParts("webhook", s.Webhooks))
	for _, d := range s.Desks {
		members = append(members, part{kind: "desk", name: d.Name, state: d.State, detail: d.URL, message: d.Message})
	}
	if len(members) > maxMemberRows {
		members = mergeAlike(members)
	}
	parts = append(parts, members...)

	if k := s.condition("ClientsReady"); k.Type != "" {
		parts = append(parts, clientsPart(k, s.Clients))
	}
	if k := s.condition("CertificatesReady"); k.Type != "" {
		parts = append(parts, part{kind: "certificate", state: strings.TrimPrefix(k.Reason, "Certificate"), message: k.Message})
	}
	return parts
}

func backupPart(k condition, b *backupStatus) part {
	// If all is well, the message of the condition only repeats the reach. It has the warnings unless it is cut off.
	message := k.Message
	if k.Status == "True" && len(b.OtherChains) == 0 && b.FirstHeight > 0 {
		message = ""
	}

	notes := []string{message}
	for _, warning := range b.Warnings {
		if !strings.Contains(message, warning) {
			notes = append(notes, warning)
		}
	}
	return part{kind: "backup", state: k.Reason, detail: b.reach(), message: joinNonEmpty(notes...)}
}

// reach is empty if no restore can begin.
func (b *backupStatus) reach() string {
	if b.FirstHeight == 0 {
		return ""
	}
	text := fmt.Sprintf("blocks %d to %d", b.FirstHeight, b.Height)
	if !b.Time.IsZero() {
		text += " (" + cli.Time(b.Time) + ")"
	}
	if !b.VerifiedTime.IsZero() {
		text += ", verified " + b.VerifiedTime.UTC().Format(time.DateOnly)
	}
	return text
}

func deliveryParts(kind string, list []deliveryStatus) (parts []part) {
	for _, d := range list {
		p := part{kind: kind, name: d.Name, state: d.State, message: d.Message}
		if d.Height > 0 {
			p.detail = fmt.Sprintf("up to block %d", d.Height)
		}
		parts = append(parts, p)
	}
	return parts
}

// clientsPart is one row, because the clients have one state.
func clientsPart(k condition, clients []clientStatus) part {
	var names []string
	for _, c := range clients {
		names = append(names, c.Name)
	}
	p := part{kind: "clients", state: k.Reason, detail: firstNames(names)}
	if k.Reason != "Ready" {
		p.message = k.Message
	}
	return p
}

// mergeAlike gives the parts of one kind and state one row, with the message of the first.
func mergeAlike(parts []part) (merged []part) {
	names := map[[2]string][]string{}
	for _, p := range parts {
		key := [2]string{p.kind, p.state}
		if names[key] == nil {
			merged = append(merged, p)
		}
		names[key] = append(names[key], p.name)
	}

	for i, first := range merged {
		alike := names[[2]string{first.kind, first.state}]
		if len(alike) == 1 {
			continue
		}
		merged[i] = part{kind: cli.Plural(len(alike), first.kind), state: first.state, detail: firstNames(alike)}
		if first.message != "" {
			merged[i].message = first.name + ": " + first.message
		}
	}
	return merged
}

func firstNames(names []string) string {
	if len(names) <= maxNames {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:maxNames], ", "), len(names)-maxNames)
}

func joinNonEmpty(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), "; ")
}

func showParts(w io.Writer, parts []part) {
	if len(parts) > 0 {
		cli.Row(w)
	}
	for _, p := range parts {
		cli.Row(w, strings.TrimSpace(p.kind+" "+p.name), cmp.Or(p.state, "-"), cmp.Or(joinNonEmpty(p.detail, p.message), "-"))
	}
}
