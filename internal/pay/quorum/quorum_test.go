package quorum

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

func TestAValidatorThatIsAboutToJoinCounts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		offline api.Validator
		halts   bool
	}{
		"it joins":         {api.Validator{NoteCode: api.NoteJoins, Note: "soon"}, true},
		"it stays outside": {api.Validator{NoteCode: api.NoteExcluded, Note: "it is barred"}, false},
	} {
		c.offline.Bonded = 25
		all := api.Validators{Validators: []api.Validator{c.offline}}
		for i := range byte(3) {
			member := api.Validator{Address: chain.Address{i + 1}, Member: true, Stake: 25, Bonded: 25, Online: true}
			all.Validators = append(all.Validators, member)
		}
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(all) // also reads as an empty pool
		}))
		t.Cleanup(node.Close)
		nodes, err := client.New(node.URL, node.Client())
		require.NoError(t, err)

		bar := &chain.Tx{Kind: chain.TxDecide, To: chain.Address{1}, Payload: chain.BarredPayload(true)}
		halt, err := Guard{Nodes: nodes}.predictHalt(t.Context(), &api.Account{}, bar)
		require.NoError(t, err)
		if (halt != "") != c.halts {
			t.Errorf("%s: the forecast is %q, want a halt: %t", name, halt, c.halts)
		}
	}
}

// The change would become final when the validator has caught up, and would then leave two of three online.
func TestBarringAValidatorThatIsBehindIsRefusedWhileTheChainWaitsForIt(t *testing.T) {
	t.Parallel()
	var all []api.Validator
	for i := range byte(4) {
		all = append(all, api.Validator{Address: chain.Address{i + 1}, Member: true, Stake: 25, Bonded: 25, Online: i >= 2})
	}
	all[0].Trailing = true

	bar := &chain.Tx{Kind: chain.TxDecide, To: all[0].Address, Payload: chain.BarredPayload(true)}
	params := chain.DefaultParams()
	if _, _, err := (Guard{}).forecast(t.Context(), &params, all, nil, bar); !errors.Is(err, errTooFewOnline) {
		t.Errorf("the error is %v, want %v", err, errTooFewOnline)
	}
}
