package payer

import (
	"errors"
	"slices"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// tracked is a payment with an ordinary nonce that this call follows. Other calls may change its entry at any time.
type tracked struct {
	*outbox.Entry
	call *call
	// signer signs a higher fee. It is nil if the call has no key, and after raising the fee has failed.
	signer *Signer

	// fetched means that the transaction came from a node. It is in the outbox only once it is being cancelled.
	fetched bool
	// choseNonce means that this call chose the nonce, so it may sign again if another transaction takes that.
	choseNonce bool
	// cameFirst is the transaction that had the nonce before any node saw this one; zero if there was none. sendFirst
	// sets it, and only with choseNonce. Such a transaction cannot be this payment with a higher fee.
	cameFirst chain.Hash
	// seenUnfinished means that this call has signed the transaction or seen it pending. Without it, a final payment is
	// reported as [Sent.Earlier].
	seenUnfinished bool
	// wasRefused means that the entry was refused when retryRefused found it, and that no node has accepted it since.
	wasRefused bool

	// newOutcome is a node's answer that is not recorded yet. The next step uses it instead of asking, and clears it.
	newOutcome *api.Outcome
	// blocked is a proxy's answer to the first submission, if a second one would get the same. The call ends with it.
	blocked error
	// lastOutcome is the answer that record has applied last; nil before the first.
	lastOutcome *api.Outcome
	// refusal is the error with which the nodes have refused the transaction in this call. None has accepted it.
	refusal error

	// unwritable is why the entry must not be written or removed; nil if it may. lock sets it each time: to errGone, or
	// to the error of taking the lock or of reading the entry.
	unwritable error
}

// errGone means that another call has removed a payment from the outbox, after it reported the outcome.
var errGone = errors.New("another command has finished the payment")

// lostNonce reports whether the payment failed after a refusal, or only because its nonce went to another transaction,
// so that the call may sign it again. A transaction that replaced it with a higher fee was sent on purpose.
func (p *tracked) lostNonce() bool {
	if p.State != settlement.Failed || p.unwritable != nil {
		return false
	}
	if p.wasRefused {
		return true
	}

	o := p.lastOutcome
	if !p.choseNonce || o.Status != api.OutcomeReplaced {
		return false
	}
	return o.By.Id == p.cameFirst || uint64(o.By.Tx.Fee) <= p.Tx().Fee
}

// weight is that of the payment's transaction if its signer signs it again.
func (p *tracked) weight() uint64 {
	if p.signer == nil {
		return 1
	}
	return settlement.WeightFor(p.Tx(), p.signer.Key)
}

// openState is what is known of the payment without an answer.
func (p *tracked) openState() settlement.State {
	if p.Open() {
		return p.State
	}
	return settlement.Sent
}

// lock takes the lock of the outbox, and updates p with what other calls have stored. changed means that p now has
// another transaction, to which earlier answers do not apply.
func (p *tracked) lock() (release func(), changed bool) {
	if p.call.journal.box == nil {
		return func() {}, false
	}

	release, err := p.call.journal.box.Lock()
	if err != nil {
		release = func() {}
	}
	now, unreadable := p.call.journal.box.Current(p.Entry)
	p.unwritable = errors.Join(err, unreadable)

	switch {
	case now == nil && p.unwritable == nil:
		p.unwritable = errGone
	case now == nil:
	case now.ID == p.ID:
		p.Entry = now
	case now.Has(p.ID) || sameRequest(now, p.Entry):
		*p = tracked{call: p.call, Entry: now, signer: p.signer, seenUnfinished: p.seenUnfinished, unwritable: p.unwritable}
		return release, true
	default: // its name was free again, and has gone to another payment
		p.unwritable = errGone
	}
	return release, false
}

// store writes the entry of a payment. The caller holds the lock.
func (p *tracked) store() error {
	switch {
	case p.call.journal.box == nil:
		return nil
	case p.unwritable != nil:
		return p.unwritable
	}
	return p.call.journal.box.Put(p.Entry)
}

// storeOrWarn and removeOrWarn only warn if they fail: the next call asks the node again, and nothing is paid twice.
func (p *tracked) storeOrWarn() {
	if err := p.store(); err != nil && !errors.Is(err, errGone) {
		p.call.warn("the outcome of payment %s cannot be kept: %v", p.Label(), err)
	}
}

func (p *tracked) removeOrWarn() {
	if p.call.journal.box == nil || p.unwritable != nil {
		return
	}
	if err := p.call.journal.box.Remove(p.Entry); err != nil {
		p.call.warn("payment %s cannot be removed from the outbox: %v", p.Label(), err)
	}
}

// advance moves a payment to a new state. A name must never pay again, and a call that still waits must learn of a
// cancellation, so those entries stay. The caller holds the lock.
func (p *tracked) advance(next settlement.State) {
	p.State = next
	stays := next.Open() || next == settlement.Cancelled || p.Name != "" && next != settlement.Failed
	if stays || p.Repeated && next != settlement.Failed {
		p.storeOrWarn()
	} else {
		p.removeOrWarn()
	}
}

// mayBeUndone reports whether a loss may have undone what is stored of the payment.
func (p *tracked) mayBeUndone() bool {
	_, found := lossSince(p.call.losses, p.Losses, p.Height)
	return found
}

// isOtherPayment reports whether a transaction was signed with this outbox for another payment than p.
func (p *tracked) isOtherPayment(by *api.Tx) bool {
	if p.Has(by.Id) {
		return false
	}
	if p.IsRival(by.Id) {
		return true
	}
	if p.call.journal.box == nil || !settlement.Equal(p.Tx(), settlement.TxOf(by)) {
		return false // only an equal one is worth reading every entry
	}

	// Without an unreadable entry the outcome is unknown, which is safe.
	return slices.ContainsFunc(p.call.journal.box.WithID(by.Id), func(e *outbox.Entry) bool {
		isRival := slices.ContainsFunc(p.Rivals, e.Has)
		hasOtherName := e.Name != "" && e.Name != p.Name
		return isRival || hasOtherName
	})
}
