package metrics

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Mempool is about transactions that wait for a block.
type Mempool struct {
	Transactions prometheus.Gauge
	Bytes        prometheus.Gauge
	MaxTxs       prometheus.Gauge
	MaxBytes     prometheus.Gauge
	Accepted     prometheus.Counter
	Final        prometheus.Counter
	Latency      prometheus.Histogram
	Rejects      *prometheus.CounterVec
	Drops        *prometheus.CounterVec

	reasons []string // the values of the label of Rejects and Drops, besides "other"
}

func newMempool(factory promauto.Factory, reasons []string) Mempool {
	m := Mempool{
		Transactions: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_mempool_transactions",
			Help: "Transactions waiting in this node's pool.",
		}),
		Bytes: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_mempool_bytes",
			Help: "Encoded size of the transactions waiting in this node's pool, in bytes.",
		}),
		MaxTxs: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_mempool_max_transactions",
			Help: "Transactions that this node's pool holds at most.",
		}),
		MaxBytes: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_mempool_max_bytes",
			Help: "Encoded size of the transactions that this node's pool holds at most, in bytes.",
		}),
		Accepted: factory.NewCounter(prometheus.CounterOpts{
			Name: "posnet_mempool_accepted_total",
			Help: "Transactions taken into this node's pool, from clients and peers.",
		}),
		Final: factory.NewCounter(prometheus.CounterOpts{
			Name: "posnet_transactions_final_total",
			Help: "Transactions in the blocks that became final on this node.",
		}),
		Latency: factory.NewHistogram(withNativeBuckets(prometheus.HistogramOpts{
			Name:    "posnet_transaction_latency_seconds",
			Help:    "Seconds from the submission of a transaction to this node's API until it is final on this node.",
			Buckets: blockBuckets,
		})),
		Rejects: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "posnet_mempool_rejected_total",
			Help: "Transactions refused by this node, by refusal code. Repeats of a waiting or final one do not count, " +
				"and a batch that is refused as a whole counts once.",
		}, []string{"reason"}),
		Drops: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "posnet_mempool_dropped_total",
			Help: "Accepted transactions that left this node's pool without becoming final, by refusal code. " +
				"One that is replaced counts as fee_too_low or bad_nonce.",
		}, []string{"reason"}),
		reasons: reasons,
	}

	all := append([]string{"other"}, reasons...)
	startAtZero(m.Rejects.WithLabelValues, all...)
	startAtZero(m.Drops.WithLabelValues, all...)
	return m
}

// Rejected counts a refusal; reason is the chain.RefusalCode.
func (m Mempool) Rejected(reason string) {
	m.Rejects.WithLabelValues(known(reason, m.reasons)).Inc()
}

// Dropped counts a transaction that has left the pool without a block; reason is the chain.RefusalCode.
func (m Mempool) Dropped(reason string) {
	m.Drops.WithLabelValues(known(reason, m.reasons)).Inc()
}
