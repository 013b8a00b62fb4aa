// Package client pays and follows accounts of a posnet network from Go programs. It needs neither a node nor Kubernetes.
//
//	net, err := client.Connect(ctx, "https://a.example", "https://b.example")
//	receipt, err := net.Pay(ctx, key, "order-4711", client.Payment{To: shop, Amount: 1_500_000}, outbox)
//	err = net.Follow(ctx, []chain.Address{shop}, position, func(e client.Event) error { … })
//
// A payment has a name and happens once, however often it is requested: [Network.Pay] stores what it has signed in an [Outbox] and sends
// the same bytes until their outcome is known. [Network.Follow] gives each event a position; stored with what the program did for
// it, no event is missed or counted twice, whatever restarts.
//
// Nodes that require a token get the one in the environment variable POSNET_API_TOKEN.
//
// Every node answers every request, so a call continues at the next node when one does not answer. A node may lie about balances:
// package node/httpapi/client has proofs, and all other requests.
package client

import (
	"context"
	"sync"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
)

// Network is a client of one or more nodes of a network. It is safe for concurrent use.
type Network struct {
	node    *client.Client
	genesis chain.Hash
	minFee  uint64

	signing chan struct{} // holds an element while a payment is signed
	// nonces has the last nonce (uint64) that Pay assigned for a chain.Address. It is deleted when it may not be used, so that the next
	// payment takes the node's.
	nonces sync.Map
}

// Connect finds out which network the nodes at these URLs belong to. Use a node of your own, or compare [Network.Genesis] with what you expect.
func Connect(ctx context.Context, urls ...string) (*Network, error) {
	node, err := client.NewFailover(nil, urls...)
	if err != nil {
		return nil, err
	}
	g, _, err := node.Genesis(ctx)
	if err != nil {
		node.Close()
		return nil, err
	}
	return &Network{node: node, genesis: g.Hash(), minFee: g.Params.MinFee, signing: make(chan struct{}, 1)}, nil
}

// Close closes idle connections.
func (n *Network) Close() { n.node.Close() }

// Genesis is the hash that names the network.
func (n *Network) Genesis() chain.Hash { return n.genesis }

// Node is the client of these nodes, for everything that this package does not do. Its calls fail over as those of Network do.
func (n *Network) Node() *client.Client { return n.node }
