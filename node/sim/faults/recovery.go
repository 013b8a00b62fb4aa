package faults

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/sim/disk"
)

// Each of these faults loses the quorum permanently, so that owners must recover the chain. Together they make one
// [disaster], to which each adds a complication.
var recoveries = group(recoveryGroup,
	complication("quorum-lost", "a third of the stake or more is lost, perhaps with a block that only those nodes have decided",
		func(d *disaster, f *injector) { d.onStrike(f.injected) }),

	complication("recovery-failed-rounds", "the last height has rounds whose quorum of prevotes reaches few nodes or none",
		func(d *disaster, f *injector) {
			d.first.failedRounds = oneOf[uint64](f.random, 1, 1, 1, 2, 3, 4)
			d.onStrike(f.injected)
		}),

	complication("recovery-stalled", "the halted chain goes through some rounds, and then locks on a block without deciding it",
		func(d *disaster, f *injector) { stall(d, f, f.between(2, 4)) }),

	complication("recovery-set-change", "the chain halts just before or when its validators change", changeSetAtHalt),
	complication("recovery-lagging", "some survivors lack the last blocks", lagBehind),
	complication("recovery-pruned", "nodes remove their old blocks, also those of the recovery", pruneAlways),
	complication("recovery-member-dies", "members die at some step, perhaps with a block that only they have decided", killMembers),
	complication("recovery-volume-damaged", "a supposed survivor has lost a part of its volume, or has an old copy", damageSurvivors),

	complication("recovery-zone-returns", "the lost validators were only cut off, and return at some step",
		func(d *disaster, f *injector) {
			d.first.returns = true
			d.onStrike(func() {
				f.Later(f.lasting(500, 10_000), func() { d.first.reconnect(); f.injected() })
			})
		}),

	complication("recovery-false-plan", "a record omits a lock, a loss or an earlier record, or claims a false round",
		func(d *disaster, f *injector) { d.owners.forger = newPlanForger(d, f) }),

	complication("recovery-older-file", "nodes restart with older files, and owners adopt different ones",
		func(d *disaster, f *injector) {
			d.lingers = d.lingers || f.chance(0.5)
			f.While(f.lasting(500, 3000), func() uint64 {
				if n := f.pick(d.reachable()); n != nil && len(d.owners.files) > 0 {
					d.owners.offer(n, oneOf(f.random, d.owners.files...))
					f.injected()
				}
				return f.lasting(200, 3000)
			})
		}),

	complication("recovery-all-lost", "every node is lost, and new validators continue from an old copy of a database", loseEverything),
	complication("recovery-two-branches", "a lost quorum locks on a block beside a recovery, and returns when its members die",
		voteOnBothBranches),
	complication("recovery-witness-damaged", "only the lightest survivor knows the last blocks, and its volume is damaged", damageWitness),
)

// complication is a fault that changes the disaster of its run.
func complication(name, about string, plan func(*disaster, *injector)) sim.Fault {
	return define(name, about, func(f *injector) {
		if f.Genesis.Params.Version() < 2 || len(f.Validators()) < 2 {
			return // such a chain cannot be recovered
		}
		d, planned := f.Shared.(*disaster)
		if !planned {
			d = newDisaster(f.Simulation, f.Stream("disaster"))
			f.Shared = d
		}
		plan(d, f)
	})
}

// stall also affects a zone that runs alone or has returned, whose rounds may thus pass those of a recovery.
func stall(d *disaster, f *injector, emptyRounds uint64) {
	f.OnSend(func(m *sim.Message) {
		if m.From.Recoveries != nil || m.Kind == replica.FrameState {
			return
		}
		height, round, vote := subjectOf(m)
		isProposal := vote == nil && round < emptyRounds
		isDecisive := vote != nil && vote.Vote.Kind == chain.Precommit && !vote.Vote.BlockHash.IsZero()
		if height == d.first.height && (isProposal || isDecisive) {
			m.Copies = 0
		}
	})
	d.onStrike(f.injected)
}

func voteOnBothBranches(d *disaster, f *injector) {
	for range 20 {
		var hasQuorum bool
		d.first.members, hasQuorum = d.drawLost()
		if hasQuorum && len(d.survivors()) > 1 {
			break
		}
	}
	d.first.returns = true
	d.owners.delay = 6000 // until the zone has passed its empty rounds
	stall(d, f, 4)
	killMembers(d, f)
}

func changeSetAtHalt(d *disaster, f *injector) {
	const undecided = 1 << 40
	d.first.height = undecided

	f.Later(f.between(100, 400), func() {
		n := oneOf(f.random, f.Validators()...)
		switch kind := f.IntN(6); {
		case kind < 3: // the lost validators get a quorum
			lost := slices.DeleteFunc(slices.Clone(f.Validators()), func(n *sim.Node) bool { return !d.first.members[n] })
			f.Bond(lost[0], 20_000_000)
		case kind == 3:
			f.Bond(n, f.between(1, 3_000_000))
		case kind == 4:
			f.Act(n.Account, chain.Tx{Kind: chain.TxAdjust, To: n.Address(), Payload: chain.Encode(uint64(0))}, f.Rand)
		default:
			newcomer := f.Join()
			f.Register(newcomer)
			f.Bond(newcomer, f.between(1, 3_000_000))
		}
	})

	f.OnFinal(func(b replica.FinalBlock) {
		if d.first.height != undecided || !b.Outcome.Pending {
			return
		}
		height, changesAt := b.Block.Header.Height, b.Block.Header.Height+f.Genesis.Params.SetDelay
		d.first.height = max(height+1, changesAt-oneOf[uint64](f.random, 0, 1, 1, 1, 2))
		d.onStrike(f.injected)
	})
}

func lagBehind(d *disaster, f *injector) {
	by := f.between(1, 3)
	lagging := f.some(d.survivors())
	isKeptBack := func(n *sim.Node) bool {
		return lagging[n] && !d.struck && n.Height >= 1 && n.Height+1+by >= d.first.height
	}

	// Without them the chain may not reach the height of the disaster, so it waits only so long.
	waiting := false
	f.OnSend(func(m *sim.Message) {
		if !isKeptBack(m.To) {
			return
		}
		m.Copies = 0
		if !waiting {
			waiting = true
			f.injected()
			f.Later(3000, d.first.cutOff)
		}
	})
	f.OnFetch(func(fetch *sim.Fetch) { fetch.Lost = fetch.Lost || f.Faulty && isKeptBack(fetch.To) })
}

func pruneAlways(d *disaster, f *injector) {
	d.prunes, d.lingers = true, d.lingers || f.chance(0.5)
	f.Always(f.lasting(300, 3000), func() uint64 {
		lowest := ^uint64(0)
		for _, n := range f.Nodes {
			if !n.Gone {
				lowest = min(lowest, n.Height)
			}
		}

		n := f.pick(f.Nodes)
		if d.struck && n != nil && lowest > 1 && n.Prune(lowest) == nil {
			f.injected()
		}
		return f.lasting(300, 3000)
	})
}

func killMembers(d *disaster, f *injector) {
	others := func() map[*sim.Node]bool {
		candidates := slices.DeleteFunc(d.reachable(), func(n *sim.Node) bool { return n == d.anchor || d.first.members[n] })
		if len(candidates) == 0 {
			return nil
		}
		if f.chance(0.3) {
			return setOf(candidates)
		}
		return f.some(candidates)
	}
	lost := func() {
		f.injected()
		if f.chance(0.7) {
			d.first.reconnect()
		}
	}

	if f.chance(0.25) { // at any time, such as before or after they have adopted a record
		d.onStrike(func() {
			f.Later(f.lasting(100, 6000), func() { d.loseZone(others(), 0, lost).cutOff() })
		})
		return
	}

	voting := false
	f.OnSend(func(m *sim.Message) {
		record := m.From.Recoveries.Newest()
		if voting || record == nil || m.Kind == replica.FrameState {
			return
		}
		voting = true
		d.loseZone(others(), f.between(record.Height, record.BlockHeight()), lost)
	})
}

func setOf(nodes []*sim.Node) map[*sim.Node]bool {
	set := map[*sim.Node]bool{}
	for _, n := range nodes {
		set[n] = true
	}
	return set
}

// damageSurvivors damages volumes when their nodes get their first file, after the plan was made.
func damageSurvivors(d *disaster, f *injector) {
	images, forged := map[*sim.Node]*disk.Disk{}, map[*sim.Node]uint64{}
	f.OnFinal(func(b replica.FinalBlock) {
		forger, height := d.nodeOf(b.Block.Header.Forger), b.Block.Header.Height
		if images[forger] != nil && forged[forger] == 0 && height > 2 {
			forged[forger] = height
		}
		for _, n := range d.survivors() {
			if height == 1 && n.Up() {
				f.After(0, func() { images[n] = n.Image() })
			}
		}
	})
	var checkedUpTo uint64 // the anchor refuses records that begin below its blocks
	d.onStrike(func() { checkedUpTo = d.anchor.Height })

	kind := f.IntN(5)
	d.owners.beforeFirstFile = func(n *sim.Node) {
		if n == d.anchor || d.prunes && kind > 1 || !f.chance(0.7) {
			return
		}

		var err error
		switch kind {
		case 0:
			err = n.Erase(sim.ConsensusLog)
		case 1:
			err = n.Erase(sim.ConsensusLog, sim.SignState)
		case 2:
			err = n.Erase(sim.Database)
		case 3:
			err = n.Erase(sim.Database, sim.ConsensusLog, sim.SignState)
		default:
			// No rule can detect a copy whose later signatures are in no block. The manual says to drop such a validator.
			if forged[n] == 0 || forged[n] >= checkedUpTo {
				return
			}
			n.Revert(images[n])
		}
		if err != nil {
			f.ReportViolation("damage the volume of %s: %v", n.Name, err)
		}
		if kind != 0 && kind != 2 {
			n.OnlyWithRecovery = true // it has forgotten its votes, and must not vote on the halted chain
		}
		f.injected()
	}
}

// damageWitness loses the heaviest validators. The checks of the witness are then all that protects its blocks, if it
// has a quorum together with them.
func damageWitness(d *disaster, f *injector) {
	byStake := slices.SortedStableFunc(slices.Values(f.Validators()), func(a, b *sim.Node) int { return cmp.Compare(a.Stake, b.Stake) })
	if len(byStake) < 3 {
		return
	}
	witness := byStake[0]
	d.anchor, d.owners.unasked = byStake[1], witness
	d.first.members, d.first.informed = setOf(byStake[max(2, len(byStake)-heaviestThird(byStake)):]), setOf(byStake)
	d.first.height, d.first.isolates = f.between(8, 14), false // late enough for the witness to have forged a block

	by := f.between(0, 1)
	f.OnSend(func(m *sim.Message) {
		isKeptBack := m.To != witness && !d.first.members[m.To] && m.To.Height+1+by >= d.first.height
		if isKeptBack && d.owners.offeredTo[witness] == nil {
			m.Copies = 0
		}
	})
	f.Later(30_000, d.first.cutOff) // with other stakes, the chain halts before the zone's height
	damageSurvivors(d, f)
}

// heaviestThird is how many of the last validators hold a third of the stake.
func heaviestThird(byStake []*sim.Node) (count int) {
	var total, held uint64
	for _, n := range byStake {
		total += n.Stake
	}
	for 3*held < total {
		count++
		held += byStake[len(byStake)-count].Stake
	}
	return count
}

func loseEverything(d *disaster, f *injector) {
	var image *disk.Disk
	f.OnFinal(func(b replica.FinalBlock) {
		if !d.struck && (image == nil || f.chance(0.5)) {
			f.After(20, func() {
				if !d.struck && d.anchor.Up() && d.anchor.Height > 0 {
					image = d.anchor.Image()
				}
			})
		}
	})

	d.onStrike(func() {
		if image == nil {
			return
		}
		for _, n := range slices.Clone(f.Nodes) {
			n.Lose()
		}
		d.owners.addHeirs(image, nil, 1+f.IntN(3))
		f.injected()
	})
}
