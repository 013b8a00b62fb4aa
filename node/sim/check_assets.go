package sim

import (
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/reference"
)

// AttackPrefix begins the memo of a transaction that must never become final.
const AttackPrefix = "attack: "

// checkOrders: no attack succeeds, and no client that retries pays twice.
func (s *Simulation) checkOrders(height uint64, txs []*chain.SignedTx) {
	for _, tx := range txs {
		switch memo := string(tx.Tx.Memo); {
		case strings.HasPrefix(memo, AttackPrefix):
			s.ReportViolation("%s is final at height %d", memo, height)
		case s.paidAt[memo] != 0:
			s.ReportViolation("once: %s is final at heights %d and %d", memo, s.paidAt[memo], height)
		case strings.HasPrefix(memo, orderPrefix):
			s.paidAt[memo] = height
		}
	}
}

// checkAssets: each asset is conserved and within its limit, and only time mints POS. before is a shallow copy of the
// reference from before the block. The reference itself refuses a block that lacks agreement or moves a frozen unit.
func (s *Simulation) checkAssets(before *reference.Ledger) {
	b := s.Reference
	if b.Version < chain.Version3 {
		return
	}

	for _, id := range s.Assets() {
		asset := b.Assets[id]
		sum, outstanding := b.AssetSum(id), b.HoldingOf(asset.Issuer, id).Amount
		if !sum.IsZero() || asset.Limit.Less(outstanding) {
			s.ReportViolation("assets: after height %d the balances of %s sum to %s, and %s of %s are outstanding",
				b.Height, id, sum, outstanding, asset.Limit)
		}
	}

	intervals := b.Time/ledger.RewardInterval - before.Time/ledger.RewardInterval
	most := before.Supply.Plus(reference.N(b.Params.BlockReward).Times(reference.N(intervals)))
	if most.Less(b.Supply) {
		s.ReportViolation("rewards: height %d raises the supply to %s, and its time allows %s", b.Height, b.Supply, most)
	}
}
