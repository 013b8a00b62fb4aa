package metrics

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/posnet/posnet/node/stopreason"
)

// stopReasons are the known reasons why a node stops signing.
var stopReasons = []string{stopreason.DoubleIdentity, stopreason.StateDiverged, stopreason.UpgradeNeeded}

// Validator is about this node's own validator; all zero on a full node.
type Validator struct {
	Active          prometheus.Gauge
	Jailed          prometheus.Gauge
	Signing         prometheus.Gauge
	Stake           prometheus.Gauge
	Bonded          prometheus.Gauge
	Outside         *prometheus.GaugeVec
	RewardsDue      prometheus.Gauge
	Rewards         *prometheus.CounterVec
	BlocksForged    prometheus.Counter
	VotesMissed     prometheus.Counter
	ProposalsMissed prometheus.Counter
	Stops           *prometheus.GaugeVec
}

func newValidator(factory promauto.Factory) Validator {
	m := Validator{
		Active: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_validator_active",
			Help: "1 while this node's validator is in the current set, else 0.",
		}),
		Jailed: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_validator_jailed",
			Help: "1 while this node's validator is jailed, else 0.",
		}),
		Signing: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_validator_signing",
			Help: "1 while this node may sign; 0 on a follower, before the vote states are exchanged, and when the " +
				"disk is full.",
		}),
		Stake: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_validator_stake",
			Help: "Stake of this node's validator in the current set, in base units.",
		}),
		Bonded: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_validator_bonded_stake",
			Help: "Stake that is bonded to this node's validator now, by anybody, in base units; the set follows " +
				"some blocks later.",
		}),
		Outside: factory.NewGaugeVec(prometheus.GaugeOpts{
			Name: "posnet_validator_outside",
			Help: "1 while this node's validator is registered and kept out of the set, by reason (absent, barred, " +
				"jailed, stake: it has too little).",
		}, []string{"reason"}),
		RewardsDue: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_validator_rewards_due",
			Help: "Rewards that the stakers of this node's validator have not collected yet, in base units.",
		}),
		Rewards: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "posnet_validator_rewards_total",
			Help: "Base units that the blocks of this node's validator brought, by who got them: its own account " +
				"(forger) as commission, or those who staked to it (stakers).",
		}, []string{"to"}),
		BlocksForged: factory.NewCounter(prometheus.CounterOpts{
			Name: "posnet_blocks_forged_total",
			Help: "Final blocks that this node forged.",
		}),
		VotesMissed: factory.NewCounter(prometheus.CounterOpts{
			Name: "posnet_votes_missed_total",
			Help: "Heights that became final while this node's validator was in the set and it had signed no " +
				"precommit. A validator with a slow disk leaves out those that are not needed.",
		}),
		ProposalsMissed: factory.NewCounter(prometheus.CounterOpts{
			Name: "posnet_proposals_missed_total",
			Help: "Rounds that this node's validator won and that ended without its proposal being decided.",
		}),
		Stops: factory.NewGaugeVec(prometheus.GaugeOpts{
			Name: "posnet_node_stopped",
			Help: "1 if this node has stopped signing permanently, by reason (DoubleIdentity, StateDiverged, " +
				"UpgradeNeeded); it needs a person.",
		}, []string{"reason"}),
	}

	startAtZero(m.Outside.WithLabelValues, "absent", "barred", "jailed", "stake")
	startAtZero(m.Rewards.WithLabelValues, "forger", "stakers")
	startAtZero(m.Stops.WithLabelValues, stopReasons...)
	return m
}

// Stopped reports that this node has stopped signing permanently; reason is the one that its API gives.
func (m Validator) Stopped(reason string) {
	m.Stops.WithLabelValues(known(reason, stopReasons)).Set(1)
}
