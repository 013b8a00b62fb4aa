package invoices

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
)

func TestASearchReadsOnlyItsAssetAndALaterOneStillFindsAnother(t *testing.T) {
	t.Parallel()
	const bills, page = 12, 4
	solo := httpapitest.New(t)
	market := solo.Trade()
	bill := func(asset chain.AssetID, number int) chain.Part {
		return market.Bank.Gives(market.Worker, 1, asset, fmt.Sprint("R-", number))
	}
	for number := range bills {
		deal := httpapitest.Deal(bill(market.EuroID, number), bill(chain.POS, number))
		solo.Commit(solo.Approve(deal, httpapitest.Signer{Key: market.Bank.Key}))
	}
	solo.UpgradeToVersion4()
	finder, reads := newCountingFinder(t, solo)
	finder.pageSize = page

	// wantAllPaid returns how many pages the search has read.
	wantAllPaid := func(asset chain.AssetID) int64 {
		t.Helper()
		tx, before := chain.Tx{From: market.Bank.Address}, reads.Load()
		var parts []chain.Part
		var rows []int
		for number := range bills {
			parts, rows = append(parts, bill(asset, number)), append(rows, number)
		}
		payer.SetPayments(&tx, parts)

		found, err := finder.find(t.Context(), []Deal{{Tx: &tx, Rows: rows}})
		require.NoError(t, err)
		for _, paid := range found.PaidInvoices {
			if len(paid.unrecorded) != 1 || paid.unrecorded[0].Amount != 1 {
				t.Errorf("R-%d in asset %d has the payments %+v", paid.Row, asset, paid.unrecorded)
			}
		}
		if len(found.PaidInvoices) != bills {
			t.Errorf("%d bills in asset %d are found", len(found.PaidInvoices), asset)
		}
		return reads.Load() - before
	}

	ofOne, ofAll := wantAllPaid(market.EuroID), wantAllPaid(chain.POS)
	if ofOne >= ofAll {
		t.Errorf("one asset takes %d pages, and all take %d", ofOne, ofAll)
	}
	if again := wantAllPaid(market.EuroID) + wantAllPaid(chain.POS); again != 0 {
		t.Errorf("%d pages were read again", again)
	}
}
