package payer

import (
	"errors"
	"slices"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// tracked is a payment with an ordinary nonce (not a ticket) whose outcome this call is finding out. Entry is the
// call's copy of what the outbox stores of it. Other calls may change the stored entry at any time, so lock reads it
// again.
type tracked struct {
	*outbox.Entry
	call *call
	// signer signs a higher fee. It is nil if the call has no key, and after raising the fee has failed.
	signer *Signer

	// fetched means that the transaction came from a node. It is in the outbox only once it is being cancelled.
	fetched bool
	// choseNonce means that this call chose the nonce, so it may sign again if another transaction takes that.
	choseNonce bool
	// cameFirst is the ID of another transaction that had already used the nonce when this one was sent for the very
	// first time; zero if there was none. No node had seen this payment then, so the other cannot be a copy of it with
	// a higher fee. sendFirst sets it, and only with choseNonce.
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

// lostNonce reports whether a failed payment may be signed again at once, with a new nonce. That is so if the nodes had
// refused it, or if this call chose the nonce and another transaction happened to take it.
//
// A transaction with a higher fee that came after this one does not count: someone has replaced the payment on purpose.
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

// weight is the multiple of the network's minimum fee that the transaction must pay if p.signer signs it again.
func (p *tracked) weight() uint64 {
	if p.signer == nil {
		return 1
	}
	return settlement.WeightFor(p.Tx(), p.signer.Key)
}

// openState is the state to assume when a request for the outcome has failed. A stored outcome such as Final counts
// only as Sent then, because a recovery may have undone its block.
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

// advance moves a payment to a new state, and stores or removes its entry. The caller holds the lock.
//
// The entry stays while the payment may still happen, and after a cancellation, which a call that still waits must
// learn of. Unless the payment has failed, it also stays if it has a name, so that a retry does not pay again, or if it
// is [outbox.Entry.Repeated].
func (p *tracked) advance(next settlement.State) {
	p.State = next
	stays := next.Open() || next == settlement.Cancelled || p.Name != "" && next != settlement.Failed
	if stays || p.Repeated && next != settlement.Failed {
		p.storeOrWarn()
	} else {
		p.removeOrWarn()
	}
}

// mayBeUndone reports whether the chain has had a loss since the entry was stored, and that loss may include the
// payment's block. A loss is a range of final blocks that a recovery has undone.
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

	// WithID skips entries that cannot be read. That is safe: an equal transaction that is not known to be another
	// payment makes the outcome unknown, so nothing is signed again.
	return slices.ContainsFunc(p.call.journal.box.WithID(by.Id), func(e *outbox.Entry) bool {
		isRival := slices.ContainsFunc(p.Rivals, e.Has)
		hasOtherName := e.Name != "" && e.Name != p.Name
		return isRival || hasOtherName
	})
}
