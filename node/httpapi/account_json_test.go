package httpapi

import (
	"encoding/json"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestAnAccountIsWrittenAsEncodingJSONWritesIt(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		number := rapid.Uint64()
		units := func(label string) api.Units { return api.Units(number.Draw(t, label)) }
		a := &api.Account{
			Address: chain.Address(rapid.SliceOfN(rapid.Byte(), 32, 32).Draw(t, "address")), Balance: units("balance"),
			Nonce: number.Draw(t, "nonce"), NextNonce: number.Draw(t, "next nonce"), Height: number.Draw(t, "height"),
			Stake:  api.AccountStake{Bonded: units("bonded"), Earned: units("earned"), Leaving: units("leaving")},
			MinFee: new(units("least fee")), Protocol: 1 + rapid.Uint64Max(1).Draw(t, "protocol"),
			BlockTime: new(api.TimeOfMillis(rapid.Uint64Max(1<<47).Draw(t, "time"))),
		}
		if rapid.Bool().Draw(t, "version 3") {
			a.Keys = api.KeysOf(chain.OwnKeys(a.Address), 0)
		}
		want, err := json.Marshal(a)
		if err != nil {
			t.Fatal(err)
		}
		text := a.Address.String()
		if rapid.Bool().Draw(t, "asked for in capitals") {
			text = strings.ToUpper(text)
		}
		if parsed, err := chain.ParseAddress(text); err != nil || parsed != a.Address {
			t.Fatalf("%s is read as %s: %v", text, parsed, err)
		}
		if got := accountJSON(strings.ToLower(text), a); string(got) != string(want)+"\n" {
			t.Fatalf("got  %s\nwant %s", got, want)
		}
	})
}
