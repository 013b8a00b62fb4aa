package faults

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/stake"
)

// disaster is the loss of a quorum.
type disaster struct {
	*sim.Simulation
	random
	first  *zone   // the validators with which the quorum is lost
	zones  []*zone // that one, and those that are lost later
	owners *owners

	// anchor is a member of every record that is planned while the faults last, and nothing happens to its volume. That
	// is the assumption that only one group recovers.
	anchor *sim.Node

	struck   bool
	atStrike []func()
	lingers  bool // the faults continue when the chain has recovered
	prunes   bool // so no node may need old blocks again
}

func newDisaster(s *sim.Simulation, r *rand.Rand) *disaster {
	s.ExpectRecoveries()
	d := &disaster{Simulation: s, random: random{r}}

	members, hasQuorum := d.drawLost()
	for tries := 0; hasQuorum && tries < 10 && d.chance(0.8); tries++ { // most runs should promise that nothing is lost
		members, hasQuorum = d.drawLost()
	}
	d.first = d.loseZone(members, d.between(2, 6), d.strike)
	d.owners = newOwners(d)

	d.lingers = d.chance(0.15)
	s.OnFinal(func(b replica.FinalBlock) {
		if b.Block.Recovery() != nil && !d.lingers && len(d.zones) == 1 {
			s.EndFaultsWithin(d.between(100, 1000))
		}
	})
	return d
}

// drawLost chooses the anchor, and other validators with at least a third of the stake.
func (d *disaster) drawLost() (members map[*sim.Node]bool, hasQuorum bool) {
	validators := slices.Clone(d.Validators())
	d.Shuffle(len(validators), func(i, j int) { validators[i], validators[j] = validators[j], validators[i] })
	slices.SortStableFunc(validators[:2], func(a, b *sim.Node) int { return cmp.Compare(a.Stake, b.Stake) })
	d.anchor = validators[0] // the lighter of two, so that the others are enough to halt the chain

	var total, lost uint64
	for _, n := range validators {
		total += n.Stake
	}
	members = map[*sim.Node]bool{}
	for _, n := range validators[1:] {
		if 3*lost >= total && !d.chance(0.15) {
			break
		}
		members[n] = true
		lost += n.Stake
	}
	return members, stake.Quorum(lost, total)
}

// onStrike calls fn when the first zone is cut off.
func (d *disaster) onStrike(fn func()) { d.atStrike = append(d.atStrike, fn) }

func (d *disaster) strike() {
	d.struck = true
	for _, fn := range d.atStrike {
		fn()
	}
}

// isLost reports whether owners take a node for lost.
func (d *disaster) isLost(n *sim.Node) bool {
	return n.Gone || slices.ContainsFunc(d.zones, func(z *zone) bool { return z.cut && z.members[n] })
}

// reachable lists the nodes that owners can ask and restart.
func (d *disaster) reachable() []*sim.Node {
	return slices.DeleteFunc(slices.Clone(d.Nodes), d.isLost)
}

// survivors lists the validators of the genesis outside the first zone.
func (d *disaster) survivors() []*sim.Node {
	return slices.DeleteFunc(slices.Clone(d.Validators()), func(n *sim.Node) bool { return d.first.members[n] })
}

func (d *disaster) nodeOf(a chain.Address) *sim.Node {
	return d.Nodes[slices.IndexFunc(d.Nodes, func(n *sim.Node) bool { return n.Address() == a })]
}
