package adoption

import (
	"cmp"
	"log/slog"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/mempool"
	"github.com/posnet/posnet/node/recovery"
)

// KeptPool has the pending transactions of a run that has ended to adopt a recovery. It is only in memory, like the pool.
type KeptPool struct {
	txs        []*mempool.Tx
	recoveries *recovery.List // those of that run; nil: none
}

// KeepPool takes the transactions of a pool that accepts no more. recoveries are those of the run that has ended.
func KeepPool(pool *mempool.Pool, recoveries *recovery.List) *KeptPool {
	return &KeptPool{txs: pool.List(0, pool.Stats().Transactions), recoveries: recoveries}
}

// Restore admits the transactions to the pool of the next run, where peers find them when they connect. k may be nil.
//
// After a loss it drops them all. A lost block may have cancelled any of them, or frozen its sender, and the owners must
// be able to repeat that first. The time of arrival proves nothing: the others may have made blocks while this node saw a halt.
func (k *KeptPool) Restore(pool *mempool.Pool, adopted *recovery.List, log *slog.Logger) {
	if k == nil || len(k.txs) == 0 {
		return
	}
	isNewLoss := func(r *recovery.Record) bool { return r.AcceptLoss && k.recoveries.Find(r.ID) == nil }
	if i := slices.IndexFunc(adopted.All(), isNewLoss); i >= 0 {
		log.Warn("pending transactions dropped after a loss", "transactions", len(k.txs), "first_lost_height", adopted.All()[i].Height)
		return
	}

	// A replacement has arrived after the higher nonces of its sender, and some of those cannot wait behind a gap.
	slices.SortStableFunc(k.txs, func(a, b *mempool.Tx) int { return cmp.Compare(ordinaryNonce(a), ordinaryNonce(b)) })
	raws := make([][]byte, len(k.txs))
	for i, tx := range k.txs {
		raws[i] = tx.Raw
	}

	pool.AddAll(raws) // it refuses those that have expired meanwhile
	log.Info("pending transactions kept", "transactions", pool.Stats().Transactions, "before", len(raws))
}

// ordinaryNonce is 0 for a ticket, so that tickets keep the order of their arrival.
func ordinaryNonce(tx *mempool.Tx) uint64 {
	if chain.IsTicket(tx.Body.Nonce) {
		return 0
	}
	return tx.Body.Nonce
}
