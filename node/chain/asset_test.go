package chain

import (
	"strings"
	"testing"
)

func TestAnAssetHasOneID(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]AssetName{
		"POS":                     {},
		" EURB.812.3\n":           {Name: "EURB", ID: 812<<16 + 3},
		"7.1.0":                   {Name: "7", ID: 1 << 16},
		"a.281474976710655.65535": {Name: "a", ID: 1<<64 - 1},
	} {
		if got, err := ParseAssetName(text); err != nil || got != want {
			t.Errorf("%q is %+v, want %+v: %v", text, got, want, err)
		}
	}

	for _, text := range []string{
		"", "pos", "EURB", "EURB.812", "812.3", ".812.3", "EURB.812.3.", "EURB.0812.3", "EURB.+812.3", "EURB.812.03", "EURB. 812.3",
		"EURB.0.0", "EURB.0.1", "POS.0.0", "POS.812.3", "EURB.812.65536", "EURB.281474976710656.0", "EÜR.812.3",
	} {
		_, err := ParseAssetName(text)
		wantError(t, err, "is not an asset")
	}
}

func FuzzParseAssetName(f *testing.F) {
	f.Add("POS")
	f.Add("EURB.812.3")
	f.Fuzz(func(t *testing.T, text string) {
		name, err := ParseAssetName(text)
		if err == nil && (name.String() != strings.TrimSpace(text) || (name.ID == POS) != (name.Name == "")) {
			t.Fatalf("%q is read as %+v", text, name)
		}
	})
}

func TestAmountsHaveTheDecimalsOfTheirAsset(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		units, decimals uint64
		short, fixed    string
	}{
		{0, 0, "0", "0"},
		{0, 2, "0", "0.00"},
		{100, 0, "100", "100"},
		{150, 2, "1.5", "1.50"},
		{1000, 2, "10", "10.00"},
		{1, 12, "0.000000000001", "0.000000000001"},
		{MaxSupply, 12, "1152921.504606846976", "1152921.504606846976"},
	} {
		if got := FormatAmount(c.units, c.decimals); got != c.short {
			t.Errorf("%+v is written %s", c, got)
		}
		if got := FormatAmountFixed(c.units, c.decimals); got != c.fixed {
			t.Errorf("%+v is written %s with all decimals", c, got)
		}
		if got, err := ParseAmount(c.fixed, c.decimals); err != nil || got != c.units {
			t.Errorf("%+v is read as %d: %v", c, got, err)
		}
	}
}

func TestAnAmountIsNeverGuessedOrRounded(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"", ".", "1.", ".5", "1,5", "1 000", "1_000", "-1", "+1", "1e2", "1.2.3", "1.000", "١", "11529215046068469.77"} {
		_, err := ParseAmount(text, 2)
		wantError(t, err, "is not an amount")
	}

	_, err := ParseAmount("1.5", 0)
	wantError(t, err, "has no decimals")
	_, err = ParseAmount("1", MaxDecimals+1)
	wantError(t, err, "at most 12 decimals")
}

func FuzzParseAmount(f *testing.F) {
	f.Add("1.05", uint8(2))
	f.Add(" 1152921504606.846976", uint8(POSDecimals))
	f.Fuzz(func(t *testing.T, text string, places uint8) {
		decimals := uint64(places % (MaxDecimals + 1))
		units, err := ParseAmount(text, decimals)
		if asPOS, posErr := ParsePOS(text); decimals == POSDecimals && (asPOS != units || (posErr == nil) != (err == nil)) {
			t.Fatalf("%q is %d, %v; as POS %d, %v", text, units, err, asPOS, posErr)
		}
		if err != nil {
			return
		}

		if again, err := ParseAmount(FormatAmount(units, decimals), decimals); err != nil || again != units || units > MaxSupply {
			t.Fatalf("%q is %d, and then %d: %v", text, units, again, err)
		}
	})
}
