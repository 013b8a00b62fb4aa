package httpapi_test

import (
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

func TestEachKindOfVersion3IsDecoded(t *testing.T) {
	t.Parallel()
	w, _ := newMarket(t)

	for _, c := range []struct {
		height uint64
		index  int
		want   string
	}{
		{3, 0, `"issue":{"control":"freeze","decimals":2,"limit":"1152921504606846976","name":"EURB"}`},
		{3, 0, `"asset":"EURB.3.0"`},
		{6, 0, `"parts":[{"amount":"10050","asset":"EURB.3.0"`},
		{6, 0, `"amount":"0","approvals":[{"account":"pos1`},
		{7, 0, `"pay":2,"serial":1}`},
		{9, 0, `"frozen":true`},
		{9, 1, `"taken":"2000"`},
		{11, 0, `"memo":"","memoHex":"3c623eff"`},
	} {
		id := w.TxAt(c.height, c.index).Tx.ID()
		for _, path := range []string{"/transactions/" + id.String(), fmt.Sprint("/blocks/", c.height)} {
			if got := string(w.get(path).body); !strings.Contains(got, c.want) {
				t.Errorf("%s lacks %s: %s", path, c.want, got)
			}
		}

		var tx api.Transaction
		var block api.Block
		w.get("/transactions/"+id.String()).is(http.StatusOK, &tx)
		w.get(fmt.Sprint("/blocks/", c.height)).is(http.StatusOK, &block)
		if err := client.VerifyTransaction(&block.Header, &tx); err != nil {
			t.Errorf("block %d: %v", c.height, err)
		}
	}
}

func TestTheListOfAnAccountHasTheKindsOfVersion3(t *testing.T) {
	t.Parallel()
	w, m := newMarket(t)
	mill := m.Mill.Address.String()
	w.Commit(w.Approve(chain.Tx{Kind: chain.TxTransfer, Nonce: chain.FirstTicket, To: w.Spare, Amount: 1}, m.Mill.Own()))

	for query, want := range map[string]string{
		"&kinds=all":               "[deal issue deal freeze take transfer]",
		"&kinds=all&direction=in":  "[deal deal freeze take]",
		"&kinds=all&direction=out": "[issue deal transfer]",
	} {
		var page api.HistoryPage
		w.get("/accounts/"+mill+"/transactions?order=asc"+query).is(http.StatusOK, &page)
		var kinds []chain.TxKind
		for _, row := range page.Transactions {
			kinds = append(kinds, row.Tx.Kind)
		}
		if fmt.Sprint(kinds) != want {
			t.Errorf("%q lists %v, want %s", query, kinds, want)
		}
	}
}

func TestRefusalsOfVersion3HaveACodeAndNameThePart(t *testing.T) {
	t.Parallel()
	w, m := newMarket(t)
	c := w.client()
	afterAGoodPart := func(part chain.Part) []byte {
		return w.Approve(httpapitest.Deal(m.Bank.Gives(m.Acme, 1, chain.POS, ""), part), m.Bank.Own())
	}
	take := func(asset chain.AssetID) []byte {
		return w.Approve(chain.Tx{Kind: chain.TxTake, To: m.Acme.Address, Payload: chain.TakePayload(asset, 1)}, m.Mill.Own())
	}
	lateKeys := chain.Tx{Kind: chain.TxKeys, To: m.Mill.Address, Payload: chain.KeysPayload(2, chain.OwnKeys(m.Mill.Address))}

	for _, want := range []struct {
		code    string
		hasPart bool
		raw     []byte
	}{
		{"no_asset", true, afterAGoodPart(m.Bank.Gives(m.Acme, 1, m.EuroID+1, ""))},
		{"frozen", true, afterAGoodPart(m.Bank.Gives(m.Mill, 1, m.EuroID, ""))},
		{"supply", true, afterAGoodPart(m.Bank.Gives(m.Acme, chain.MaxSupply, m.EuroID, ""))},
		{"no_asset", false, take(m.EuroID + 1)},
		{"not_entitled", false, take(m.BoltID)},
		{"bad_key", false, w.Approve(lateKeys, m.Mill.Own())},
		{"wrong_signature", false, w.Approve(httpapitest.Deal(m.Acme.Gives(m.Bank, 1, m.EuroID, "")), m.Acme.Own())},
	} {
		w.put(want.raw, "").fails(want.code)

		_, err := c.Put(t.Context(), want.raw, 0)
		part, hasPart := client.RefusedPart(err)
		if !client.NotAccepted(err) || hasPart != want.hasPart || hasPart && part != 1 {
			t.Errorf("%s: got %v, with part %d (%t)", want.code, err, part, hasPart)
		}

		body := string(w.batch("application/cbor-seq", sequence(want.raw)).body)
		if !strings.Contains(body, want.code) || strings.Contains(body, `"part":1`) != want.hasPart {
			t.Errorf("%s in a batch: %s", want.code, body)
		}
	}

	w.Commit(w.ticketTransfer(1, 1000))
	w.post("/transaction/create", fmt.Sprintf(`{"transaction":"%x"}`, w.ticketTransfer(2, 1000))).fails("bad_nonce")
}

func TestARefusalListsTheMissingApprovals(t *testing.T) {
	t.Parallel()
	w, m := newMarket(t)
	raw := w.Approve(httpapitest.Deal(m.Acme.Gives(m.Worker, 1, m.EuroID, "")), m.Alice.For(m.Acme))
	w.put(raw, "").fails("not_agreed")

	others := []chain.Address{m.Bob.Address, m.Carol.Address}
	slices.SortFunc(others, chain.Address.Compare)
	want := []api.MissingApprovals{{Account: m.Acme.Address, Keys: others, Level: "pay", More: 1}}
	_, err := w.client().Submit(t.Context(), raw)
	if got := client.MissingApprovals(err); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v (%v), want %+v", got, err, want)
	}
}

func TestADealIsRefusedBeforeVersion3(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	body, _ := w.exchangeAsFields()
	w.post("/transaction/create", body).fails("unknown_kind")
}
