package chain

import (
	"bytes"
	"cmp"
	"slices"
)

// Payments lists what a transaction pays, each with its effective memo: a transfer as one part in POS, the parts of a deal, and nothing
// for other kinds or a malformed deal. The memos are slices of t.
func (t *Tx) Payments() []Part {
	if t.Kind == TxTransfer {
		return []Part{{From: t.From, To: t.To, Asset: POS, Amount: t.Amount, Memo: t.Memo}}
	}

	parts := t.dealParts()
	for i := range parts {
		if len(parts[i].Memo) == 0 {
			parts[i].Memo = t.Memo
		}
	}
	return parts
}

// dealParts are the parts of a well-formed deal, and none of any other transaction.
func (t *Tx) dealParts() []Part {
	if t.Kind != TxDeal {
		return nil
	}
	parts, _ := t.Parts() // nil on an error
	return parts
}

// Equal reports whether two parts are the same payment.
func (p *Part) Equal(q *Part) bool { return compareParts(*p, *q) == 0 }

func compareParts(p, q Part) int {
	return cmp.Or(
		p.From.Compare(q.From), p.To.Compare(q.To),
		cmp.Compare(p.Asset, q.Asset), cmp.Compare(p.Amount, q.Amount), bytes.Compare(p.Memo, q.Memo),
	)
}

// SamePayments reports whether two transactions make the same payments, each as often, in any order. It is false if they make none.
func SamePayments(a, b *Tx) bool {
	ofA := a.sortedPayments()
	return len(ofA) > 0 && slices.CompareFunc(ofA, b.sortedPayments(), compareParts) == 0
}

// SharePayment reports whether some payment is made by both transactions.
func SharePayment(a, b *Tx) bool {
	ofA := a.sortedPayments()
	return slices.ContainsFunc(b.Payments(), func(p Part) bool {
		_, found := slices.BinarySearchFunc(ofA, p, compareParts)
		return found
	})
}

func (t *Tx) sortedPayments() []Part {
	payments := t.Payments()
	slices.SortFunc(payments, compareParts)
	return payments
}

// Debit is all that one account gives of one asset in a deal.
type Debit struct {
	Account Address
	Asset   AssetID
	Amount  uint64 // in the asset's base units
	Part    int    // index of the first part that adds to it
}

// Debits sums checked parts by giver and asset, in the order of their first occurrence.
func Debits(parts []Part) []Debit {
	var debits []Debit
	for i := range parts {
		p := &parts[i]
		at := slices.IndexFunc(debits, func(d Debit) bool { return d.Asset == p.Asset && d.Account == p.From })
		if at < 0 {
			at = len(debits)
			debits = append(debits, Debit{Account: p.From, Asset: p.Asset, Part: i})
		}
		debits[at].Amount += p.Amount
	}
	return debits
}

// Accounts lists every account that a transaction names, once each: From, then To unless it is zero, then the giver and the receiver
// of each part.
func (t *Tx) Accounts() []Address {
	parts := t.dealParts()
	if len(parts) == 0 {
		if t.To.IsZero() || t.To == t.From {
			return []Address{t.From}
		}
		return []Address{t.From, t.To}
	}

	accounts := make([]Address, 0, len(parts)+2)
	seen := make(map[Address]struct{}, len(parts)+2)
	add := func(a Address) {
		if _, ok := seen[a]; !ok {
			seen[a] = struct{}{}
			accounts = append(accounts, a)
		}
	}

	add(t.From)
	for i := range parts {
		add(parts[i].From)
		add(parts[i].To)
	}
	return accounts
}
