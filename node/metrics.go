package node

import (
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/staking"
	"github.com/posnet/posnet/node/telemetry"
)

// stepMetrics has the times from which the durations of steps and the intervals of blocks are measured. The loop owns it.
type stepMetrics struct {
	step      consensus.StepName
	since     time.Time
	lastFinal time.Time
}

func (c *chainNode) observeStep(height, round uint64, step consensus.StepName) {
	now, was := time.Now(), c.steps.step
	if was >= consensus.StepPropose && was <= consensus.StepPrecommit {
		c.metrics.Consensus.StepDuration.WithLabelValues(was.String()).Observe(now.Sub(c.steps.since).Seconds())
	}
	c.steps.step, c.steps.since = step, now
	c.metrics.Consensus.Height.Set(float64(height))
	c.metrics.Consensus.Round.Set(float64(round))
}

func evidenceWord(e *chain.Evidence) string {
	if e.Kind != chain.EvidenceVotes {
		return "proposal"
	}
	var v chain.SignedVote
	if chain.Decode(e.A, &v, chain.MaxEvidenceBytes) == nil && v.Vote.Kind == chain.Precommit {
		return chain.Precommit.String()
	}
	return chain.Prevote.String()
}

// observeBlock counts a final block, and notes how long it took unless it was fetched.
func (c *chainNode) observeBlock(d *replica.FinalBlock) {
	m, h, self := &c.metrics.Consensus, &d.Block.Header, c.identity.Public.Address
	m.ChainHeight.Set(float64(h.Height))
	m.Rounds.Observe(float64(d.Certificate.Round + 1))
	m.BlockTxs.Observe(float64(len(d.Block.Txs)))
	m.BlockBytes.Observe(float64(d.Size))
	c.metrics.Mempool.Final.Add(float64(len(d.Block.Txs)))
	now := time.Now()
	if d.Proposed {
		took := time.Duration(d.Took) * time.Millisecond
		m.Finality.Observe(took.Seconds())
		c.reader.Timed(h.Height, d.Took)
		if h.Forger != self {
			m.TimeOffset.Set(time.UnixMilli(int64(h.Time)).Sub(now.Add(-took)).Seconds())
		}
		if !c.steps.lastFinal.IsZero() {
			m.BlockInterval.Observe(now.Sub(c.steps.lastFinal).Seconds())
		}
	}
	c.steps.lastFinal = now

	signed := uint64(0)
	if signers, err := d.Certificate.Indices(d.Set.Len()); err == nil {
		for _, i := range signers {
			v := d.Set.At(i)
			signed += v.Stake
			if v.Address == self && c.lastSignedAtStart.Compare(signer.Slot{Height: h.Height, Round: d.Certificate.Round, Kind: signer.Precommit}) < 0 {
				c.signedBlocks.Add(1)
			}
		}
	}
	m.PrecommitRate.Set(float64(signed) / float64(d.Set.Total()))
	c.observeOwn(d)
}

// observeOwn counts the contributions of this node's validator to a final block, and the turns that it missed.
func (c *chainNode) observeOwn(d *replica.FinalBlock) {
	v, h, self := &c.metrics.Validator, &d.Block.Header, c.identity.Public.Address
	if h.Forger == self {
		v.BlocksForged.Inc()
		c.observeRewards(d.Outcome)
	}
	if _, ok := d.Set.Index(self); ok {
		if s := c.identity.Signer.State(); s.Height < h.Height || (s.Height == h.Height && s.Kind < signer.Precommit) {
			v.VotesMissed.Inc()
		}
	}
	for r := range min(d.Certificate.Round, 16) {
		if d.Set.At(d.Set.Winner(d.Seed, h.Height, r)).Address == self {
			v.ProposalsMissed.Inc()
		}
	}
}

// observeView sets the gauges of the state of the replica.
func (c *chainNode) observeView(v *replica.View) {
	m, own := &c.metrics.Consensus, &c.metrics.Validator
	m.ChainHeight.Set(float64(v.Height))
	m.StakeTotal.Set(float64(v.Set.Total()))
	m.StakeOnline.Set(float64(v.Online))
	m.Validators.Set(float64(v.Set.Len()))
	m.Offline.Set(float64(v.Set.Len() - len(v.OnlineBy)))
	m.FaultTolerant.Set(boolean(v.Set.FaultTolerant(v.OnlineBy)))
	m.BlockDue.Set(boolean(v.Due))
	m.BlockTime.Set(float64(v.Time) / 1000)
	own.Active.Set(boolean(v.Validator))
	own.Signing.Set(boolean(v.Voting && !v.DiskFull))
	own.Stake.Set(0)
	if i, ok := v.Set.Index(c.identity.Public.Address); ok {
		own.Stake.Set(float64(v.Set.At(i).Stake))
	}
	c.observeStake(v)
	c.observeRules(&v.Params)
	pool := c.loop.replica.Pool().Stats()
	c.metrics.Mempool.MaxTxs.Set(float64(pool.MaxTransactions))
	c.metrics.Mempool.MaxBytes.Set(float64(pool.MaxBytes))
	c.metrics.Mempool.Transactions.Set(float64(pool.Transactions))
	c.metrics.Mempool.Bytes.Set(float64(pool.Bytes))
	target := c.catchup.Progress().Target
	c.metrics.Catchup.Lag.Set(float64(target - min(target, v.Height)))
}

func boolean(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// processStart is when this process began, with the reading of the monotonic clock that [time.Now] adds.
var processStart = time.Now()

// uptime measures how long something takes: differences of wall-clock times jump when the clock is set.
func uptime() time.Duration { return time.Since(processStart) }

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
