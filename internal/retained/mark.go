// Package retained says what a retained PersistentVolume holds, and on which volumes a deleted network returns. It reads
// no cluster and no clock.
//
// Resets, restores and refused attempts each leave volumes behind, and on the wrong ones the ledger would lose payments.
// So the operator keeps a [Mark] on each volume while it is in use, and [Choose] compares the marks later.
package retained

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Annotation on a PersistentVolume is its [Mark], in JSON.
const Annotation = "posnet.dev/holds"

// Role is whose data a volume has.
type Role string

// The roles of volumes.
const (
	Validator Role = "validator"
	Desk      Role = "desk"
	Webhook   Role = "webhook"
	Backup    Role = "backup"
)

// Mark is what a volume holds. Its JSON is stored data: see docs/formats.md#marks-of-volumes.
type Mark struct {
	Role    Role   `json:"role"`
	Network string `json:"network"`
	Claim   string `json:"claim"`
	// Namespaces are all in which the volume was used. With Treasury, they tell an owner's volumes from those of the other
	// owners of the chain.
	Namespaces []string `json:"namespaces"`
	Treasury   string   `json:"treasury,omitempty"`

	// Chain is the genesis hash. It is empty if the volume has never held the ledger, or data that belongs to it: so are
	// those of a network that never began, of a restore without its recovery, and of a rehearsal.
	Chain     string `json:"chain,omitempty"`
	Validator string `json:"validator,omitempty"`
	// InSet means that the validator has been in the validator set at some time.
	InSet bool `json:"inSet,omitempty"`

	// Recoveries are the [RecoveryID]s of the adopted recoveries, with the newest last.
	Recoveries []string `json:"recoveries,omitempty"`
	// Adopted is when the newest of them was first seen on this volume.
	Adopted time.Time `json:"adopted,omitzero"`
	// Since is when the last use of the volume began: the creation of its claim.
	Since time.Time `json:"since,omitzero"`
}

// RecoveryID shortens the fingerprint of a recovery for a mark.
func RecoveryID(fingerprint string) string { return fingerprint[:min(len(fingerprint), 16)] }

// Parse returns the mark in a volume's annotations; nil if there is none, or if it is damaged.
func Parse(annotations map[string]string) *Mark {
	var m Mark
	if json.Unmarshal([]byte(annotations[Annotation]), &m) != nil || m.Role == "" || m.Claim == "" {
		return nil
	}
	if m.String() == "" { // a time with an offset of 24 hours can be read, but not written
		return nil
	}
	return &m
}

// String is the value of [Annotation].
func (m *Mark) String() string {
	text, _ := json.Marshal(m) // [Parse] returns no mark for which that fails
	return string(text)
}

// Recovery is the newest recovery, or "".
func (m *Mark) Recovery() string { return newest(m.Recoveries) }

func newest(recoveries []string) string {
	if len(recoveries) == 0 {
		return ""
	}
	return recoveries[len(recoveries)-1]
}

// Update returns the mark of a volume after the operator has seen it in use. old may be nil. seen has what is true now,
// and lacks what the operator does not know. A mark never forgets: a node that starts, or a network that returns without
// its records, knows less than the volume holds.
func Update(old *Mark, seen Mark, now time.Time) *Mark {
	switch {
	case old != nil && old.Chain != "" && seen.Chain == "":
		return old
	case old == nil || old.Chain != seen.Chain:
		old = &Mark{}
	}

	next := seen
	next.Namespaces = union(old.Namespaces, seen.Namespaces)
	if seen.Treasury == "" {
		next.Treasury = old.Treasury
	}

	// An old volume that someone has bound again supersedes no other until its validator is back in the set.
	if old.InSet && !seen.InSet {
		next.InSet, next.Since = true, old.Since
	}

	next.Recoveries, next.Adopted = old.Recoveries, old.Adopted
	if recovery := seen.Recovery(); recovery != "" && !slices.Contains(old.Recoveries, recovery) {
		next.Recoveries, next.Adopted = union(old.Recoveries, seen.Recoveries), now.UTC().Truncate(time.Second)
	}
	return &next
}

// union keeps the order of both lists.
func union(first, second []string) []string {
	all := slices.Clone(first)
	for _, s := range second {
		if !slices.Contains(all, s) {
			all = append(all, s)
		}
	}
	return all
}

// Ordinal is that of the validator of a network to which a claim belongs.
func Ordinal(network, claim string) (ordinal int, ofValidator bool) {
	digits, found := strings.CutPrefix(claim, "data-"+network+"-")
	ordinal, err := strconv.Atoi(digits)
	return ordinal, found && err == nil && ordinal >= 0 && strconv.Itoa(ordinal) == digits
}

// RoleOf is the role that the name of a claim has in a network, or "". The backup's claim may have any name.
func RoleOf(network, claim string) Role {
	if _, ofValidator := Ordinal(network, claim); ofValidator {
		return Validator
	}
	for _, role := range []Role{Desk, Webhook} {
		if strings.HasPrefix(claim, network+"-"+string(role)+"-") {
			return role
		}
	}
	return ""
}
