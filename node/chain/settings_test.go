package chain

import (
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// What people are shown they can type.
func TestSettingsAreWrittenAsTheyAreRead(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		p := DefaultParams()
		for _, s := range p.settings() {
			most := uint64(1000)
			switch s.unit {
			case unitBool:
				most = 1
			case posUnit:
				most = MaxSupply
			case timeUnit:
				most = 90 * maxMillis
			}
			*s.of(&p) = rapid.Uint64Range(1, most).Draw(t, s.name)
		}
		p.Authority = Address(rapid.SliceOfN(rapid.Byte(), 32, 32).Draw(t, "authority"))
		read := DefaultParams()
		for _, s := range p.Settings() {
			if err := read.Set(s.Name, s.Value); err != nil {
				t.Fatal(err)
			}
		}
		if read != p {
			t.Fatalf("%+v is read as %+v", p, read)
		}
	})
}

func TestSettingsAreShort(t *testing.T) {
	t.Parallel()
	p := DefaultParams()
	var all []string
	for _, s := range p.Settings() {
		all = append(all, s.Name+"="+s.Value)
	}
	text := strings.Join(all, " ")
	for _, want := range []string{"maxIdle=10s", "minFee=0.001 POS", "proposeTimeout=500ms", "slash=5%", "commission=10%", "closed=no", "unbonding=7d", "authority=nobody"} {
		if !strings.Contains(text, want) {
			t.Errorf("%s is missing in %s", want, text)
		}
	}
	for ms, want := range map[uint64]string{0: "0s", 90_000: "1m30s", 60_000: "1m", 3_600_000: "1h", 5_400_000: "1h30m", 36 * 3_600_000: "36h", 48 * 3_600_000: "2d", 3_601_000: "1h0m1s"} {
		if got := FormatMillis(ms); got != want {
			t.Errorf("%d ms are written %s, want %s", ms, got, want)
		}
	}
}

func TestASwitchTakesTheWordsOfFlagsToo(t *testing.T) {
	t.Parallel()
	for word, want := range map[string]uint64{"yes": 1, "true": 1, "no": 0, "false": 0} {
		if got, err := unitBool.parse(word); err != nil || got != want {
			t.Errorf("%s is %d, %v", word, got, err)
		}
	}
}

func TestAWrongSettingIsExplained(t *testing.T) {
	t.Parallel()
	v1, v2 := ParamsV1(), DefaultParams()
	for _, c := range []struct {
		p                 *Params
		name, value, says string
	}{
		{&v2, "fee", "1", "there are minTxs, "}, {&v1, "unbonding", "1d", "there are minTxs, "}, {&v2, "minFee", "a lot", "not an amount"},
		{&v2, "unbonding", "7 weeks", "like 500ms"}, {&v2, "unbonding", "-1s", "like 500ms"}, {&v2, "commission", "100", "like 10%"}, {&v2, "commission", "1.25%", "like 10%"},
		{&v2, "closed", "1", "yes or no"}, {&v2, "maxTxs", "-1", "whole number"}, {&v2, "authority", "me", "or write nobody"},
	} {
		if err := c.p.Set(c.name, c.value); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s=%s: %v, which does not mention %q", c.name, c.value, err, c.says)
		}
	}
}
