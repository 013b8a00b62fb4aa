// Package client pays and follows accounts of a posnet network from Go programs. It needs neither a node nor Kubernetes.
//
//	net, err := client.Connect(ctx, "https://a.example", "https://b.example")
//	receipt, err := net.Pay(ctx, key, "order-4711", client.Payment{To: shop, Asset: "POS", Amount: 1_500_000}, nil)
//	for page, err := range net.FollowEntries(ctx, api.EntryQuery{Accounts: shops, Assets: assets, Cursor: cursor}) { … }
//
// A payment has a name, which is its idempotency key: [Network.Pay] makes it once, however often and from whichever
// machine it is retried. The chain also pays each invoice once. That needs protocol version 4.
// [Network.FollowEntries] gives each page a cursor. A program that stores the cursor together with its own work for that
// page misses no payment and counts none twice, even after a restart.
//
// [Network.PayDeal] makes several payments at once, in POS or other assets. [Network.Propose], [Network.Approve] and
// [Network.Send] collect the signatures of several people or accounts. [Network.Cancel] prevents any payment under a
// name, and [Network.Lookup] says what has become of one.
//
// [Network.Entries], [Network.FollowEntries] and [Network.Balances] read every change of a balance, and the resulting
// balances. [Network.Losses] lists the heights that recoveries have undone.
//
// [Network.PayWith] signs with a key that is elsewhere, such as in a KMS or an HSM.
//
// In a pod, mount the Secret of a client, name it in POSNET_CONNECTION_DIR, and call [Connect] without URLs. The Secret has
// the URL, the token, the genesis hash and the certificate authority, and a running program follows their rotation.
// POSNET_NODE, POSNET_API_TOKEN and POSNET_API_TOKEN_FILE win over it. A URL may have user:password@ instead of a token,
// or that node's own token as bearer:TOKEN@.
//
// Every node can answer every request, so a call fails over to the next node when one does not answer. A node may lie
// about balances: package node/httpapi/client has proofs, and all other requests.
//
// # Terms
//
//   - A ticket is a nonce that is derived from the name, so every machine computes the same one. It is used once a
//     final transaction has it, pending while a transaction with it waits at a node, and taken in both cases.
//   - The field is the part of a transaction that tells the chain its name and what is paid under it. The chain keeps both in
//     the name's record. Releases up to 0.11.0 signed nameless transactions, which have only the ticket.
//   - An invoice is a payer, a payee, an asset and a memo.
//   - An outbox has the transactions that such a release stored, by name.
//   - A deal is a transaction with several payments, of which all happen or none.
//   - A run is a bulk payment of the command line. It pays its rows in the deals NAME#1, NAME#2 and so on.
//   - An approval file holds a transaction with a ticket while its signatures, the approvals, are collected.
//   - A loss is a range of final blocks that were undone by a recovery, which restarts a halted chain. A node that has
//     missed the recovery still shows the payments of those blocks.
package client

import (
	"context"
	"net/http"
	"sync/atomic"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
)

// Network is a client of one or more nodes of a network. It is safe for concurrent use, and concurrent payments
// share their requests: use one Network for all of them.
type Network struct {
	node    *client.Client // tries each node once; its fields are the settings of all calls
	genesis chain.Hash

	// validator is the first validator of the genesis, which always stays registered. An account that has no POS beyond
	// the fee cannot cancel a ticket by a transfer to itself, so it sends a stake adjustment without effect to this
	// validator instead: see settlement.WithoutPOS.
	validator chain.Address

	makesEmptyBlocks bool // by the genesis, so that block 1 comes without a transaction

	inFlight inFlight
	chain    atomic.Pointer[knownChain] // nil before the first read of a name

	// survey asks all nodes for their losses before a call reports the result of an earlier transaction.
	survey *survey
	// paymentSurvey does the same before a call pays, cancels or sends a file. The two do not share their cached
	// answers: those from before a payment cannot show a loss that has undone that payment since.
	paymentSurvey *survey

	sharing    *sharing
	assetNames *assetNames
}

// Options say which network [ConnectWith] connects to. Each may be empty.
type Options struct {
	Nodes   []string   // URLs; default: those of POSNET_NODE or of the connection directory
	Genesis chain.Hash // default: that of the connection directory, or else of the first node that answers

	// ConnectionDir replaces POSNET_CONNECTION_DIR, and its files win over the other environment variables. It is for
	// programs that use several networks. [client.Options] describes the files.
	ConnectionDir string

	// HTTP sends the requests, as for tracing, a client certificate or a test double. Its own TLS settings replace ca.crt
	// and server-name of the connection directory. Its Timeout must be 0 or above [client.LongPoll].
	HTTP *http.Client
}

// Connect finds out which network the nodes at these URLs belong to: that of the connection directory, or else that of the
// first one that answers. Nodes of other networks are ignored. Prefer [ConnectTo] if you know the genesis hash.
//
// Without URLs, it takes those of POSNET_NODE, or else of the directory that POSNET_CONNECTION_DIR names.
func Connect(ctx context.Context, urls ...string) (*Network, error) {
	return ConnectWith(ctx, Options{Nodes: urls})
}

// ConnectTo is [Connect] for the network with this genesis hash, which 'posnet genesis hash' prints.
func ConnectTo(ctx context.Context, genesis chain.Hash, urls ...string) (*Network, error) {
	node, err := client.NewFailover(nil, urls...)
	if err != nil {
		return nil, err
	}
	node.Expect(genesis) // also a zero hash, which no node has
	return connect(ctx, node)
}

// ConnectWith is [Connect] with options.
func ConnectWith(ctx context.Context, opts Options) (*Network, error) {
	node, err := client.Options{ConnectionDir: opts.ConnectionDir, HTTP: opts.HTTP}.NewFailover(opts.Nodes...)
	if err != nil {
		return nil, err
	}
	if !opts.Genesis.IsZero() {
		node.Expect(opts.Genesis)
	}
	return connect(ctx, node)
}

func connect(ctx context.Context, node *client.Client) (*Network, error) {
	node.Warn = warnOfNodes
	g, _, err := node.Genesis(ctx)
	if err != nil {
		node.Close()
		return nil, err
	}

	n := &Network{node: node.TryingOnce(), genesis: g.Hash(), validator: g.Validators[0].Address}
	n.makesEmptyBlocks = g.Params.MaxIdle > 0
	n.survey = &survey{node: n.node}
	n.paymentSurvey = &survey{node: n.node}
	n.sharing = newSharing(n.RetryingNode)
	n.assetNames = newAssetNames(n.RetryingNode)
	return n, nil
}

// Close closes idle connections.
func (n *Network) Close() { n.node.Close() }

// Genesis is the hash that names the network.
func (n *Network) Genesis() chain.Hash { return n.genesis }

// Node is the client of these nodes, for everything that this package does not do. Its calls try each node once, unless
// its field Retrying is set. Its reads include every payment that this Network has reported as final.
func (n *Network) Node() *client.Client { return n.node }

// RetryingNode is like [Network.Node], but its calls retry until their context ends, as those of Network do.
func (n *Network) RetryingNode() *client.Client { return n.node.TryingUntilDone() }
