package faults

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/sim/disk"
)

// stakes changes the validator set while the network runs.
var stakes = group(stakeGroup,
	define("stake-moves", "stake is bonded to random validators: weights change every few heights", func(f *injector) {
		most := uint64(f.scale(1000, 400_000))
		f.While(f.lasting(100, 5000), func() uint64 {
			if f.bondToOne(f.between(1, most)) {
				f.injected()
			}
			return f.lasting(200, 10_000)
		})
	}),

	recurring("validator-joins", "a follower registers its keys, gets stake and becomes a validator", 100, 2000, func(f *injector) uint64 {
		n := f.follower()
		if n == nil {
			n = f.Join()
		}
		f.Register(n)
		if f.IntN(2) == 0 {
			n.Stop(f.lasting(100, 3000)) // it must learn from the chain that it is a validator
		}
		f.Bond(n, f.between(100_000, 1_500_000))
		f.While(500, func() uint64 {
			if n.Up() && n.Replica.View().Validator {
				f.injected()
				return never
			}
			return 500
		})
		return f.lasting(20_000, 60_000)
	}),

	recurring("stake-flood", "hundreds of changes of stake arrive at once, in one or two blocks", 500, 5000, func(f *injector) uint64 {
		for range f.lasting(20, 300) {
			if f.bondToOne(f.between(1, 2000)) {
				f.injected()
			}
		}
		return f.lasting(3000, 30_000)
	}),

	recurring("stake-during-crashes", "validators crash while a change of the set is under way and when it takes effect", 50, 2000, func(f *injector) uint64 {
		if !f.bondToOne(f.between(1000, 300_000)) {
			return f.lasting(500, 5000)
		}
		// Each at a height of its own, around that from which the new set votes.
		for _, n := range f.Validators() {
			if f.IntN(2) == 0 {
				continue
			}
			at := n.Height + f.between(0, f.Genesis.Params.SetDelay+3)
			down := f.lasting(1, 3000)
			f.While(f.between(1, 100), func() uint64 {
				if !n.Up() || n.Height < at {
					return 20
				}
				n.Crash(oneOf(f.random, disk.Mixed(f.Rand), disk.None()), down)
				f.injected()
				return never
			})
		}
		return f.lasting(5000, 20_000)
	}),
)

// bondToOne bonds stake to a random validator, if its stake counts as honest.
func (f *injector) bondToOne(amount uint64) bool {
	return f.Bond(oneOf(f.random, f.Validators()...), amount)
}

// follower is a node that has no stake and will get none; nil: there is none.
func (f *injector) follower() *sim.Node {
	for _, n := range f.Nodes[len(f.Validators()):] {
		if n.Up() && n.Weight() == 0 && n.Trusted() {
			return n
		}
	}
	return nil
}

var staking = group(stakeGroup,
	define("stakers", "clients stake, and adjust or take back their stake, at random", func(f *injector) {
		most := uint64(f.scale(1000, 300_000)) // of each to one validator
		type bond struct{ client, to int }
		expected := map[bond]bool{}
		f.While(f.lasting(50, 2000), func() uint64 {
			pause := f.lasting(20, 3000)
			n := oneOf(f.random, f.Validators()...)
			b := bond{1 + f.IntN(sim.Clients-1), n.Index}
			amount := f.Uint64N(most + 1)
			if f.Reference.Version == 1 { // nothing leaves
				amount = amount/20 + 1
				if n.Expect(amount) {
					f.Act(f.Client(b.client), chain.Tx{Kind: chain.TxStake, To: n.Address(), Amount: amount}, f.Rand)
					f.injected()
				}
				return pause
			}
			if !expected[b] && !n.Expect(most) {
				return pause
			}
			expected[b] = true
			if f.IntN(3) == 0 {
				amount = 0
			}
			f.Act(f.Client(b.client), chain.Tx{Kind: chain.TxAdjust, To: n.Address(), Amount: amount, Payload: chain.TargetPayload(amount)}, f.Rand)
			f.injected()
			return pause
		})
	}),

	// A validator that has left counts as faulty: the others must be two thirds without it.
	define("validator-leaves", "a validator takes its own stake back, is absent for a while, stakes again and returns", func(f *injector) {
		var n *sim.Node
		target, until := uint64(0), uint64(0)
		f.While(f.lasting(50, 3000), func() uint64 {
			switch {
			case f.Reference.Version == 1:
				return 1000
			case n == nil:
				n = f.pick(f.Validators())
				if n == nil || !n.MarkImpaired() {
					n = nil
					return f.lasting(500, 5000)
				}
				target, until = 0, 0
			case until == 0 && !f.Reference.Members[n.Address()]: // it is gone
				f.injected()
				until = f.Now + f.lasting(100, 20_000)
			case until > 0 && f.Now >= until:
				target = n.Stake
				if f.Reference.Members[n.Address()] { // it is back
					n = nil
					return f.lasting(500, 10_000)
				}
			}
			if have := f.Reference.BondValue(n.Address(), n.Address()).Uint64(); have < target || target == 0 && have > 0 {
				f.Act(n.Account, chain.Tx{Kind: chain.TxAdjust, To: n.Address(), Amount: target, Payload: chain.TargetPayload(target)}, f.Rand)
			}
			return 300
		})
	}),

	recurring("decisions", "the authority, or the validators together, change parameters, and suspend and readmit validators", 50, 5000, func(f *injector) uint64 {
		state, tx := f.Reference, chain.Tx{Kind: chain.TxDecide}
		if state.Version == 1 {
			return 1000
		}
		if f.IntN(2) == 0 {
			p := f.otherRules(state.Next)
			tx.Payload = chain.ParamsPayload(&state.Next, &p)
		} else {
			n := oneOf(f.random, f.Nodes...)
			v := state.Validators[n.Address()]
			if v == nil || !v.Suspended && !n.MarkImpaired() { // a suspended one counts as faulty, like one that has left
				return f.lasting(50, 1000)
			}
			tx.To, tx.Payload = n.Address(), chain.BarredPayload(!v.Suspended)
		}
		if state.Params.Authority.IsZero() {
			for _, n := range f.Validators() {
				f.Act(n.Account, tx, f.Rand)
			}
		} else {
			f.Act(f.Client(0), tx, f.Rand)
		}
		f.injected()
		return f.lasting(300, 10_000)
	}),
)

// otherRules are parameters with one change, under which the network must still work.
func (f *injector) otherRules(p chain.Params) chain.Params {
	switch f.IntN(8) {
	case 0:
		p.Staking.CommissionPermille = f.between(0, 1000)
	case 1:
		p.Staking.MinStake = f.lasting(1, 40_000)
	case 2, 3:
		p.Staking.Unbonding = f.lasting(1, 60_000)
	case 4:
		p.Staking.Closed = 1 - p.Staking.Closed
	case 5:
		p.SlashPermille = f.between(0, 100)
	case 6:
		p.BlockReward = f.between(0, 1_000_000)
	case 7:
		p.MaxTxs = f.lasting(2, 5000)
	}
	return p
}
