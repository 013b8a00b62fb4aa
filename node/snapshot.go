package node

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/internal/adoption"
	"github.com/posnet/posnet/node/internal/datadir"
	"github.com/posnet/posnet/node/internal/join"
	"github.com/posnet/posnet/node/internal/peerkey"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/node/store"
)

// joinBySnapshot downloads the state of a recent height, if a block is trusted and the node needs one. It returns the
// time of the trusted block in milliseconds, or 0 if the node keeps its state.
func (p *process) joinBySnapshot(ctx context.Context, genesis *chain.Genesis, lastErr error) (uint64, error) {
	dir := filepath.Join(p.cfg.DataDir, datadir.DatabaseDir)
	if err := store.ClearImport(vfs.Default, dir); err != nil {
		return 0, err
	}

	trust := p.live.TrustedBlock()
	if trust == nil {
		return 0, nil
	}

	// The flag or an invitation asks for a snapshot. Any other trusted block is only a fallback, since the peers may
	// have the whole chain.
	fromFlag := p.cfg.TrustHeight != 0
	invitedToJoin := p.live.HasInvitation() && !p.live.IsArchive()

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	if _, mode := peerkey.Choose(p.identity.Peer, p.identity.Signer, lastErr); mode == peerkey.Temporary && p.cfg.PrivateChain {
		watch := time.AfterFunc(peerkey.Timeout(true, lastErr), func() { p.regainKeyIfCutOff(cancel) })
		defer watch.Stop()
	}

	go func() { // peers may have a snapshot only under the protocol ids of a recovery
		cancel(p.adopter.Watch(ctx, func(context.Context, *recovery.List) error { return nil }))
	}()
	go func() { cancel(p.adopter.WatchInvitation(ctx, func() bool { return true })) }()

	hasBlocks := false
	openDatabase := func() (*store.Store, error) {
		db, err := p.openStoreOfChain(ctx, genesis.Hash())
		if err != nil {
			return nil, err
		}
		tip, _ := db.Tip() // join.Run reports the error
		hasBlocks = tip.Height > 0
		return db, nil
	}

	trustedTime, err := join.Run(ctx, join.Config{
		Genesis:          genesis,
		DatabaseDir:      dir,
		OpenDatabase:     openDatabase,
		Recoveries:       p.adopter.Adopted(),
		Trust:            *trust,
		CurrentTrust:     p.live.TrustedBlock,
		PreferSnapshot:   fromFlag || invitedToJoin,
		ReplaceState:     errors.Is(lastErr, join.ErrReplaceState),
		Self:             &p.identity.Public,
		SignStateMissing: func() bool { return p.identity.signStateMissing(p.cfg.DataDir) },
		StopSigning:      p.stopSigningForSnapshot(),
		Network:          func() gossip.Config { return p.downloadNetwork(genesis.Hash(), hasBlocks, lastErr) },
		Memory:           uint64(p.cfg.CacheBytes), // the cache is not in use yet
		OnProgress:       func(s snapshot.Stats) { p.status.download.Store(&s) },
		Metrics:          p.metrics.Catchup,
		Log:              p.log,
	})
	if err != nil && errors.Is(context.Cause(ctx), peerkey.ErrRegain) {
		return 0, regainForDownload(lastErr)
	}
	if err != nil && errors.Is(context.Cause(ctx), adoption.ErrOffered) {
		return 0, adoption.ErrOffered
	}
	return trustedTime, err
}

// regainKeyIfCutOff ends a download that has found no snapshot. On a private chain a temporary key is a stranger's, and
// no [peerkey.Watcher] runs yet.
func (p *process) regainKeyIfCutOff(cancel context.CancelCauseFunc) {
	download := p.status.download.Load()
	if download == nil || download.Phase == snapshot.Discovering {
		cancel(peerkey.ErrRegain)
	}
}

// regainForDownload returns the error after which the next run repeats a download with the node's own key.
func regainForDownload(lastErr error) error {
	if errors.Is(lastErr, join.ErrReplaceState) {
		return errors.Join(join.ErrReplaceState, peerkey.ErrRegain)
	}
	return peerkey.ErrRegain
}

// downloadNetwork returns [join.Config].Network. A copy of a validator must not take the connections of its original
// during the download either.
func (p *process) downloadNetwork(genesis chain.Hash, hasBlocks bool, lastErr error) gossip.Config {
	config := p.gossipConfig(genesis, func() bool { return hasBlocks })
	config.Key, _ = peerkey.Choose(p.identity.Peer, p.identity.Signer, lastErr)
	config.OnIgnored = p.noteIgnoredPeers
	if p.cfg.PrivateChain {
		config.Privacy = &gossip.Privacy{ // without a state, it knows no member
			Standing:  func(chain.PublicKey) gossip.Standing { return gossip.StandingBarred },
			Searching: func() bool { return true },
		}
		p.logAdmission(config.Key)
	}
	return config
}

// stopSigningForSnapshot returns [join.Config].StopSigning. In a pod, a validator without its sign-state follows the
// chain as if it had found its signature in the snapshot's block, so that the operator can resume it.
func (p *process) stopSigningForSnapshot() func(height uint64) error {
	if p.cfg.NetworkUID == "" {
		return nil
	}
	return func(height uint64) error {
		return p.identity.Signer.Stop(api.ReasonDoubleIdentity, signer.Slot{Height: height, Kind: signer.Precommit})
	}
}
