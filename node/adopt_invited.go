package node

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/recovery"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/pause"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/store"
)

// A newcomer trusts the recoveries of its invitation as it trusts the genesis. A node with blocks ignores them: it
// leaves its branch only when its owner adopts a record.

// invitedRecoveryFile is the live setting for [Config.InvitedRecoveries].
func (l *liveSettings) invitedRecoveryFile() *liveFile {
	parse := func(text string) (*recovery.List, error) { return recovery.Parse([]byte(text)) }
	f := newLiveFile(invitation.RecoveryKey, l.invited.Load, l.invited.Store, parse)
	f.limit = recovery.MaxFileBytes
	f.secret = true // it is too long for the log
	return f
}

// adoptInvited adopts the recoveries of an invitation, if they add to those of a node without blocks.
func (p *process) adoptInvited(ctx context.Context, genesis *chain.Genesis) error {
	invited := p.live.invited.Load()
	p.adopter.invited.Store(invited)
	if p.adopter.adopted.Load().Includes(invited) {
		return nil
	}

	hasBlocks, err := p.hasBlocks(ctx, genesis)
	if err != nil {
		return err
	}
	fingerprint := invited.Fingerprint().String()
	if hasBlocks || !invited.Includes(p.adopter.adopted.Load()) {
		p.log.Warn("the recovery of the invitation is ignored: this node has blocks or another recovery; "+
			"adopt it with --recovery or spec.recovery", "fingerprint", fingerprint)
		return nil
	}

	err = p.adopt(ctx, genesis, invited)
	if errors.Is(err, replica.ErrRecoveryRefused) {
		p.log.Error("the recovery of the invitation is refused", "fingerprint", fingerprint, "error", err)
		return nil
	}
	return err
}

// hasBlocks opens the database to find out whether it has a block.
func (p *process) hasBlocks(ctx context.Context, genesis *chain.Genesis) (_ bool, err error) {
	if err := store.ClearImport(vfs.Default, filepath.Join(p.cfg.DataDir, databaseDir)); err != nil {
		return false, err
	}
	db, err := p.openStore(ctx, genesis.Hash())
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()

	if !db.Initialized() {
		return false, nil
	}
	tip, err := db.Tip()
	return tip.Height > 0, err
}

// watchInvitation returns [errRecoveryOffered] when a newer invitation has a new recovery, and the node may lack blocks.
func (a *adopter) watchInvitation(ctx context.Context, mayBeEmpty func() bool) error {
	return pause.Every(ctx, filePollInterval, func() error {
		invited := a.live.invited.Load()
		isNew := invited != a.invited.Load() && !a.adopted.Load().Includes(invited)
		if isNew && mayBeEmpty() {
			return errRecoveryOffered
		}
		return nil
	})
}
