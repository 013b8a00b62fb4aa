package recovery_test

import (
	"errors"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

func TestARecordMustFitTheState(t *testing.T) {
	t.Parallel()
	three := []int{0, 1, 2}
	pending := keeping(three...)
	ofHalted := prevote(genesisHash, haltedAt, 1, blockX)
	ofPending := prevote(pending.Fingerprint(), haltedAt, pending.Round, blockX).certifiedBy(three, three...)
	changed := func(change func(*chain.Recovery)) []draft { return []draft{keeping(three...).with(change)} }
	after := func(d draft) []draft { return []draft{pending, d.following(pending)} }

	for name, c := range map[string]struct {
		records []draft
		cause   string
	}{
		"as it is":           {[]draft{pending}, ""},
		"a raised stake":     {changed(func(r *chain.Recovery) { r.Members[0].Stake++ }), "these keys and this stake"},
		"other keys":         {changed(func(r *chain.Recovery) { r.Members[0].Keys = keysOf(9) }), "these keys and this stake"},
		"a new member":       {changed(func(r *chain.Recovery) { r.Members[2].Address = addressOf(9) }), "is not a validator"},
		"one is not removed": {changed(func(r *chain.Recovery) { r.Removed = r.Removed[1:] }), "not the rest"},

		"the prevotes of five": {[]draft{pending.carrying(ofHalted.certifiedBy(everyone, 0, 1, 2, 3, 4))}, ""},
		"the prevotes of four": {[]draft{pending.carrying(ofHalted.certifiedBy(everyone, 0, 1, 2, 3))}, "prevotes"},

		"prevotes under the pending record":  {after(keeping(0, 1).carrying(ofPending)), ""},
		"prevotes from before it":            {after(keeping(0, 1).carryingBlock(blockX)), "prevotes"},
		"a member that it has removed":       {after(keeping(0, 3).carrying(ofPending)), "is not a validator"},
		"its prevotes, without following it": {[]draft{pending, keeping(0, 1).replacing(pending).carrying(ofPending)}, "prevotes"},
		"its removals are not repeated": {
			after(keeping(0, 1).carrying(ofPending).with(func(r *chain.Recovery) { r.Removed = validatorsAt(2) })), "not the rest",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			wantCause(t, listOf(t, c.records...).CheckState(haltedState(t)), c.cause)
		})
	}
}

func TestARecordNeedsVersion2AndRoomInABlock(t *testing.T) {
	t.Parallel()
	list := listOf(t, keeping(0, 1))

	old := haltedState(t)
	old.Protocol = 1
	wantCause(t, list.CheckState(old), "version 1")

	small := haltedState(t)
	small.MaxBytes = 5000
	wantCause(t, list.CheckState(small), "the chain allows 5000")
}

func TestSurvivorsMustHoldAThirdOfEverySetThatMayHaveDecided(t *testing.T) {
	t.Parallel()
	others := keeping(1, 2, 3, 4) // of which validators 0 and 1 hold a quarter
	successor := keeping(0, 1, 2).carryingBlock(blockX).replacing(others)
	continuing := keeping(0, 1).at(haltedAt+1, blockX).following(successor)

	for name, c := range map[string]struct {
		records []draft
		next    []int  // the set of the height after the halted one
		lacking string // the set of which they lack a third
	}{
		"exactly a third":                  {[]draft{keeping(0, 1)}, everyone, ""},
		"a sixth":                          {[]draft{keeping(0)}, everyone, "16 % of the stake at height 10"},
		"the next set, if none is carried": {[]draft{keeping(0, 1)}, allExcept(0), ""},
		"the next set of a carried block":  {[]draft{keeping(0, 1).carryingBlock(blockX)}, allExcept(0), "at height 11"},
		"half of a replaced record":        {[]draft{others, keeping(1, 2).replacing(others)}, everyone, ""},
		"a quarter of a replaced record":   {[]draft{others, keeping(0, 1).replacing(others)}, everyone, "earlier recovery"},
		"what a pending record replaces":   {[]draft{others, successor, continuing}, everyone, "earlier recovery"},
		"what a final record has replaced": {
			[]draft{others, successor, keeping(0, 1).at(haltedAt+2, blockY).following(successor)}, everyone, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			state := haltedState(t)
			state.Next = setOf(t, c.next...)

			err := listOf(t, c.records...).CheckState(state)
			wantCause(t, err, c.lacking)
			if err != nil && !errors.Is(err, recovery.ErrMayLose) {
				t.Errorf("%v is no ErrMayLose", err)
			}

			c.records[len(c.records)-1].AcceptLoss = true
			wantCause(t, listOf(t, c.records...).CheckState(state), "")
		})
	}
}
