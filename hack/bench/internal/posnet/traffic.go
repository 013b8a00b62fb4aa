package posnet

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/hack/bench/internal/figure"
)

// counters are what a node has sent since it started, by kind of message.
type counters struct{ messages, bytes map[string]float64 }

// tally is what all nodes have sent so far, and how high the chain is.
type tally struct {
	counters
	height uint64
}

// count asks every node.
func (n *Network) count(ctx context.Context) (t tally, err error) {
	t.counters = counters{map[string]float64{}, map[string]float64{}}
	for _, node := range n.Nodes {
		metrics, err := node.Metrics(ctx)
		if err != nil {
			return t, err
		}
		c := metrics.sent()
		for kind, m := range c.messages {
			t.messages[kind] += m
			t.bytes[kind] += c.bytes[kind]
		}
	}
	s, err := n.Nodes[0].Status(ctx)
	t.height = s.Height
	return t, err
}

// since is what a node sent for a block from a tally to a later one.
func (t tally) since(before tally, nodes int) (out figure.Traffic, err error) {
	if t.height <= before.height {
		return out, fmt.Errorf("no block was made after block %d", before.height)
	}
	out = figure.Traffic{Blocks: int(t.height - before.height), Messages: map[string]float64{}, Bytes: map[string]float64{}}
	each := 1 / float64(out.Blocks) / float64(nodes)
	for kind := range t.messages {
		out.Messages[kind] = (t.messages[kind] - before.messages[kind]) * each
		out.Bytes[kind] = (t.bytes[kind] - before.bytes[kind]) * each
	}
	return out, nil
}

// sent reads the messages and bytes that a node has sent from its metrics.
func (m Metrics) sent() counters {
	return counters{
		messages: m.By("kind", "posnet_peer_messages_total", `direction="out"`),
		bytes:    m.By("kind", "posnet_peer_bytes_total", `direction="out"`),
	}
}
