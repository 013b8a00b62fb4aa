package node

import (
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/signer"
)

// stepMetrics has the times from which the durations of steps and the intervals of blocks are measured. The loop owns it.
type stepMetrics struct {
	step      consensus.StepName
	since     time.Time
	lastFinal time.Time
}

func (c *chainNode) observeSync(file string, took time.Duration) {
	c.metrics.Storage.Fsync(file, took)
	if file == "store" {
		c.metrics.Storage.Commit.Observe(took.Seconds())
	}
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
			signed += d.Set.At(i).Stake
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
