package payer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// A run with the field may be cancelled after some of its deals are paid, and a loss may undo both. The chain accepts no deal
// after the cancellation, so the deals that are known to have been final are repeated first, and the others never.

// isStoppedBy reports whether tx is a payment that a cancellation with the field would stop.
func isStoppedBy(tx, cancellation *chain.Tx) bool {
	field := settlement.FieldOf(cancellation)
	switch {
	case tx.From != cancellation.From || !field.Cancels() || settlement.IsCancellation(tx):
		return false
	case len(tx.Name) == 0:
		return tx.Nonce == field.Also // a nameless first deal
	}
	return settlement.FieldOf(tx).Tag == field.Tag
}

// linkCancelledRuns gives each lost cancellation the deals that must be repeated before it, and sets [LostRunStopped] for the
// other deals of its run. stored is all that the outbox has.
func (c *call) linkCancelledRuns(ctx context.Context, archived []Archived, stored, lost []*Lost) error {
	for _, cancellation := range lost {
		if field := settlement.FieldOf(cancellation.Tx); !field.Cancels() {
			continue
		}
		for _, l := range lost {
			switch {
			case !isStoppedBy(l.Tx, cancellation.Tx) || l.Status == LostSuperseded:
			case l.wasFinalAt(cancellation, c.losses):
				l.precedesCancellation = true
				cancellation.paidDeals = append(cancellation.paidDeals, l)
			case l.IsRepeatable():
				l.hold("its run was cancelled, and it is not known to have been final then (--archive can show that), so it is not " +
					"repeated, and its rows are unpaid: pay those that are still owed under a new name")
			}
		}
		if !cancellation.IsRepeatable() {
			continue
		}

		if len(cancellation.paidDeals) > 0 {
			cancellation.Remedy += ", after the deals that were final before it; " + cancellation.howToCloseRun()
		}
		if err := c.holdBehindPendingDeal(ctx, cancellation, archived, stored); err != nil {
			return err
		}
	}
	return nil
}

// wasFinalAt reports whether a deal is known to have been final when a cancellation was made. One that an earlier loss had
// undone by then was not: the cancellation was meant to keep it unpaid.
func (l *Lost) wasFinalAt(cancellation *Lost, all api.Losses) bool {
	_, wasUndone := lossSince(cancellation.lossesBefore(all), l.lossesBefore(all), l.Height)
	return l.wasSeenFinal() && !wasUndone
}

// lossesBefore returns those of all losses that the chain had before the transaction.
func (l *Lost) lossesBefore(all api.Losses) api.Losses {
	if l.archived {
		return all[:max(0, slices.Index(all, l.Loss))]
	}
	return l.seen()
}

// holdBehindPendingDeal sets [LostWaiting] for a cancellation if an interrupted repetition has left a deal of its run at a
// node. Such a deal is not on the list, and the cancellation could overtake it.
func (c *call) holdBehindPendingDeal(ctx context.Context, cancellation *Lost, archived []Archived, stored []*Lost) error {
	var repeated []*chain.Tx
	for _, a := range archived {
		if a.Loss == cancellation.Loss {
			repeated = append(repeated, &a.Signed.Tx)
		}
	}
	for _, l := range stored {
		if l.isUnfinished() && slices.Contains(l.seen(), cancellation.Loss) {
			repeated = append(repeated, l.Tx)
		}
	}

	for _, tx := range repeated {
		if !isStoppedBy(tx, cancellation.Tx) {
			continue
		}
		ctx, cancel := c.engine.stepContext(ctx)
		ticket, err := c.nodes.LookUpTicket(ctx, tx.From, tx.Nonce)
		cancel()
		if err != nil {
			return fmt.Errorf("check deal %s: %w", tx.ID(), err)
		}
		if ticket.Pending != nil && sameEffect(tx, settlement.TxOf(&ticket.Pending.Tx)) {
			cancellation.waitForDeal(ticket.Pending.Id.String())
			break
		}
	}
	return nil
}

// waitForDeal holds a cancellation back, because a deal that was final before it is not final again.
func (l *Lost) waitForDeal(label string) {
	l.Status = LostWaiting
	l.Remedy = fmt.Sprintf("deal %s was final before this cancellation, and must be final again first: run --repeat again when "+
		"that can be paid. Until then the run is open; %s", label, l.howToCloseRun())
}

func (l *Lost) howToCloseRun() string {
	args := []string{"posnet", "tx", "cancel", cmp.Or(l.Name, "NAME")}
	if l.archived {
		args = append(args, "--ticket")
	}
	return "to close the run without those rows: " + terminal.Command(args...)
}

// putCancellationsBehindDeals moves each cancellation in a sorted list directly behind the last of its paid deals. Those keep
// their places, because earlier payments may bring their funds.
func putCancellationsBehindDeals(lost []*Lost) {
	places := map[*Lost]int{} // twice an index, plus 1 for the place behind it
	for i, l := range lost {
		places[l] = 2 * i
	}
	for _, l := range lost {
		for _, deal := range l.paidDeals {
			places[l] = max(places[l], places[deal]+1)
		}
	}
	slices.SortStableFunc(lost, func(a, b *Lost) int { return cmp.Compare(places[a], places[b]) })
}

// holdBeforePaidDeals holds back a cancellation while one of its paid deals is not repeated.
func (r *repetition) holdBeforePaidDeals(i int) {
	l := r.lost[i]
	for _, deal := range l.paidDeals {
		if at := slices.Index(r.lost, deal); l.IsRepeatable() && (at < 0 || r.results[at].Outcome != Paid) {
			l.waitForDeal(deal.Label())
		}
	}
}

// refuseOtherTicketOf is [ticket.refuseOtherTicket] for a lost transaction. A lost cancellation does not stop a deal that was
// final before it.
func (t *ticket) refuseOtherTicketOf(l *Lost) error {
	if name := t.status.otherTicket; l.precedesCancellation && name != nil && name.ticketState() == NameLost && isCancelled(name.record) {
		return nil
	}
	return t.refuseOtherTicket()
}

// warnOfClosedDeals reports the deals that leave the list because their run was cancelled after the loss.
func (c *call) warnOfClosedDeals(closed []*Lost) {
	if len(closed) == 0 {
		return
	}
	var labels []string
	rows := 0
	for _, l := range closed {
		labels = append(labels, l.Label())
		rows += len(l.Tx.Payments())
	}
	slices.SortFunc(labels, compareNames)
	c.warn("%d rows were undone and are unpaid, because their run was cancelled after the loss: %s. These deals are not listed, and "+
		"cannot be repeated: pay what is still owed under a new name, unless you have done so", rows, strings.Join(labels, ", "))
}

// recordPaidDeals stores which of the outbox's unfinished deals were paid before the ticket's cancellation. The command that
// sent them may not have seen that, and after a loss only a deal that is known to have been final is repeated.
func (t *ticket) recordPaidDeals(ctx context.Context) {
	if t.call.journal.box == nil {
		return
	}
	records, _ := t.call.journal.box.UnfinishedTickets() // resuming reports damaged ones
	for _, record := range records {
		tx := transactionOf(record)
		if record.Genesis != t.Genesis || tx == nil || !isStoppedBy(tx, t.want) {
			continue
		}
		deal, err := t.call.openRecord(ctx, record, record.Name)
		if err != nil {
			t.call.warn("the outcome of %s is not stored, so run %s: %v", record.Name, t.call.engine.ResumeCommand(record.Name), err)
			return
		}
		if used := deal.used(); used != nil {
			if _, state, _ := deal.compareUse(used, doesSameAs(tx)); state == settlement.Final {
				deal.finish(settlement.Final, used.Height)
			}
		}
	}
}
