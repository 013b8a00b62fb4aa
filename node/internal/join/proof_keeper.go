package join

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/pkg/pause"
)

// maxProofRest is the longest time after which a peer is asked for a proof again. It may have got one meanwhile.
const maxProofRest = 5 * time.Minute

// ProofKeeper gets the proof of its validators for a running node that lacks it: one that joined by snapshot under
// release 0.5.0, or among peers without a proof. Set all exported fields before Run.
type ProofKeeper struct {
	Genesis    *chain.Genesis
	Store      *store.Store
	Recoveries func() *recovery.List // that the node has adopted, or nil
	Peers      ProofPeers
	Log        *slog.Logger

	asked  map[gossip.PeerID]time.Time // when each connected peer was last asked
	warned bool                        // the log says that the node makes no proofs
}

// Run returns when the node's first block has a proof, which all later blocks then have too, or when ctx ends. It never
// fails: a node works without proofs.
func (k *ProofKeeper) Run(ctx context.Context) error {
	done := k.Store.Base() <= 1 || k.attempt(ctx, nil)
	for !done && pause.For(ctx, time.Second) {
		if peers := k.due(time.Now()); len(peers) > 0 {
			done = k.attempt(ctx, peers)
		}
	}
	return nil
}

// due returns the peers to ask now. A peer is asked when it connects, and then after pauses that double.
func (k *ProofKeeper) due(now time.Time) (peers []gossip.Peer) {
	asked := map[gossip.PeerID]time.Time{}
	for _, peer := range k.Peers.Peers() {
		last := k.asked[peer.ID]
		if last.Before(peer.Since) || now.Sub(last) >= min(last.Sub(peer.Since), maxProofRest) {
			peers, last = append(peers, peer), now
		}
		asked[peer.ID] = last
	}
	k.asked = asked
	return peers
}

// attempt reports whether nothing is left to do.
func (k *ProofKeeper) attempt(ctx context.Context, peers []gossip.Peer) (done bool) {
	done, err := k.improve(ctx, peers)
	if err != nil && ctx.Err() == nil {
		k.Log.Warn("failed to store the validator set proof", "error", err)
	}
	return done && err == nil
}

// improve stores the best path that the node or these peers have. It stores even the node's own: a block may be linked to
// the genesis only by signers that later certificates lack.
func (k *ProofKeeper) improve(ctx context.Context, peers []gossip.Peer) (complete bool, err error) {
	own, tip, err := k.history()
	if err != nil {
		return false, err
	}
	path, err := notary.ProveBlock(ctx, k.Genesis, own, own.First)
	if err == nil {
		return true, k.keep(own, path)
	}
	if !errors.Is(err, notary.ErrGap) {
		return false, err
	}

	search := proofSearch{genesis: k.Genesis, own: own, net: k.Peers, pace: headerPause, log: k.Log}
	if received := search.ask(ctx, peers); received != nil {
		return false, k.keep(own, received)
	}

	path, err = notary.ProveBlock(ctx, k.Genesis, own, tip)
	switch {
	case errors.Is(err, notary.ErrGap):
		k.warn(own.First)
		return false, nil
	case err == nil && own.Inherited == nil:
		return false, k.keep(own, path)
	}
	return false, err
}

func (k *ProofKeeper) warn(first uint64) {
	if !k.warned {
		k.Log.Warn("this node makes no proofs until a peer shows how the validators changed before its first block",
			"first_height", first)
	}
	k.warned = true
}

func (k *ProofKeeper) keep(own *notary.History, path *notary.Path) error {
	record := replica.InheritedRecord(path)
	isStored := own.Inherited != nil && bytes.Equal(own.Inherited.Encode(), record.Value)
	if isStored || len(record.Value) > notary.MaxPathBytes {
		return nil
	}
	return k.Store.SetLocal(record)
}

// history returns the node's history and its last height. The history holds no view, which would keep pruning from freeing
// space while peers are asked. It remembers its first block instead.
func (k *ProofKeeper) history() (*notary.History, uint64, error) {
	v, err := k.Store.View()
	if err != nil {
		return nil, 0, err
	}
	defer v.Close()
	tip, err := v.Tip()
	if err != nil {
		return nil, 0, err
	}
	history, err := replica.ProofHistory(v, k.Recoveries())
	if err != nil {
		return nil, 0, err
	}
	first, err := history.Read(history.First)
	if err != nil {
		return nil, 0, err
	}

	history.Read = func(height uint64) (*notary.Block, error) {
		if height == history.First {
			return first, nil
		}
		return k.read(height)
	}
	return history, tip.Height, nil
}

func (k *ProofKeeper) read(height uint64) (*notary.Block, error) {
	v, err := k.Store.View()
	if err != nil {
		return nil, err
	}
	defer v.Close()
	header, certificate, set, err := replica.Certified(v, height)
	return &notary.Block{Header: header, Certificate: certificate, Validators: set}, err
}
