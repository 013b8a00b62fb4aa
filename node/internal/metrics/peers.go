package metrics

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// The known reasons of bans and kinds of messages.
var (
	banReasons = []string{
		"malformed", "bad_signature", "oversized", "flood", "wrong_genesis", "invalid", "false_state", "other",
	}
	peerKinds = []string{"transaction", "proposal", "seal", "missing", "vote", "vote_state", "evidence", "block", "snapshot"}
)

// Peers is about connections and what goes over them.
type Peers struct {
	Connected *prometheus.GaugeVec
	Bans      *prometheus.CounterVec
	Messages  *prometheus.CounterVec
	Bytes     *prometheus.CounterVec
	Drops     *prometheus.CounterVec
}

func newPeers(factory promauto.Factory) Peers {
	m := Peers{
		Connected: factory.NewGaugeVec(prometheus.GaugeOpts{
			Name: "posnet_peers",
			Help: "Connected peers, by who dialled (inbound, outbound).",
		}, []string{"direction"}),
		Bans: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "posnet_peer_bans_total",
			Help: "Peers banned for misbehaviour, by reason.",
		}, []string{"reason"}),
		Messages: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "posnet_peer_messages_total",
			Help: "Messages exchanged with peers, by kind and direction (in, out).",
		}, []string{"kind", "direction"}),
		Bytes: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "posnet_peer_bytes_total",
			Help: "Bytes of messages exchanged with peers, before compression and encryption, by kind and direction " +
				"(in, out).",
		}, []string{"kind", "direction"}),
		Drops: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "posnet_peer_messages_dropped_total",
			Help: "Messages dropped because a bounded queue was full, by kind and direction (in, out).",
		}, []string{"kind", "direction"}),
	}

	startAtZero(m.Connected.WithLabelValues, "inbound", "outbound")
	startAtZero(m.Bans.WithLabelValues, banReasons...)
	for _, kind := range peerKinds {
		for _, v := range []*prometheus.CounterVec{m.Messages, m.Bytes, m.Drops} {
			startAtZero(v.MustCurryWith(prometheus.Labels{"kind": kind}).WithLabelValues, "in", "out")
		}
	}
	return m
}

// SetConnected sets how many peers are connected in each direction.
func (m Peers) SetConnected(inbound, outbound int) {
	m.Connected.WithLabelValues("inbound").Set(float64(inbound))
	m.Connected.WithLabelValues("outbound").Set(float64(outbound))
}

// Banned counts a ban.
func (m Peers) Banned(reason string) {
	m.Bans.WithLabelValues(known(reason, banReasons)).Inc()
}

// Message counts one message of size bytes; direction is "in" or "out".
func (m Peers) Message(kind, direction string, size int) {
	kind = known(kind, peerKinds)
	m.Messages.WithLabelValues(kind, direction).Inc()
	m.Bytes.WithLabelValues(kind, direction).Add(float64(size))
}

// Dropped counts a message that did not fit into a queue.
func (m Peers) Dropped(kind, direction string) {
	m.Drops.WithLabelValues(known(kind, peerKinds), direction).Inc()
}

// Catchup is about a node that is behind.
type Catchup struct {
	Blocks   prometheus.Counter
	Snapshot prometheus.Gauge
	Base     prometheus.Gauge
}

func newCatchup(factory promauto.Factory) Catchup {
	return Catchup{
		Blocks: factory.NewCounter(prometheus.CounterOpts{
			Name: "posnet_catchup_blocks_total",
			Help: "Blocks fetched from peers, verified and applied.",
		}),
		Snapshot: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_snapshot_progress_ratio",
			Help: "Share of the state downloaded while the node joins by snapshot, from 0 to 1; 0 if it " +
				"does not.",
		}),
		Base: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_first_height",
			Help: "The first height whose block this node has: 1, or that of the snapshot it began with, or more " +
				"where old blocks made room.",
		}),
	}
}
