package query_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// statusWith is the output of query status at a node that has only these answers, by the last part of their path.
func statusWith(t *testing.T, answers map[string]any) string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(api.HeaderGenesisHash, chain.Hash{1}.String())
		w.Header().Set(api.HeaderLosses, "0")
		answer, known := answers[path.Base(r.URL.Path)]
		if !known {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		_ = json.NewEncoder(w).Encode(answer)
	}))
	defer server.Close()
	return clitest.Must(t, commands.New(), "query", "status", "--node", server.URL)
}

func TestTheStatusNamesARemovedValidatorAndPromisesNoReturn(t *testing.T) {
	t.Parallel()
	const stake = 25 * chain.UnitsPerPOS
	absent := chain.Address{1}
	validators := api.Validators{Validators: []api.Validator{
		{Address: absent, Bonded: stake, Missed: 1000, Owner: "acme"},
		{Address: chain.Address{2}, Bonded: stake, Missed: 7, Member: true},
		{Address: chain.Address{3}, Bonded: stake, Missed: 1000, Barred: true},
		{Address: chain.Address{4}, Bonded: 1, Missed: 1000},
		{Address: chain.Address{5}, Bonded: stake},
	}}

	for online, halted := range map[api.Units]bool{3 * stake: false, 2 * stake: true} {
		out := statusWith(t, map[string]any{
			"status":     api.Status{ChainID: "web", OnlineStake: online, TotalStake: 3 * stake},
			"validators": validators,
			"params":     api.Rules{Params: chain.DefaultParams()},
		})
		clitest.Shows(t, out, absent.String()+" of acme, with 25 POS: it missed 1000 turns")
		if strings.Count(out, "it missed") != 1 || strings.Contains(out, "while the chain is halted") != halted {
			t.Errorf("with %d online, the status is:\n%s", online, out)
		}
	}
}

func TestTheStatusDoesNotNeedTheListOfValidators(t *testing.T) {
	t.Parallel()
	clitest.Shows(t, statusWith(t, map[string]any{"status": api.Status{ChainID: "web"}}), "fault tolerant")
}
