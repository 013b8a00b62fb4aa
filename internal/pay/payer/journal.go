package payer

import (
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// Outbox says where signed transactions are stored.
type Outbox struct {
	// Dir is the directory, which must be writable. The default is the user's outbox.
	Dir string
	// Required means that the default must be writable too. Otherwise, orders that do not need it continue without it.
	Required bool
	// ReadOnly means that the outbox is not created, and need not exist. It is for calls that sign and send nothing.
	ReadOnly bool
	// None means that there is no outbox, so that a name can be paid only with its ticket.
	None bool
}

func (o Outbox) isRequired() bool { return o.Required || o.Dir != "" }

func (o Outbox) locate() (*outbox.Box, error) {
	if o.None {
		return nil, errNoOutbox
	}
	return outbox.At(o.Dir)
}

func (o Outbox) create() (*outbox.Box, error) {
	box, err := o.locate()
	if err != nil || o.ReadOnly {
		return box, err
	}
	if err := box.Create(); err != nil {
		return nil, err
	}
	return box, nil
}

// outboxError is the error of a call that needs an outbox, and cannot write to it.
func outboxError(why error) error {
	return fmt.Errorf("what is signed cannot be kept: %w; name a directory that stays with --outbox", why)
}

var errNoOutbox = errors.New("no payments are kept on this machine: --outbox names another place")

// journal is one call's access to the outbox.
type journal struct {
	box      *outbox.Box // nil if there is no outbox, and after the call has decided to continue without it
	genesis  chain.Hash
	required bool // the call must not continue without the outbox
	warn     func(format string, args ...any)
}

// unavailable continues without an outbox that cannot be written, unless the call relies on it.
func (j *journal) unavailable(why error) error {
	if j.required {
		return outboxError(why)
	}
	j.warn("what is signed cannot be kept on this machine: %v", why)
	j.box = nil
	return nil
}

// lockForNew takes a lock of the outbox for a new payment, which may continue without an outbox.
func (j *journal) lockForNew(lock func(*outbox.Box) (func(), error)) (release func(), err error) {
	if j.box == nil {
		return func() {}, nil
	}
	release, err = lock(j.box)
	if err == nil || errors.Is(err, outbox.ErrBusy) {
		return release, err
	}
	return func() {}, j.unavailable(err)
}

// unfinished are the payments on this chain whose outcome is unknown. The error lists entries that cannot be read.
func (j *journal) unfinished() ([]*outbox.Entry, error) {
	if j.box == nil {
		return nil, nil
	}
	all, err := j.box.Unfinished()
	return slices.DeleteFunc(all, func(e *outbox.Entry) bool { return e.Genesis != j.genesis }), err
}

// findStored returns the entry of a name or an ID, of any account, or nil.
func (j *journal) findStored(label string) (*outbox.Entry, error) {
	if j.box == nil {
		return nil, errNoOutbox
	}
	if name := j.nameStatus(chain.Address{}, label); name.entry != nil || name.entryErr != nil {
		return name.entry, name.entryErr
	}

	var id chain.Hash
	isID := id.UnmarshalText([]byte(label)) == nil
	if !isID {
		return nil, nil
	}
	return j.findByID(id), nil
}

// findByID returns the entry that has a transaction, or nil. The nodes are asked for one that no readable entry has.
func (j *journal) findByID(id chain.Hash) *outbox.Entry {
	matches := func(e *outbox.Entry) bool { return e.Genesis == j.genesis && e.Has(id) }
	entries, _ := j.unfinished()
	if !slices.ContainsFunc(entries, matches) {
		entries = j.box.WithID(id)
	}
	if i := slices.IndexFunc(entries, matches); i >= 0 {
		return entries[i]
	}
	return nil
}

// hasTicket reports whether the outbox has a record of a name's ticket.
func (j *journal) hasTicket(account chain.Address, name string) bool {
	if j.box == nil {
		return false
	}
	record, unreadable := j.box.FindTicket(j.genesis, account, name)
	return record != nil || unreadable != nil
}

// payroll returns the record of a payroll, or nil. Without it, only the payroll's length is unknown.
func (j *journal) payroll(account chain.Address, name string) *outbox.Payroll {
	if j.box == nil {
		return nil
	}
	payroll, _ := j.box.FindPayroll(j.genesis, account, name) // resuming reports a damaged one
	return payroll
}

// isRefused reports whether no node has accepted a payment.
func isRefused(e *outbox.Entry) bool { return e.State == settlement.Refused }
