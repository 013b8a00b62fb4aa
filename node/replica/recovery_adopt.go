package replica

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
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
	if err := offered.CheckChain(r.recordInEffect(), r.tip.height, r.tip.hash); err != nil {
		return fmt.Errorf("%w: plan again with this node%s", err, ifLossIsFinal(offered))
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

// ifLossIsFinal ends the refusal of a list that would undo blocks of this node, or is "" unless it accepts a loss.
func ifLossIsFinal(offered *recovery.List) string {
	record := offered.Newest()
	if !record.AcceptLoss {
		return ""
	}
	return fmt.Sprintf("; if the chain has already continued under the recovery, the first lost height is %d, "+
		"and this node needs a new database", record.Height)
}

// checkKeepsRecords refuses a list that lacks a record under which others may count on this node.
func (r *Replica) checkKeepsRecords(offered *recovery.List) error {
	for _, record := range r.recoveries.All() {
		if r.isNamedBy(record) && offered.Find(record.ID) == nil {
			return fmt.Errorf("it is a member of the recovery %s, which this one does not know: plan again with this node",
				record.ID.Short())
		}
	}
	return nil
}

// recordInEffect returns the fingerprint of the last record on which the blocks of this node and their certificates
// depend, or zero.
func (r *Replica) recordInEffect() chain.Hash {
	if record := cmp.Or(r.tipCertifier(), r.recoveries.Before(r.tip.height)); record != nil {
		return record.ID
	}
	return chain.Hash{}
}
