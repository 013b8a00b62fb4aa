package measure

import (
	"context"
	"log/slog"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/staking"
)

// maxDrawnRounds bounds the failed rounds of a height whose lottery is drawn again to find missed proposals.
const maxDrawnRounds = 16

// Decided records a block that has become final.
func (r *Recorder) Decided(b *replica.FinalBlock) {
	r.logBlock(b)

	m := &r.cfg.Metrics.Consensus
	m.ChainHeight.Set(float64(b.Block.Header.Height))
	m.Rounds.Observe(float64(r.failedRounds(b) + 1))
	m.BlockTxs.Observe(float64(len(b.Block.Txs)))
	m.BlockBytes.Observe(float64(b.Size))
	r.cfg.Metrics.Mempool.Final.Add(float64(len(b.Block.Txs)))

	now := time.Now()
	if b.Proposed {
		r.recordTimes(b, now)
	}
	r.lastFinal = now

	r.recordCertificate(b)
	r.recordOwnValidator(b)
}

// logBlock logs a new block at level info, and an old one at level debug: catching up logs its own progress.
func (r *Recorder) logBlock(b *replica.FinalBlock) {
	level, header := slog.LevelInfo, &b.Block.Header
	// Before the first view, the replica replays its log after a crash. Such a block is new, and Progress needs a view.
	isFetched := !b.Proposed && r.published != nil
	if isFetched && isOld(header, r.cfg.Progress().Target) {
		level = slog.LevelDebug
	}
	r.cfg.Log.Log(context.Background(), level, "block final", "height", header.Height, "round", b.Certificate.Round,
		"block", b.Hash.Short(), "txs", len(b.Block.Txs), "forger", header.Forger.String())
}

// isOld reports whether a fetched block is far from the end of the chain. On a busy chain a healthy node fetches a few
// blocks now and then. They are new, and people count their lines.
func isOld(header *chain.Header, target uint64) bool {
	if target < header.Height { // too few validators are connected to tell
		// A block has only a time of day. A wrong clock changes no more than the level of its line.
		return int64(header.Time) < time.Now().Add(-time.Minute).UnixMilli()
	}
	const newest = 16
	return target-header.Height >= newest
}

// isOfRecovery reports whether the members of a recovery have decided a block.
func (r *Recorder) isOfRecovery(b *replica.FinalBlock) bool {
	return r.published != nil && r.published.Recoveries.Governing(b.Block.Header.Height) != nil
}

// failedRounds counts the rounds before the one that decided a block. Those of a recovery are no fault of a forger.
func (r *Recorder) failedRounds(b *replica.FinalBlock) uint64 {
	if r.isOfRecovery(b) {
		return 0
	}
	return b.Certificate.Round
}

// SignedBlocks is the number of final blocks that this node has forged, or whose certificate it has signed, since its start.
func (r *Recorder) SignedBlocks() uint64 { return r.signedBlocks.Load() }

// recordTimes records how long a block took that came as a proposal, and not by catching up.
func (r *Recorder) recordTimes(b *replica.FinalBlock, now time.Time) {
	m, header := &r.cfg.Metrics.Consensus, &b.Block.Header
	took := time.Duration(b.Took) * time.Millisecond
	m.Finality.Observe(took.Seconds())

	if header.Forger != r.cfg.Self && !r.isOfRecovery(b) { // a carried block is as old as the halt
		arrived := now.Add(-took)
		m.TimeOffset.Set(time.UnixMilli(int64(header.Time)).Sub(arrived).Seconds())
	}
	if !r.lastFinal.IsZero() {
		m.BlockInterval.Observe(now.Sub(r.lastFinal).Seconds())
	}
}

// recordCertificate records the share of the stake that has signed a block, and whether this node has.
func (r *Recorder) recordCertificate(b *replica.FinalBlock) {
	signers, err := b.Certificate.Indices(b.Set.Len())
	if err != nil {
		signers = nil
	}
	slot := signer.Slot{Height: b.Block.Header.Height, Round: b.Certificate.Round, Kind: signer.Precommit}
	sinceStart := r.cfg.SignedAtStart.Compare(slot) < 0

	// The votes of a slow validator reach no certificate. Its blocks show as well that it takes part, which a rollout waits for.
	header := &b.Block.Header
	proposal := signer.Slot{Height: header.Height, Round: header.Round, Kind: signer.Proposal}
	tookPart := header.Forger == r.cfg.Self && r.cfg.SignedAtStart.Compare(proposal) < 0

	var signed uint64
	for _, i := range signers {
		v := b.Set.At(i)
		signed += v.Stake
		if v.Address == r.cfg.Self && sinceStart {
			tookPart = true
		}
	}
	if tookPart {
		r.signedBlocks.Add(1)
	}
	if b.Set.Quorum(signed) { // not so for a block that a recovery carries
		r.cfg.Metrics.Consensus.PrecommitRate.Set(float64(signed) / float64(b.Set.Total()))
	}
}

// recordOwnValidator counts what this node's validator has contributed to a block, and the turns that it missed.
func (r *Recorder) recordOwnValidator(b *replica.FinalBlock) {
	m, header := &r.cfg.Metrics.Validator, &b.Block.Header
	if header.Forger == r.cfg.Self {
		m.BlocksForged.Inc()
		r.recordRewards(b.Outcome)
	}

	if _, member := b.Set.Index(r.cfg.Self); member {
		last := r.cfg.Signed()
		precommitted := last.Height > header.Height || (last.Height == header.Height && last.Kind >= signer.Precommit)
		if !precommitted {
			m.VotesMissed.Inc()
		}
	}

	for round := range min(r.failedRounds(b), maxDrawnRounds) {
		forger := b.Set.At(b.Set.Winner(b.Seed, header.Height, round))
		if forger.Address == r.cfg.Self {
			m.ProposalsMissed.Inc()
		}
	}
}

// recordRewards counts the income of a block of this node's validator.
func (r *Recorder) recordRewards(out *ledger.Outcome) {
	income := float64(out.Income)
	commission := income * (float64(staking.Commission(&out.Params)) / 1000)

	rewards := r.cfg.Metrics.Validator.Rewards
	rewards.WithLabelValues("forger").Add(commission)
	rewards.WithLabelValues("stakers").Add(income - commission)
}
