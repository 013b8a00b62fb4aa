package query_test

import (
	"encoding/csv"
	"encoding/json"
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

func TestHistoryListsWhatStakeHasEarnedAndWhatCameBack(t *testing.T) {
	t.Parallel()
	s := earning(t)
	lines := strings.Split(s.history("faucet"), "\n")
	kinds := []string{}
	for _, line := range lines[1:8] {
		kinds = append(kinds, strings.Fields(line + " - - - - -")[4])
	}
	if got := strings.Join(kinds, " "); got != "returned adjust earned adjust earned stake forward" {
		t.Errorf("listed are %s:\n%s", got, strings.Join(lines, "\n"))
	}
	clitest.Shows(t, lines[1], "UTC", "+5 POS")
	clitest.Shows(t, lines[7], "balance brought forward", "1000 POS")
	clitest.Shows(t, s.history("faucet", "--oldest", "--limit", "1"), "balance brought forward")
	var page struct {
		api.HistoryPage
		Opening *struct{} `json:"broughtForward"`
	}
	if err := json.Unmarshal([]byte(s.history("faucet", "-o", "json")), &page); err != nil || page.Opening == nil || len(page.Transactions) != 3 || len(page.Payouts) < 3 {
		t.Errorf("%+v, %v", page, err)
	}
}

// rows is a statement, each row by the names of the first.
func (s *staker) rows(who string, flags ...string) (all []map[string]string) {
	s.t.Helper()
	text, _, _ := strings.Cut(s.history(who, append(flags, "-o", "csv")...), gapWarning)
	read, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil {
		s.t.Fatal(err)
	}
	for _, fields := range read[1:] {
		row := map[string]string{}
		for i, name := range read[0] {
			row[name] = fields[i]
		}
		all = append(all, row)
	}
	return all
}

func TestAStatementAddsUpToTheBalance(t *testing.T) {
	t.Parallel()
	s := earning(t)
	for _, who := range []string{"faucet", "validator"} {
		var a api.Account
		if err := json.Unmarshal([]byte(clitest.Must(t, commands.New(), "query", "account", filepath.Join(s.files, who+".pem"), "--node", s.node, "-o", "json")), &a); err != nil {
			t.Fatal(err)
		}
		rows := s.rows(who)
		sum := units(t, rows[0]["balance"])
		for _, row := range rows[1:] {
			if sum += units(t, row["change"]); units(t, row["balance"]) != sum {
				t.Errorf("%s: after %+v there are %d", who, row, sum)
			}
		}
		if sum != int64(a.Balance) || rows[0]["kind"] != "balance brought forward" || len(rows) < 2 {
			t.Errorf("the statement of %s ends with %d, and the balance is %d: %+v", who, sum, a.Balance, rows)
		}
	}
	if memo := s.rows("faucet")[1]["memo"]; memo != "'=SUM(A1)" {
		t.Errorf("a spreadsheet would run the memo %q", memo)
	}
}

// units is an amount of a statement in base units.
func units(t *testing.T, text string) int64 {
	t.Helper()
	amount, negative := strings.CutPrefix(text, "-")
	u, err := chain.ParsePOS(amount)
	if err != nil {
		t.Fatal(err)
	}
	if negative {
		return -int64(u)
	}
	return int64(u)
}

func TestAStatementIsOfAPeriod(t *testing.T) {
	t.Parallel()
	s := earning(t)
	all := s.rows("faucet")
	from, to := all[2]["time"], all[4]["time"]
	part := s.rows("faucet", "--since", from, "--until", to)
	if len(part) < 2 || part[0]["balance"] != all[1]["balance"] || part[1]["time"] != from || part[len(part)-1]["time"] >= to {
		t.Errorf("from %s to %s: %+v\nof %+v", from, to, part, all)
	}
	file := filepath.Join(s.files, "faucet.pem")
	clitest.Refused(t, commands.New(), "is not a time", "query", "history", file, "--until", "noon")
	clitest.Refused(t, commands.New(), "is not a time", "query", "history", file, "--since", "812.3.c1571854", "-o", "csv")
	clitest.Refused(t, commands.New(), "nor is it a position", "query", "history", file, "--since", "24.12.2026", "--node", s.node)
	clitest.Refused(t, commands.New(), "is not after", "query", "history", file, "--since", "2027-01-01", "--until", "2026-01-01")
	clitest.Refused(t, commands.New(), "without --limit", "query", "history", file, "--limit", "5", "-o", "csv")
	clitest.Refused(t, commands.New(), "use table or json", "query", "status", "-o", "csv")
}

// A node that was updated has transactions whose payouts are not known.
func TestAStatementBeginsWhereAllChangesAreKnown(t *testing.T) {
	t.Parallel()
	s := earning(t)
	whole := s.rows("faucet")
	s.solo.PayoutsFrom = 2
	rows := s.rows("faucet")
	if rows[0]["kind"] != "stake" || rows[0]["balance"] != "" || rows[1]["kind"] != "balance brought forward" || rows[1]["balance"] != whole[1]["balance"] {
		t.Errorf("%+v\nand before the update %+v", rows, whole)
	}
	clitest.Shows(t, s.history("faucet"), "before block 2")
}
