package client

import (
	"context"
	"sync"

	"github.com/posnet/posnet/node/chain"
)

// nonces gives the concurrent payments of one account different nonces, without gaps.
type nonces struct {
	turn chan struct{} // holds an element while a payment chooses its nonce

	mu   sync.Mutex
	held map[*payment]uint64 // of running payments that a node has accepted; other nodes may not have them yet
}

func (n *Network) noncesOf(account chain.Address) *nonces {
	fresh := &nonces{turn: make(chan struct{}, 1), held: map[*payment]uint64{}}
	found, _ := n.accounts.LoadOrStore(account, fresh)
	return found.(*nonces)
}

// lock waits until no other payment is between choosing a nonce and the first answer to it. If that answer is a refusal,
// the nonce must go to the next payment, or all later ones would wait for it.
func (a *nonces) lock(ctx context.Context) (unlock func(), err error) {
	select {
	case a.turn <- struct{}{}:
		return func() { <-a.turn }, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// next is the first nonce from that of the node on that no running payment holds.
func (a *nonces) next(atNode uint64) uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()

	taken := make(map[uint64]bool, len(a.held))
	for _, nonce := range a.held {
		taken[nonce] = true
	}
	next := max(atNode, 1)
	for taken[next] {
		next++
	}
	return next
}

func (a *nonces) hold(p *payment, nonce uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.held[p] = nonce
}

func (a *nonces) release(p *payment) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.held, p)
}
