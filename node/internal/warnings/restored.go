package warnings

import (
	"fmt"
	"time"

	"github.com/posnet/posnet/node/replica"
)

// seedsAnswerWithin is how long a restored node may need to hear the validators of a running chain through its seeds.
const seedsAnswerWithin = 10 * time.Second

// restored is [needsRecovery], once the node has had time to reach its seeds.
func (m *Monitor) restored() string {
	if m.cfg.RestoredHeight == 0 || m.cfg.Behind() {
		return ""
	}
	message := needsRecovery(m.cfg.View(), m.cfg.RestoredHeight)
	isConnecting := m.cfg.HasSeeds && m.cfg.Uptime()-m.startedAt < seedsAnswerWithin
	if message != "" && isConnecting && len(m.cfg.Network.SeedErrors()) == 0 {
		return ""
	}
	return message
}

// needsRecovery says that the validators of a restored chain are missing. It returns "" if the node has heard a quorum,
// has a later block, or has adopted a recovery.
func needsRecovery(v *replica.View, restoredHeight uint64) string {
	if v.Height != restoredHeight || v.HeardQuorum || v.Recovery != nil {
		return ""
	}
	return fmt.Sprintf("the ledger is restored up to block %d, and the chain's validators are missing: no payment becomes "+
		"final until this node reaches them, or a recovery replaces them; see docs/recovery.md", restoredHeight)
}
