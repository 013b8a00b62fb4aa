package client

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// usedForOther returns the error of the payment want, whose ticket has the record of other payments.
func (n *Network) usedForOther(ctx context.Context, want *chain.Tx, record *api.UsedBy) error {
	err := fmt.Errorf("%w, transaction %s in block %d", ErrOtherPayment, record.Id, record.Height)
	switch {
	case record.Unpaid > 0:
		err = fmt.Errorf("%w: it is a run that is partly paid", err)
	case record.Transaction == nil:
		err = fmt.Errorf("%w: it is a run, or its block is pruned", err)
	default:
		err = n.otherPayment(ctx, want, settlement.TxOf(&record.Transaction.Tx))
	}
	return usedBy(record.Id, record.Height, err)
}

// usedByRunOrPayment returns the error of an order whose name has paid with its other ticket.
func usedByRunOrPayment(o *order, record *api.UsedBy) error {
	reason := settlement.ErrNamelessRun.Error()
	if o.isDealOfRun() {
		reason = fmt.Sprintf("it is a deal of %q, and that name has paid something else", o.name.Text)
	}
	err := fmt.Errorf("%w, transaction %s in block %d: %s", ErrOtherPayment, record.Id, record.Height, reason)
	return usedBy(record.Id, record.Height, err)
}

// otherPayment returns the error of the payment want, whose name belongs to the transaction earlier.
func (n *Network) otherPayment(ctx context.Context, want, earlier *chain.Tx) error {
	return fmt.Errorf("%w, transaction %s: %s", ErrOtherPayment, earlier.ID(), n.differences(ctx, want, earlier))
}

// differences says how the transaction earlier differs from want, with both values. Of deals, it compares the first
// payment of each that the other lacks.
func (n *Network) differences(ctx context.Context, want, earlier *chain.Tx) string {
	had, has := earlier.Payments(), want.Payments()
	switch {
	case earlier.From != want.From:
		return fmt.Sprintf("its sender is %s, not %s", earlier.From, want.From)
	case len(had) == 0 || len(has) == 0:
		return fmt.Sprintf("it is another transaction, of the kind %s", earlier.Kind)
	case len(had) != len(has):
		return fmt.Sprintf("its number of payments is %d, not %d", len(had), len(has))
	}

	var lacking []int // the indexes of the payments of want that earlier does not make
	for i := range has {
		if at := slices.IndexFunc(had, func(p chain.Part) bool { return p.Equal(&has[i]) }); at >= 0 {
			had = slices.Delete(had, at, at+1)
		} else {
			lacking = append(lacking, i)
		}
	}
	if len(lacking) == 0 {
		return "it makes the same payments"
	}

	text := n.partDifferences(ctx, has[lacking[0]], had[0])
	if len(has) > 1 {
		return fmt.Sprintf("in place of part %d, %s", lacking[0]+1, text)
	}
	return text
}

func (n *Network) partDifferences(ctx context.Context, want, earlier chain.Part) string {
	var found []string
	compare := func(field, was, is string) {
		if was != is {
			found = append(found, fmt.Sprintf("its %s is %s, not %s", field, was, is))
		}
	}

	compare("payer", earlier.From.String(), want.From.String())
	compare("payee", earlier.To.String(), want.To.String())
	if earlier.Asset != want.Asset || earlier.Amount != want.Amount {
		earlierAsset, earlierAmount := n.describe(ctx, earlier)
		asset, amount := n.describe(ctx, want)
		compare("asset", earlierAsset, asset)
		compare("amount", earlierAmount, amount)
	}
	compare("memo", fmt.Sprintf("%q", earlier.Memo), fmt.Sprintf("%q", want.Memo))
	return strings.Join(found, "; ")
}

// describe returns the ID of a payment's asset, and its amount with that asset's decimals. If no node shows the
// asset, it returns the asset's number and base units.
func (n *Network) describe(ctx context.Context, p chain.Part) (asset, amount string) {
	if p.Asset == chain.POS {
		return p.Asset.String(), chain.FormatPOS(p.Amount) + " POS"
	}

	record, err := n.node.AssetByNumber(ctx, uint64(p.Asset), false)
	if err != nil {
		return p.Asset.String(), fmt.Sprintf("%d base units", p.Amount)
	}
	return record.Asset, chain.FormatAmountFixed(p.Amount, uint64(record.Decimals)) + " " + record.Asset
}

// usedTicketError is a result for a name whose ticket is used. It wraps the [TicketUsedError] without its text, which
// says less.
type usedTicketError struct {
	result error
	used   *TicketUsedError
}

func (e *usedTicketError) Error() string { return e.result.Error() }

func (e *usedTicketError) Unwrap() []error { return []error{e.result, e.used} }

// usedBy adds the transaction that has used a ticket to a result.
func usedBy(id chain.Hash, height uint64, result error) error {
	return &usedTicketError{result, &TicketUsedError{ID: id, Height: height}}
}

// alreadyPaid returns [ErrPaid] for a name that a transaction has paid.
func alreadyPaid(id chain.Hash, height uint64) error {
	return usedBy(id, height, fmt.Errorf("%w, by transaction %s in block %d", ErrPaid, id, height))
}
