package assets_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
)

func TestTotalsAreExactForEachAssetAlsoBeyond64Bits(t *testing.T) {
	t.Parallel()
	var totals assets.Totals
	for range chain.MaxParts {
		totals.Add(assets.Unit{Asset: "EURB.3.0", Decimals: 2}, chain.MaxSupply)
		totals.Add(assets.Unit{Asset: "EURB.9.0", Decimals: 0}, 1)
		totals.Add(assets.POS(), 5000)
	}

	if got, want := fmt.Sprint(totals), "[1152921504606846976.00 EURB.3.0 100 EURB.9.0 0.5 POS]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
