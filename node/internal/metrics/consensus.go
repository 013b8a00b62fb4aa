package metrics

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Consensus is about the chain as this node sees it decided.
type Consensus struct {
	ChainHeight   prometheus.Gauge
	Height        prometheus.Gauge
	Round         prometheus.Gauge
	StepDuration  *prometheus.HistogramVec
	Finality      prometheus.Histogram
	BlockInterval prometheus.Histogram
	Rounds        prometheus.Histogram
	BlockBytes    prometheus.Histogram
	BlockTxs      prometheus.Histogram
	StakeTotal    prometheus.Gauge
	StakeOnline   prometheus.Gauge
	Validators    prometheus.Gauge
	Offline       prometheus.Gauge
	FaultTolerant prometheus.Gauge
	BlockDue      prometheus.Gauge
	BlockTime     prometheus.Gauge
	TimeOffset    prometheus.Gauge
	PrecommitRate prometheus.Gauge
	Equivocations *prometheus.CounterVec

	RecoveryPending prometheus.Gauge
	RecoveryHeight  prometheus.Gauge
}

func newConsensus(factory promauto.Factory) Consensus {
	m := Consensus{
		ChainHeight: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_chain_height",
			Help: "Height of the last final block that is durable on this node.",
		}),
		Height: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_consensus_height",
			Help: "Height that this node is deciding now; one above posnet_chain_height unless a block is just " +
				"being committed.",
		}),
		Round: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_consensus_round",
			Help: "Round of the height being decided; 0 unless an earlier forger failed.",
		}),
		StepDuration: factory.NewHistogramVec(withNativeBuckets(prometheus.HistogramOpts{
			Name:    "posnet_consensus_step_duration_seconds",
			Help:    "Seconds spent in each step of a round (propose, prevote, precommit).",
			Buckets: blockBuckets,
		}), []string{"step"}),
		Finality: factory.NewHistogram(withNativeBuckets(prometheus.HistogramOpts{
			Name:    "posnet_consensus_finality_seconds",
			Help:    "Seconds from the first sight of a block, as it was proposed, to its finality on this node.",
			Buckets: blockBuckets,
		})),
		BlockInterval: factory.NewHistogram(withNativeBuckets(prometheus.HistogramOpts{
			Name:    "posnet_consensus_block_interval_seconds",
			Help:    "Seconds between two decisions in a row; includes waiting for work.",
			Buckets: blockBuckets,
		})),
		Rounds: factory.NewHistogram(withNativeBuckets(prometheus.HistogramOpts{
			Name:    "posnet_consensus_rounds_per_height",
			Help:    "Rounds that a height took; 1 when its first forger succeeded.",
			Buckets: roundBuckets,
		})),
		BlockBytes: factory.NewHistogram(withNativeBuckets(prometheus.HistogramOpts{
			Name:    "posnet_block_size_bytes",
			Help:    "Encoded size of final blocks, in bytes.",
			Buckets: byteBuckets,
		})),
		BlockTxs: factory.NewHistogram(withNativeBuckets(prometheus.HistogramOpts{
			Name:    "posnet_block_transactions",
			Help:    "Transactions in final blocks.",
			Buckets: transactionBuckets,
		})),
		StakeTotal: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_total_stake",
			Help: "Stake of the current validator set, in base units (1 POS is 1000000).",
		}),
		StakeOnline: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_online_stake",
			Help: "Stake of the validators that this node hears and that are not behind, in base units; finality needs " +
				"more than 2/3 of posnet_total_stake.",
		}),
		Validators: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_validators",
			Help: "Validators in the current set.",
		}),
		Offline: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_validators_offline",
			Help: "Validators of the current set that this node does not hear, or that are too far behind to vote.",
		}),
		FaultTolerant: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_fault_tolerant",
			Help: "1 while any one of the validators online may stop without stopping finality, else 0. A node that is behind reports 0.",
		}),
		BlockDue: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_block_due",
			Help: "1 while something waits for a block: with posnet_chain_height standing still, that is a stall; 0 " +
				"while the chain idles.",
		}),
		BlockTime: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_last_block_timestamp_seconds",
			Help: "Time in the header of the last final block, in seconds since 1970; that of the genesis before " +
				"the first.",
		}),
		TimeOffset: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_proposal_time_offset_seconds",
			Help: "Time in the last block that another validator forged, less this node's clock when the proposal " +
				"came; far from 0, a clock is wrong.",
		}),
		PrecommitRate: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_consensus_precommit_stake_ratio",
			Help: "Share of stake whose precommits are in the last certificate, from 0 to 1; always above 2/3.",
		}),
		Equivocations: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "posnet_consensus_equivocations_total",
			Help: "Double signs: proofs that a key signed two different messages for one height, round and step, by kind of " +
				"message.",
		}, []string{"kind"}),
		RecoveryPending: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_recovery_pending",
			Help: "1 while this node has adopted a recovery and does not have its block, else 0.",
		}),
		RecoveryHeight: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_recovery_height",
			Help: "Height of the block of the recovery that this node has adopted last; 0 if it has adopted none.",
		}),
	}

	startAtZero(m.StepDuration.WithLabelValues, "propose", "prevote", "precommit")
	startAtZero(m.Equivocations.WithLabelValues, "proposal", "prevote", "precommit")
	return m
}

// Rules is about the rules of the chain, and stake under them.
type Rules struct {
	Version       prometheus.Gauge
	Known         prometheus.Gauge
	UpgradeHeight prometheus.Gauge
	MinStake      prometheus.Gauge
	Commission    prometheus.Gauge
	Leaving       prometheus.Gauge
}

func newRules(factory promauto.Factory) Rules {
	return Rules{
		Version: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_protocol_version",
			Help: "Version of the protocol that the chain has.",
		}),
		Known: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_protocol_known_version",
			Help: "Newest version of the protocol that this node knows.",
		}),
		UpgradeHeight: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_protocol_upgrade_height",
			Help: "Height from which this node wants the next version of the protocol; 0 while it wants none.",
		}),
		MinStake: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_min_stake",
			Help: "Stake that a validator needs to be in the set, in base units; 0 in version 1 of the protocol, " +
				"where any will do.",
		}),
		Commission: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_commission_ratio",
			Help: "Share of what a block brings that its forger keeps, from 0 to 1; those who staked to it get the " +
				"rest.",
		}),
		Leaving: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_leaving_stake",
			Help: "Stake that has left its validator and is not paid out yet, in base units; it can still be " +
				"punished.",
		}),
	}
}
