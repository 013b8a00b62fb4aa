package warnings

import (
	"fmt"

	"github.com/posnet/posnet/node/replica"
)

// notAdmitted explains why a node that is no member of its private chain hears no validator, or returns "". hasLeft is
// false for a guest, which cannot tell from its state whether it was dropped.
func (m *Monitor) notAdmitted(v *replica.View) (message string, hasLeft bool) {
	if m.cfg.Exclusion == nil || v.DiskFull || v.HasQuorumPresent() {
		return "", false
	}
	if v.Recovery != nil || len(m.cfg.Network.OtherRecoveries()) > 0 { // the likelier cause
		return "", false
	}
	for i := range v.Set.Len() {
		if member := v.Set.At(i).Address; member != m.cfg.Self && v.IsPresent(member) {
			return "", false
		}
	}

	why, hasLeft := m.cfg.Exclusion()
	if why == "" || (!hasLeft && m.halted(v) == "") {
		return "", false
	}
	return fmt.Sprintf("this node is no member of the private chain, because %s, and no running validator admits it. "+
		"The chain may continue without it, so its balances and stakes of block %d may be old. "+
		"Use a member's API, or ask a member to list %s as a guest", why, v.Height, m.cfg.Network.ID()), hasLeft
}

// jailed describes the slashing of the node's validator while it is jailed, or returns "".
func (m *Monitor) jailed(v *replica.View) string {
	switch {
	case v.Validator:
		m.jailNote = ""
	case v.Height != m.jailHeight: // reading the state could hang on the disk, which has just stored a block
		m.jailHeight, m.jailNote = v.Height, m.cfg.JailNote(m.cfg.Self)
	}
	return m.jailNote
}
