package httpapi_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// exchangeAsFields returns the JSON form of a deal whose two approvals descend, and its encoding.
func (w *world) exchangeAsFields() (body string, raw []byte) {
	w.t.Helper()
	deal := httpapitest.Deal(chain.Part{From: w.Validator.Public(), To: w.Spare, Amount: 5})
	raw = w.Approve(deal, httpapitest.Signer{Key: w.Faucet}, httpapitest.Signer{Key: w.Validator})
	tx, err := httpapi.Describe(w, &httpapi.Tx{Raw: raw})
	if err != nil {
		w.t.Fatal(err)
	}
	slices.Reverse(tx.ApprovalList())

	encoded, err := json.Marshal(map[string]any{"approvals": tx.Approvals, "tx": map[string]any{
		"kind": tx.Kind, "from": tx.From, "nonce": tx.Nonce, "to": tx.To, "amount": tx.Amount, "fee": tx.Fee,
		"validUntil": tx.ValidUntil, "payload": tx.Payload,
	}})
	if err != nil {
		w.t.Fatal(err)
	}
	return string(encoded), raw
}

func TestApprovalsMayComeInAnyOrder(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	body, raw := w.exchangeAsFields()
	w.ask(http.MethodPost, httpapi.BasePath+"/transaction/create", body, true).is(http.StatusAccepted, nil)
	w.get("/transaction/transaction_pool").is(http.StatusOK, &api.PoolPage{})

	if got := chain.Encode(w.TxAt(w.Forge(), 0)); !bytes.Equal(got, raw) {
		t.Errorf("the block has %x, want %x", got, raw)
	}
}

// brokenApprovals returns requests that are made from a valid one, by what their refusal says.
func brokenApprovals(body string) map[string]string {
	prepend := func(approvals string) string { return strings.Replace(body, "[", "["+approvals, 1) }
	return map[string]string{
		"approvals[0].account is missing": prepend("null,"),
		"approvals[0].key":                strings.Replace(body, `"key":"pos1`, `"key":"`, 1),
		"approvals[0].signature":          strings.Replace(body, `"signature":"`, `"signature":"00`, 1),
		"at most 16":                      prepend(strings.Repeat("{},", 15)),
		"leave `approvals` out":           `{"transaction":"00","approvals":[]}`,
		"signature is missing":            `{"approvals":[` + body[strings.IndexByte(body, ']'):],
	}
}

func TestBrokenApprovalsAreRefusedWithTheFieldAtFault(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	valid, _ := w.exchangeAsFields()

	for says, body := range brokenApprovals(valid) {
		refusal := w.post("/transaction/create", body).fails(string(chain.RefusedMalformed))
		if !strings.Contains(refusal.Message, says) {
			t.Errorf("%q lacks %q", refusal.Message, says)
		}
	}
}

// FuzzApprovals submits any body to a chain of version 3.
func FuzzApprovals(f *testing.F) {
	w, ask := requests(f, "")
	w.Upgrade()
	valid, raw := w.exchangeAsFields()
	f.Add(valid)
	f.Add(fmt.Sprintf(`{"transaction":"%x"}`, raw))
	for _, body := range slices.Sorted(maps.Values(brokenApprovals(valid))) {
		f.Add(body)
	}

	f.Fuzz(func(t *testing.T, body string) { sane(t, body, ask(http.MethodPost, "/transaction/create", body)) })
}
