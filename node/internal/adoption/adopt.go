package adoption

import (
	"errors"

	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/replica"
)

// Opener opens the node's database, and returns the configuration of a replica on it. The adopter closes that Store.
type Opener func() (replica.Config, error)

// Adopt adopts the recovery of the flag, which may be nil, and then those of the live settings and of the invitation.
// It fails if the first is refused. If another is, the node runs as before, so that owners can plan again.
func (a *Adopter) Adopt(open Opener, fromFlag *recovery.List) error {
	if err := a.readCopy(); err != nil {
		return err
	}
	if err := a.adoptList(open, fromFlag); err != nil {
		return err
	}
	if err := a.adoptOffered(open); err != nil {
		return err
	}
	return a.adoptInvited(open)
}

// adoptOffered adopts the recovery of the live settings, or records why it is refused.
func (a *Adopter) adoptOffered(open Opener) error {
	offer := a.newOffer()
	if offer == nil {
		return nil
	}
	err := a.adoptList(open, offer.List)
	if errors.Is(err, replica.ErrRecoveryRefused) {
		a.refuse(offer, err)
		return nil
	}
	return err
}

// adoptList opens the database to adopt a list, if that has a new record.
func (a *Adopter) adoptList(open Opener, offered *recovery.List) (err error) {
	if a.adopted.Load().Includes(offered) {
		return nil
	}
	config, err := open()
	if err != nil {
		return err
	}
	db := config.Store
	defer func() { err = errors.Join(err, db.Close()) }()

	if err := a.SyncWith(db, config.Genesis); err != nil {
		return err
	}
	if err := replica.Adopt(config, offered); err != nil {
		return err
	}
	a.log.Warn("recovery adopted", "fingerprint", offered.Fingerprint().String(), "height", offered.Newest().Height)
	return a.SyncWith(db, config.Genesis)
}
