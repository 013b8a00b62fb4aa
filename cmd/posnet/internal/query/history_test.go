package query_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

// staker has stake that earns 1 POS a block and comes back soon.
type staker struct {
	t           *testing.T
	solo        *httpapitest.Solo
	node, files string
}

func earning(t *testing.T) *staker {
	t.Helper()
	solo, node, faucet := clitest.Served(t, func(g *chain.Genesis) {
		g.Params.BlockReward, g.Params.EvidenceMaxAge, g.Params.Staking.Unbonding = chain.UnitsPerPOS, 4, 4000
	})
	s := &staker{t: t, solo: solo, node: node, files: filepath.Dir(faucet)}
	if err := keys.SavePrivateFile(filepath.Join(s.files, "validator.pem"), solo.Validator); err != nil {
		t.Fatal(err)
	}
	for _, command := range []string{"stake VALIDATOR 20 --memo =SUM(A1)", "collect VALIDATOR", "unstake VALIDATOR 5"} {
		args := strings.Fields(strings.Replace(command, "VALIDATOR", filepath.Join(s.files, "validator.pem"), 1))
		clitest.Must(t, commands.New(), append([]string{"tx", "--key-file", faucet, "--node", node, "--outbox", filepath.Join(s.files, "outbox")}, args...)...)
		solo.Forge()
	}
	for range 12 {
		solo.Forge()
	}
	return s
}

func (s *staker) history(who string, flags ...string) string {
	s.t.Helper()
	return clitest.Must(s.t, commands.New(), append([]string{"query", "history", filepath.Join(s.files, who+".pem"), "--node", s.node}, flags...)...)
}

func TestTheHistoryKeepsItsOutput(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	checkGolden(t, "history-validator.json", b.query("history", b.validator, "-o", "json"))
}

func TestTheHistoryIsAListOfTransactions(t *testing.T) {
	t.Parallel()
	s := earning(t)

	for flag, want := range map[string]string{"--oldest=false": "[adjust adjust stake]", "--oldest": "[stake adjust adjust]"} {
		var page api.HistoryPage
		if err := json.Unmarshal([]byte(s.history("faucet", flag, "-o", "json")), &page); err != nil {
			t.Fatal(err)
		}
		var kinds []chain.TxKind
		for _, final := range page.Transactions {
			kinds = append(kinds, final.Tx.Kind)
		}
		if fmt.Sprint(kinds) != want || page.Payouts != nil {
			t.Errorf("%s lists %v and the payouts %v, want only %s", flag, kinds, page.Payouts, want)
		}
	}
}

func TestTheHistoryRefusesWrongFlags(t *testing.T) {
	t.Parallel()
	b := newBooks(t)

	b.refused("is not a time", "history", b.customer, "--until", "noon")
	b.refused("nor is it a position", "history", b.customer, "--since", "24.12.2026")
	b.refused("is not after", "history", b.customer, "--since", "2027-01-01", "--until", "2026-01-01")
	b.refused("posnet query statement", "history", b.customer, "-o", "csv")
	b.refused("use table or json", "history", b.customer, "-o", "yaml")
	b.refused("use table or json", "status", "-o", "csv")
}
