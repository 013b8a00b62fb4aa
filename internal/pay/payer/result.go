package payer

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// Outcome is what a call has found out about a payment.
type Outcome string

// After Refused and Failed, the caller may order the payment again. After Unknown, it must retry only under the same
// name, the idempotency key, because another name could pay a second time.
const (
	Paid      Outcome = "paid"      // it is final
	Pending   Outcome = "pending"   // it or its cancellation was accepted, and the call did not wait
	Proposed  Outcome = "proposed"  // it is in a proposal, and nothing was sent
	Refused   Outcome = "refused"   // the call did not do what it was asked to
	Cancelled Outcome = "cancelled" // it did not happen, and its name never pays
	Failed    Outcome = "failed"    // it did not happen, and its transaction cannot any more
	Unknown   Outcome = "unknown"   // it may have happened, or may still happen
)

// Result is the answer to a call.
type Result struct {
	Outcome Outcome
	// Err says why the call did not achieve its purpose, or is nil. That depends on the call: if a cancellation comes
	// too late, Outcome is Paid and Err is set. Err carries its outcome, also if it is wrapped and passed to
	// [Engine.Classify].
	Err error
	// Sent is the transaction that the outcome is about; nil if there is none to show.
	Sent *Sent
	// Proposal is the answer to [Terms.ProposeAs]. It is not signed yet.
	Proposal *Proposal
	// Cancellation is the answer of [Engine.Cancel] to [Terms.ProposeAs].
	Cancellation *Cancellation
	// HasVersion3 means that the call has seen that the chain has protocol version 3.
	HasVersion3 bool

	reusable *tracked // the payment that ReleaseName removes; nil unless the order is reusable
}

// ReleaseName removes a paid order from the outbox, so that the next order with its name is a new payment. It does
// nothing unless the order is [Order.Reusable] and has an ordinary nonce.
func (r Result) ReleaseName() {
	if r.Outcome == Paid && r.reusable != nil {
		r.reusable.removeOrWarn()
	}
}

// resultOf derives the outcome from a transaction and an error, either of which may be nil.
func resultOf(sent *Sent, err error) Result {
	r := Result{Sent: sent, Err: err}
	switch carried := outcomeOf(err); {
	case err != nil && carried == "":
		r.Outcome = Unknown
	case err != nil && carried != Refused:
		r.Outcome = carried
	case sent != nil && sent.Status == string(settlement.Final):
		r.Outcome = Paid
	case sent != nil && sent.Status == string(settlement.Cancelled):
		r.Outcome = Cancelled
	case err != nil:
		r.Outcome = Refused
	case sent != nil && sent.Status == StatusIncomplete:
		r.Outcome = Proposed
	default:
		r.Outcome = Pending
	}
	return r
}

// Sent is a transaction that a node accepted.
type Sent struct {
	Name string `json:"name,omitempty"` // of the payment
	// Request is what was asked for, if it is not a payment.
	Request string        `json:"request,omitempty"`
	ID      chain.Hash    `json:"id"`
	Status  string        `json:"status"`
	From    chain.Address `json:"from"`
	To      chain.Address `json:"to,omitzero"`
	Amount  api.Units     `json:"amount,omitempty"`
	Nonce   uint64        `json:"nonce"`
	Fee     api.Units     `json:"fee"`
	Height  uint64        `json:"height,omitempty"`

	// Earlier means that the transaction was final before the call, which therefore paid nothing.
	Earlier bool `json:"earlier,omitempty"`
	// Time is that of the block of an earlier transaction, if the caller has asked [Engine.BlockTime] for it.
	Time *api.Time `json:"time,omitempty"`
	// PartlyPaid means that the transaction has cancelled the rest of a run, whose other deals stay paid.
	PartlyPaid bool `json:"partlyPaid,omitempty"`
	// Pruned means that no node shows the transaction with this ID, so that its fee is unknown. The record of its name
	// shows that it has the effect of Tx.
	Pruned bool `json:"pruned,omitempty"`
	// File is where the transaction waits for approvals.
	File string `json:"file,omitempty"`

	PayAgain bool `json:"payAgain,omitempty"` // it failed permanently, so that paying again is safe
	// MissingNonces are those of earlier transactions that the node does not have.
	MissingNonces []uint64 `json:"missingNonces,omitempty"`
	// Asset is the ID of the asset that a final issue has created.
	Asset string `json:"asset,omitempty"`

	Tx *chain.Tx `json:"-"`
}

// describe returns the [Sent] of a transaction that has a status.
func describe(tx *chain.Tx, status string) *Sent {
	return &Sent{
		ID: tx.ID(), Status: status, From: tx.From, To: tx.To,
		Amount: api.Units(tx.Amount), Nonce: tx.Nonce, Fee: api.Units(tx.Fee), Tx: tx,
	}
}

// outcomeError is an error that carries an outcome: Refused, Failed or Unknown. The outermost one counts.
type outcomeError struct {
	error
	outcome Outcome
}

func (e *outcomeError) Unwrap() error { return e.error }

// outcomeOf returns the outcome that an error carries, or "". A malformed amount is a refusal under any name, because no
// repetition of the call can end otherwise.
func outcomeOf(err error) Outcome {
	if classified, ok := errors.AsType[*outcomeError](err); ok {
		return classified.outcome
	}
	if _, ok := errors.AsType[chain.AmountError](err); ok {
		return Refused
	}
	return ""
}

func hasOutcome(err error) bool { return outcomeOf(err) != "" }

// AsUnknown marks the error of a payment that may have happened. It hides the code of a node's refusal, which a script would
// take for the outcome. Only the code of a paid invoice stays, which is the outcome of that payment.
func AsUnknown(err error) error {
	if client.NotAccepted(err) && !isInvoicePaid(err) {
		err = errors.New(err.Error())
	}
	return &outcomeError{err, Unknown}
}

// AsPartlyPaid is [AsUnknown] for the error of a run that may have paid some rows. progress says how far it has come.
func AsPartlyPaid(err error, progress string) error {
	if !isInvoicePaid(err) {
		err = errors.New(err.Error())
	}
	return AsUnknown(fmt.Errorf("%w; %s", err, progress))
}

// AsRefused marks an error as a refusal. [Engine.Classify] keeps that mark, even if the outbox has a payment that may
// have happened.
func AsRefused(err error) error { return &outcomeError{err, Refused} }

// AsFailed marks the error of a payment whose transaction can never become final.
func AsFailed(err error) error { return &outcomeError{err, Failed} }

// refusedError is the error of a transaction that no node has accepted.
func refusedError(err error) error {
	return AsRefused(fmt.Errorf("the transaction was refused: %w", err))
}

// repeatSafely is the next step for every transaction with a ticket whose outcome is unknown.
const repeatSafely = "run the same command again, which cannot pay twice"

// Undecided is [AsUnknown] with the next step for a payment with a ticket.
func Undecided(err error) error {
	return AsUnknown(fmt.Errorf("%w; it is not known whether the payment happens; %s", err, repeatSafely))
}

// OrUndecided is [Undecided] for an error that carries no outcome yet.
func OrUndecided(err error) error {
	if hasOutcome(err) {
		return err
	}
	return Undecided(err)
}
