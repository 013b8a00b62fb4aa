package sim

import (
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/mempool"
)

// In a real node, other goroutines fill the pool while the replica executes a block. An event of the simulator takes no
// time, so it delivers those transactions from within the execution.

const (
	maxArrivals = 64 // during one execution

	// maxExecutions bounds the executions of one height within one event. A forger needs up to five, and a node may have the
	// proposals of several rounds to check.
	maxExecutions = 20
)

// arrivals are the transactions that reach a node's pool during its next execution of a block.
type arrivals struct {
	due []*arrival

	event, height uint64 // of the last execution
	executions    int    // within that event and height
}

type arrival struct {
	raw       []byte
	delivered bool
}

// expect notes a transaction that is on its way.
func (a *arrivals) expect(raw []byte) *arrival {
	tx := &arrival{raw: raw}
	a.due = slices.DeleteFunc(a.due, func(other *arrival) bool { return other.delivered })
	if len(a.due) < maxArrivals {
		a.due = append(a.due, tx)
	}
	return tx
}

// dropped is [mempool.Config].OnDrop: the client sends its transaction again at once.
func (a *arrivals) dropped(tx *mempool.Tx, _ chain.RefusalCode) { a.expect(tx.Raw) }

// deliver offers a transaction to the pool unless it has arrived before, and reports whether the pool admitted it.
func (n *Node) deliver(tx *arrival) bool {
	if tx.delivered {
		return false
	}
	tx.delivered = true
	_, err := n.Replica.Pool().Add(tx.raw)
	return err == nil
}

// executed is called at the end of each execution of a block, before the replica acts on the result.
func (n *Node) executed(time.Duration) {
	if n.Replica == nil || !n.Up() {
		return
	}

	a := &n.arrivals
	if a.event != n.count || a.height != n.Height {
		a.event, a.height, a.executions = n.count, n.Height, 0
	}
	a.executions++
	if a.executions > maxExecutions {
		n.ReportViolation("%s executed block %d more than %d times without returning", n.Name, n.Height+1, maxExecutions)
		return
	}

	due := a.due
	a.due = nil
	for _, tx := range due {
		admitted := n.deliver(tx)
		if admitted {
			n.schedule(n.life, 0, n.Replica.PoolChanged)
		}
	}
}
