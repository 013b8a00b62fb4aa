package chainclient

import (
	"context"

	"github.com/mr-tron/base58"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// maxPeers caps the answer with a node's peers, in bytes.
const maxPeers = 1 << 20

// maxPeerID is more than the length of any peer id.
const maxPeerID = 64

// PeerID returns the peer id of a node key, as libp2p writes it. The operator does not link libp2p.
func PeerID(key chain.PublicKey) string {
	const prefix = "\x00\x24" + "\x08\x01\x12\x20" // an identity multihash of 36 bytes, and the header of an Ed25519 key
	return base58.Encode(append([]byte(prefix), key[:]...))
}

// Peer is a connection of a node.
type Peer struct {
	ID        string        // the libp2p peer id
	Validator chain.Address // zero unless it is in the validator set
	Owner     string        // the name that it claims; empty if it claims none
	Announced string        // the HOST:PORT that it claims; empty if it claims none
	Dialled   bool          // the node that was asked has opened the connection
	Relayed   bool          // the connection runs through a third node
	Open      bool          // the node that was asked is private and admits it, although it serves any peer
}

// Peers are all connections of a node.
type Peers []Peer

// Peers asks a node for its connections.
func (c *Client) Peers(ctx context.Context, host, token string) (Peers, error) {
	all, err := ask(c, host, token, maxPeers, func(node *client.Client) (*api.Peers, error) { return node.Peers(ctx) })
	if err != nil {
		return nil, err
	}

	var peers Peers
	for _, p := range all.Peers {
		peer := Peer{
			ID: clip(p.PeerID, maxPeerID), Owner: clip(p.Owner, maxOwnerName), Announced: p.Announced,
			Dialled: p.Direction == "outbound", Relayed: p.Relayed, Open: p.NotPrivate,
		}
		if a, err := chain.ParseAddress(p.Validator); err == nil {
			peer.Validator = a
		}
		peers = append(peers, peer)
	}
	return peers, nil
}
