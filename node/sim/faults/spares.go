package faults

import (
	"cmp"
	"errors"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/sim/disk"
)

// The profile spares tests the claim "fault tolerant" by acting on it. In each phase, some validators die, trail, reboot
// or slow down. Then nothing changes for a while. If any node then makes the claim, one more validator stops, and the
// chain must continue. With the next phase, all of them return.

// The parts of a phase, in milliseconds.
const (
	changeTime = 6000 // in which the troubles begin, and reboots end
	claimDelay = 7000 // after which docs/nodes.md promises that the claim is true
	checkTime  = 8000 // in which the chain must continue
	phaseTime  = changeTime + claimDelay + checkTime + 1000

	phases = 4
)

var spares = group(sparesGroup,
	define("stop-a-spare", "a validator stops as soon as a node says that the chain can spare one",
		func(f *injector) {
			p := &sparePhase{injector: f}
			p.install()
			f.While(1, func() uint64 {
				p.begin()
				return phaseTime
			})
		}),
)

// sparePhase has the troubles of the current phase.
type sparePhase struct {
	*injector
	ends        uint64               // when the phase is over
	lastChange  uint64               // when its last trouble begins, or its last reboot ends
	allKeepPace bool                 // none is dead or may trail
	syncTime    map[*sim.Node]uint64 // of slow disks
	distance    map[*sim.Node]uint64 // the further one-way delay of distant nodes
	prunedTo    map[*sim.Node]uint64 // the node can fetch no block up to this height
}

// install makes the network and the disks follow the troubles of each phase.
func (p *sparePhase) install() {
	for _, n := range p.Validators() {
		slowDown(n, func() uint64 { return p.syncTime[n] })
	}
	p.OnSend(func(m *sim.Message) { m.Delay += max(p.distance[m.From], p.distance[m.To]) })
	p.OnFetch(func(x *sim.Fetch) {
		if !p.Faulty {
			return
		}
		x.Delay += 2 * max(p.distance[x.By], p.distance[x.To])
		if x.Request.From <= p.prunedTo[x.To] {
			x.Blocks, x.Err = nil, errors.New("the blocks are pruned")
		}
	})
}

func (p *sparePhase) begin() {
	for _, n := range p.Validators() {
		if p.prunedTo[n] > 0 {
			n.Stop(0) // its catch-up would not ask the peers that have failed it for minutes
		}
	}
	*p = sparePhase{
		injector: p.injector, ends: p.Now + phaseTime, lastChange: p.Now, allKeepPace: true,
		syncTime: map[*sim.Node]uint64{}, distance: map[*sim.Node]uint64{}, prunedTo: map[*sim.Node]uint64{},
	}

	all := p.Validators()
	for _, i := range p.Perm(len(all))[:p.IntN(4)] {
		p.planTrouble(all[i])
	}

	p.Later(p.lastChange+claimDelay-p.Now, func() {
		if p.allKeepPace {
			p.expectClaim()
		}
		p.actOnClaim()
	})
}

func (p *sparePhase) planTrouble(n *sim.Node) {
	begins, rebootTime := p.between(1, changeTime/2), p.between(1, changeTime/2)
	p.lastChange = max(p.lastChange, p.Now+begins)

	switch trouble := oneOf(p.random, "dies", "trails", "trails", "reboots", "is slow", "is distant"); trouble {
	case "dies":
		p.allKeepPace = false
		p.Later(begins, func() { p.end(n, p.ends-p.Now) })
	case "is slow":
		p.Later(begins, func() { p.syncTime[n] = p.between(10, 30) })
	case "is distant":
		p.Later(begins, func() { p.distance[n] = oneOf[uint64](p.random, 100, 300) })
	default:
		p.lastChange = max(p.lastChange, p.Now+begins+rebootTime)
		p.Later(begins, func() { p.end(n, rebootTime) })
		if trouble == "trails" {
			p.allKeepPace = false
			p.Later(begins+rebootTime, func() { p.prunedTo[n] = p.Reference.Height })
		}
	}
}

// end shuts a validator down, or lets its machine vanish.
func (p *sparePhase) end(n *sim.Node, down uint64) {
	if p.IntN(2) == 0 {
		n.Stop(down)
	} else {
		n.Crash(disk.All(), down)
	}
}

func claimsTolerance(n *sim.Node) bool { return n.Runs() && new(n.Replica.View()).FaultTolerant() }

// expectClaim is for a phase in which all validators keep pace.
func (p *sparePhase) expectClaim() {
	for _, n := range p.Validators() {
		if !claimsTolerance(n) {
			p.ReportViolation("status: all validators keep pace, and %s does not say that the chain is fault tolerant", n.Name)
		}
	}
}

// actOnClaim stops a validator if any node says that the chain is fault tolerant.
func (p *sparePhase) actOnClaim() {
	i := slices.IndexFunc(p.Validators(), claimsTolerance)
	if i < 0 {
		return
	}
	claimant := p.Validators()[i]

	running := slices.DeleteFunc(slices.Clone(p.Validators()), func(n *sim.Node) bool { return !n.Runs() })
	heaviest := slices.MaxFunc(running, func(a, b *sim.Node) int { return cmp.Compare(a.Stake, b.Stake) })
	victim, height := oneOf(p.random, heaviest, oneOf(p.random, running...)), p.Reference.Height
	p.end(victim, p.ends-p.Now)
	p.injected()

	p.Later(checkTime, func() {
		if p.Reference.Height < height+2 { // the victim may have voted for the first
			p.ReportViolation("status: %s said that the chain is fault tolerant, and it has halted at height %d without %s",
				claimant.Name, p.Reference.Height, victim.Name)
		}
	})
}

// spareScenario has direct links, the default timeouts, and stakes that can spare any one validator.
func spareScenario(seed uint64) sim.Config {
	r := random{source(seed, "spares")}
	params := chain.DefaultParams()
	params.Staking.MinStake, params.MaxIdle = 1, 1000

	cfg := sim.Config{
		Seed: seed, Profile: sparesGroup, Nodes: 4 + r.IntN(4), Params: &params, Faults: slices.Clone(spares),
		Heights: 1, FaultLeast: phases * phaseTime, FaultTime: phases * phaseTime, CalmHeights: 5, TxEvery: r.between(100, 1000),
	}
	if r.IntN(2) == 0 {
		for range cfg.Nodes {
			cfg.Weights = append(cfg.Weights, r.between(200_000, 1_000_000))
		}
		level(cfg.Weights)
	}
	return cfg
}
