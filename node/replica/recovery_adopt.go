package replica

import (
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/recovery"
	"github.com/posnet/posnet/node/store"
)

// ErrRecoveryRefused marks records that a node does not adopt. Nothing has changed.
var ErrRecoveryRefused = errors.New("the recovery is refused")

// Recoveries returns the records that a store has adopted, or nil.
func Recoveries(s *store.Store) (*recovery.List, error) {
	file, err := s.Recoveries()
	if err != nil || file == nil {
		return nil, err
	}
	list, err := recovery.Parse(file)
	if err != nil {
		return nil, fmt.Errorf("the adopted recovery: %w: %w", store.ErrCorrupt, err)
	}
	return list, nil
}

// Adopt makes a list that of the store, unless the store has its newest record already. No replica may run on the
// store. A crash leaves the old list or the new one. The error may be an [ErrRecoveryRefused].
//
// cfg needs no ports, pool or observer.
func Adopt(cfg Config, offered *recovery.List) (err error) {
	r, _, err := load(cfg)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Close()) }()

	if r.recoveries.Includes(offered) {
		return nil
	}
	if err := r.CheckAdoption(offered); err != nil {
		return err
	}
	return cfg.Store.SetRecoveries(offered.MarshalFile())
}

// CheckAdoption returns the error that [Adopt] would return now, for a list with a new record.
func (r *Replica) CheckAdoption(offered *recovery.List) error {
	logged, err := r.readLogged()
	if err != nil {
		return err
	}
	cause := r.checkOffer(offered, logged)
	if r.err != nil {
		return r.err // the state could not be read
	}
	if cause != nil {
		return fmt.Errorf("%w by the node of %s: %w", ErrRecoveryRefused, r.cfg.Self, cause)
	}
	return nil
}

func (r *Replica) checkOffer(offered *recovery.List, logged *loggedHeight) error {
	if err := offered.CheckGenesis(r.genesis); err != nil {
		return err
	}
	if err := r.checkFitsChain(offered); err != nil {
		return err
	}
	if err := r.checkKeepsRecords(offered); err != nil {
		return err
	}

	// A node that lags checks the rest when it has caught up.
	record, height := offered.Newest(), r.tip.height+1
	if !record.Governs(height) {
		return nil
	}
	if err := r.checkRecord(offered); err != nil {
		return err
	}
	if !r.isSelf(record.Set, r.cfg.Self) {
		return nil
	}
	return r.checkPromises(record, logged)
}

// checkFitsChain refuses records that would undo a block of this node.
func (r *Replica) checkFitsChain(offered *recovery.List) error {
	later := offered.Path()
	if inEffect := r.recordInEffect(); inEffect != nil {
		i := slices.IndexFunc(later, func(other *recovery.Record) bool { return other.ID == inEffect.ID })
		if i < 0 {
			return fmt.Errorf("its blocks follow the recovery %s, which this one does not continue: plan again with this node", inEffect.ID.Short())
		}
		later = later[i+1:]
	}

	for _, record := range later {
		if r.tip.height >= record.Height && !record.Carries(r.tip.height) {
			return fmt.Errorf("it has final blocks up to %d, and the recovery continues from block %d: plan again with this node",
				r.tip.height, record.Height-1)
		}
	}
	return offered.CheckBlock(r.tip.height, r.tip.hash)
}

// checkKeepsRecords refuses a list that lacks a record under which others may count on this node.
func (r *Replica) checkKeepsRecords(offered *recovery.List) error {
	for _, record := range r.recoveries.All() {
		if r.isNamedBy(record) && offered.Find(record.ID) == nil {
			return fmt.Errorf("it is a member of the recovery %s, which this one does not know: plan again with this node", record.ID.Short())
		}
	}
	return nil
}

// recordInEffect returns the last record on which the blocks of this node and their certificates depend, or nil.
func (r *Replica) recordInEffect() *recovery.Record {
	if certifier := r.tipCertifier(); certifier != nil {
		return certifier
	}
	return r.recoveries.Before(r.tip.height)
}
