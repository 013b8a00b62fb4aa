package measure

import (
	"errors"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/metrics"
)

// NewMetrics returns the metrics of a node, with series for each refusal code.
func NewMetrics() *metrics.Metrics {
	var reasons []string
	for _, code := range chain.RefusalCodes() {
		reasons = append(reasons, string(code))
	}
	return metrics.New(reasons...)
}

// Admissions counts the transactions that clients and peers offer to the pool. Any goroutine may use it.
type Admissions struct{ Metrics *metrics.Mempool }

// Accepted counts transactions that the pool has accepted.
func (a Admissions) Accepted(transactions int) { a.Metrics.Accepted.Add(float64(transactions)) }

// Refused counts a [*chain.Refusal] by its code, and ignores other errors. It also ignores a duplicate: clients and
// peers repeat good transactions.
func (a Admissions) Refused(err error) {
	refusal, ok := errors.AsType[*chain.Refusal](err)
	if ok && refusal.Code != chain.RefusedDuplicate {
		a.Metrics.Rejected(string(refusal.Code))
	}
}

// Final records how many milliseconds a transaction of this node's clients has taken to become final.
func (a Admissions) Final(millis uint64) { a.Metrics.Latency.Observe(float64(millis) / 1000) }
