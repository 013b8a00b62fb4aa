package query_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
)

const statementWarning = "posnet: warning: the statement is incomplete"

func (b *books) statement(args ...string) *statement.Statement {
	b.t.Helper()
	output := b.query(append([]string{"statement", "-o", "json"}, args...)...)
	var s statement.Statement
	if err := json.NewDecoder(strings.NewReader(output)).Decode(&s); err != nil {
		b.t.Fatalf("%v:\n%s", err, output)
	}
	return &s
}

func TestAStatementShowsEveryEntryByMonth(t *testing.T) {
	t.Parallel()
	b := newBooks(t)

	for _, node := range b.pageSizes() {
		checkGolden(t, "statement-customer.txt", node.query("statement", b.customer))
		checkGolden(t, "statement-validator.txt", node.query("statement", b.validator))
	}
	checkGolden(t, "statement-march.json", b.query("statement", b.validator, "--month", "2026-03", "-o", "json"))
	clitest.Shows(t, b.query("statement", b.customer, "--month", "2026-01", "-o", "csv"),
		"\ufefftime (UTC),", ",sent,-1.5,998.5,POS,"+b.validator+",order 7,", ",'=1+1,", "23:59:59,closing,,978.497,")
	clitest.Shows(t, b.query("statement", b.customer, "--month", "2026-03"), "no entries in this period")
}

func TestEachMonthOpensAsTheOneBeforeClosedAndTheLastWithTheBalance(t *testing.T) {
	t.Parallel()
	b := newBooks(t)

	for address, balance := range map[string]api.SignedUnits{b.customer: 1000e6, b.validator: 10e6} {
		for _, month := range []string{"2026-01", "2026-02", "2026-03"} {
			s := b.statement(address, "--month", month)
			if s.Opening != balance {
				t.Errorf("%s opens with %d, want %d", month, s.Opening, balance)
			}
			balance = s.Closing
		}

		var account api.Account
		err := json.Unmarshal([]byte(b.query("account", address, "-o", "json")), &account)
		if err != nil || api.SignedUnits(account.Balance) != balance {
			t.Errorf("the statements close with %d, and the balance is %d (%v)", balance, account.Balance, err)
		}
	}
}

func TestAStatementFailsIfItsPeriodStartsBeforeTheNodesFirstBlock(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	want := b.statement(b.validator, "--since", timeOfBlock(3))
	b.solo.Prune(3)

	for _, format := range []string{"table", "json", "csv"} {
		b.refused("the first day that works is 2026-01-02", "statement", b.validator, "--month", "2026-01", "-o", format)
		clitest.Shows(t, b.query("statement", b.validator, "-o", format), statementWarning, "block 3")
	}
	got := b.statement(b.validator)
	if got.Gap == nil || got.Gap.Height != 3 || got.Opening != want.Opening || !got.Start.Equal(want.Start.Time) {
		t.Errorf("got %+v, want the start of %+v", got, want)
	}
	if output := b.query("statement", b.validator, "--month", "2026-02"); strings.Contains(output, statementWarning) {
		t.Errorf("the node has the whole month:\n%s", output)
	}
	b.refused("no statement of this period", "statement", b.validator, "--until", timeOfBlock(2))
}

func TestAStatementSaysThatItsPeriodEndsBeforeTheChainBegan(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	const warning = "the period ends before the chain began"

	clitest.Shows(t, b.query("statement", b.customer, "--month", "2016-01"), warning)
	if output := b.query("statement", b.customer, "--month", "2026-01"); strings.Contains(output, warning) {
		t.Errorf("the chain has this month:\n%s", output)
	}
}

func TestAStatementExplainsWhyItCannotBeMade(t *testing.T) {
	t.Parallel()
	b := newBooks(t)

	for flags, says := range map[string]string{
		"--month 2026-13":                       "is not a month",
		"--month=":                              "it is empty",
		"--month 2026-01 --until 2026-01-15":    "not both",
		"--since noon":                          "is not a time",
		"--until noon":                          "is not a time",
		"--since 2026-02-01 --until 2026-02-01": "is not after",
		"--asset *":                             "is of one asset",
		"--asset pos":                           "write POS, or the ID",
		"--asset EURB.812.3":                    "there is no such asset",
		"--output ods":                          "use table, json, csv or xlsx",
	} {
		b.refused(says, append([]string{"statement", b.customer}, strings.Fields(flags)...)...)
	}
	b.behind(withoutEntries).refused("update it", "statement", b.customer)
}

func TestAFileOfAPeriodThatHasNotEndedComesWithAWarning(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	const warning = "its closing balance may still change"

	for _, format := range []string{"csv", "xlsx"} {
		clitest.Shows(t, b.query("statement", b.customer, "--until", "2999-01-01", "-o", format), warning)
		for _, period := range [][]string{{"--month", "2025-12"}, {"--since", "2026-01-01"}} {
			if output := b.query(append([]string{"statement", b.customer, "-o", format}, period...)...); strings.Contains(output, warning) {
				t.Errorf("%s, %s: the period has ended, or has no end, and the command warns", format, period)
			}
		}
	}
}
