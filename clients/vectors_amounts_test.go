package clients_test

import (
	"math"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

// assetAmount is an amount of an asset. With six decimals, it also holds for the functions that know only POS.
type assetAmount struct {
	Text     string `json:"text"`
	Decimals uint64 `json:"decimals"`
	Units    int64  `json:"units,string"`
}

type badAssetAmount struct {
	Text     string `json:"text"`
	Decimals uint64 `json:"decimals"`
	Why      string `json:"why"`
}

func assetAmounts(t *testing.T) []assetAmount {
	t.Helper()
	all := []assetAmount{
		{"12.5", 2, 1250}, {"12.05", 2, 1205}, {"12.5000", 2, 1250}, {"0.0000", 2, 0},
		{"0.500", 2, 50}, {"1234.500", 2, 123_450}, {"1.000", 3, 1000},
		{"100", 0, 100}, {"100.0", 0, 100},
		{"1.500000000000000000", 6, 1_500_000}, {"1152921.5046068469760", 12, 1 << 60},
	}
	for _, a := range all {
		if units, err := chain.ParseAmount(a.Text, a.Decimals); err != nil || int64(units) != a.Units {
			t.Errorf("%+v is read as %d: %v", a, units, err)
		}
		if units, err := chain.ParsePOS(a.Text); a.Decimals == chain.POSDecimals && int64(units) != a.Units {
			t.Errorf("%+v is read as %d base units of POS: %v", a, units, err)
		}
	}
	return all
}

func badAssetAmounts(t *testing.T) []badAssetAmount {
	t.Helper()
	all := []badAssetAmount{
		{"12.5001", 2, "it would be rounded"},
		{"1.50", 0, "it would be rounded"},
		{"1.000", 0, "the point may separate thousands"},
		{"125.500", 2, "the point may separate thousands"},
		{"1.000.000", 2, "two points"},
		{"-12.50", 2, "negative"},
		{"", 2, "empty"},
		{"NaN", 2, "no number"},
		{"11529215046068469.7700", 2, "above the largest supply"},
	}
	for _, bad := range all {
		if units, err := chain.ParseAmount(bad.Text, bad.Decimals); err == nil {
			t.Errorf("%+v is read as %d", bad, units)
		}
	}
	return all
}

func printedAmounts(t *testing.T) []assetAmount {
	t.Helper()
	all := []assetAmount{
		{"0", 0, 0}, {"100", 0, 100}, {"-100", 0, -100},
		{"0", 2, 0}, {"12.05", 2, 1205}, {"-12.5", 2, -1250}, {"-10", 2, -1000}, {"-0.01", 2, -1},
		{"1.5", 6, 1_500_000}, {"-1.5", 6, -1_500_000}, {"-0.002", 6, -2000},
		{"9223372.036854775807", 12, math.MaxInt64}, {"-9223372.036854775808", 12, math.MinInt64},
	}
	for _, a := range all {
		if text := chain.FormatSignedAmount(a.Units, a.Decimals); text != a.Text {
			t.Errorf("%+v is printed as %s", a, text)
		}
	}
	return all
}
