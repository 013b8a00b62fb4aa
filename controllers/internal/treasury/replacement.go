package treasury

import (
	"fmt"

	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// replacing reports whether the operator is replacing a validator that has lost its keys. That begins when a pod has
// other keys or a new volume, and ends when the successor votes and the lost validator has no stake in the set.
func (in *Input) replacing() bool {
	return in.Validators.ManagesStake() && len(in.Validators.Lost()) > 0
}

// ReplacementProgress describes the replacements; empty if there is none. waits is why stake cannot change now.
func (in *Input) ReplacementProgress(waits string) string {
	if !in.replacing() {
		return ""
	}

	var list []string
	for _, lost := range in.Validators.Lost() {
		successor := "it needs no successor"
		if in.Validators.ExpectsVote(lost.Ordinal) {
			successor = "its successor votes"
			if !in.Validators.Votes(lost.Ordinal) {
				successor = fmt.Sprintf("its successor does not vote yet (%s)", in.Validators.KeptOut(lost.Ordinal))
			}
		}
		list = append(list, fmt.Sprintf("validator %d lost its keys: %s, and %s",
			lost.Ordinal, in.withdrawalProgress(lost.Address), successor))
	}
	if waits != "" {
		waits += "; "
	}
	return policy.FirstOf(list, 2, "; ", "%s; ") + waits + "reset no other pod until this has ended"
}

// withdrawalProgress describes what is left of the stake of a lost validator.
func (in *Input) withdrawalProgress(a chain.Address) string {
	v := in.Validators.Get(a)
	switch {
	case in.Account == nil:
		return "no node reports the old stake"
	case in.Account.Bonds[a] > 0:
		return "the old stake is being withdrawn"
	case !in.Validators.HasDeadStake(a):
		return "the old stake is withdrawn"
	case v.Stake > v.Bonded || v.NoteCode != "":
		return "the old stake counts for a few more blocks"
	}
	return fmt.Sprintf("%s POS of other accounts keep the old address in the set until it is removed as absent, "+
		"or by posnet tx decide --bar %s", view.POS(v.Bonded), a)
}

// ReplacementRemedy is how to end a replacement that only stake of other accounts holds up; empty if there is none.
func (in *Input) ReplacementRemedy() string {
	for _, lost := range in.Validators.Lost() {
		a := lost.Address
		if in.Account != nil && in.Account.Bonds[a] == 0 && in.Validators.Get(a).Bonded > 0 && in.Validators.HasDeadStake(a) {
			return fmt.Sprintf("ask the accounts that have staked to the lost validator to unstake, or have the authority, "+
				"or validators with more than 2/3 of the stake, run posnet tx decide --bar %s", a)
		}
	}
	return ""
}
