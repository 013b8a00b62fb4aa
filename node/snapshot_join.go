package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/telemetry"
)

// reasonJoiningBySnapshot is the reason of a node that starts by downloading a snapshot.
const reasonJoiningBySnapshot = "JoiningBySnapshot"

// startDelay is why a node has not opened its chain yet: it waits, or downloads a snapshot. It is nil otherwise.
func (p *process) startDelay() *telemetry.Reason {
	why, t := p.waits.Load(), p.joinProgress.Load()
	switch {
	case why != nil || t == nil:
		return why
	case t.TooOld && (p.cfg.Invited || p.liveInvitation()):
		return &telemetry.Reason{Code: invitation.ReasonTooOld, Message: joinStatus(t)}
	}
	return &telemetry.Reason{Code: reasonJoiningBySnapshot, Message: joinStatus(t)}
}

// liveInvitation reports whether the live directory has the peers and the trusted block of an invitation.
func (p *process) liveInvitation() bool {
	has := func(name string) bool {
		info, err := os.Stat(filepath.Join(p.cfg.LiveDir, name))
		return err == nil && info.Size() > 0
	}
	return p.cfg.LiveDir != "" && has(invitation.PeersKey) && has(invitation.TrustedKey)
}

// joinStatus describes the progress of the download.
func joinStatus(t *snapshot.Stats) string {
	text := fmt.Sprintf("looking for peers that offer a snapshot, trusting block %d", t.Trusted)
	switch t.Phase {
	case snapshot.VerifyingHeaders:
		text = fmt.Sprintf("verifying headers between trusted block %d and snapshot height %d: at %d", t.Trusted, t.Height, t.Verified)
	case snapshot.FetchingManifest:
		text = fmt.Sprintf("fetching the manifest of the snapshot of height %d", t.Height)
	case snapshot.FetchingChunks:
		text = fmt.Sprintf("downloading the snapshot of height %d: %d%% of %d MiB", t.Height, 100*t.Imported/max(t.Chunks, 1), t.Bytes>>20)
	case snapshot.Done:
		text = fmt.Sprintf("opening the snapshot of height %d", t.Height)
	}
	if t.Problem != "" {
		text += "; " + t.Problem
	}
	return text
}

// snapshotJoin is a node that downloads a state from its peers before it has one of its own. It serves nothing to them, accepts no transactions
// and signs nothing.
type snapshotJoin struct {
	*process
	genesis *chain.Genesis
	dir     string // of the database
	net     *gossip.Network
}

// errReplaceState ends a node that starts again at once, with a snapshot of its peers.
var errReplaceState = errors.New("the node must start again with a snapshot of its peers")

// joinBySnapshot downloads the state of a recent height, if a block is trusted and the node has no state yet, or one whose next block no peer
// has.
func (p *process) joinBySnapshot(ctx context.Context, g *chain.Genesis) error {
	dir := filepath.Join(p.cfg.DataDir, databaseDir)
	if err := store.ClearImport(vfs.Default, dir); err != nil {
		return err
	}
	if p.live.trusted.Load() == nil && p.liveInvitation() {
		p.live.reload() // the files came with the genesis, and have not been read yet
	}
	trust := p.live.trusted.Load()
	if trust == nil {
		return nil
	}
	if needed, err := p.prepareJoin(ctx, dir, g.Hash(), trust); err != nil || !needed {
		return err
	}
	j := &snapshotJoin{process: p, genesis: g, dir: dir}
	return j.run(ctx, *trust)
}

// needsSnapshot reports whether a node with a state of this height downloads another; 0: it has none.
func (p *process) needsSnapshot(height uint64, trust *snapshot.Trust) bool {
	if height == 0 {
		// Without the flag or an invitation the trusted block is for nodes that need it: the peers may have the whole chain.
		return p.replaceState || p.cfg.TrustHeight != 0 || p.liveInvitation() && !p.live.archive.Load()
	}
	return p.replaceState && trust.Height > height
}

// prepareJoin reports whether the node downloads a state, and then makes room for it in the database that it has.
func (p *process) prepareJoin(ctx context.Context, dir string, genesis chain.Hash, trust *snapshot.Trust) (needed bool, err error) {
	if _, err := os.Stat(dir); errors.Is(err, os.ErrNotExist) {
		return p.needsSnapshot(0, trust), nil
	}
	db, err := store.Open(vfs.Default, dir, store.Options{Genesis: genesis, Logger: p.log})
	if err != nil {
		return false, fmt.Errorf("open the database in %s: %w", p.cfg.DataDir, err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	tip, err := db.Tip()
	switch {
	case err != nil && !errors.Is(err, store.ErrNoGenesis):
		return false, err
	case tip.Height == 0:
		return p.needsSnapshot(0, trust), nil
	case p.needsSnapshot(tip.Height, trust):
		return true, p.dropAllBlocks(ctx, db, tip.Height)
	}
	p.log.Info("not joining by snapshot: the node has a state already", "height", tip.Height)
	return false, nil
}

// dropAllBlocks removes the blocks of a node that replaces its state: its database is deleted in any case, and until then the new one needs
// room, too.
func (p *process) dropAllBlocks(ctx context.Context, db *store.Store, tip uint64) (err error) {
	for err == nil && db.Base() < tip && ctx.Err() == nil {
		_, err = db.DropBlocks(tip, replica.History())
	}
	if err == nil {
		err = ignoreCancel(db.FreeDropped(ctx))
	}
	if err == nil {
		var lost error
		if p.forProofs, lost = replica.ProofRecords(db); lost != nil {
			p.log.Warn("the new state will lack records that proofs from the genesis need", "error", lost)
		}
	}
	return err
}

var errNotYet = errors.New("this node has no state yet")

// run connects to peers and joins.
func (j *snapshotJoin) run(ctx context.Context, trust snapshot.Trust) (err error) {
	config := j.peersConfig(j.genesis)
	config.OnFrame = func(gossip.PeerID, gossip.FrameKind, []byte) bool { return true } // not needed yet
	config.OnPeer = func(gossip.PeerID, bool) {}
	config.Admit = func(_ gossip.PeerID, raws [][]byte) []error { return slices.Repeat([]error{errNotYet}, len(raws)) }
	config.Pending = func(bool, int) []gossip.Pending { return nil }
	if j.net, err = gossip.New(config); err != nil {
		return fmt.Errorf("join the network: %w", err)
	}
	defer func() { err = errors.Join(err, j.net.Close()) }()
	if err := j.net.Start(); err != nil {
		return fmt.Errorf("join the network: %w", err)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() { cancel(j.watchTrust(ctx, trust)) }()
	j.log.Info("joining by snapshot", "trusted_height", trust.Height, "trusted_hash", trust.Hash.String())
	start := time.Now()
	result, err := snapshot.Join(ctx, snapshot.JoinConfig{
		Genesis: j.genesis.Hash(), Trust: trust, Peers: j.peers, Fetch: j.fetch, Blame: j.blame, Log: j.log,
		Sink: j.sink,
		OnProgress: func(s snapshot.Stats) {
			j.joinProgress.Store(&s)
			if s.Chunks > 0 {
				j.metrics.Catchup.Snapshot.Set(float64(s.Imported) / float64(s.Chunks))
			}
		},
	})
	j.metrics.Catchup.Snapshot.Set(0)
	if cause := context.Cause(ctx); errors.Is(cause, errReplaceState) {
		return cause
	}
	if err != nil {
		return fmt.Errorf("join by snapshot: %w", err)
	}
	j.trustedTime = result.TrustedTime
	j.log.Info("joined by snapshot", "height", result.Height, "block", result.Hash.String(), "seconds", time.Since(start).Seconds())
	return nil
}

// watchTrust returns [errReplaceState] when another block is to be trusted and the headers from the one before are not verified yet: the
// peers may have removed them.
func (j *snapshotJoin) watchTrust(ctx context.Context, trust snapshot.Trust) error {
	return every(ctx, reloadInterval, func() error {
		t, now := j.joinProgress.Load(), j.live.trusted.Load()
		if (t == nil || t.Phase <= snapshot.VerifyingHeaders) && now != nil && *now != trust {
			return errReplaceState
		}
		return nil
	})
}

func (j *snapshotJoin) peers() (out []snapshot.Peer) {
	for _, p := range j.net.Peers() {
		out = append(out, snapshot.Peer{ID: string(p.ID), Key: p.Key})
	}
	return out
}

func (j *snapshotJoin) fetch(ctx context.Context, r snapshot.Request) (a snapshot.Answer, err error) {
	id := gossip.PeerID(r.Peer)
	switch r.Kind {
	case snapshot.AskOffer:
		a.Part, err = j.net.FetchPart(ctx, id, gossip.PartOffer, 0, 0, snapshot.MaxOfferBytes)
	case snapshot.AskManifest:
		a.Part, err = j.net.FetchPart(ctx, id, gossip.PartManifest, r.Height, 0, snapshot.MaxManifestBytes)
	case snapshot.AskChunk:
		a.Part, err = j.net.FetchPart(ctx, id, gossip.PartChunk, r.Height, r.Index, snapshot.MaxChunkBytes)
	case snapshot.AskHeaders:
		var headers []gossip.CertifiedHeader
		headers, err = j.net.FetchHeaders(ctx, id, r.Height, r.Count, r.Set)
		for _, h := range headers {
			a.Headers = append(a.Headers, snapshot.CertifiedHeader{Header: h.Header, Certificate: h.Certificate, Set: h.Set})
		}
		if len(headers) > 0 {
			err = nil // the complete ones are useful
		}
	case snapshot.AskBlock:
		var blocks []gossip.CertifiedBlock
		blocks, err = j.net.FetchBlocks(ctx, id, r.Height, 1)
		if len(blocks) > 0 {
			a.Part, err = blocks[0].Block, nil
		}
	}
	return a, err
}

func (j *snapshotJoin) blame(peer string, err error) {
	id := gossip.PeerID(peer)
	j.log.Warn("invalid part of a state received", "peer", id.String(), "error", err)
	offence := gossip.OffenceInvalid
	if errors.Is(err, snapshot.ErrFalse) {
		offence = gossip.OffenceFalseState
	}
	j.net.Misbehaved(id, offence)
}

// sink begins an import.
func (j *snapshotJoin) sink(ctx context.Context) (snapshot.Sink, error) {
	i, err := store.NewImport(vfs.Default, j.dir, store.Options{Genesis: j.genesis.Hash(), Logger: j.log})
	if err != nil {
		return nil, err
	}
	self := &j.identity.Public
	own := [][]byte{ledger.OwnerKey(self.Keys.Consensus), ledger.OwnerKey(self.Keys.VRF), ledger.ValidatorKey(self.Address)}
	return &stateSink{Import: i, join: j, ctx: ctx, own: own}, nil
}

// stateSink imports a state into the node's database.
type stateSink struct {
	*store.Import
	join       *snapshotJoin
	ctx        context.Context
	own        [][]byte // keys that the state has if this node's validator is registered
	registered bool     // the state has one of them
}

// Add implements snapshot.Sink.
func (s *stateSink) Add(key, value []byte) error {
	s.registered = s.registered || slices.ContainsFunc(s.own, func(own []byte) bool { return bytes.Equal(key, own) })
	return s.Import.Add(key, value)
}

// Build implements snapshot.Sink.
func (s *stateSink) Build(height uint64) (chain.Hash, error) {
	return s.Import.Build(height, s.ctx.Err)
}

// errImportedKey: an imported key may sign only if its sign-state was imported, too, or if no block has a vote by it. Without the blocks below
// the snapshot that cannot be checked.
var errImportedKey = errors.New("this node's validator keys are registered on the chain and its sign-state is empty: the blocks below the snapshot, " +
	"which this node would not have, may contain its votes, and new votes could conflict with them; copy the sign-state with the keys, " +
	"or start with an empty data directory and without --trust-height (0 overrides an invitation), so that the node checks the whole chain")

// Commit implements snapshot.Sink.
func (s *stateSink) Commit(r snapshot.Result) error {
	id := s.join.identity
	if s.registered && !id.generatedLocally(s.join.cfg.DataDir) && id.Signer.State() == (signer.Slot{}) {
		return errImportedKey
	}
	file, err := s.join.genesis.MarshalFile()
	if err != nil {
		return err
	}
	return s.Import.Commit(store.Base{
		Genesis: s.join.genesis.Hash(), GenesisFile: file, Height: r.Height, BlockHash: r.Hash, Block: r.Block, Certificate: r.Certificate,
		TxIDs: r.TxIDs, Local: append(replica.DrawRecords(r.Height, r.Seed, r.Set), s.join.forProofs...),
	})
}
