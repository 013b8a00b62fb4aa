//go:build linux

package linearizable

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
)

// operation is a transfer to an account, or a read of its balance, that has returned.
type operation struct {
	isTransfer bool
	value      uint64 // the amount or the balance
	height     uint64 // of the transfer's block, or at which the balance was read

	// ownHeight is the height of the transfer that the caller of a read made just before it; 0 for other operations.
	ownHeight uint64

	called, returned time.Duration // since the history began
}

// history records the operations on one account. It is safe for concurrent use.
type history struct {
	began time.Time

	mu         sync.Mutex
	operations []operation
}

// add records an operation that was called at some time and returns now.
func (h *history) add(op operation, called time.Time) {
	op.called = called.Sub(h.began)
	op.returned = time.Since(h.began)

	h.mu.Lock()
	defer h.mu.Unlock()
	h.operations = append(h.operations, op)
}

func (h *history) snapshot() []operation {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.operations)
}

// counts summarise a history.
type counts struct {
	transfers, reads int
	ownReads         int // reads right after a transfer of the same caller
	ownMissed        int // those of them that were older than that transfer
}

func count(operations []operation) (n counts) {
	for _, op := range operations {
		if op.isTransfer {
			n.transfers++
			continue
		}
		n.reads++
		if op.ownHeight > 0 {
			n.ownReads++
		}
		if op.height < op.ownHeight {
			n.ownMissed++
		}
	}
	return n
}

// accountModel is an account that begins empty, and that only receives.
var accountModel = porcupine.Model{
	Init: func() any { return uint64(0) },
	Step: func(state, input, _ any) (bool, any) {
		balance := state.(uint64)
		op := input.(operation)
		if op.isTransfer {
			return true, balance + op.value
		}
		return op.value == balance, balance
	},
}

func isLinearizable(operations []operation) bool {
	converted := make([]porcupine.Operation, len(operations))
	for i, op := range operations {
		converted[i] = porcupine.Operation{Input: op, Call: int64(op.called), Return: int64(op.returned)}
	}
	return porcupine.CheckOperations(accountModel, converted)
}

// withStaleRead returns a history in which the last read after a caller's own transfer shows an empty account.
func withStaleRead(operations []operation) []operation {
	changed := slices.Clone(operations)
	for i, op := range slices.Backward(changed) {
		if op.ownHeight > 0 {
			changed[i].value = 0
			break
		}
	}
	return changed
}

func TestTheCheckerAcceptsOnlyLinearizableHistories(t *testing.T) {
	t.Parallel()
	transfer := operation{isTransfer: true, value: 5, called: 10, returned: 20}
	read := func(balance uint64, at time.Duration) operation {
		return operation{value: balance, called: at, returned: at + 1}
	}

	for name, tc := range map[string]struct {
		reads []operation
		want  bool
	}{
		"a transfer takes effect during its call": {[]operation{read(0, 12), read(5, 14), read(5, 30)}, true},
		"a read misses a final transfer":          {[]operation{read(0, 30)}, false},
		"a read is older than the one before":     {[]operation{read(5, 12), read(0, 14)}, false},
		"a transfer happens twice":                {[]operation{read(10, 30)}, false},
	} {
		if got := isLinearizable(append(tc.reads, transfer)); got != tc.want {
			t.Errorf("%s: linearizable is %v, want %v", name, got, tc.want)
		}
	}
}
