package httpapi_test

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestEntriesOfALongChainWaitForTheIndexAndComeInBoundedPages(t *testing.T) {
	if testing.Short() {
		t.Skip("it forges more than a thousand blocks")
	}
	t.Parallel()
	const blocks = 1100 // more than a page reads, and more than a request indexes
	w := withPayments(t, blocks)
	c := w.client()

	// The test chain extends its index only during requests, so the second one finds it nearly complete.
	w.get("/entries?accounts=" + w.Spare.String()).fails(api.CodeUnavailable)

	for _, accounts := range [][]chain.Address{nil, {w.Spare}} {
		for _, descending := range []bool{false, true} {
			q := api.EntryQuery{Accounts: accounts, Descending: descending, Limit: api.MaxEntries}
			first, err := c.Entries(t.Context(), q)
			if err != nil {
				t.Fatal(err)
			}
			if !first.More || len(first.Entries) >= q.Limit {
				t.Errorf("%+v: the first page has %d entries, and more is %t", q, len(first.Entries), first.More)
			}

			received := where(w.readPages(c, q), func(e api.Entry) bool { return e.Kind == api.EntryReceived })
			if descending {
				slices.Reverse(received)
			}
			if len(received) != blocks {
				t.Fatalf("%+v: got %d payments, want %d", q, len(received), blocks)
			}
			for i, entry := range received {
				if entry.Height != uint64(i+1) {
					t.Fatalf("%+v: payment %d is of block %d", q, i+1, entry.Height)
				}
			}
		}
	}
}

func TestAListOfAnUnknownAssetReadsNoEntries(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 1)
	w.Damage = true // a request that reads this block fails
	w.forgePayment()
	w.Damage = false
	w.forgePayment()

	until := "&until=" + api.TimeOf(timeOfBlock(1)).String()
	for query, next := range map[string]string{
		"":                                    w.position(4, 0),
		"&accounts=" + w.Spare.String():       w.position(4, 0),
		"&order=desc":                         "",
		"&cursor=" + w.position(4, 0) + until: w.position(4, 0),
	} {
		page := w.entries("asset=EURB.812.3" + query)
		if len(page.Entries) > 0 || page.More || page.Next != next || page.Height != 3 {
			t.Errorf("%s: got %+v, want an empty last page with next %q", query, page, next)
		}
	}
}
