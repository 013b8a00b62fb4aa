package warnings

import (
	"errors"
	"log/slog"

	"github.com/posnet/posnet/node/chain"
)

// reasonPoolFull is only logged. Alerts use the metric of refusals.
const reasonPoolFull = "PoolFull"

// Refused records why the pool has refused a transaction of a client.
func (m *Monitor) Refused(err error) {
	if refusal, ok := errors.AsType[*chain.Refusal](err); ok && refusal.Code == chain.RefusedPoolFull {
		m.poolFull.Store(true)
	}
}

// fullPool is the problem of a node that has refused transactions for lack of room, at a height.
func fullPool(height uint64, pod slog.Attr) problem {
	const detail = "transactions are refused with pool_full, and their clients must retry: " +
		"more arrive than become final, in all or from one account"
	return problem{
		incidentKind: incidentKind{slog.LevelWarn, 0, "mempool full", "mempool no longer full"},
		subject:      []any{"reason", reasonPoolFull, pod},
		details:      []any{"detail", detail},
		// Clients may merely have paused. There is room only after a block, or once nothing waits for one.
		resolved: func(o *observation) bool { return o.view.Height > height || (o.isCurrent() && !o.view.Due) },
	}
}
