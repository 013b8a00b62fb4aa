package httpapi

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestAPageOfEntriesIsEncodedAsPackageJSONDoesIt(t *testing.T) {
	t.Parallel()
	entry := api.Entry{
		ID: "812-3-0-c1571854", Position: "812.3.c1571854", Height: 812, Time: api.TimeOfMillis(1_772_366_400_250),
		Transaction: &chain.Hash{1}, Account: chain.Address{2}, Counterparty: &chain.Address{3}, Asset: "EURB.812.3",
		Amount: -5, Kind: "taken", Memo: "order 1042", MemoHex: []byte{0xff}, ApprovedBy: []chain.Address{{2}, {4}},
	}
	full := api.EntryPage{
		Entries: []api.Entry{entry, {}, entry}, Next: "813.0.c1571854", More: true, FirstHeight: 7, Height: 812, BlockHash: chain.Hash{5},
	}
	for c := range rune(256) {
		full.Entries = append(full.Entries, api.Entry{Memo: "a" + string(c)})
	}
	full.Entries = append(full.Entries, api.Entry{Memo: "\u2028"}, api.Entry{Memo: "\xff"})

	for _, sample := range []any{entry, full} {
		for field, value := range reflect.ValueOf(sample).Fields() {
			if value.IsZero() {
				t.Errorf("%T.%s is new: set it here, and encode it", sample, field.Name)
			}
		}
	}
	for _, page := range []api.EntryPage{full, {Entries: []api.Entry{}}} {
		want, err := json.Marshal(page)
		if err != nil {
			t.Fatal(err)
		}
		if got := encodeEntryPage(&page); !bytes.Equal(got, want) {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
