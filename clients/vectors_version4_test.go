package clients_test

import (
	"testing"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// transactionsWithNames has the three forms of a name. The text of a deal's ticket is that of its run, with its number.
func transactionsWithNames(t *testing.T) []approvedVector {
	t.Helper()
	aliceKey := testKey("posnet vector 1")
	alice, bob := aliceKey.Public(), testKey("posnet vector 2").Public()
	byAlice := approver{alice, aliceKey}

	deal := func(memo string, parts ...chain.Part) chain.Tx {
		return chain.Tx{Kind: chain.TxDeal, From: alice, Memo: []byte(memo), Payload: chain.DealPayload(parts)}
	}
	single := func(name string, tx chain.Tx, again ...byte) approvedVector {
		tx.From = alice
		settlement.NameOf(genesis, name).SetSingle(&tx, again)
		return approved(t, name, tx, byAlice)
	}
	rent := chain.Part{From: alice, To: bob, Amount: 300, Memo: []byte("rent")}
	euros := chain.Part{From: alice, To: bob, Asset: chain.AssetAt(812, 3), Amount: 24}
	bolts := chain.Part{From: bob, To: alice, Asset: chain.AssetAt(815, 0), Amount: 5, Memo: []byte(" ")}

	first, second, only := deal("", rent, euros), deal("may", euros), deal("", euros, rent)
	run, content := settlement.NameOf(genesis, "bills"), settlement.RunContent([]*chain.Tx{&first, &second})
	run.SetDeal(&first, 0, 2, content, []byte{0})
	run.SetDeal(&second, 1, 2, content, nil)
	run.SetDeal(&only, 0, 1, settlement.RunContent([]*chain.Tx{&only}), nil)

	cancellation := settlement.TicketCancellation(alice, 0, 0, 0)
	settlement.NameOf(genesis, "INV-7").SetCancellation(cancellation)

	return []approvedVector{
		single("INV-7", chain.Tx{Kind: chain.TxTransfer, To: bob, Amount: 1_500_000}),
		single("INV-7#1", chain.Tx{Kind: chain.TxTransfer, To: bob, Amount: 1, Memo: []byte("rent")}, 0),
		single("a deal whose memo names the invoice", deal("INV-8", rent, euros)),
		single("the same in another order, with again", deal("INV-8", euros, rent), 1),
		single("order 1", deal("", euros, bolts)),
		single("another kind", chain.Tx{Kind: chain.TxStake, To: bob, Amount: 7}),
		approved(t, "bills#1", first, byAlice),
		approved(t, "bills#2", second, byAlice),
		approved(t, "bills#1", only, byAlice),
		approved(t, "INV-7", *cancellation, byAlice),
	}
}

// filesWithWrongFields are valid for the chain, and would make their approvers sign what they do not see.
func filesWithWrongFields(t *testing.T, good []approvedVector) []badText {
	t.Helper()
	single, ofRun, onlyDeal, cancellation := good[0], good[7], good[8], good[9]
	edited := func(from approvedVector, change func(*approval.File, *chain.Name)) string {
		file, err := approval.Parse([]byte(from.File))
		if err != nil {
			t.Fatal(err)
		}
		field := settlement.FieldOf(&file.Tx)
		change(file, &field)
		file.Tx.Name, file.Approvals = field.Encode(), nil
		if _, err := approval.ParseInRequest(file.Marshal()); err != nil {
			t.Fatal(err)
		}
		return string(file.Marshal())
	}
	other := settlement.NameOf(genesis, "other")

	return []badText{
		{edited(single, func(f *approval.File, _ *chain.Name) { f.Name = "" }), "the field name without the name"},
		{edited(single, func(_ *approval.File, n *chain.Name) { n.Tag[15]++ }), "the tag of another name with the same ticket"},
		{edited(single, func(_ *approval.File, n *chain.Name) { n.Content[0]++ }), "the content of other payments"},
		{edited(single, func(_ *approval.File, n *chain.Name) { n.Reference[0]++ }), "the reference of another invoice"},
		{edited(single, func(f *approval.File, n *chain.Name) {
			f.Tx.To, f.Tx.Amount = f.Tx.From, 1
			n.Content = settlement.Content(&f.Tx)
		}), "a payment in the form of a cancellation"},
		{edited(cancellation, func(_ *approval.File, n *chain.Name) { n.Also = other.Ticket() }), "it would cancel another name too"},
		{edited(ofRun, func(_ *approval.File, n *chain.Name) { n.Tag = other.Tag }), "the deal of another run"},
		{edited(ofRun, func(_ *approval.File, n *chain.Name) { n.Reference = other.Tag }), "a deal of a run with a reference"},
		{edited(ofRun, func(_ *approval.File, n *chain.Name) { n.Deals = 1 }), "a deal beyond the end of its run"},
		{edited(onlyDeal, func(_ *approval.File, n *chain.Name) { n.Content[0]++ }), "the only deal of a run with other content"},
	}
}

// invoiceVector is the invoice of a payment in POS from the first test key to the second. Both tags are empty if it has none.
type invoiceVector struct {
	Memo      hexBytes `json:"memoHex"`
	Reference string   `json:"reference"`
	Invoice   string   `json:"invoice"`
}

func invoices() (all []invoiceVector) {
	from, to := testKey("posnet vector 1").Public(), testKey("posnet vector 2").Public()
	for _, memo := range []string{"INV-7", " inv -7\r\n", "INV\u00a0-7", "0 07", "000", "ÄÖ", "äö", "\xc2 \xa0", "\t ", ""} {
		v := invoiceVector{Memo: []byte(memo), Reference: chain.Reference([]byte(memo)).String()}
		if invoice, ok := (&chain.Part{From: from, To: to, Memo: v.Memo}).Invoice(&chain.Name{}); ok {
			v.Invoice = invoice.String()
		}
		all = append(all, v)
	}
	return all
}
