package staking

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// JailNote gives the cause, the cost and the end of a validator's jail, or "" unless that keeps it out of the set.
// v has its note. The end is an estimate that changes, so the lists that the operator copies do not have it.
func (m *StateView) JailNote(v *api.Validator) (string, error) {
	if v.JailedAt == 0 || (v.NoteCode != api.NoteExcluded && v.NoteCode != api.NoteLeaves) {
		return "", nil
	}

	permille := m.Params.SlashPermille
	note := fmt.Sprintf("it contradicted itself by signing two conflicting messages, so block %d burnt %d.%d %% of its stake",
		v.JailedAt, permille/10, permille%10)
	if left := uint64(v.Bonded); left > 0 && permille < 1000 { // the state has only what remains
		burnt := chain.MulDiv(left, permille, 1000-permille)
		note += fmt.Sprintf(" (%s POS, if no stake has moved since)", chain.FormatPOS(burnt))
	}
	if m.Params.Version() < 2 {
		return note + "; it is jailed, which is permanent in protocol version 1", nil
	}

	queue, err := m.Queue()
	if err != nil {
		return "", err
	}
	blocks, until := m.back(&queue, queue.First, v.JailedAt)
	if blocks == 1 && queue.Past >= v.JailedAt+m.Params.SetDelay { // something else keeps it out
		return "", nil
	}
	return fmt.Sprintf("%s; it is jailed until about %s, and at least until block %d", note, chain.FormatUntil(until), m.Height+blocks), nil
}
