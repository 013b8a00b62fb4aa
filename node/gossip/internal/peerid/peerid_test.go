package peerid_test

import (
	"errors"
	"testing"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip/internal/peerid"
)

func TestIDsAreThoseOfLibp2p(t *testing.T) {
	t.Parallel()
	key := chain.PublicKey{1, 2, 31: 3}
	public, err := crypto.UnmarshalEd25519PublicKey(key[:])
	require.NoError(t, err)
	id, err := peer.IDFromPublicKey(public)
	require.NoError(t, err)

	if got := peerid.Of(key); got != id {
		t.Errorf("the id is %s, want %s", got, id)
	}
	if got, err := peerid.Key(id); err != nil || got != key {
		t.Errorf("the key is %x (%v), want %x", got, err, key)
	}

	otherKind := id[:3] + "\x02" + id[4:]
	for _, wrong := range []peer.ID{"", id[:len(id)-1], id + "x", otherKind, peer.ID(key[:])} {
		if _, err := peerid.Key(wrong); !errors.Is(err, peerid.ErrNotEd25519) {
			t.Errorf("the id %x gave %v, want ErrNotEd25519", string(wrong), err)
		}
	}
}
