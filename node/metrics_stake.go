package node

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/staking"
	"github.com/posnet/posnet/node/telemetry"
)

// stakeMetrics remembers what the gauges show, so that the loop reads the state only once for each height.
type stakeMetrics struct {
	known     bool // whether the gauges are those of height
	height    uint64
	unbonding unbondingTotal
	version   uint64 // of the protocol of the chain
}

// observeStake sets the gauges that depend on the state of a new height.
func (c *chainNode) observeStake(v *replica.View) {
	if !c.stakes.known {
		c.metrics.SampleFrom(c.sample) // it needs a published view
	} else if c.stakes.height == v.Height {
		return
	}
	state, self := c.store.StateReader(), c.identity.Public.Address
	var own ledger.Validator
	registered, err := ledger.Load(state, ledger.ValidatorKey(self), &own)
	if err != nil {
		return // the replica fails on it, too, and ends the node
	}
	_, member := v.Set.Index(self)
	m, rules := &c.metrics.Validator, &v.Params.Staking
	m.Jailed.Set(boolean(own.JailedAt != 0))
	m.Bonded.Set(float64(own.Bonded))
	m.RewardsDue.Set(float64(own.Record.Due))
	for reason, is := range map[string]bool{
		"absent": rules.AbsentLimit > 0 && own.Record.Missed >= rules.AbsentLimit,
		"barred": own.Record.Barred != 0,
		"jailed": own.JailedAt != 0,
		"stake":  own.Bonded < max(1, rules.MinStake),
	} {
		m.Outside.WithLabelValues(reason).Set(boolean(is && registered && !member))
	}
	var queue ledger.Unbonding
	if _, err := ledger.Load(state, ledger.UnbondingKey(), &queue); err != nil {
		return
	}
	counted := c.stakes.unbonding.follow(state, &queue)
	c.metrics.Rules.Leaving.Set(float64(c.stakes.unbonding.sum))
	c.stakes.known, c.stakes.height = counted, v.Height
}

// sample reads the owners and the peers for a scrape. The loop does not, since that takes locks of the network.
func (c *chainNode) sample() (s telemetry.Sample) {
	for _, o := range c.reader.Owners() {
		s.Owners = append(s.Owners, telemetry.OwnerStake{Name: o.Name, Total: uint64(o.Stake), Online: uint64(o.OnlineStake)})
	}
	for _, p := range c.net.Peers() {
		if p.Relayed {
			s.RelayedPeers++
		}
	}
	return s
}

// observeRules sets the gauges of the protocol and of its parameters.
func (c *chainNode) observeRules(p *chain.Params) {
	m := &c.metrics.Rules
	m.Known.Set(chain.HeaderVersion)
	m.Version.Set(float64(p.Version()))
	if c.stakes.version != 0 && c.stakes.version != p.Version() {
		c.log.Info("the chain has a new version of the protocol", "version", p.Version())
	}
	c.stakes.version = p.Version()
	m.UpgradeHeight.Set(0)
	if u := c.live.wantsUpgrade(); u.Version > p.Version() {
		m.UpgradeHeight.Set(float64(u.Height))
	}
	m.MinStake.Set(float64(p.Staking.MinStake))
	m.Commission.Set(float64(staking.Commission(p)) / 1000)
}

// observeRewards counts the income of a block of this node's validator.
func (c *chainNode) observeRewards(out *ledger.Outcome) {
	income := float64(out.Params.BlockReward) // out has the parameters of the next block, which are almost always the same
	for _, tx := range out.Txs {
		income += float64(tx.Tx.Fee)
	}
	keeps := income * (float64(staking.Commission(&out.Params)) / 1000)
	m := c.metrics.Validator.Rewards
	m.WithLabelValues("forger").Add(keeps)
	m.WithLabelValues("stakers").Add(income - keeps)
}

// unbondingTotal is the sum of the entries of the unbonding queue, from number first up to next.
type unbondingTotal struct{ first, next, sum uint64 }

// maxUnbondingReads bounds how many entries the loop reads at once: a long queue is summed up over several calls.
const maxUnbondingReads = 1000

// follow updates the sum from the queue, and reports whether that is complete. The state keeps the entries that have been paid.
func (l *unbondingTotal) follow(state ledger.Reader, queue *ledger.Unbonding) bool {
	if l.next < queue.First {
		*l = unbondingTotal{first: queue.First, next: queue.First}
	}
	for range maxUnbondingReads {
		var entry ledger.UnbondingEntry
		switch {
		case l.next < queue.Next:
			if found, err := ledger.Load(state, ledger.UnbondingEntryKey(l.next), &entry); err != nil || !found {
				return false
			}
			l.sum += entry.Amount
			l.next++
		case l.first < queue.First:
			if found, err := ledger.Load(state, ledger.UnbondingEntryKey(l.first), &entry); err != nil || !found {
				return false
			}
			l.sum -= entry.Amount
			l.first++
		default:
			return true
		}
	}
	return l.first == queue.First && l.next == queue.Next
}
