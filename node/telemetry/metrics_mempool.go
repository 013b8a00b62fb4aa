package telemetry

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// rejectReasons are the chain's refusal codes, as in the answers of the API. They are repeated here because this
// package may not import the chain.
var rejectReasons = []string{
	"malformed", "too_large", "wrong_signature", "bad_nonce", "nonce_gap", "insufficient_balance", "fee_too_low",
	"expired", "duplicate", "pool_full", "not_a_validator", "already_registered", "key_in_use", "bad_key", "bad_proof",
	"supply", "unknown_kind", "other",
}

// MempoolMetrics is about transactions that wait for a block.
type MempoolMetrics struct {
	Transactions prometheus.Gauge
	Bytes        prometheus.Gauge
	MaxTxs       prometheus.Gauge
	MaxBytes     prometheus.Gauge
	Accepted     prometheus.Counter
	Final        prometheus.Counter
	Latency      prometheus.Histogram
	Rejects      *prometheus.CounterVec
}

func newMempoolMetrics(factory promauto.Factory) MempoolMetrics {
	m := MempoolMetrics{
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
			Help: "Transactions refused by this node's pool, by reason. Repeats of a waiting or final one do not count.",
		}, []string{"reason"}),
	}

	startAtZero(m.Rejects.WithLabelValues, rejectReasons...)
	return m
}

// Rejected counts a refusal; reason is the chain.RefusalCode.
func (m MempoolMetrics) Rejected(reason string) {
	m.Rejects.WithLabelValues(known(reason, rejectReasons)).Inc()
}
