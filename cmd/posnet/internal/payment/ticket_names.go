package payment

import (
	"fmt"

	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/chain"
)

// reserveNameOfKey keeps a key that signs a name for another account from also paying it from its own. The chain pays a
// name once per account, so it would accept the same command with and without --for.
func (s *sender) reserveNameOfKey(t *ticket, by *signer) error {
	if t.Name == "" || by.account == by.address || t.From == by.address {
		return nil
	}

	release, err := s.lockForNew(func() (func(), error) { return s.box.Lock() })
	if err != nil {
		return err
	}
	defer release()
	if s.box == nil {
		return nil
	}

	own, err := s.box.FindTicket(s.hash, by.address, t.Name)
	if err != nil {
		return unknown(err)
	}
	if own != nil && own.MayHaveHappened() || s.sentWithoutTicket(by.address, t.Name) {
		return fmt.Errorf("the name %s was given to a payment from the key's own account, %s: "+
			"leave --for out to continue it, and use a new name only for a new payment", t.Name, by.address)
	}

	record := outbox.Ticket{Name: t.Name, Genesis: s.hash, Account: by.address, From: t.From, Nonce: t.Nonce, KeyOnly: true}
	if err := s.box.PutTicket(&record); err != nil {
		return s.outboxUnavailable(err)
	}
	return nil
}

// sentWithoutTicket reports whether an account may have paid a name with an ordinary nonce.
func (s *sender) sentWithoutTicket(from chain.Address, name string) bool {
	entry, unreadable := s.box.Find(s.hash, name)
	return unreadable != nil || entry != nil && entry.Tx().From == from && entry.State.MayHaveHappened()
}
