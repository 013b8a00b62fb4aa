package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"sync/atomic"

	"github.com/posnet/posnet/internal/recovery"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/pause"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/store"
)

// A node adopts a recovery before it opens its chain, because its protocol ids change with it. The database has the
// adopted records. The data directory has a copy, which outlives a repair and a download of a snapshot.

// errRecoveryOffered ends a run, so that the next one adopts the recovery of the live settings.
var errRecoveryOffered = errors.New("the node adopts a recovery")

// recoverySetting is the name of the live setting for [Config.Recovery].
const recoverySetting = "recovery"

// recoveryOffer is the content of that setting.
type recoveryOffer struct {
	list *recovery.List // nil if the setting is absent or damaged
	err  error          // of reading it
}

func (l *liveSettings) recoveryFile() *liveFile {
	l.offer.Store(&recoveryOffer{})
	return &liveFile{
		name:  recoverySetting,
		limit: recovery.MaxFileBytes,
		set: func(text string) error {
			list, err := recovery.Parse([]byte(text))
			l.offer.Store(&recoveryOffer{list: list, err: err})
			return err
		},
		reset: func() { l.offer.Store(&recoveryOffer{}) },
		unreadable: func() {
			l.offer.Store(&recoveryOffer{err: errors.New("the recovery file is too large or cannot be read: see the log")})
		},
		secret: true, // it is too long for the log
	}
}

// adopter keeps the recoveries of a run. Any goroutine may use it.
type adopter struct {
	copyPath string
	live     *liveSettings
	log      *slog.Logger

	adopted atomic.Pointer[recovery.List] // nil: none
	invited atomic.Pointer[recovery.List] // of the invitation that this run has considered, or nil
	refusal atomic.Pointer[refusal]       // of the last offer that was refused, or nil
}

type refusal struct {
	offer *recoveryOffer
	cause error
}

func newAdopter(cfg *Config, live *liveSettings) *adopter {
	return &adopter{copyPath: filepath.Join(cfg.DataDir, adoptedRecoveryFile), live: live, log: cfg.Log.Logger}
}

// readCopy loads the records of the data directory.
func (a *adopter) readCopy() error {
	list, err := recovery.ReadFile(a.copyPath)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("%w; replace it by a copy of the recovery file that this node has adopted", err)
	}
	a.adopted.Store(list)
	return nil
}

// syncWith gives the newer records of a database and of the copy to both.
func (a *adopter) syncWith(db *store.Store, initialize func() error) error {
	stored, err := replica.Recoveries(db)
	copied := a.adopted.Load()
	switch {
	case err != nil || stored.Fingerprint() == copied.Fingerprint():
		return err
	case copied.Includes(stored): // the database is new, or an old copy
		if err := initialize(); err != nil {
			return err
		}
		return db.SetRecoveries(copied.MarshalFile())
	}

	if err := writeDurably(a.copyPath, stored.MarshalFile()); err != nil {
		return fmt.Errorf("keep a copy of the adopted recovery: %w", err)
	}
	a.adopted.Store(stored)
	return nil
}

// newOffer returns the recovery of the live settings, unless it is adopted or refused already. It may return nil.
func (a *adopter) newOffer() *recoveryOffer {
	offer := a.live.offer.Load()
	if offer == nil || a.adopted.Load().Includes(offer.list) {
		return nil
	}
	if last := a.refusal.Load(); last != nil && last.offer == offer {
		return nil
	}
	return offer
}

// refuse records why the node continues without the recovery of the live settings.
func (a *adopter) refuse(offer *recoveryOffer, cause error) {
	a.refusal.Store(&refusal{offer: offer, cause: cause})
	a.log.Error("recovery refused", "fingerprint", offer.list.Fingerprint().String(), "error", cause)
}

// refused describes why the recovery that the live settings have now is not adopted. It is nil if there is no such reason.
func (a *adopter) refused() *api.RefusedRecovery {
	offer, last := a.live.offer.Load(), a.refusal.Load()
	switch {
	case offer != nil && offer.err != nil:
		return &api.RefusedRecovery{Message: offer.err.Error()}
	case last != nil && last.offer == offer:
		return &api.RefusedRecovery{Fingerprint: offer.list.Fingerprint().String(), Message: last.cause.Error()}
	}
	return nil
}

// watch returns [errRecoveryOffered] when the live settings have a new recovery that passes a check.
func (a *adopter) watch(ctx context.Context, check func(context.Context, *recovery.List) error) error {
	return pause.Every(ctx, filePollInterval, func() error {
		offer := a.newOffer()
		if offer == nil {
			return nil
		}

		err := check(ctx, offer.list)
		switch {
		case errors.Is(err, replica.ErrRecoveryRefused):
			a.refuse(offer, err)
			return nil
		case err != nil:
			return err
		}
		return errRecoveryOffered
	})
}
