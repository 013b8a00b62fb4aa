package query

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/staking"
)

// JailNote is [staking.StateView.JailNote] for the latest state. It is also "" if that cannot be read.
func (c *Chain) JailNote(validator chain.Address) string {
	view, m, err := c.latest()
	if err != nil {
		return ""
	}
	defer view.Close()

	found, err := m.Validators([]chain.Address{validator})
	if err != nil || len(found) == 0 {
		return ""
	}
	note, _ := c.jailNote(m, &found[0])
	return note
}

func (c *Chain) jailNote(m *staking.StateView, v *api.Validator) (note string, err error) {
	if v.Jailed {
		if m.Pace, err = c.usualInterval(m.Height); err != nil {
			return "", err
		}
	}
	return m.JailNote(v)
}

// addJailNotes completes the notes of the validators that are jailed.
func (c *Chain) addJailNotes(m *staking.StateView, all []api.Validator) error {
	for i := range all {
		v := &all[i]
		note, err := c.jailNote(m, v)
		if err != nil {
			return err
		}

		hasOtherCause := v.Member || v.Barred || uint64(v.Bonded) < m.Params.Staking.MinStake
		switch {
		case note == "":
		case hasOtherCause:
			v.Note += "; " + note
		default:
			v.Note = note
		}
	}
	return nil
}
