package chain

import (
	"errors"
	"testing"
)

// refusalOf is the refusal in an error, and the zero one if there is none.
func refusalOf(err error) Refusal {
	if refusal, ok := errors.AsType[*Refusal](err); ok {
		return *refusal
	}
	return Refusal{}
}

func TestNewKindsThatNoStateCouldMakeValid(t *testing.T) {
	t.Parallel()
	issue := func(name string, decimals, limit uint64, control Control) *Tx {
		return txOfAcme(TxIssue, Address{}, IssuePayload(Issue{Name: name, Decimals: decimals, Limit: limit, Control: control}))
	}
	keys := func(pay, admin uint64, keys ...Address) *Tx {
		return txOfAcme(TxKeys, acme, KeysPayload(1, Keys{Pay: pay, Admin: admin, Keys: keys}))
	}

	for why, tx := range map[string]*Tx{
		"kind take must expire":          {Kind: TxTake, From: acme, Nonce: 1, To: mill, Payload: TakePayload(euro, 1)},
		"kind take has amount 0":         {Kind: TxTake, From: acme, Nonce: 1, To: mill, Amount: 1, ValidUntil: 1},
		"kind deal has no to":            txOfAcme(TxDeal, mill, DealPayload(payroll(1))),
		"kind issue has no to":           txOfAcme(TxIssue, mill, IssuePayload(sampleIssue())),
		"to is missing":                  txOfAcme(TxKeys, Address{}, KeysPayload(1, twoOfThree())),
		"freeze names another account":   txOfAcme(TxFreeze, acme, FreezePayload(euro, true)),
		"take names another account":     txOfAcme(TxTake, acme, TakePayload(euro, 1)),
		"frozen is 2":                    txOfAcme(TxFreeze, mill, TakePayload(euro, 2)),
		"to take is 0":                   txOfAcme(TxTake, mill, TakePayload(euro, 0)),
		"to take is 1152921504606846977": txOfAcme(TxTake, mill, TakePayload(euro, MaxSupply+1)),
		"kind issue: not a canonical":    txOfAcme(TxIssue, Address{}, Encode([]any{"text", 2, 1, 0})),
		"kind deal: not a canonical":     txOfAcme(TxDeal, Address{}, append(DealPayload(payroll(1)), 0)),
		"this one has 0":                 deal(),
		"this one has 101":               deal(payroll(MaxParts + 1)...),
		"part 1: from is missing":        deal(pays(Address{}, mill, POS, 1)),
		"part 1: to is missing":          deal(pays(acme, Address{}, POS, 1)),
		"part 2: from and to are":        deal(pays(acme, mill, POS, 1), pays(mill, mill, POS, 1)),
		"part 1: amount is 0":            deal(pays(acme, mill, POS, 0)),
		"part 2: amount is above":        deal(pays(acme, mill, POS, 1), pays(acme, mill, POS, 1<<64-1)),
		"part 1: memo has 41 bytes":      deal(Part{From: acme, To: mill, Amount: 1, Memo: make([]byte, 41)}),
		`"" is not a name`:               issue("", 2, 1, 0),
		`"ABCDEFGHIJKLM" is not a name`:  issue("ABCDEFGHIJKLM", 2, 1, 0),
		`"A.B" is not a name`:            issue("A.B", 2, 1, 0),
		`"EÜR" is not a name`:            issue("EÜR", 2, 1, 0),
		"POS is the chain's own unit":    issue("pOs", 2, 1, 0),
		"decimals is 13":                 issue("A", 13, 1, 0),
		"limit is 0":                     issue("A", 2, 0, 0),
		"limit is 1152921504606846977":   issue("A", 2, MaxSupply+1, 0),
		"control is 3":                   issue("A", 2, 1, 3),
		"1 to 8 keys, not 0":             keys(1, 1),
		"1 to 8 keys, not 9":             keys(1, 1, make([]Address, 9)...),
		"pay is 0 and admin is 1":        keys(0, 1, alice),
		"pay is 2 and admin is 1":        keys(2, 1, alice, bob),
		"pay is 1 and admin is 3":        keys(1, 3, alice, bob),
		"is listed twice":                keys(2, 2, alice, alice),
		"out of order: keys ascend":      keys(1, 1, bob, alice),
	} {
		_, err := DecodeTx(Encode(&SignedTx{Tx: *tx}))
		wantError(t, err, why)
	}
}

func TestEachVersionTakesOnlyItsOwnTransactions(t *testing.T) {
	t.Parallel()
	transfer := func(nonce, validUntil uint64) *SignedTx {
		s := sampleTx()
		s.Tx.Nonce = nonce
		s.Tx.ValidUntil = validUntil
		return s
	}
	approved := &SignedTx{Tx: sampleTx().Tx, Approvals: []Approval{{Account: acme, Key: alice}}}

	for name, c := range map[string]struct {
		tx            *SignedTx
		size          int
		before, since RefusalCode
	}{
		"a transfer":              {sampleTx(), MaxTxBytes, "", ""},
		"above the old limit":     {sampleTx(), MaxTxBytes + 1, RefusedTooLarge, ""},
		"above the new limit":     {sampleTx(), MaxTxBytesV3 + 1, RefusedTooLarge, RefusedTooLarge},
		"a large deal":            {&SignedTx{Tx: *deal(), Signature: Signature{1}}, MaxTxBytesV3, RefusedUnknownKind, ""},
		"approvals":               {approved, 300, RefusedUnknownKind, ""},
		"no signature":            {&SignedTx{Tx: sampleTx().Tx}, 200, RefusedSignature, ""},
		"the last ordinary nonce": {transfer(FirstTicket-1, 0), 200, "", ""},
		"a ticket without expiry": {transfer(FirstTicket, 0), 200, "", RefusedMalformed},
		"the last ticket":         {transfer(LastTicket, 1), 200, "", ""},
		"a nonce above tickets":   {transfer(LastTicket+1, 1), 200, "", RefusedMalformed},
	} {
		for i, want := range []RefusalCode{c.before, c.before, c.since} {
			err := c.tx.CheckVersion(uint64(i+1), c.size)
			if refusalOf(err).Code != want || (err == nil) != (want == "") {
				t.Errorf("%s in version %d: got %v, want %q", name, i+1, err, want)
			}
		}
	}
}

func TestTheLargestDealFits(t *testing.T) {
	t.Parallel()
	signed := &SignedTx{Signature: Signature{1}}
	parts := payroll(MaxParts)
	for i := range parts {
		parts[i].Asset = 1<<64 - 1
		parts[i].Amount = MaxSupply / MaxParts
		parts[i].Memo = make([]byte, MaxPartMemoBytes)
	}
	signed.Tx = *deal(parts...)
	signed.Tx.Memo = make([]byte, MaxMemoBytes)
	for i := range byte(MaxApprovals) {
		signed.Approvals = append(signed.Approvals, Approval{Account: acme, Key: Address{i}})
	}

	read, err := DecodeTx(Encode(signed))
	if err != nil {
		t.Fatal(err)
	}
	if got := read.Weight(); got != MaxParts+MaxApprovals {
		t.Errorf("weight %d, want %d", got, MaxParts+MaxApprovals)
	}
	if got := sampleTx().Weight(); got != 1 {
		t.Errorf("a transfer has weight %d", got)
	}
}

func TestATicketDependsOnChainAndName(t *testing.T) {
	t.Parallel()
	tickets := map[uint64]bool{}
	for i := range 100 {
		ticket, err := TicketFor(fill(byte(i%10)), string(rune('a'+i/10)))
		if err != nil || !IsTicket(ticket) || tickets[ticket] {
			t.Fatalf("ticket %d is %d: %v", i, ticket, err)
		}
		tickets[ticket] = true
	}

	_, err := TicketFor(fill(1), "")
	wantError(t, err, "the name is empty")
	if IsTicket(FirstTicket-1) || IsTicket(LastTicket+1) {
		t.Error("a nonce outside the range is a ticket")
	}
}
