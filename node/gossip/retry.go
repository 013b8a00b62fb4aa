package gossip

import (
	"bytes"
	"context"
	"errors"
	"net/netip"
	"sync"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip/internal/address"
	"github.com/posnet/posnet/pkg/server/listen"
)

const (
	// retryDelay is the time to the first retry. It doubles with each, so that the last is after about three seconds.
	retryDelay  = 50 * time.Millisecond
	maxAttempts = 6
	maxRetries  = 1024 // transactions of all peers that wait for one
)

// worthRetrying reports whether the next block may make a refused transaction valid. An unknown kind is one of a later
// version.
func worthRetrying(err error) bool {
	switch refusalOf(err) {
	case chain.RefusedBalance, chain.RefusedNonceGap, chain.RefusedNotValidator, chain.RefusedNoEntry, chain.RefusedUnknownKind,
		chain.RefusedNoAsset, chain.RefusedFrozen, chain.RefusedSupply, chain.RefusedNotAgreed:
		return true
	case chain.RefusedSignature, chain.RefusedBadKey: // the next block may change the account's keys
		return errors.Is(err, ErrForNow)
	}
	return false
}

// retry offers transactions of a peer that arrived before the block which makes them valid to the pool again, as far as
// there is room. A client that sees its account funded on one node sends at once, and the transaction may overtake that
// block on its way to another node. Without a retry it would be in some pools only.
func (n *Network) retry(from PeerID, early [][]byte) {
	if len(early) == 0 {
		return
	}
	addr := n.addrOf(from)
	if n.gate.HidesOrigin(from, addr) {
		return
	}

	client := address.Client(addr)
	var waiting [][]byte
	for _, raw := range early {
		reserved := n.retries.reserve(client, raw)
		if reserved {
			waiting = append(waiting, bytes.Clone(raw)) // a slice would keep the whole message in memory
		}
	}

	n.background(time.Minute, func(ctx context.Context) {
		for attempt := range maxAttempts {
			if len(waiting) == 0 || !pauseAbout(ctx, retryDelay<<attempt) {
				break
			}
			waiting = n.offerAgain(from, client, waiting)
		}
		for _, raw := range waiting {
			n.retries.release(client, raw)
		}
	})
}

// offerAgain offers waiting transactions to the pool, and publishes those that it admits, unless all peers have had
// them. It returns those that still wait, and releases the places of all others.
func (n *Network) offerAgain(from PeerID, client netip.Prefix, raws [][]byte) (waiting [][]byte) {
	relay := !n.reachesAllPeers(from)
	for i, err := range n.cfg.Admit(from, raws) {
		if worthRetrying(err) {
			waiting = append(waiting, raws[i])
			continue
		}
		n.retries.release(client, raws[i])
		if err == nil && relay {
			n.mesh.publish(raws[i])
		}
	}
	return waiting
}

// retries are the places of the transactions that wait for a retry.
type retries struct {
	slots   *listen.Slots
	waiting sync.Map // has the hashes of the transactions as keys
}

// reserve takes one of a client's places for a transaction. It fails if none is free, or if the transaction waits already:
// several peers may send it.
func (r *retries) reserve(client netip.Prefix, raw []byte) bool {
	hash := chain.Sum(raw)
	_, waits := r.waiting.LoadOrStore(hash, true)
	if waits {
		return false
	}
	acquired := r.slots.TryAcquire(client)
	if !acquired {
		r.waiting.Delete(hash)
	}
	return acquired
}

func (r *retries) release(client netip.Prefix, raw []byte) {
	r.waiting.Delete(chain.Sum(raw))
	r.slots.Release(client)
}
