package reference

import (
	"bytes"
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// InvoiceUse is the first payment of an invoice: section 5, "Invoices".
type InvoiceUse struct {
	Height uint64
	Owner  Tag
}

// paymentsOf lists the payments of a transaction, each with the memo that counts for it.
func paymentsOf(t *chain.Tx) ([]chain.Part, error) {
	if t.Kind == chain.TxTransfer {
		return []chain.Part{{From: t.From, To: t.To, Amount: t.Amount, Memo: t.Memo}}, nil
	}

	parts, err := partsOf(t)
	for i := range parts {
		if len(parts[i].Memo) == 0 {
			parts[i].Memo = t.Memo
		}
	}
	return parts, err
}

// plainForm reduces a memo to what identifies an invoice.
func plainForm(memo []byte) []byte {
	var plain []byte
	for i := 0; i < len(memo); i++ {
		switch c := memo[i]; {
		case c <= 0x20:
		case bytes.HasPrefix(memo[i:], []byte{0xC2, 0xA0}):
			i++
		case c >= 'A' && c <= 'Z':
			plain = append(plain, c-'A'+'a')
		default:
			plain = append(plain, c)
		}
	}

	for len(plain) > 1 && plain[0] == '0' {
		plain = plain[1:]
	}
	return plain
}

// invoiceOf is the invoice of a payment, and false if it has none.
func invoiceOf(p chain.Part, n name) (chain.Hash, bool) {
	reference := n.reference
	if plain := plainForm(p.Memo); len(plain) > 0 {
		reference = tagOf([]byte("posnet/invoice/v1"), plain)
	}
	return chain.Sum(p.From[:], p.To[:], chain.Uint64(uint64(p.Asset)), reference[:]), reference != none && p.From != p.To
}

// payInvoices is step 8.
func (b *Ledger) payInvoices(t *chain.Tx, n name) error {
	payments, err := paymentsOf(t)
	if err != nil || b.Version < 4 {
		return err
	}

	owner, code := none, chain.RefusedNotEntitled
	if n.form != nameless {
		owner, code = tagOf(t.From[:], n.tag[:]), chain.RefusedInvoicePaid
	}

	fresh := map[chain.Hash]Tag{} // kept apart, because a payment is checked against the records before the transaction
	for i, p := range payments {
		invoice, hasInvoice := invoiceOf(p, n)
		record, exists := b.Invoices[invoice]
		listed := slices.Contains(n.again, byte(i))
		switch {
		case !hasInvoice:
		case exists && !listed && record.Owner != owner:
			refusal := chain.Refuse(code, "the invoice of payment %d was paid in block %d", i, record.Height)
			refusal.Details = &chain.RefusalDetails{Part: &i, PaidAt: record.Height}
			return refusal
		case exists: // its record never changes
		case !listed:
			fresh[invoice] = owner
		case fresh[invoice] == none: // no earlier payment has given it an owner
			fresh[invoice] = none
		}
	}

	for invoice, owner := range fresh {
		b.Invoices[invoice] = InvoiceUse{Height: b.Height, Owner: owner}
	}
	return nil
}
