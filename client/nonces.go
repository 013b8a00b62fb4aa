package client

import (
	"context"
	"sync"

	"github.com/posnet/posnet/node/chain"
)

// nonces gives the concurrent payments of one account different nonces, without gaps.
type nonces struct {
	turn chan struct{} // holds an element while a payment chooses its nonce

	mu sync.Mutex
	// held has the nonce of each running payment that a node has accepted. Another node may not have received that
	// payment yet, and would report its nonce as free.
	held map[*payment]uint64
}

func (n *Network) noncesOf(account chain.Address) *nonces {
	fresh := &nonces{turn: make(chan struct{}, 1), held: map[*payment]uint64{}}
	found, _ := n.accounts.LoadOrStore(account, fresh)
	return found.(*nonces)
}

// lock lets one payment of the account at a time choose a nonce. The payment keeps the lock until a node has answered
// its first request. If the node refuses it, the next payment must get the same nonce: the chain executes nonces in
// order, so a gap would block all later payments.
func (a *nonces) lock(ctx context.Context) (unlock func(), err error) {
	select {
	case a.turn <- struct{}{}:
		return func() { <-a.turn }, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// next returns the lowest nonce that no running payment holds, starting at atNode, the next nonce according to a node.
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
