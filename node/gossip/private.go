package gossip

import (
	"fmt"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/posnet/posnet/node/chain"
)

// MaxGuests is the most guests that one node lists.
const MaxGuests = 256

// Privacy is what the node of a private chain knows from its state. Both functions are required. They are called for
// each frame and request, from many goroutines, so they must return at once and must not call the [Network]. A change
// needs no notice.
type Privacy struct {
	// Standing returns what the state says about a node key.
	Standing func(chain.PublicKey) Standing
	// Searching reports whether the node has no state, is behind, or hears no quorum. It then connects to strangers too,
	// as its state may be too old to know today's members.
	Searching func() bool
}

// Standing is what the state of a private node says about a node key.
type Standing int

// The standings.
const (
	StandingUnlisted Standing = iota // admitted only as a guest
	StandingMember                   // admitted, and so are its guests
	StandingBarred                   // not admitted, even as a guest
)

// Admission is how a private node treats a peer. It is empty on a node that is not private.
type Admission string

// The admissions.
const (
	Member   Admission = "member"   // by the state
	Guest    Admission = "guest"    // listed by this node or by a member
	Stranger Admission = "stranger" // receives nothing of the chain
)

// ParseGuest returns the node key in the peer id of a guest.
func ParseGuest(text string) (chain.PublicKey, error) {
	id, err := peer.Decode(text)
	if err != nil {
		return chain.PublicKey{}, fmt.Errorf("%.60q is not a peer id, which has 52 characters and begins with 12D3KooW", text)
	}
	key, err := KeyOf(id)
	if err != nil {
		return chain.PublicKey{}, fmt.Errorf("%.60q is not the peer id of a node: %w", text, err)
	}
	return key, nil
}
