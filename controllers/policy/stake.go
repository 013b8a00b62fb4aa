package policy

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
)

// Bond is the current and the declared stake of the treasury with a validator.
type Bond struct {
	Name      string // of the validator, for messages
	Validator chain.Address
	// Has is the current worth of the bond, and Wanted the declared one.
	Has, Wanted uint64
	// Others is what all others have bonded to the validator.
	Others uint64
	// Member: the validator is in the set, and Online: it votes.
	Member, Online bool
	// Lost: no pod has the validator's keys any more.
	Lost bool
}

// StakeProgress is how far the validator set is from the declared one.
type StakeProgress struct {
	// Differs is where the stake differs from the declared one; empty: nowhere.
	Differs string
	// Unknown: no node reports the stake now.
	Unknown bool
	// Reason and Message are what keeps the network from being Stable; empty: nothing.
	Reason, Message string
	// Unbonding: the next step follows when the unbonding time is over, which may take weeks.
	Unbonding bool
}

// Differs reports whether a bond is not as declared. Shares cannot represent every amount. Of a lost one nothing stays.
func (b *Bond) Differs() bool {
	return b.Has+1 < b.Wanted || b.Wanted+1 < b.Has || b.Lost && b.Has > 0
}

func (b *Bond) grows() bool { return b.Wanted > b.Has }

// alwaysHelps reports whether the change is safe even if no quorum votes afterwards. Less stake for a validator that is
// only offline is not: it may be the one that returns, while another is lost.
func (b *Bond) alwaysHelps() bool {
	if b.Online {
		return b.grows()
	}
	return b.Lost && !b.grows()
}

// TreasuryBudget is what the treasury can spend, and the fee of each change.
type TreasuryBudget struct{ Balance, Fee uint64 }

// Pay takes an amount and a fee out of the budget, if they are in it.
func (p *TreasuryBudget) Pay(amount uint64) bool {
	if cost := amount + p.Fee; cost <= p.Balance {
		p.Balance -= cost
		return true
	}
	return false
}

// StakeDecision is which bonds to change now, and why others must wait.
type StakeDecision struct {
	Change  []Bond
	Waits   string // why some bonds cannot change now; empty: all can
	Missing uint64 // what the changes cost that the treasury cannot pay
}

// Stakes decides which bonds can change without stopping finality: those that vote keep more than two thirds of the stake, as far as
// they had it. others is the stake of the members that have none of these bonds, online of which votes; minStake is what a member needs.
// A change beyond the budget is not made, and no other relies on it.
func Stakes(bonds []Bond, others, online, minStake uint64, budget *TreasuryBudget) (d StakeDecision) {
	total := others
	for _, b := range bonds {
		if b.Member {
			total += b.Has + b.Others
			if b.Online {
				online += b.Has + b.Others
			}
		}
	}
	pays := func(b Bond) bool {
		more := b.Wanted - min(b.Has, b.Wanted)
		if budget.Pay(more) {
			d.Change = append(d.Change, b)
			return true
		}
		d.Missing += more + budget.Fee
		return false
	}
	var waits []string
	for _, b := range inOrder(bonds) {
		if !b.Member {
			pays(b)
			continue
		}

		was, is := b.Has+b.Others, b.Wanted+b.Others
		if is < minStake {
			is = 0
		}
		then, votes := total-was+is, online
		if b.Online {
			votes = online - was + is
		}
		if !b.alwaysHelps() && !Quorum(votes, then) {
			waits = append(waits, fmt.Sprintf("%s stays at %s POS and not %s, since those that vote would then have %s of %s POS, and finality needs more than 2/3",
				b.Name, chain.FormatPOS(b.Has), chain.FormatPOS(b.Wanted), chain.FormatPOS(votes), chain.FormatPOS(then)))
			continue
		}
		if pays(b) {
			total, online = then, votes
		}
	}
	d.Waits = strings.Join(waits, "; ")
	return d
}

// inOrder lists the bonds that differ, in the order in which they change. Lost stake is withdrawn first: that only helps
// the quorum, and starts its unbonding. Then bonds grow, which lets more go after them.
func inOrder(bonds []Bond) []Bond {
	var lost, growing, shrinking []Bond
	for _, b := range bonds {
		switch {
		case !b.Differs():
		case b.Lost:
			lost = append(lost, b)
		case b.grows():
			growing = append(growing, b)
		default:
			shrinking = append(shrinking, b)
		}
	}
	return slices.Concat(lost, growing, shrinking)
}

// Declared is what a declared stake is worth after a punishment, which is not refilled. bonded is what the validator's shares are worth.
func Declared(stake, bonded, shares uint64) uint64 {
	if shares == 0 || bonded >= shares {
		return stake
	}
	return chain.MulDiv(stake, bonded, shares)
}
