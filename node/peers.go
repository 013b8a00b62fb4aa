package node

import (
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"sync"
	"time"

	"github.com/posnet/posnet/node/catchup"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
	"github.com/posnet/posnet/node/textfile"
)

// knownPeersFile has the peers that were connected, in the data directory. It may be deleted at any time.
const knownPeersFile = "peers.json"

// peersConfig is the configuration of the network that all stages share.
func (p *process) peersConfig(g *chain.Genesis) gossip.Config {
	file := filepath.Join(p.cfg.DataDir, knownPeersFile)
	known, err := textfile.Read(file, gossip.MaxKnownPeersBytes)
	if ignoreMissing(err) != nil {
		p.log.Warn("known peers ignored", "error", err)
	}
	return gossip.Config{
		Key: p.identity.Peer, Genesis: g.Hash(), ListenIP: p.cfg.IP, Port: p.cfg.PeerPort, Seeds: p.cfg.Peers, Service: p.cfg.PeerService, Live: p.live.forPeers,
		KnownPeers: known, SaveKnownPeers: func(b []byte) error { return writeDurably(file, b) },
		Log: p.log, Metrics: p.metrics.Peers,
	}
}

// openNetwork creates the network, which connects to no peer until it is started: what the replica sends while it recovers is repeated for new
// peers.
func (c *chainNode) openNetwork() (err error) {
	config := c.peersConfig(c.genesis)
	config.Prefer = c.isValidator
	config.OnFrame, config.OnPeer = c.onFrame, c.onPeer
	config.Admit, config.Pending = c.admit, c.pending
	config.Blocks = c.blockServer
	if c.net, err = gossip.New(config); err != nil {
		return fmt.Errorf("join the network: %w", err)
	}
	c.catchup, err = catchup.New(c.catchupConfig())
	return err
}

// startNetwork connects to peers.
func (c *chainNode) startNetwork() error {
	c.metrics.Catchup.Base.Set(float64(c.store.Base()))
	c.expectPeers(c.reader.View().Set)
	if err := c.net.Start(); err != nil {
		return fmt.Errorf("join the network: %w", err)
	}
	return nil
}

// expectPeers has the network connect to all other validators.
func (c *chainNode) expectPeers(set *stake.Set) {
	others := set.Len()
	if _, member := set.Index(c.identity.Public.Address); member {
		others--
	}
	c.net.SetExpectedPeers(others)
}

func (c *chainNode) isValidator(key chain.PublicKey) bool {
	_, ok := c.reader.View().Set.ByPeer(key)
	return ok
}

func (c *chainNode) onPeer(id gossip.PeerID, up bool) {
	if !up {
		return
	}
	// Dropped if the loop is busy: vote states are repeated anyway.
	select {
	case c.loop.calls <- func() { c.loop.replica.PeerUp(string(id)) }:
	default:
	}
}

func (c *chainNode) onFrame(from gossip.PeerID, kind gossip.FrameKind, payload []byte) bool {
	key, err := gossip.KeyOf(from)
	if err != nil {
		return true // cannot happen: the transport has verified the id
	}
	return c.loop.enqueue(inbound{
		peer: string(from), key: key, validator: c.isValidator(key), kind: byte(kind), payload: payload,
		refused: func(err error) {
			c.log.Debug("frame refused", "peer", from.String(), "kind", int(kind), "error", err)
			switch {
			case errors.Is(err, chain.ErrEncoding), errors.Is(err, chain.ErrTooLarge):
				c.net.Misbehaved(from, gossip.OffenceMalformed)
			case errors.Is(err, replica.ErrHostile):
				c.net.Misbehaved(from, gossip.OffenceInvalid)
			}
		},
	})
}

// admit offers transactions of a peer to the pool.
func (c *chainNode) admit(_ gossip.PeerID, raws [][]byte) []error {
	pool := c.loop.replica.Pool()
	results := pool.AddAll(raws)
	out := make([]error, len(results))
	accepted := 0
	for i, r := range results {
		if out[i] = r.Err; r.Err == nil {
			accepted++
			continue
		}
		c.countRefusal(r.Err)
		if refusal, ok := errors.AsType[*chain.Refusal](r.Err); ok && refusal.Code == chain.RefusedDuplicate {
			if _, _, held := pool.Decoded(raws[i]); held {
				out[i] = gossip.ErrHeld
			}
		}
	}
	c.metrics.Mempool.Accepted.Add(float64(accepted))
	return out
}

func (c *chainNode) countRefusal(err error) {
	if r, ok := errors.AsType[*chain.Refusal](err); ok {
		c.metrics.Mempool.Rejected(string(r.Code))
	}
}

// pending lists at most limit transactions of the pool: of all, or of those that all peers should have by now.
func (c *chainNode) pending(all bool, limit int) []gossip.Pending {
	pool := c.loop.replica.Pool()
	until := c.poolAge.settledUpTo(pool.Arrived())
	if all {
		until = math.MaxUint64
	}
	txs := pool.Waiting(until, limit)
	out := make([]gossip.Pending, len(txs))
	for i, tx := range txs {
		out[i] = gossip.Pending{ID: tx.ID, Raw: tx.Raw}
	}
	return out
}

// poolAgeMarks finds the transactions that are older than a second or two: the pool numbers them, and has no clock.
type poolAgeMarks struct {
	mu           sync.Mutex
	markedAt     time.Time // when lastMark was set
	lastMark     uint64    // the number of the newest transaction then
	previousMark uint64    // and at the mark before
}

// poolMarkInterval is the least time between two marks.
const poolMarkInterval = time.Second

// settledUpTo returns the number of the last transaction that is at least poolMarkInterval old; arrived is the number of the newest.
func (s *poolAgeMarks) settledUpTo(arrived uint64) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if now := time.Now(); now.Sub(s.markedAt) >= poolMarkInterval {
		s.markedAt, s.previousMark, s.lastMark = now, s.lastMark, arrived
	}
	return s.previousMark
}
