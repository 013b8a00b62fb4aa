package client

import (
	"net/http"
	"net/url"
	"sync/atomic"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// failover is what a client of several nodes has learned from their answers.
type failover struct {
	nodes   []*endpoint
	current atomic.Int64             // index of the node that is asked first
	height  atomic.Uint64            // the highest height of any answer
	chain   atomic.Pointer[ownChain] // nil: no node has named its chain yet

	lossMark atomic.Pointer[shownMark]  // the newest of any answer; nil: no node has sent one
	losses   atomic.Pointer[api.Losses] // the list that was read last, which may be older than lossMark
	unmarked atomic.Bool                // a node has answered without a mark, as those up to release 0.5.0 do

	warnedOfBranches atomic.Bool
	hasFollower      atomic.Bool // a page of entries or events has been read
}

// endpoint is the URL of a node, or of a load balancer in front of several.
type endpoint struct {
	base     string
	user     *url.Userinfo
	throttle *throttle
	silence  silence
	unsynced atomic.Bool // its last answer to a follower said so
	verified atomic.Bool // it sends no X-Genesis-Hash, and its status has named the right chain
}

// ownChain is the chain whose answers count.
type ownChain struct {
	genesis  chain.Hash
	fallback bool   // a node other than the first one named it
	dir      string // the connection directory that named it, or ""
}

// NewFailover makes a client of some nodes of one network, as [New] makes it of one. A call continues at the next node
// when one does not answer, is busy, lags or is cut off, and ends only with an answer or with its context.
//
// Without addresses, it takes those of POSNET_NODE or of the connection directory: see [Options].
//
// The first node that answers names the chain, unless [Client.Expect] or the connection directory does. Answers of other
// chains are ignored, and so are answers below a height that the client has seen, or from before a loss that it has seen.
func NewFailover(h *http.Client, addresses ...string) (*Client, error) {
	return Options{HTTP: h}.NewFailover(addresses...)
}

// TryingOnce returns a client of the same nodes that asks each of them once, and then returns the error. If its field
// Retrying is set, it retries as a client of [NewFailover] does. Both clients share what they learn.
func (c *Client) TryingOnce() *Client {
	once := *c
	once.once = true
	return &once
}

// TryingUntilDone undoes [Client.TryingOnce]: calls of the returned client retry until their context ends.
func (c *Client) TryingUntilDone() *Client {
	patient := *c
	patient.once = false
	return &patient
}

// Expect makes a client of [NewFailover] accept answers of this chain only. Call it while no other call is running.
func (c *Client) Expect(genesis chain.Hash) {
	f := c.failover
	if f == nil {
		return
	}

	before := f.chain.Swap(&ownChain{genesis: genesis})
	if before != nil && before.genesis != genesis {
		f.height.Store(0)
		f.lossMark.Store(nil)
		for _, node := range f.nodes {
			node.verified.Store(false)
		}
	}
}

// NodeCount is the number of addresses that the client can ask.
func (c *Client) NodeCount() int {
	if c.failover == nil {
		return 1
	}
	return len(c.failover.nodes)
}

// NamedByFallback reports whether the chain was named by a node other than the first one, which did not answer.
func (c *Client) NamedByFallback() bool {
	if c.failover == nil {
		return false
	}
	own := c.failover.chain.Load()
	return own != nil && own.fallback
}

// AtLeast makes a client of [NewFailover] skip nodes whose chain is below a height. It does so anyway for heights that
// it has seen.
func (c *Client) AtLeast(height uint64) {
	if c.failover != nil {
		c.failover.raise(height)
	}
}

// ForgetHeight makes a client of [NewFailover] accept nodes below the heights that it has seen or was given, as those of
// a restored chain are. Call it while no other call is running.
func (c *Client) ForgetHeight() {
	if c.failover != nil {
		c.failover.height.Store(0)
	}
}

func (f *failover) raise(height uint64) {
	for {
		old := f.height.Load()
		if old >= height || f.height.CompareAndSwap(old, height) {
			return
		}
	}
}

// checkChain fails if a node's chain is not the client's. The first node to be checked names the chain.
func (f *failover) checkChain(node *endpoint, genesis chain.Hash) error {
	f.chain.CompareAndSwap(nil, &ownChain{genesis: genesis, fallback: node != f.nodes[0]})

	expected := f.chain.Load()
	own := expected.genesis
	if genesis != own {
		return &otherChainError{address: addressOf(node.base), has: genesis, want: own, dir: expected.dir}
	}
	return nil
}

// order returns the positions of the nodes for a round. Silent ones come last, unless the chain has yet to be named.
func (f *failover) order() []int {
	var answering, silent []int
	first := int(f.current.Load())
	for i := range f.nodes {
		index := (first + i) % len(f.nodes)
		if f.nodes[index].silence.lasts() && f.hasChoice() {
			silent = append(silent, index)
		} else {
			answering = append(answering, index)
		}
	}
	return append(answering, silent...)
}

// hasChoice reports whether any of several nodes may answer. Until the chain is named, the first one names it.
func (f *failover) hasChoice() bool { return len(f.nodes) > 1 && f.chain.Load() != nil }

// pass makes the next node that is not silent the first to be asked, if there is one.
func (f *failover) pass(index int) {
	for step := 1; step < len(f.nodes); step++ {
		next := (index + step) % len(f.nodes)
		if !f.nodes[next].silence.lasts() {
			f.current.CompareAndSwap(int64(index), int64(next))
			return
		}
	}
}
