package saved

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"time"
)

// MarkerAnnotation on a PoSNetwork describes its last save. The operator reads only uid, and whether there are objects.
const MarkerAnnotation = group + "saved"

// marker is the value of that annotation.
type marker struct {
	SavedAt time.Time `json:"savedAt"`
	// UID is that of the PoSNetwork, whose annotations may be copied to another.
	UID  string `json:"uid"`
	Spec parts  `json:"spec"`
	// Objects has digests that are keyed with the treasury's private key, so that a reader of the PoSNetwork cannot test
	// a guess of a password. It is empty without that key.
	Objects parts `json:"objects,omitempty"`
}

// digests also depend on the name and the time, so they do not show that two Secrets, or two versions of one, are equal.
func (m *marker) digests(contents parts, key string) parts {
	digests := parts{}
	for name, content := range contents {
		mac := hmac.New(sha256.New, []byte(key))
		fmt.Fprintln(mac, MarkerAnnotation, m.SavedAt.Unix(), name, content)
		digests[name] = hex.EncodeToString(mac.Sum(nil)[:8])
	}
	return digests
}

// RecordSave notes on the PoSNetwork that a file has been written. It only warns of a failure, because the file is good.
func (c *Cluster) RecordSave(ctx context.Context, f *File) {
	m := marker{SavedAt: f.SavedAt, UID: f.UID}
	m.Spec = m.digests(specParts(f.Network.Spec), "")
	if key := f.treasuryKey(); key != "" {
		m.Objects = m.digests(f.objectParts(), key)
	}

	text, _ := json.Marshal(m) // it has only texts and a time
	patch := Fields{"metadata": Fields{"annotations": Fields{MarkerAnnotation: string(text)}}}
	if err := c.patch(ctx, f.Network.Ref(), "merge", patch); err != nil {
		c.Warn("the file is written, but kubectl posnet status will not know of it: " + err.Error())
	}
}

// LastSave compares a network with the file that was last saved of it.
type LastSave struct {
	// Time is zero if no save is recorded.
	Time time.Time `json:"time,omitzero"`
	// Changed names what a restore from that file would not bring back as it is now.
	Changed []string `json:"changed,omitempty"`
	// Unchecked says what could not be compared, and why.
	Unchecked string `json:"unchecked,omitempty"`
}

// CheckLastSave compares as much as the user may read.
func (c *Cluster) CheckLastSave(ctx context.Context, name string) *LastSave {
	n, err := c.mustGetNetwork(ctx, name)
	if err != nil {
		return &LastSave{Unchecked: "nothing was compared: " + err.Error()}
	}
	var m marker
	if json.Unmarshal([]byte(n.Metadata.Annotations[MarkerAnnotation]), &m) != nil || m.UID != n.Metadata.UID {
		return &LastSave{}
	}

	const onlySpec = "only the spec was compared: "
	last := &LastSave{Time: m.SavedAt, Changed: m.digests(specParts(n.Spec), "").changedSince(m.Spec)}
	switch now, err := c.collect(ctx, n); {
	case isForbidden(err):
		last.Unchecked = onlySpec + "you may not read the Secrets"
	case err != nil:
		last.Unchecked = onlySpec + err.Error()
	case now.treasuryKey() == "":
		last.Unchecked = onlySpec + "the treasury's key is missing"
	default:
		last.Changed = append(last.Changed, m.changedObjects(now)...)
	}
	return last
}

func (m *marker) changedObjects(now *File) []string {
	digests := m.digests(now.objectParts(), now.treasuryKey())
	if treasury := secret(now.Name() + treasurySuffix).String(); digests[treasury] != m.Objects[treasury] {
		return []string{treasury} // with another key, all digests differ
	}
	return digests.changedSince(m.Objects)
}
