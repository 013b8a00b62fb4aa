package gossip

import (
	"context"
	"encoding/binary"

	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/protocol"
	"google.golang.org/protobuf/proto"
)

// meshHost is the host as gossipsub sees it. It discards all that gossipsub writes to a stranger, and most transactions for a
// peer that is far behind. Gossipsub keeps the subscription of a peer that has lost its admission, and flood publishing
// ignores its own filter of peers.
type meshHost struct {
	host.Host
	net *Network
}

func (h meshHost) NewStream(ctx context.Context, id PeerID, protos ...protocol.ID) (network.Stream, error) {
	s, err := h.Host.NewStream(ctx, id, protos...)
	if err != nil {
		return nil, err
	}
	return meshStream{s, h.net}, nil
}

type meshStream struct {
	network.Stream
	net *Network
}

// Write gets one whole message from gossipsub, so the stream stays readable without it.
func (s meshStream) Write(b []byte) (int, error) {
	id := s.Conn().RemotePeer()
	if !s.net.roster.admitsPeer(id) || (!s.net.maySendTxs(id, len(b)) && isDispensable(b)) {
		return len(b), nil
	}
	return s.Stream.Write(b)
}

// isDispensable reports whether a message of gossipsub has transactions, and no subscription: that is never sent again.
func isDispensable(message []byte) bool {
	_, lengthBytes := binary.Uvarint(message)
	var rpc pb.RPC
	err := proto.Unmarshal(message[lengthBytes:], &rpc)
	return err == nil && len(rpc.GetPublish()) > 0 && len(rpc.GetSubscriptions()) == 0
}
