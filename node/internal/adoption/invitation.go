package adoption

import (
	"context"
	"errors"

	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/pkg/pause"
)

// A newcomer trusts the recoveries of its invitation as it trusts the genesis. A node with blocks ignores them: it
// leaves its branch only when its owner adopts a record.

// adoptInvited adopts the recoveries of an invitation, if they add to those of a node without blocks.
func (a *Adopter) adoptInvited(open Opener) error {
	invited := a.live.InvitedRecoveries()
	a.invited.Store(invited)
	if a.adopted.Load().Includes(invited) {
		return nil
	}

	hasBlocks, err := a.hasBlocks(open)
	if err != nil {
		return err
	}
	fingerprint := invited.Fingerprint().String()
	if hasBlocks || !invited.Includes(a.adopted.Load()) {
		a.log.Warn("the recovery of the invitation is ignored: this node has blocks or another recovery; "+
			"adopt it with --recovery or spec.recovery", "fingerprint", fingerprint)
		return nil
	}

	err = a.adoptList(open, invited)
	if errors.Is(err, replica.ErrRecoveryRefused) {
		a.log.Error("the recovery of the invitation is refused", "fingerprint", fingerprint, "error", err)
		return nil
	}
	return err
}

// hasBlocks opens the database to find out whether it has a block.
func (a *Adopter) hasBlocks(open Opener) (_ bool, err error) {
	config, err := open()
	if err != nil {
		return false, err
	}
	db := config.Store
	defer func() { err = errors.Join(err, db.Close()) }()

	if !db.Initialized() {
		return false, nil
	}
	tip, err := db.Tip()
	return tip.Height > 0, err
}

// WatchInvitation returns [ErrOffered] when a newer invitation has a new recovery, and the node may lack blocks.
func (a *Adopter) WatchInvitation(ctx context.Context, mayBeEmpty func() bool) error {
	return pause.Every(ctx, pollInterval, func() error {
		invited := a.live.InvitedRecoveries()
		isNew := invited != a.invited.Load() && !a.adopted.Load().Includes(invited)
		if isNew && mayBeEmpty() {
			return ErrOffered
		}
		return nil
	})
}
