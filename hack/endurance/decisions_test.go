//go:build unix

package endurance

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/reference"
)

// decider is who makes a decision.
type decider string

const (
	byVote      decider = "by vote"
	byAuthority decider = "by the authority"
)

// decide makes a decision final. Three of the four validators have a quorum, with or without the newcomer.
func decide(a *actor, by decider, tx chain.Tx) {
	tx.Kind = chain.TxDecide
	if by == byAuthority {
		send(a, authority, tx)
		return
	}

	var votes []func(*actor)
	for _, i := range a.rand.Perm(len(a.validators))[:3] {
		votes = append(votes, func(a *actor) { send(a, a.validators[i].owner(a), tx) })
	}
	a.together(votes...)
}

func decideParams(a *actor, by decider, change func(*chain.Params)) {
	a.deciding.Lock()
	defer a.deciding.Unlock()

	latest := func(b *reference.Ledger) chain.Params { return b.Next }
	present := fromReference(a, latest)
	wanted := present
	change(&wanted)
	decide(a, by, chain.Tx{Payload: chain.ParamsPayload(&present, &wanted)})

	if got := fromReference(a, latest); got != wanted {
		a.fatalf("after a decision %s the parameters are %+v, want %+v", by, got, wanted)
	}
	a.journal.count("decided: parameters " + string(by))
}

func decideBarred(a *actor, by decider, validator chain.Address, barred bool) {
	a.deciding.Lock()
	defer a.deciding.Unlock()

	decide(a, by, chain.Tx{To: validator, Payload: chain.BarredPayload(barred)})
	if fromReference(a, func(b *reference.Ledger) bool { return b.Validators[validator].Suspended }) != barred {
		a.fatalf("the decision barred=%v %s has no effect", barred, by)
	}
	a.journal.count(fmt.Sprintf("decided: barred=%v %s", barred, by))
}

// appointAuthority gives the validators POS for their fees, and has them vote for the authority.
func appointAuthority(a *actor) {
	var gifts []chain.Part
	for _, n := range a.validators {
		gifts = append(gifts, part(bank, n.owner(a), chain.POS, 10_000*chain.UnitsPerPOS))
	}
	send(a, bank, deal(gifts...))
	decideParams(a, byVote, func(p *chain.Params) { p.Authority = authority.address })
}

// changeRules chooses other parameters under which all actors can continue.
func changeRules(a *actor) {
	decideParams(a, pick(a, byVote, byAuthority), func(p *chain.Params) {
		p.MinTxs = pick[uint64](a, 1, 1, 3)
		p.MaxTxs = pick[uint64](a, 50, 5000)
		p.MaxBytes = pick[uint64](a, 256<<10, 1<<20)
		p.MaxIdle = pick[uint64](a, 500, 1000)
		p.BlockReward = a.rand.Uint64N(chain.UnitsPerPOS)
		p.Staking.CommissionPermille = a.rand.Uint64N(1001)
		p.Staking.MinStake = 1 + a.rand.Uint64N(chain.UnitsPerPOS)
	})
	a.awaitBlocks(10)
}

// raiseFee raises the minimum above the fee of a payment that waits at a follower, which must then tell its payer.
func raiseFee(a *actor) {
	underpaid := signBlocked(a, lowFee, 0)
	underpaid.submit(a, a.follower)

	decideParams(a, byAuthority, func(p *chain.Params) { p.MinFee = raisedFee })
	underpaid.settle(a, a.follower, string(chain.RefusedFee))
	decideParams(a, byAuthority, func(p *chain.Params) { p.MinFee = lowFee })
	a.awaitBlocks(10)
}

// register closes the chain, gives the newcomer the fee with which it registers, and admits it.
func register(a *actor, owner account) {
	decideParams(a, byAuthority, func(p *chain.Params) {
		p.Staking.Closed = 1
		p.Staking.Unbonding = 1000 // in a long run, stake returns after evidenceMaxAge blocks
	})
	send(a, staker, transfer(owner, chain.UnitsPerPOS))
	awaitReference(a, "the newcomer has registered", func(b *reference.Ledger) bool {
		return b.Validators[owner.address] != nil
	})
	decideBarred(a, byAuthority, owner.address, false)
}

// enterAndLeave stakes with the newcomer, which enters the set by itself. It is then barred and admitted
// twice, and finally loses its stake.
func enterAndLeave(a *actor) {
	owner := a.newcomer.owner(a)
	validator := owner.address
	awaitMember := func(wanted bool) {
		awaitReference(a, fmt.Sprint("the newcomer's membership is ", wanted), func(b *reference.Ledger) bool {
			_, votes := b.SetOf(b.Height).Index(validator)
			return votes == wanted && b.Members[validator] == wanted
		})
	}

	if a.turns == 0 {
		register(a, owner)
	}
	send(a, staker, chain.Tx{Kind: chain.TxStake, To: validator, Amount: 5 * chain.UnitsPerPOS})
	awaitMember(true)

	for _, by := range []decider{byVote, byAuthority} {
		decideBarred(a, by, validator, true)
		awaitMember(false)
		decideBarred(a, by, validator, false)
	}
	awaitMember(true)

	send(a, staker, chain.Tx{Kind: chain.TxAdjust, To: validator, Payload: chain.TargetPayload(0)})
	awaitMember(false)
}
