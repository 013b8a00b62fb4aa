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
	// Required makes a call fail if the user's default outbox cannot be written. Otherwise, orders that do not need an
	// outbox continue without it. A Dir that is set is always required.
	Required bool
	// ReadOnly means that the outbox is not created, and need not exist. It is for calls that sign and send nothing.
	ReadOnly bool
	// None means that there is no outbox, so that only the chain remembers names.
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

// journal is one call's access to the outbox, the directory of signed transactions. It is not a log of its own: it
// looks up the payments of one chain, and decides whether the call may continue if the outbox cannot be written.
type journal struct {
	box      *outbox.Box // nil if there is no outbox, and after the call has decided to continue without it
	genesis  chain.Hash
	required bool // the call must not continue without the outbox
	warn     func(format string, args ...any)
}

// unavailable handles a failure to write to the outbox. If the call requires the outbox, it returns an error. Otherwise
// it warns and returns nil, and the call continues without an outbox.
func (j *journal) unavailable(why error) error {
	if j.required {
		return outboxError(why)
	}
	j.warn("what is signed cannot be kept on this machine: %v", why)
	j.box = nil
	return nil
}

// lockForNew takes a lock of the outbox before a new payment is stored. A busy lock is an error. Any other failure goes
// to [journal.unavailable], so j.box may be nil after a return without an error, and then no lock is held.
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

// findByID returns the entry that has the transaction with this ID, or nil. It ignores entries that cannot be read,
// because finder.find asks the nodes for an ID that is not found here.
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

// payroll returns what the outbox has stored about a payroll, or nil. No payment depends on it: without it, the call
// only does not know how many rows the payroll has.
func (j *journal) payroll(account chain.Address, name string) *outbox.Payroll {
	if j.box == nil {
		return nil
	}
	payroll, _ := j.box.FindPayroll(j.genesis, account, name) // resuming reports a damaged one
	return payroll
}

// isRefused reports whether no node has accepted a payment.
func isRefused(e *outbox.Entry) bool { return e.State == settlement.Refused }
