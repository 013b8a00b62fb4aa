package replica

import (
	"math"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
)

// startHeightIfDue tells the core, once in a height, that there is a reason for a block.
func (r *Replica) startHeightIfDue() {
	if r.err != nil || r.diskFull || r.core.StepName() != consensus.StepIdle {
		return
	}
	r.pool.Expire()
	if r.workReported || r.isPaused() || !r.hasWork() {
		return
	}

	if r.mayLackTransactions() {
		enough := r.tryPool()
		if !enough {
			return
		}
	}
	r.workReported = true
	r.handle(consensus.Work{Height: r.core.Height()})
}

// hasWork reports whether this node has a reason to start the next height; ledger.Due decides whether the block itself is due.
func (r *Replica) hasWork() bool {
	return uint64(r.pool.Executable()) >= r.tip.params.MinTxs || r.dueWithoutTransactions()
}

func (r *Replica) dueWithoutTransactions() bool {
	if r.isDueByRecovery() {
		return true
	}
	p := &r.tip.params
	return p.MaxIdle > 0 &&
		(r.tip.height == 0 || r.tip.pending || len(r.evidence) > 0 || r.cfg.Ports.Now() >= r.tip.time+p.MaxIdle)
}

// mayLackTransactions reports whether a block needs MinTxs transactions, and those of the pool may exclude each other, as
// two registrations of one key do. If the height started with too few, every round would fail.
func (r *Replica) mayLackTransactions() bool {
	anyNumberIsValid := r.tip.params.MaxIdle > 0 && r.tip.version >= 2
	if anyNumberIsValid || r.dueWithoutTransactions() {
		return false
	}

	pool, least := r.pool.Stats(), r.tip.params.MinTxs
	enoughPayments := uint64(pool.Executable) >= least+uint64(pool.Special)
	paymentsAreSafe := pool.Overriding == 0 || least == 1 // what overrides a payment is in the block itself
	return pool.Special > 0 && (!enoughPayments || !paymentsAreSafe)
}

// tryPool executes the transactions of the pool on trial, and reports whether enough of them apply.
func (r *Replica) tryPool() bool {
	if !r.attempts.allowed(r.cfg.Ports.Uptime()) {
		return false
	}

	trial := &chain.Block{Certificate: r.tip.cert, Header: chain.Header{
		Version: r.wantedVersion(), Height: r.tip.height + 1, Forger: r.tip.set.At(0).Address,
		Time: max(r.cfg.Ports.Now(), r.tip.time+1),
	}}
	_, trial.Txs, _ = r.choose(int(r.tip.params.MaxTxs), math.MaxInt)
	_, refused, err := r.applyEnough(trial, r.tip.seed)
	if err == nil && uint64(len(trial.Txs)) >= r.tip.params.MinTxs {
		return true
	}

	if err != nil {
		r.log.Error("failed to execute pending transactions", "height", trial.Header.Height, "error", err)
	}
	r.attempts.fail(r.cfg.Ports.Uptime())
	r.dropRefused(refused)
	return false
}
