package snapshot

import (
	"errors"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/fetch"
	"github.com/posnet/posnet/node/stake"
)

// Trust names the block from which everything else is verified.
type Trust struct {
	Height uint64 // from 1
	Hash   chain.Hash
}

// Peer is a peer to ask.
type Peer struct {
	ID  string
	Key chain.PublicKey // its node key, by which sets know validators
}

// RequestID names a request. An [Engine] never uses one twice.
type RequestID = fetch.RequestID

// Kind is what a request asks for.
type Kind uint8

// The kinds of request.
const (
	AskOffer    Kind = iota + 1 // an encoded [Offer]
	AskHeaders                  // up to Count headers from Height on
	AskManifest                 // of the state at Height: see [Source.Manifest]
	AskChunk                    // number Index of the state at Height
	AskBlock                    // the block of Height
)

func (k Kind) String() string {
	return [...]string{"", "an offer", "headers", "a manifest", "a chunk", "a block"}[k]
}

// Request is a question to one peer.
type Request struct {
	fetch.Call
	Kind   Kind
	Height uint64
	Index  uint64     // of AskChunk
	Limit  int        // of AskManifest: the most bytes to read. A longer answer is [chain.ErrTooLarge], and no offence
	Count  int        // of AskHeaders, at most [MaxHeaders]
	Set    chain.Hash // of AskHeaders: the set that is known already
}

// CertifiedHeader is a header as peers send it: with its certificate, and with the validator set of its height if the header before it has
// another.
type CertifiedHeader struct{ Header, Certificate, Set []byte }

// Answer is what a peer brought, unverified.
type Answer struct {
	Part    []byte            // of all kinds but AskHeaders; nil: it has none
	Headers []CertifiedHeader // from the height asked for on, or fewer
}

// Result is the verified state of a height: what a node continues from.
type Result struct {
	TrustedTime uint64 // of the trusted block
	Height      uint64
	Hash        chain.Hash
	Header      *chain.Header
	Certificate []byte
	Block       []byte
	TxIDs       []chain.Hash
	Seed        chain.Hash // of the height before
	Set         *stake.Set // of the height
}

// Sink imports a state, by means of [store.Import] outside of tests. Its errors are local and end the engine.
type Sink interface {
	Add(key, value []byte) error                    // keys ascend
	Build(height uint64) (root chain.Hash, _ error) // of all that was added
	Commit(Result) error                            // makes it the node's state, durably
	Abort() error                                   // gives up what was added
}

// ErrFalse means that a peer sent a manifest that the chain contradicts: no honest peer does that.
var ErrFalse = errors.New("it gave a manifest of another state")

// Ports is what an [Engine] needs of its surroundings. All are needed. They are called from within the inputs of the engine and
// must not call these in turn.
type Ports struct {
	Peers func() []Peer // the connected ones, no peer twice
	// Ask sends a request and returns at once. Every request must be answered later, exactly once.
	Ask      func(Request)
	Cancel   func(RequestID)              // the answer is no longer wanted: it should come soon
	Received func(RequestID) int          // how many bytes have arrived for a request without an answer
	Blame    func(peer string, err error) // the peer brought something that no honest peer brings
	Sink     func() (Sink, error)         // begins to import a state
	Room     func() uint64                // how many bytes of the disk an import may take
}
