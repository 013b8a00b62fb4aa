// Package adoption makes a node adopt the recovery records that it is given: by a flag, a live setting or an invitation.
//
// A node adopts a recovery before it opens its chain, because its protocol ids change with it. So a running node only
// checks a new record, and ends its run with [ErrOffered]. The next run adopts it in [Adopter.Adopt].
//
// The database has the adopted records. The data directory has a copy, which outlives a repair and the download of a
// snapshot.
package adoption

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/internal/datadir"
	"github.com/posnet/posnet/node/internal/livesettings"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/pkg/files/durable"
	"github.com/posnet/posnet/pkg/pause"
)

// pollInterval is how often a running node looks for a new recovery in its live settings.
const pollInterval = 250 * time.Millisecond

// ErrOffered ends a run, so that the next one adopts the recovery of the live settings.
var ErrOffered = errors.New("the node adopts a recovery")

// Adopter keeps the recoveries of a run. Any goroutine may use it.
type Adopter struct {
	dataDir string
	live    *livesettings.Settings
	log     *slog.Logger

	adopted atomic.Pointer[recovery.List] // nil: none
	invited atomic.Pointer[recovery.List] // of the invitation that this run has considered, or nil
	refusal atomic.Pointer[refusal]       // of the last offer that was refused, or nil
}

type refusal struct {
	offer *livesettings.RecoveryOffer
	cause error
}

// New returns an adopter that knows no recovery before [Adopter.Adopt].
func New(dataDir string, live *livesettings.Settings, log *slog.Logger) *Adopter {
	return &Adopter{dataDir: dataDir, live: live, log: log}
}

// Adopted returns the records that the node has adopted, or nil.
func (a *Adopter) Adopted() *recovery.List { return a.adopted.Load() }

// readCopy loads the records of the data directory.
func (a *Adopter) readCopy() error {
	list, err := datadir.Recoveries(a.dataDir)
	if err != nil {
		return fmt.Errorf("%w; replace it by a copy of the recovery file that this node has adopted", err)
	}
	a.adopted.Store(list)
	return nil
}

// SyncWith gives the newer records of a database and of the copy to both.
func (a *Adopter) SyncWith(db *store.Store, genesis *chain.Genesis) error {
	stored, err := replica.Recoveries(db)
	copied := a.adopted.Load()
	switch {
	case err != nil || stored.Fingerprint() == copied.Fingerprint():
		return err
	case copied.Includes(stored): // the database is new, or an old copy
		if err := replica.Initialize(db, genesis); err != nil {
			return err
		}
		return db.SetRecoveries(copied.MarshalFile())
	}

	path := filepath.Join(a.dataDir, datadir.AdoptedRecoveryFile)
	if err := durable.Replace(path, stored.MarshalFile()); err != nil {
		return fmt.Errorf("keep a copy of the adopted recovery: %w", err)
	}
	a.adopted.Store(stored)
	return nil
}

// newOffer returns the recovery of the live settings, unless it is adopted or refused already. It may return nil.
func (a *Adopter) newOffer() *livesettings.RecoveryOffer {
	offer := a.live.RecoveryOffer()
	if offer == nil || a.adopted.Load().Includes(offer.List) {
		return nil
	}
	if last := a.refusal.Load(); last != nil && last.offer == offer {
		return nil
	}
	return offer
}

// refuse records why the node continues without the recovery of the live settings.
func (a *Adopter) refuse(offer *livesettings.RecoveryOffer, cause error) {
	a.refusal.Store(&refusal{offer: offer, cause: cause})
	a.log.Error("recovery refused", "fingerprint", offer.List.Fingerprint().String(), "error", cause)
}

// Refused describes why the recovery that the live settings have now is not adopted. It is nil if there is no such reason.
func (a *Adopter) Refused() *api.RefusedRecovery {
	offer, last := a.live.RecoveryOffer(), a.refusal.Load()
	switch {
	case offer != nil && offer.Err != nil:
		return &api.RefusedRecovery{Message: offer.Err.Error()}
	case last != nil && last.offer == offer:
		return &api.RefusedRecovery{Fingerprint: offer.List.Fingerprint().String(), Message: last.cause.Error()}
	}
	return nil
}

// Watch returns [ErrOffered] when the live settings have a new recovery that passes a check.
func (a *Adopter) Watch(ctx context.Context, check func(context.Context, *recovery.List) error) error {
	return pause.Every(ctx, pollInterval, func() error {
		offer := a.newOffer()
		if offer == nil {
			return nil
		}

		err := check(ctx, offer.List)
		switch {
		case errors.Is(err, replica.ErrRecoveryRefused):
			a.refuse(offer, err)
			return nil
		case err != nil:
			return err
		}
		return ErrOffered
	})
}
