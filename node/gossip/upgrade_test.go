package gossip

import (
	"testing"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	pb "github.com/libp2p/go-libp2p-pubsub/pb"

	"github.com/posnet/posnet/node/chain"
)

// What the pool of a node answers whose state still has version 1, to the adjust that a peer further on has admitted: see ledger.effect.
func TestANodeBehindAnUpgradeBansNoPeer(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *Config) {
		c.Admit = func(_ PeerID, raws [][]byte) []error {
			return []error{chain.Refuse(chain.RefusedUnknownKind, "a transaction of kind adjust needs protocol version 2")}
		}
	})
	peer := mustID(t)
	for _, tx := range []string{"adjust 1", "adjust 2"} {
		n.mesh.validate(t.Context(), peer, &pubsub.Message{Message: &pb.Message{Data: chain.Encode([][]byte{[]byte(tx)})}})
	}
	if n.gate.Bans.Banned(peer) {
		t.Error("an honest peer is banned for five minutes")
	}
}

// A peer at another height, or with another pool, may have admitted each of these. A name before the switch is of an unknown kind, and
// must not reach other peers: release 0.11.0 cannot decode it, and would ban this node.
func TestARefusedNameOrInvoiceIsNoOffenceAndIsNotRelayed(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *Config) {
		c.Admit = func(_ PeerID, raws [][]byte) []error {
			return []error{nil, chain.Refuse(chain.RefusalCode(raws[1]), "refused")}
		}
	})
	peer := mustID(t)
	for _, code := range []chain.RefusalCode{
		chain.RefusedUnknownKind, chain.RefusedPoolFull, chain.RefusedInvoicePaid, chain.RefusedNotEntitled, chain.RefusedNonceUsed,
	} {
		message := &pubsub.Message{Message: &pb.Message{Data: chain.Encode([][]byte{[]byte("valid"), []byte(code)})}}
		if got := n.mesh.validate(t.Context(), peer, message); got != pubsub.ValidationIgnore || n.gate.Bans.Banned(peer) {
			t.Errorf("%s: the result is %d, and the peer is banned: %t", code, got, n.gate.Bans.Banned(peer))
		}
	}
}
