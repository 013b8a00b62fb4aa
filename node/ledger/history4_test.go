package ledger

import (
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/reference"
)

// These histories have version 4 from block 1, or switch to it, and some of them halt and are recovered. [reference.Audit] has
// the promises of that version. More histories: go test ./node/ledger -run HistoryOfVersion4 -rapid.checks=10000.
func TestLedgerAndReferenceAgreeOnEveryHistoryOfVersion4(t *testing.T) {
	t.Parallel()
	mostBlocks := 20
	if testing.Short() {
		mostBlocks = 5
	}
	rapid.Check(t, func(t *rapid.T) { historyOfVersion4(t, mostBlocks) })
}

func historyOfVersion4(t *rapid.T, mostBlocks int) *history {
	h := beginHistory(t)
	h.actors = h.actors[:4]
	h.outcomes = map[string]bool{}
	h.upgrade = min(h.upgrade, 3)
	h.third = h.upgrade + rapid.Uint64Range(0, 1).Draw(t, "version 3")
	if h.reference.Version == 1 {
		h.third++
	}
	h.fourth = h.third + rapid.Uint64Range(1, 4).Draw(t, "version 4")
	if h.reference.Version == 2 && rapid.Bool().Draw(t, "new chain") {
		h.third, h.fourth = 1, 1
		h.outcomes["block 1 has version 4"] = true
	}

	for h.system.Height+1 < h.fourth {
		h.next()
	}
	if h.reference.Version == 3 && h.rarely("halt", 6) {
		h.halt()
		h.outcomes["the block of a recovery switches"] = true
	} else {
		h.next()
		h.outcomes["an ordinary block switches"] = h.fourth > 1
	}

	h.issueOfEachControl()
	for range rapid.IntRange(mostBlocks/2, mostBlocks).Draw(t, "blocks") {
		h.next()
		if h.halted == 0 && h.rarely("halt", 30) {
			h.halted = h.system.Height
			h.halt()
		}
	}
	if h.root != h.naiveRoot() {
		t.Fatalf("state root %s, over all values by definition %s", h.root, h.naiveRoot())
	}
	return h
}

// A comparison proves nothing about a case that it never meets.
func TestTheHistoriesOfVersion4ReachEveryOutcome(t *testing.T) {
	t.Parallel()
	missing := []string{
		"block 1 has version 4", "an ordinary block switches", "the block of a recovery switches",

		"single: final", "single: bad_nonce", "single: invoice_paid", "single: insufficient_balance",
		"deal: final", "deal: bad_nonce", "deal: invoice_paid", "deal: insufficient_balance",
		"cancellation: final", "cancellation: bad_nonce", "nameless: final", "nameless: not_entitled",
		"single: unknown_kind", "spoilt: malformed",

		"a run is completed", "a deal beyond the count is made", "a partly paid run is cancelled", "a paid name is not cancelled",
		"a deal has another content", "a deal comes after a cancellation", "a name is paid at a collided ticket",
		"a collided name is refused", "also refuses a single", "also refuses a cancellation", "a name refuses a nameless transaction",

		"a paid invoice is paid again", "an unpaid invoice is paid again", "again leaves a later payment checked",
		"a run pays its invoice in two deals", "nameless transactions repeat a memo", "the name's reference is refused",
		"an invoice from before a recovery is refused",
	}

	// The draws come from fixed bytes, so that this test does not depend on the seed of rapid.
	play := rapid.MakeFuzz(func(t *rapid.T) {
		seen := historyOfVersion4(t, 20).outcomes
		missing = slices.DeleteFunc(missing, func(outcome string) bool { return seen[outcome] })
	})
	source, draws := rand.NewChaCha8([32]byte{}), make([]byte, 1<<20)
	for seed := 0; seed < 100 && len(missing) > 0 && !t.Failed(); seed++ {
		_, _ = source.Read(draws) // it never fails
		t.Run(strconv.Itoa(seed), func(t *testing.T) { play(t, draws) })
	}
	if len(missing) > 0 {
		t.Errorf("these never occur: %q", missing)
	}
}

// noteOutcome records what has become of a transaction, given the reference before it and its refusal.
func (h *history) noteOutcome(before *reference.Ledger, raw []byte, refusal error) {
	if h.outcomes == nil {
		return
	}
	result := "final"
	if refusal != nil {
		result = string(code(refusal))
	}
	signed, err := chain.DecodeTx(raw)
	if err != nil {
		h.outcomes["spoilt: "+result] = true
		return
	}

	t := &signed.Tx
	n, _ := t.ReadName()
	form := "deal"
	switch {
	case n.Tag.IsZero():
		form = "nameless"
	case n.Cancels():
		form = "cancellation"
	case t.Nonce == n.Tag.Ticket():
		form = "single"
	}

	outcome := form + ": " + result
	h.outcomes[outcome] = true
	for _, all := range []map[string]bool{nameOutcomes(before, t, &n, outcome), h.invoiceOutcomes(before, t, &n, refusal)} {
		maps.DeleteFunc(all, func(_ string, occurs bool) bool { return !occurs })
		maps.Copy(h.outcomes, all)
	}
}

func nameOutcomes(before *reference.Ledger, t *chain.Tx, n *chain.Name, outcome string) map[string]bool {
	key := reference.Ticket{Account: t.From, Nonce: n.Tag.Ticket()}
	first := before.Tickets[key]
	collides := first.Tag != reference.Tag{} && first.Tag != reference.Tag(n.Tag)
	if collides {
		key.Tag = reference.Tag(n.Tag)
	}
	record, isUsed := before.Tickets[key]
	hasContent := record.Content != reference.Tag{}
	isCancelled := record.Tag != reference.Tag{} && !hasContent
	usedBy := before.Tickets[reference.Ticket{Account: t.From, Nonce: t.Nonce}].Tag

	return map[string]bool{
		"a run is completed":                    outcome == "deal: final" && record.Unpaid == 1,
		"a deal beyond the count is made":       outcome == "deal: final" && isUsed && record.Unpaid == 0,
		"a partly paid run is cancelled":        outcome == "cancellation: final" && isUsed,
		"a paid name is not cancelled":          outcome == "cancellation: bad_nonce" && hasContent && record.Unpaid == 0,
		"a deal has another content":            outcome == "deal: bad_nonce" && hasContent && record.Content != reference.Tag(n.Content),
		"a deal comes after a cancellation":     outcome == "deal: bad_nonce" && isCancelled,
		"a name is paid at a collided ticket":   outcome == "single: final" && collides,
		"a collided name is refused":            outcome == "single: bad_nonce" && collides && isUsed,
		"also refuses a single":                 outcome == "single: bad_nonce" && !isUsed,
		"also refuses a cancellation":           outcome == "cancellation: bad_nonce" && !isUsed,
		"a name refuses a nameless transaction": outcome == "nameless: bad_nonce" && usedBy != reference.Tag{},
	}
}

func (h *history) invoiceOutcomes(before *reference.Ledger, t *chain.Tx, n *chain.Name, refusal error) map[string]bool {
	payments := t.Payments()
	if part, paidAt := paidInvoice(refusal); paidAt > 0 {
		return map[string]bool{
			"again leaves a later payment checked":         part > 0 && n.PaysAgain(part-1),
			"the name's reference is refused":              chain.Reference(payments[part].Memo).IsZero(),
			"an invoice from before a recovery is refused": paidAt <= h.halted,
		}
	}

	seen := map[string]bool{}
	for i := range payments {
		invoice, hasInvoice := payments[i].Invoice(n)
		_, isPaid := before.Invoices[invoice]
		switch {
		case refusal != nil || !hasInvoice:
		case n.PaysAgain(i) && isPaid:
			seen["a paid invoice is paid again"] = true
		case n.PaysAgain(i):
			seen["an unpaid invoice is paid again"] = true
		case isPaid && n.Tag.IsZero():
			seen["nameless transactions repeat a memo"] = true
		case isPaid:
			seen["a run pays its invoice in two deals"] = true
		}
	}
	return seen
}

// paidInvoice returns the details of a refusal for a paid invoice, and zeros for any other error.
func paidInvoice(err error) (part int, paidAt uint64) {
	r, ok := errors.AsType[*chain.Refusal](err)
	if !ok || r.Details == nil || r.Details.PaidAt == 0 {
		return 0, 0
	}
	return *r.Details.Part, r.Details.PaidAt
}
