package replica

import (
	"maps"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/ledger"
)

// maxOutcomes bounds the outcomes of executed blocks of a height: twice the
// proposed blocks that the core holds.
const maxOutcomes = 16

// keepOutcome keeps what a block does, for the commit, and makes room for it: a block that the core has evicted is executed again if it
// comes again.
func (r *Replica) keepOutcome(hash chain.Hash, out *ledger.Outcome) {
	if len(r.outcomes) >= maxOutcomes {
		maps.DeleteFunc(r.outcomes, func(h chain.Hash, _ *ledger.Outcome) bool { return !r.core.Holds(h) })
	}
	r.outcomes[hash] = out
}

// noteFirstSeen records the Uptime at which a block first came, for as many blocks as the core may hold.
func (r *Replica) noteFirstSeen(hash chain.Hash, at uint64) {
	if _, known := r.firstSeen[hash]; known {
		return
	}
	if len(r.firstSeen) >= maxOutcomes {
		maps.DeleteFunc(r.firstSeen, func(h chain.Hash, _ uint64) bool { return !r.core.Holds(h) })
	}
	r.firstSeen[hash] = at
}

// MemoryUse counts what a replica keeps in memory, which is bounded whatever peers do.
func (r *Replica) MemoryUse() consensus.MemoryUse {
	pool := r.pool.Stats()
	return append(r.core.MemoryUse(), consensus.MemoryUse{
		{What: "early frames", Count: len(r.early), Max: maxEarly},
		{What: "pieces of evidence", Count: len(r.evidence), Max: maxEvidence},
		{What: "executed blocks of the height", Count: len(r.outcomes), Max: maxOutcomes},
		{What: "peers seen", Count: len(r.standings.peers), Max: maxSeenPeers},
		{What: "transactions in the pool", Count: pool.Transactions, Max: pool.MaxTransactions},
		{What: "bytes in the pool", Count: pool.Bytes, Max: pool.MaxBytes},
	}...)
}
