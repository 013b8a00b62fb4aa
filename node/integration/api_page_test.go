package integration

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
)

// prefilled returns the path and the query that the API page sends for an operation. Its form has each parameter's example,
// or else its default. typed has the required values that only a visitor knows.
func prefilled(t *testing.T, path string, operation *openapi3.Operation, typed map[string]string) string {
	t.Helper()
	query := url.Values{}
	for _, ref := range operation.Parameters {
		p := ref.Value
		value := cmp.Or(p.Example, p.Schema.Value.Example, p.Schema.Value.Default)
		if value == nil && p.Required {
			value = typed[p.Name]
		}

		switch {
		case value == "":
			t.Errorf("%s has no value for %s", path, p.Name)
		case p.In == openapi3.ParameterInPath:
			path = strings.Replace(path, "{"+p.Name+"}", fmt.Sprint(value), 1)
		case value != nil:
			query.Set(p.Name, fmt.Sprint(value))
		}
	}
	return path + "?" + query.Encode()
}

func TestEveryReadOfTheAPIPageWorksAsItIsPrefilled(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 1, nil)
	network.tune = func(_ int, cfg *node.Config) { cfg.Upgrade = "4@1" }
	network.start(0)
	id, _ := network.transfer(0, 1)
	issue := chain.Tx{Kind: chain.TxIssue, Nonce: 2, ValidUntil: chain.FirstTime << 4}
	issue.Payload = chain.IssuePayload(chain.Issue{Name: "EURB", Decimals: 2, Limit: 100})
	var issued struct{ Asset string }
	network.get(0, "transactions/"+network.sign(0, issue, "?wait=final"), &issued)
	payee := network.genesis.Validators[0].Address
	network.sign(0, chain.Tx{Kind: chain.TxTransfer, Nonce: 3, To: payee, Amount: 1, Memo: []byte("INV-7")}, "?wait=final")
	invoice := chain.InvoiceOf(network.faucet.Public(), payee, chain.POS, chain.Reference([]byte("INV-7")))

	server := fmt.Sprintf("http://127.0.0.1:%d/api/v1", network.nodes[0].ports.API)
	read := func(path, accept string) (int, []byte) {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server+path, nil)
		require.NoError(t, err)
		r.Header.Set("Accept", accept)
		answer, err := http.DefaultClient.Do(r)
		require.NoError(t, err)
		defer answer.Body.Close()
		body, err := io.ReadAll(answer.Body)
		require.NoError(t, err)
		return answer.StatusCode, body
	}
	_, text := read("/docs/openapi.json", "application/json")
	spec, err := openapi3.NewLoader().LoadFromData(text)
	require.NoError(t, err)

	reads := 0
	for path, item := range spec.Paths.Map() {
		if item.Get == nil {
			continue
		}
		reads++
		request := prefilled(t, path, item.Get, map[string]string{"id": id, "asset": issued.Asset, "invoice": invoice.String()})
		firstType := slices.Min(slices.Collect(maps.Keys(item.Get.Responses.Status(http.StatusOK).Value.Content)))
		if status, body := read(request, firstType); status != http.StatusOK {
			t.Errorf("GET %s: %d %s", request, status, body)
		}
	}
	if reads < 29 {
		t.Errorf("the page has only %d reads", reads)
	}
}
