package payer

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// RepeatLost sends transactions again whose blocks a recovery has undone, in the order of [Engine.FindLost]. Each keeps
// its nonce or ticket, so none can be executed twice. It returns a result for each, and one for the whole call. The
// engine's timeout applies separately to sending each transaction and to waiting for it.
//
// Even without [Terms.Wait], it waits for a transaction that a later one may depend on.
func (e *Engine) RepeatLost(ctx context.Context, lost []*Lost, terms Terms) (each []Result, whole Result) {
	wait := terms.Wait
	terms.Wait = false
	r := &repetition{
		engine: e, terms: terms, lost: lost, results: make([]Result, len(lost)),
		unpaidDeals: map[chain.Address]chain.Hash{}, paidFirstBy: map[chain.Hash]int{},
	}

	for i := range lost {
		if i > 0 && dependsOn(lost[i], lost[i-1]) {
			r.awaitSent(ctx)
		}
		r.holdAfterUnpaidDeal(i)
		r.holdBeforeFirstPayment(i)
		r.holdBeforePaidDeals(i)
		r.send(ctx, i)
		if r.results[i].Outcome == Refused && lost[i].IsRepeatable() && len(r.sent) > 0 { // an earlier one may bring its funds
			r.awaitSent(ctx)
			r.send(ctx, i)
		}
	}
	if wait {
		r.awaitSent(ctx)
	}
	return r.results, r.whole()
}

// repetition is one call of [Engine.RepeatLost].
type repetition struct {
	engine  *Engine
	terms   Terms
	lost    []*Lost
	results []Result  // of each of lost
	sent    []awaited // those that are pending, and have not been waited for

	unpaidDeals map[chain.Address]chain.Hash // for each sender, a deal that may have a next one, and whose repetition has failed
	paidFirstBy map[chain.Hash]int           // for each invoice so far, the index of a transaction that pays it without again
}

// awaited is a transaction that was sent again.
type awaited struct {
	index  int
	settle resender
}

// resender sends a prepared transaction, and reports its outcome. It may be called again. An error carries an outcome.
type resender func(ctx context.Context, wait bool) (*Sent, error)

// dependsOn reports whether next must wait until previous, and all that was sent before it, is final. The later deals of a
// run wait for the first, and those of a nameless run for each other. A payment that pays an invoice again waits for the
// one that pays it first. A change of keys or a freeze decides whether next is allowed. And an urgent transaction, such as
// a cancellation, must take effect before one that is not urgent. Only the deals that were final before it precede it.
func dependsOn(next, previous *Lost) bool {
	_, deal, _ := settlement.PayrollOf(next.Name)
	followsNamelessDeal := deal > 0 && len(next.Tx.Name) == 0 || mayHaveNextDeal(previous.Tx)
	followsFirstDeal := next.followsDeal && !previous.followsDeal
	paysAgain := len(settlement.FieldOf(next.Tx).Again) > 0
	changesRights := previous.Tx.Kind == chain.TxKeys || previous.Tx.Kind == chain.TxFreeze
	followsDeals := followsNamelessDeal || followsFirstDeal || len(next.paidDeals) > 0
	return followsDeals || paysAgain || changesRights || previous.IsUrgent() && !next.IsUrgent()
}

// holdBeforeFirstPayment holds back a transaction that pays an invoice again, while the one that paid it first is not
// repeated. The chain would refuse that one for ever afterwards.
func (r *repetition) holdBeforeFirstPayment(i int) {
	l := r.lost[i]
	first, again := invoicesOf(l.Tx)
	for _, invoice := range again {
		if at, isLost := r.paidFirstBy[invoice]; isLost && r.results[at].Outcome != Paid && l.IsRepeatable() {
			l.Status = LostWaiting
			l.Remedy = fmt.Sprintf("it pays an invoice of %s again: repeat or cancel that first", r.lost[at].Label())
		}
	}
	if l.IsRepeatable() {
		for _, invoice := range first {
			r.paidFirstBy[invoice] = i
		}
	}
}

// holdAfterUnpaidDeal is [call.holdStoppedRuns] for deals that this call has tried to repeat, and whose names are unknown.
func (r *repetition) holdAfterUnpaidDeal(i int) {
	if i == 0 {
		return
	}
	previous := r.lost[i-1]
	if previous.Name == "" && previous.IsRepeatable() && mayHaveNextDeal(previous.Tx) && r.results[i-1].Outcome != Paid {
		r.unpaidDeals[previous.Tx.From] = previous.ID
	}

	l := r.lost[i]
	if unpaid, ok := r.unpaidDeals[l.Tx.From]; ok && l.Name == "" && l.IsRepeatable() && mayBeInPayroll(l.Tx) {
		l.hold(unnamedRemedy(unpaid))
	}
}

func (r *repetition) send(ctx context.Context, i int) {
	ctx, cancel := r.engine.stepContext(ctx)
	defer cancel()

	l := r.lost[i]
	if l.Status == LostSuperseded {
		r.results[i] = Result{Outcome: Refused} // nothing is left to do, so it is no error
		return
	}
	settle, err := r.engine.newCall(Order{Terms: r.terms}).prepareLost(ctx, l)
	if err != nil {
		r.record(i, nil, OrUndecided(fmt.Errorf("%s is not repeated: %w", l.Label(), err)))
		return
	}

	sent, err := settle(ctx, false)
	r.record(i, sent, err)
	if r.results[i].Outcome == Pending {
		r.sent = append(r.sent, awaited{i, settle})
	}
}

// awaitSent waits for the outcomes of the transactions that were sent. It does not wait for one whose account has a gap
// in its nonces: that cannot become final until other transactions use the missing nonces, so its outcome is unknown.
func (r *repetition) awaitSent(ctx context.Context) {
	for _, a := range r.sent {
		l := r.lost[a.index]
		ctx, cancel := r.engine.stepContext(ctx)
		sent, err := a.settle(ctx, false)
		switch {
		case resultOf(sent, err).Outcome != Pending:
		case len(sent.MissingNonces) > 0:
			err = AsUnknown(fmt.Errorf("%s is not final: %s, with --archive if they have no name, or make other payments, "+
				"which take those nonces", l.Label(), api.WaitsFor(sent.MissingNonces)))
		default:
			sent, err = a.settle(ctx, true)
		}
		cancel()
		r.record(a.index, sent, err)
	}
	r.sent = nil
}

func (r *repetition) record(i int, sent *Sent, err error) {
	if sent != nil {
		sent.Earlier = false
	}
	r.results[i] = resultOf(sent, err)
}

// whole returns the result of the whole call, with all errors joined. The first error decides the outcome, so those
// with an unknown outcome are put first.
func (r *repetition) whole() Result {
	var errs []error
	for _, result := range r.results {
		switch {
		case result.Err == nil:
		case result.Outcome == Unknown:
			errs = slices.Insert(errs, 0, result.Err)
		default:
			errs = append(errs, result.Err)
		}
	}
	return resultOf(nil, errors.Join(errs...))
}
