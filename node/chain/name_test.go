package chain

import (
	"bytes"
	"errors"
	"go/parser"
	"go/token"
	"testing"
)

// singleWithName is a valid transfer under a name, after a change of the name or the transaction.
func singleWithName(change func(*Name, *Tx)) *Tx {
	n := Name{Tag: NameTag(Hash{1}, "INV-7"), Content: Tag{1}, Deals: 1, Also: NameTag(Hash{1}, "INV-7#1").Ticket()}
	tx := &Tx{Kind: TxTransfer, From: Address{1}, To: Address{2}, Amount: 1, Nonce: n.Tag.Ticket(), ValidUntil: 9}
	change(&n, tx)
	tx.Name = n.Encode()
	return tx
}

func asDealOfARun(n *Name, tx *Tx) { tx.Nonce, n.Also, n.Deals = n.Also, 0, 3 }

func asCancellation(n *Name, tx *Tx) { n.Content, n.Deals, tx.To = Tag{}, 0, tx.From }

func TestANameHasOneOfThreeForms(t *testing.T) {
	t.Parallel()
	then := func(first, second func(*Name, *Tx)) func(*Name, *Tx) {
		return func(n *Name, tx *Tx) { first(n, tx); second(n, tx) }
	}
	twoParts := func(_ *Name, tx *Tx) {
		part := Part{From: tx.From, To: tx.To, Amount: 1}
		tx.Kind, tx.To, tx.Amount, tx.Payload = TxDeal, Address{}, 0, DealPayload([]Part{part, part})
	}
	again := func(indices ...byte) func(*Name, *Tx) { return func(n *Name, _ *Tx) { n.Again = indices } }

	for name, c := range map[string]struct {
		change func(*Name, *Tx)
		valid  bool
	}{
		"a single payment":       {func(*Name, *Tx) {}, true},
		"a deal of a run":        {asDealOfARun, true},
		"the only deal of a run": {then(asDealOfARun, func(n *Name, _ *Tx) { n.Deals = 1 }), true},
		"a cancellation":         {asCancellation, true},
		"a transfer made again":  {again(0), true},
		"both parts made again":  {then(twoParts, again(0, 1)), true},
		"a cancellation without POS": {then(asCancellation, func(_ *Name, tx *Tx) {
			tx.Kind, tx.Amount, tx.Payload = TxAdjust, 0, Encode(MaxSupply)
		}), true},

		"no tag":                          {func(n *Name, _ *Tx) { n.Tag = Tag{} }, false},
		"an ordinary nonce":               {then(asDealOfARun, func(_ *Name, tx *Tx) { tx.Nonce = 1 }), false},
		"deals without content":           {func(n *Name, _ *Tx) { n.Content = Tag{} }, false},
		"content without deals":           {then(asCancellation, func(n *Name, _ *Tx) { n.Content = Tag{1} }), false},
		"several deals with one ticket":   {func(n *Name, _ *Tx) { n.Deals = 2 }, false},
		"a single payment without also":   {func(n *Name, _ *Tx) { n.Also = 0 }, false},
		"also is the nonce":               {func(n *Name, tx *Tx) { n.Also = tx.Nonce }, false},
		"a deal of a run with also":       {then(asDealOfARun, func(n *Name, _ *Tx) { n.Also = FirstTicket }), false},
		"a cancellation of a deal":        {then(asDealOfARun, asCancellation), false},
		"a cancellation that pays":        {then(asCancellation, func(_ *Name, tx *Tx) { tx.To = Address{2} }), false},
		"a cancellation with a reference": {then(asCancellation, func(n *Name, _ *Tx) { n.Reference = Tag{1} }), false},
		"a cancellation made again":       {then(asCancellation, again(0)), false},
		"again beyond the payments":       {then(twoParts, again(2)), false},
		"again in descending order":       {then(twoParts, again(1, 0)), false},
		"again with a repetition":         {then(twoParts, again(1, 1)), false},
	} {
		tx := singleWithName(c.change)
		got, err := DecodeTx(Encode(&SignedTx{Tx: *tx}))
		if (err == nil) != c.valid || (c.valid && !bytes.Equal(got.Tx.Name, tx.Name)) {
			t.Errorf("%s: the error is %v", name, err)
		}
	}
}

func TestTheIDCoversTheNameAndAnEmptyNameIsNotEncoded(t *testing.T) {
	t.Parallel()
	named := singleWithName(func(*Name, *Tx) {})
	nameless := *named
	nameless.Name = nil
	if named.ID() == nameless.ID() || Encode(named)[0] != headWithName || Encode(&nameless)[0] != headWithoutName {
		t.Errorf("the encodings are %x and %x", Encode(named), Encode(&nameless))
	}

	raw := Encode(&SignedTx{Tx: nameless})
	body := len(raw) - signedEnd
	withEmpty := append(append([]byte{raw[0], headWithName}, raw[2:body]...), append([]byte{0x40}, raw[body:]...)...)
	if _, err := DecodeTx(withEmpty); err == nil {
		t.Error("a second encoding of a nameless transaction was read")
	}
}

func TestANameNeedsVersion4(t *testing.T) {
	t.Parallel()
	signed := &SignedTx{Tx: *singleWithName(func(*Name, *Tx) {}), Signature: Signature{1}}
	for version := uint64(1); version <= Version4; version++ {
		err := signed.CheckVersion(version, 200)
		if refusal, _ := errors.AsType[*Refusal](err); (version < Version4) != (refusal != nil && refusal.Code == RefusedUnknownKind) {
			t.Errorf("version %d: %v", version, err)
		}
	}
}

func TestAReferenceIgnoresOnlySpacesTheCaseOfASCIIAndLeadingZeros(t *testing.T) {
	t.Parallel()
	for memo, plain := range map[string]string{
		" INV 7\t\r\n\x00": "inv7", "INV\u00a07": "inv7", "0 0 42": "42", "000": "0", "0": "0", "400": "400", "INV-007": "inv-007",

		// What Unicode's tables would change.
		"ÄÖİ": "ÄÖİ", "\u212a": "\u212a", "a\u2003b\u0085": "a\u2003b\u0085", "\xc2": "\xc2", "\xa0\x7f": "\xa0\x7f", "\xc2 \xa0": "\xc2\xa0",
	} {
		if Reference([]byte(memo)) != TagOf([]byte("posnet/invoice/v1"+plain)) {
			t.Errorf("%q is not read as %q", memo, plain)
		}
	}
	if blank := " \u00a0\n"; !Reference([]byte(blank)).IsZero() || !Reference(nil).IsZero() {
		t.Error("a blank memo has a reference")
	}
}

func TestTheRuleOfReferencesUsesNoTablesOfGo(t *testing.T) {
	t.Parallel()
	file, err := parser.ParseFile(token.NewFileSet(), "invoice.go", nil, parser.ImportsOnly)
	if err != nil || len(file.Imports) > 0 {
		t.Errorf("invoice.go must import nothing: %v", err)
	}
}

func TestATagIsReadAsItIsWritten(t *testing.T) {
	t.Parallel()
	tag := NameTag(Hash{1}, "INV-7")
	if got, err := ParseTag(tag.String()); got != tag || err != nil {
		t.Errorf("got %s, %v", got, err)
	}
	for _, text := range []string{"", "INV-7", tag.String()[2:], tag.String() + "00", "00000000000000000000000000000000"} {
		if _, err := ParseTag(text); err == nil {
			t.Errorf("%q was read", text)
		}
	}
}
