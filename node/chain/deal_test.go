package chain

import (
	"bytes"
	"math/big"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// FuzzDealByHand holds the reader and the writer of parts against the library's.
func FuzzDealByHand(f *testing.F) {
	f.Add(sampleApproved().Tx.Payload)
	f.Add(append(DealPayload(payroll(1)), 0))
	for _, n := range []int{0, 1, 24, MaxParts, MaxParts + 1} {
		f.Add(DealPayload(payroll(n)))
	}

	f.Fuzz(func(t *testing.T, payload []byte) {
		byHand, handErr := (&Tx{Kind: TxDeal, Payload: payload}).Parts()

		var byLibrary []Part
		err := Decode(payload, &byLibrary, len(payload))
		valid := err == nil && len(byLibrary) >= 1 && len(byLibrary) <= MaxParts && checkParts(byLibrary) == nil
		if valid != (handErr == nil) || valid && !reflect.DeepEqual(byHand, byLibrary) {
			t.Fatalf("by hand %+v, %v; by the library %+v, %v", byHand, handErr, byLibrary, err)
		}
		if err == nil && !bytes.Equal(DealPayload(byLibrary), payload) {
			t.Fatalf("written again as %x", DealPayload(byLibrary))
		}
	})
}

func TestADealIsReadWithOneAllocation(t *testing.T) { // measures memory: not in parallel
	tx := deal(payroll(MaxParts)...)
	if n := testing.AllocsPerRun(10, func() { _ = tx.Check() }); n != 0 {
		t.Errorf("checking takes %v allocations", n)
	}
	if n := testing.AllocsPerRun(10, func() { _, _ = tx.Parts() }); n != 1 {
		t.Errorf("reading takes %v allocations", n)
	}
}

// Sixteen parts of 2^60 add up to 0 in 64 bits.
func TestNoSumOfADealWrapsAround(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		part := rapid.Custom(func(t *rapid.T) Part {
			from := rapid.SampledFrom([]Address{acme, bank}).Draw(t, "from")
			asset := rapid.SampledFrom([]AssetID{POS, euro}).Draw(t, "asset")
			return pays(from, mill, asset, rapid.SampledFrom([]uint64{1, MaxSupply / 2, MaxSupply - 1, MaxSupply}).Draw(t, "amount"))
		})
		parts := rapid.SliceOfN(part, 1, 20).Draw(t, "parts")
		sums, firstTooMuch := exactSums(parts)

		err := deal(parts...).Check()
		if firstTooMuch >= 0 {
			if details := refusalOf(err).Details; details == nil || *details.Part != firstTooMuch {
				t.Fatalf("got %v, want a refusal of the part with index %d", err, firstTooMuch)
			}
			return
		}

		debits := Debits(parts)
		if err != nil || len(debits) != len(sums) {
			t.Fatalf("%d debits, want %d: %v", len(debits), len(sums), err)
		}
		for _, d := range debits {
			if want := sums[Debit{Account: d.Account, Asset: d.Asset}]; d.Amount != want.Uint64() {
				t.Fatalf("%+v, want the amount %s", d, want)
			}
		}
	})

	wantError(t, deal(slices.Repeat([]Part{pays(acme, mill, POS, MaxSupply)}, 16)...).Check(), "part 2: ")
}

// exactSums adds parts by giver and asset, up to the first that exceeds the largest supply. The index is -1 if none does.
func exactSums(parts []Part) (sums map[Debit]*big.Int, index int) {
	sums = map[Debit]*big.Int{}
	for i, p := range parts {
		key := Debit{Account: p.From, Asset: p.Asset}
		if sums[key] == nil {
			sums[key] = new(big.Int)
		}
		sums[key].Add(sums[key], new(big.Int).SetUint64(p.Amount))
		if sums[key].Cmp(new(big.Int).SetUint64(MaxSupply)) > 0 {
			return sums, i
		}
	}
	return sums, -1
}

func TestPaymentsAreComparedByWhatTheyPay(t *testing.T) {
	t.Parallel()
	one := pays(acme, mill, POS, 5)
	other := pays(acme, bank, euro, 7)
	withMemo := func(memo string) Part { return Part{From: acme, To: mill, Amount: 5, Memo: []byte(memo)} }
	transfer := &Tx{Kind: TxTransfer, From: acme, To: mill, Amount: 5, Memo: []byte("trade")}
	stake := &Tx{Kind: TxStake, From: acme, To: mill, Amount: 5, Memo: []byte("trade")}

	for name, c := range map[string]struct {
		a, b        *Tx
		same, share bool
	}{
		"a transfer and its deal":    {transfer, deal(one), true, true},
		"the memo in the part":       {transfer, deal(withMemo("trade")), true, true},
		"another memo":               {transfer, deal(withMemo("rent")), false, false},
		"another asset":              {transfer, deal(pays(acme, mill, euro, 5)), false, false},
		"another amount":             {transfer, deal(pays(acme, mill, POS, 6)), false, false},
		"another giver":              {transfer, deal(pays(bank, mill, POS, 5)), false, false},
		"another receiver":           {transfer, deal(pays(acme, bank, POS, 5)), false, false},
		"another order":              {deal(one, other), deal(other, one), true, true},
		"a corrected payroll":        {deal(one, other), deal(other), false, true},
		"other parts repeated":       {deal(one, one, other), deal(one, other, other), false, true},
		"transactions that pay none": {stake, stake, false, false},
	} {
		if SamePayments(c.a, c.b) != c.same || SamePayments(c.b, c.a) != c.same {
			t.Errorf("%s: the same payments: want %v", name, c.same)
		}
		if SharePayment(c.a, c.b) != c.share || SharePayment(c.b, c.a) != c.share {
			t.Errorf("%s: a shared payment: want %v", name, c.share)
		}
	}
}

func TestEachAccountOfATransactionIsListedOnce(t *testing.T) {
	t.Parallel()
	for tx, want := range map[*Tx][]Address{
		txOfAcme(TxTake, mill, nil):       {acme, mill},
		txOfAcme(TxKeys, acme, nil):       {acme},
		txOfAcme(TxIssue, Address{}, nil): {acme},

		deal(pays(mill, bank, euro, 1), pays(bank, mill, POS, 1)): {acme, mill, bank},
	} {
		if got := tx.Accounts(); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", tx.Kind, got, want)
		}
	}
}
