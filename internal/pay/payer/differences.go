package payer

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/node/chain"
)

// differences continues a sentence about other, a transaction that has a name already, with what distinguishes it from
// wanted, or from the call's order if that is nil. request is the [Order.Summary] of other, or "". The result is empty
// if there is no difference to tell.
func (c *call) differences(other *chain.Tx, request string, wanted *chain.Tx) string {
	if wanted == nil {
		wanted = &c.order.Tx
	}
	theirs, ours := other.Payments(), wanted.Payments()

	var all []string
	switch {
	case wanted.Kind == 0 || other.Kind == 0: // the call has no order, or no node shows the other
	case request != "" && request != c.order.Summary:
		all = append(all, fmt.Sprintf("it was made for %q", request))
	case len(theirs) == 0 || len(ours) == 0:
		all = otherKindsDiffer(other, wanted)
	case len(theirs) != len(ours):
		all = append(all, fmt.Sprintf("its number of payments is %d, not %d", len(theirs), len(ours)))
	default:
		all = c.paymentsDiffer(theirs, ours)
	}
	if len(all) == 0 {
		return ""
	}
	return " (" + strings.Join(all, "; ") + ")"
}

// otherKindsDiffer compares two transactions of which at least one makes no payments, such as a stake.
func otherKindsDiffer(other, wanted *chain.Tx) (all []string) {
	if other.Kind != wanted.Kind {
		return []string{fmt.Sprintf("its kind is %s, not %s", other.Kind, wanted.Kind)}
	}
	if other.To != wanted.To && !wanted.To.IsZero() {
		all = append(all, fmt.Sprintf("it is for %s, not %s", other.To, wanted.To))
	}
	if other.Amount != wanted.Amount && wanted.Amount > 0 {
		all = append(all, fmt.Sprintf("its amount is %s, not %s", amounts.POS.Format(other.Amount), amounts.POS.Format(wanted.Amount)))
	}
	if string(other.Memo) != string(wanted.Memo) {
		all = append(all, fmt.Sprintf("its memo is %q, not %q", other.Memo, wanted.Memo))
	}
	return all
}

// paymentsDiffer describes the first difference between two lists of the same length.
func (c *call) paymentsDiffer(theirs, ours []chain.Part) (all []string) {
	at := 0
	for at < len(ours) && theirs[at].Equal(&ours[at]) {
		at++
	}
	if at == len(ours) {
		return nil
	}
	was, is := theirs[at], ours[at]

	if was.From != is.From {
		all = append(all, fmt.Sprintf("its payer is %s, not %s", was.From, is.From))
	}
	if was.To != is.To {
		all = append(all, fmt.Sprintf("its payee is %s, not %s", was.To, is.To))
	}
	if was.Asset != is.Asset {
		all = append(all, fmt.Sprintf("its asset differs: it pays %s, not %s", c.engine.amountOf(was), c.engine.amountOf(is)))
	} else if was.Amount != is.Amount && is.Amount > 0 { // 'transfer all' has no amount before it is signed
		all = append(all, fmt.Sprintf("its amount is %s, not %s", c.engine.amountOf(was), c.engine.amountOf(is)))
	}
	if string(was.Memo) != string(is.Memo) {
		all = append(all, fmt.Sprintf("its memo is %q, not %q", was.Memo, is.Memo))
	}

	if len(ours) > 1 {
		return slices.Insert(all, 0, fmt.Sprintf("payment %d differs", at+1))
	}
	return all
}

// amountOf formats the amount of a payment. It has a time limit of its own, since the call may have used up its time.
func (e *Engine) amountOf(part chain.Part) string {
	ctx, cancel := context.WithTimeout(context.Background(), blockTimeLimit)
	defer cancel()

	asset, err := amounts.NewCatalog(tryingOnce(e.config.Nodes)).Numbered(ctx, part.Asset)
	if err != nil {
		return fmt.Sprintf("%d base units of asset %s", part.Amount, part.Asset)
	}
	return asset.Format(part.Amount)
}
