package client

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func parsePage(t *testing.T, text string) (*api.EntryPage, error) {
	t.Helper()
	var page entryPageJSON
	if err := decode([]byte(text), &page); err != nil {
		t.Fatal(err)
	}
	return page.parse()
}

func TestAPageOfEntriesIsDecodedAsPackageJSONDoesIt(t *testing.T) {
	t.Parallel()
	sent := api.Entry{
		ID: "812-3-0-c1571854", Height: 812, Time: api.TimeOfMillis(1_772_366_400_250), Transaction: &chain.Hash{1},
		Account: chain.Address{2}, Counterparty: &chain.Address{3}, ApprovedBy: []chain.Address{{2}, {4}},
		Asset: "EURB.812.3", Amount: -5, Kind: api.EntrySent, Memo: "order 1042",
	}
	forged := api.Entry{Time: sent.Time, Account: chain.Address{3}, Asset: api.AssetPOS, Amount: 1, Kind: api.EntryForged}
	text, err := json.Marshal(api.EntryPage{Entries: []api.Entry{sent, forged}, Next: "813.0.c1571854", Height: 812})
	if err != nil {
		t.Fatal(err)
	}
	var want api.EntryPage
	if err := json.Unmarshal(text, &want); err != nil {
		t.Fatal(err)
	}

	got, err := parsePage(t, string(text))
	if err != nil || !reflect.DeepEqual(got, &want) {
		t.Errorf("got %+v, %v\nwant %+v", got, err, want)
	}

	for _, address := range []chain.Address{sent.Account, *sent.Counterparty, sent.ApprovedBy[1]} {
		damaged := strings.Replace(string(text), address.String(), "pos1x", 1)
		if _, err := parsePage(t, damaged); err == nil {
			t.Errorf("no error for %s", damaged)
		}
	}
}
