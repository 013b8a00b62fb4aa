package telemetry

import (
	"cmp"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
)

// Metrics is every metric of a node, in a registry of its own: two nodes in one process (a devnet in a test) do not share any. Each field
// declares its metric in its tag, see [register]. All are safe for use by many goroutines. A metric that a node never touches (a full node
// forges nothing) is exported all the same, at zero: dashboards and alerts then need no special case.
type Metrics struct {
	Registry *prometheus.Registry

	Consensus ConsensusMetrics
	Validator ValidatorMetrics
	Rules     RuleMetrics
	Mempool   MempoolMetrics
	Peers     PeerMetrics
	Catchup   CatchupMetrics
	Storage   StorageMetrics
	HTTP      HTTPMetrics

	sampler sampler
}

// ConsensusMetrics is about the chain as this node sees it decided.
type ConsensusMetrics struct {
	ChainHeight   prometheus.Gauge         `name:"posnet_chain_height" help:"Height of the last final block that is durable on this node."`
	Height        prometheus.Gauge         `name:"posnet_consensus_height" help:"Height that this node is deciding now; one above posnet_chain_height unless a block is just being committed."`
	Round         prometheus.Gauge         `name:"posnet_consensus_round" help:"Round of the height being decided; 0 unless an earlier forger failed."`
	StepDuration  *prometheus.HistogramVec `name:"posnet_consensus_step_duration_seconds" help:"Seconds spent in each step of a round (propose, prevote, precommit)." labels:"step" buckets:"block"`
	Finality      prometheus.Histogram     `name:"posnet_consensus_finality_seconds" help:"Seconds from the first sight of a block, as it was proposed, to its finality on this node." buckets:"block"`
	BlockInterval prometheus.Histogram     `name:"posnet_consensus_block_interval_seconds" help:"Seconds between two decisions in a row; includes waiting for work." buckets:"block"`
	Rounds        prometheus.Histogram     `name:"posnet_consensus_rounds_per_height" help:"Rounds that a height took; 1 when its first forger succeeded." buckets:"rounds"`
	BlockBytes    prometheus.Histogram     `name:"posnet_block_size_bytes" help:"Encoded size of final blocks, in bytes." buckets:"bytes"`
	BlockTxs      prometheus.Histogram     `name:"posnet_block_transactions" help:"Transactions in final blocks." buckets:"transactions"`
	StakeTotal    prometheus.Gauge         `name:"posnet_total_stake" help:"Stake of the current validator set, in base units (1 POS is 1000000)."`
	StakeOnline   prometheus.Gauge         `name:"posnet_online_stake" help:"Stake of the validators whose votes this node has seen lately, in base units; finality needs more than 2/3 of posnet_total_stake."`
	Validators    prometheus.Gauge         `name:"posnet_validators" help:"Validators in the current set."`
	Offline       prometheus.Gauge         `name:"posnet_validators_offline" help:"Validators of the current set that this node has not heard of lately."`
	FaultTolerant prometheus.Gauge         `name:"posnet_fault_tolerant" help:"1 while any one of the validators online may stop without stopping finality, else 0."`
	BlockDue      prometheus.Gauge         `name:"posnet_block_due" help:"1 while something waits for a block: with posnet_chain_height standing still, that is a stall; 0 while the chain idles."`
	BlockTime     prometheus.Gauge         `name:"posnet_last_block_timestamp_seconds" help:"Time in the header of the last final block, in seconds since 1970; that of the genesis before the first."`
	TimeOffset    prometheus.Gauge         `name:"posnet_proposal_time_offset_seconds" help:"Time in the last block that another validator forged, less this node's clock when the proposal came; far from 0, a clock is wrong."`
	PrecommitRate prometheus.Gauge         `name:"posnet_consensus_precommit_stake_ratio" help:"Share of stake whose precommits are in the last certificate, from 0 to 1; always above 2/3."`
	Equivocations *prometheus.CounterVec   `name:"posnet_consensus_equivocations_total" help:"Proofs seen that a key signed two different messages for one height, round and step, by kind of message." labels:"kind"`
}

// ValidatorMetrics is about this node's own validator; all zero on a full node.
type ValidatorMetrics struct {
	Active          prometheus.Gauge       `name:"posnet_validator_active" help:"1 while this node's validator is in the current set, else 0."`
	Jailed          prometheus.Gauge       `name:"posnet_validator_jailed" help:"1 while this node's validator is jailed, else 0."`
	Signing         prometheus.Gauge       `name:"posnet_validator_signing" help:"1 while this node may sign; 0 on a full node, before the vote states are exchanged, and when the disk is full."`
	Stake           prometheus.Gauge       `name:"posnet_validator_stake" help:"Stake of this node's validator in the current set, in base units."`
	Bonded          prometheus.Gauge       `name:"posnet_validator_bonded_stake" help:"Stake that is bonded to this node's validator now, by anybody, in base units; the set follows some blocks later."`
	Outside         *prometheus.GaugeVec   `name:"posnet_validator_outside" help:"1 while this node's validator is registered and kept out of the set, by reason (absent, barred, jailed, stake: it has too little)." labels:"reason"`
	RewardsDue      prometheus.Gauge       `name:"posnet_validator_rewards_due" help:"What those who staked to this node's validator have earned and not collected yet, in base units."`
	Rewards         *prometheus.CounterVec `name:"posnet_validator_rewards_total" help:"Base units that the blocks of this node's validator brought, by who got them: its own account (forger) as commission, or those who staked to it (stakers)." labels:"to"`
	BlocksForged    prometheus.Counter     `name:"posnet_blocks_forged_total" help:"Final blocks that this node forged."`
	VotesMissed     prometheus.Counter     `name:"posnet_votes_missed_total" help:"Heights that became final while this node's validator was in the set and it had signed no precommit."`
	ProposalsMissed prometheus.Counter     `name:"posnet_proposals_missed_total" help:"Rounds that this node's validator won and that ended without its proposal being decided."`
	Stops           *prometheus.GaugeVec   `name:"posnet_node_stopped" help:"1 if this node has stopped signing permanently, by reason (DoubleIdentity, StateDiverged, UpgradeNeeded); it needs an operator." labels:"reason"`
}

// RuleMetrics is about the rules of the chain, and stake under them.
type RuleMetrics struct {
	Version       prometheus.Gauge `name:"posnet_protocol_version" help:"Version of the protocol that the chain has."`
	Known         prometheus.Gauge `name:"posnet_protocol_known_version" help:"Newest version of the protocol that this node knows."`
	UpgradeHeight prometheus.Gauge `name:"posnet_protocol_upgrade_height" help:"Height from which this node wants the next version of the protocol; 0 while it wants none."`
	MinStake      prometheus.Gauge `name:"posnet_min_stake" help:"Stake that a validator needs to be in the set, in base units; 0 in version 1 of the protocol, where any will do."`
	Commission    prometheus.Gauge `name:"posnet_commission_ratio" help:"Share of what a block brings that its forger keeps, from 0 to 1; those who staked to it get the rest."`
	Leaving       prometheus.Gauge `name:"posnet_leaving_stake" help:"Stake that has left its validator and is not paid out yet, in base units; it can still be punished."`
}

// MempoolMetrics is about transactions that wait for a block.
type MempoolMetrics struct {
	Transactions prometheus.Gauge       `name:"posnet_mempool_transactions" help:"Transactions waiting in this node's pool."`
	Bytes        prometheus.Gauge       `name:"posnet_mempool_bytes" help:"Encoded size of the transactions waiting in this node's pool, in bytes."`
	MaxTxs       prometheus.Gauge       `name:"posnet_mempool_max_transactions" help:"Transactions that this node's pool holds at most."`
	MaxBytes     prometheus.Gauge       `name:"posnet_mempool_max_bytes" help:"Encoded size of the transactions that this node's pool holds at most, in bytes."`
	Accepted     prometheus.Counter     `name:"posnet_mempool_accepted_total" help:"Transactions taken into this node's pool, from clients and peers."`
	Final        prometheus.Counter     `name:"posnet_transactions_final_total" help:"Transactions in the blocks that became final on this node."`
	Rejects      *prometheus.CounterVec `name:"posnet_mempool_rejected_total" help:"Transactions refused by this node's pool, by reason." labels:"reason"`
}

// PeerMetrics is about connections and what goes over them.
type PeerMetrics struct {
	Connected *prometheus.GaugeVec   `name:"posnet_peers" help:"Connected peers, by who dialled (inbound, outbound)." labels:"direction"`
	Bans      *prometheus.CounterVec `name:"posnet_peer_bans_total" help:"Peers banned for misbehaviour, by reason." labels:"reason"`
	Messages  *prometheus.CounterVec `name:"posnet_peer_messages_total" help:"Messages exchanged with peers, by kind and direction (in, out)." labels:"kind,direction"`
	Bytes     *prometheus.CounterVec `name:"posnet_peer_bytes_total" help:"Bytes of messages exchanged with peers, before compression and encryption, by kind and direction (in, out)." labels:"kind,direction"`
	Drops     *prometheus.CounterVec `name:"posnet_peer_messages_dropped_total" help:"Messages dropped because a bounded queue was full, by kind and direction (in, out)." labels:"kind,direction"`
}

// CatchupMetrics is about a node that is behind.
type CatchupMetrics struct {
	Lag      prometheus.Gauge   `name:"posnet_catchup_lag_blocks" help:"Blocks between the highest certificate this node has verified and its last final block; 0 when caught up."`
	Blocks   prometheus.Counter `name:"posnet_catchup_blocks_total" help:"Blocks fetched from peers, verified and applied."`
	Snapshot prometheus.Gauge   `name:"posnet_snapshot_progress_ratio" help:"How much of the state has been taken over while the node joins by snapshot, from 0 to 1; 0 if it does not."`
	Base     prometheus.Gauge   `name:"posnet_first_height" help:"The first height whose block this node has: 1, or that of the snapshot it began with, or more where old blocks made room."`
}

// StorageMetrics is about the disk and the work of a block.
type StorageMetrics struct {
	Fsyncs   *prometheus.HistogramVec `name:"posnet_fsync_seconds" help:"Seconds that a sync to disk took, by what was synced (wal, signer, store)." labels:"file" buckets:"disk"`
	Commit   prometheus.Histogram     `name:"posnet_block_commit_seconds" help:"Seconds to make a decided block, its state and its certificate durable." buckets:"disk"`
	Execute  prometheus.Histogram     `name:"posnet_block_execute_seconds" help:"Seconds to apply the transactions of a block to the state and compute its root." buckets:"disk"`
	DiskUsed prometheus.Gauge         `name:"posnet_disk_used_bytes" help:"Bytes that the files of the data directory take."`
	DiskFree prometheus.Gauge         `name:"posnet_disk_free_bytes" help:"Bytes left for this process on the file system of the data directory."`
	DiskSize prometheus.Gauge         `name:"posnet_disk_size_bytes" help:"Bytes that the file system of the data directory holds, free or not."`
}

// HTTPMetrics is about the public API.
type HTTPMetrics struct {
	Streams  prometheus.Gauge         `name:"posnet_http_event_streams" help:"Event streams open on the API."`
	Requests *prometheus.CounterVec   `name:"posnet_http_requests_total" help:"API requests answered, by method, route pattern and status code." labels:"method,route,code"`
	Duration *prometheus.HistogramVec `name:"posnet_http_request_duration_seconds" help:"Seconds from reading an API request to the end of its answer, by route pattern; event streams are left out." labels:"route" buckets:"block"`
}

// The known values of labels that are given from outside this package. Any other value counts as "other", so that no peer or client can
// make new series.
var (
	stopReasons = []string{"DoubleIdentity", "StateDiverged", "UpgradeNeeded"}
	banReasons  = []string{"malformed", "bad_signature", "oversized", "flood", "wrong_genesis", "invalid", "false_state", "other"}
	peerKinds   = []string{"transaction", "proposal", "vote", "vote_state", "evidence", "block", "snapshot"}
	syncedFiles = []string{"wal", "signer", "store"}
	methods     = []string{
		http.MethodGet, http.MethodHead, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete, http.MethodOptions,
	}
	// rejectReasons are the chain's refusal codes, as in the answers of the API. They are repeated here because this package may not import
	// the chain.
	rejectReasons = []string{
		"malformed", "too_large", "wrong_signature", "bad_nonce", "nonce_gap", "insufficient_balance", "fee_too_low", "expired",
		"duplicate", "pool_full", "not_a_validator", "already_registered", "key_in_use", "bad_key", "bad_proof", "supply",
		"unknown_kind", "other",
	}
)

func known(value string, values []string) string {
	if slices.Contains(values, value) {
		return value
	}
	return "other"
}

// NewMetrics makes and registers the metrics of one node, with those of the Go runtime and of the process.
func NewMetrics() *Metrics {
	m, b := &Metrics{Registry: prometheus.NewRegistry()}, Build()
	m.Registry.MustRegister(
		&m.sampler,
		collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name:        "posnet_build_info",
			Help:        "Always 1; the labels say what this binary is.",
			ConstLabels: prometheus.Labels{"version": b.Version, "revision": b.Revision, "go_version": b.GoVersion},
		}, func() float64 { return 1 }),
	)
	for _, group := range []any{&m.Consensus, &m.Validator, &m.Rules, &m.Mempool, &m.Peers, &m.Catchup, &m.Storage, &m.HTTP} {
		register(m.Registry, group)
	}
	startAtZero(m.Consensus.StepDuration.WithLabelValues, "propose", "prevote", "precommit")
	startAtZero(m.Consensus.Equivocations.WithLabelValues, "proposal", "prevote", "precommit")
	startAtZero(m.Validator.Outside.WithLabelValues, "absent", "barred", "jailed", "stake")
	startAtZero(m.Validator.Rewards.WithLabelValues, "forger", "stakers")
	startAtZero(m.Validator.Stops.WithLabelValues, stopReasons...)
	startAtZero(m.Mempool.Rejects.WithLabelValues, rejectReasons...)
	startAtZero(m.Peers.Connected.WithLabelValues, "inbound", "outbound")
	startAtZero(m.Peers.Bans.WithLabelValues, banReasons...)
	startAtZero(m.Storage.Fsyncs.WithLabelValues, syncedFiles...)
	for _, kind := range peerKinds {
		for _, v := range []*prometheus.CounterVec{m.Peers.Messages, m.Peers.Bytes, m.Peers.Drops} {
			startAtZero(v.MustCurryWith(prometheus.Labels{"kind": kind}).WithLabelValues, "in", "out")
		}
	}
	return m
}

// startAtZero makes a series for each value of a label: the first ban is then a step from 0 to 1 that a rate can see, and not a series that
// begins at 1.
func startAtZero[M any](series func(values ...string) M, values ...string) {
	for _, v := range values {
		series(v)
	}
}

// Stopped reports that this node has stopped signing permanently; reason is the one that its API gives.
func (m ValidatorMetrics) Stopped(reason string) {
	m.Stops.WithLabelValues(known(reason, stopReasons)).Set(1)
}

// Rejected counts a refusal; reason is the chain.RefusalCode.
func (m MempoolMetrics) Rejected(reason string) {
	m.Rejects.WithLabelValues(known(reason, rejectReasons)).Inc()
}

// SetConnected sets how many peers are connected in each direction.
func (m PeerMetrics) SetConnected(inbound, outbound int) {
	m.Connected.WithLabelValues("inbound").Set(float64(inbound))
	m.Connected.WithLabelValues("outbound").Set(float64(outbound))
}

// Banned counts a ban.
func (m PeerMetrics) Banned(reason string) {
	m.Bans.WithLabelValues(known(reason, banReasons)).Inc()
}

// Message counts one message of size bytes; direction is "in" or "out".
func (m PeerMetrics) Message(kind, direction string, size int) {
	kind = known(kind, peerKinds)
	m.Messages.WithLabelValues(kind, direction).Inc()
	m.Bytes.WithLabelValues(kind, direction).Add(float64(size))
}

// Dropped counts a message that did not fit into a queue.
func (m PeerMetrics) Dropped(kind, direction string) {
	m.Drops.WithLabelValues(known(kind, peerKinds), direction).Inc()
}

// Fsync observes one sync to disk; file is "wal", "signer" or "store".
func (m StorageMetrics) Fsync(file string, took time.Duration) {
	m.Fsyncs.WithLabelValues(known(file, syncedFiles)).Observe(took.Seconds())
}

// Request counts and times an answered request, with the labels of [HTTPMetrics.Answers].
func (m HTTPMetrics) Request(method, route string, code int, took time.Duration) {
	m.Answers(method, route, code).Inc()
	m.Duration.WithLabelValues(cmp.Or(route, "none")).Observe(took.Seconds())
}

// Answers is the counter of answered requests. route is the pattern that they matched ("/api/v1/blocks/:id"), never their path; an empty one
// (nothing matched) counts as "none".
func (m HTTPMetrics) Answers(method, route string, code int) prometheus.Counter {
	return m.Requests.WithLabelValues(known(method, methods), cmp.Or(route, "none"), strconv.Itoa(code))
}

// buckets are the bounds of histograms, under the names that tags have for them. "disk" and "block" are in seconds, and the promises lie
// inside: an fsync takes about a millisecond, finality tens of them, a round's time-out half a second and more.
var buckets = map[string][]float64{
	"disk":         {0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1},
	"block":        {0.005, 0.01, 0.02, 0.03, 0.05, 0.075, 0.1, 0.2, 0.35, 0.5, 0.75, 1, 2, 5, 10, 30, 60},
	"rounds":       {1, 2, 3, 4, 5, 8, 13, 21},
	"transactions": {0, 1, 2, 5, 10, 50, 100, 500, 1000, 5000},
	"bytes":        prometheus.ExponentialBuckets(512, 4, 8),
}

// register makes the metrics that the fields of a struct declare in their tags: name and help, the labels of a vector, the buckets of a
// histogram. A name used twice is a mistake of this package and panics.
func register(registry *prometheus.Registry, group any) {
	fields := reflect.ValueOf(group).Elem()
	for i := range fields.NumField() {
		tag := fields.Type().Field(i).Tag
		opts := prometheus.Opts{Name: tag.Get("name"), Help: tag.Get("help")}
		labels := strings.Split(tag.Get("labels"), ",")
		// Every histogram has classic buckets, which any scraper reads, and native ones (10 % wide, at most 100 of them), which
		// Prometheus stores instead when it is configured to.
		histogram := prometheus.HistogramOpts{
			Name: opts.Name, Help: opts.Help, Buckets: buckets[tag.Get("buckets")],
			NativeHistogramBucketFactor: 1.1, NativeHistogramMaxBucketNumber: 100,
		}
		switch field := fields.Field(i).Addr().Interface().(type) {
		case *prometheus.Counter:
			*field = prometheus.NewCounter(prometheus.CounterOpts(opts))
		case *prometheus.Gauge:
			*field = prometheus.NewGauge(prometheus.GaugeOpts(opts))
		case *prometheus.Histogram:
			*field = prometheus.NewHistogram(histogram)
		case **prometheus.CounterVec:
			*field = prometheus.NewCounterVec(prometheus.CounterOpts(opts), labels)
		case **prometheus.GaugeVec:
			*field = prometheus.NewGaugeVec(prometheus.GaugeOpts(opts), labels)
		case **prometheus.HistogramVec:
			*field = prometheus.NewHistogramVec(histogram, labels)
		}
		registry.MustRegister(fields.Field(i).Interface().(prometheus.Collector))
	}
}

// Sample has the values that are read at each scrape, so that the series of an owner end when its last validator leaves the set.
type Sample struct {
	Owners       []OwnerStake // at most one for each validator of the set
	RelayedPeers int
}

// OwnerStake is the stake of the validators that claim an owner, in base units. Name is empty for those that claim none.
type OwnerStake struct {
	Name          string
	Total, Online uint64
}

var (
	ownerStake = prometheus.NewDesc("posnet_owner_stake",
		"Stake of the current set by the owner that its nodes claim, in base units; no_owner is the rest. Absent if none claims one.", []string{"owner"}, nil)
	ownerOnline = prometheus.NewDesc("posnet_owner_online_stake",
		"The part of posnet_owner_stake whose votes this node has seen lately, in base units.", []string{"owner"}, nil)
	relayedPeers = prometheus.NewDesc("posnet_peers_relayed", "Connected peers whose connection runs through another peer.", nil, nil)
)

// sampler is a [prometheus.Collector] of samples.
type sampler struct{ read atomic.Pointer[func() Sample] }

// SampleFrom sets the function that each scrape calls, on its own goroutine. Until then the sample is empty.
func (m *Metrics) SampleFrom(read func() Sample) { m.sampler.read.Store(&read) }

func (s *sampler) Describe(out chan<- *prometheus.Desc) {
	out <- ownerStake
	out <- ownerOnline
	out <- relayedPeers
}

func (s *sampler) Collect(out chan<- prometheus.Metric) {
	var now Sample
	if read := s.read.Load(); read != nil {
		now = (*read)()
	}
	out <- prometheus.MustNewConstMetric(relayedPeers, prometheus.GaugeValue, float64(now.RelayedPeers))
	for _, o := range now.Owners {
		name := cmp.Or(o.Name, "no_owner") // a claimed name has no underscore
		out <- prometheus.MustNewConstMetric(ownerStake, prometheus.GaugeValue, float64(o.Total), name)
		out <- prometheus.MustNewConstMetric(ownerOnline, prometheus.GaugeValue, float64(o.Online), name)
	}
}
