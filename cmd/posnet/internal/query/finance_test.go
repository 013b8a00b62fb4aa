package query_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// words returns the output of a query with one space between its words.
func (b *books) words(args ...string) string {
	b.t.Helper()
	return strings.Join(strings.Fields(b.query(args...)), " ")
}

func TestStatementsAndHistoriesFollowTheTimeZone(t *testing.T) {
	t.Parallel()
	b := newBooks(t) // its first payment is one second into 2026 in UTC
	const zone = "--time-zone=America/Los_Angeles"

	december := b.statement(b.customer, zone, "--month", "2025-12")
	january := b.statement(b.customer, zone, "--since", "2026-01-01", "--until", "2026-02-01")
	if december.Closing == december.Opening || december.Closing != january.Opening || december.TimeZone == "" {
		t.Errorf("December is %+v, and January %+v", december, january)
	}

	clitest.Shows(t, b.words("statement", b.customer, zone, "--month", "2025-12"),
		"time zone America/Los_Angeles", "to 2025-12-31 23:59:59 PST", "2025-12-31 16:00:01 PST sent")
	clitest.Shows(t, b.words("history", b.customer, zone, "--until", "2026-01-01"), "2025-12-31 16:00:01 PST transfer")
	for _, command := range []string{"statement", "history"} {
		b.refused(`--time-zone: "Berlin" is not a time zone`, command, b.customer, "--time-zone", "Berlin")
		b.refused("it is empty", command, b.customer, "--time-zone=")
	}
}

func TestQueriesOfPOSHintAtOtherAssets(t *testing.T) {
	t.Parallel()
	b, m := newMarket(t)
	b.solo.Commit(b.solo.Approve(httpapitest.Deal(m.Bank.Gives(m.Alice, 42050, m.EuroID, "")), m.Bank.Own()))
	supplier := m.Alice.Address.String()
	command := "posnet query statement " + supplier + " --asset EURB.3.0"

	for _, query := range []string{"account", "statement", "statement -o csv"} {
		clitest.Shows(t, b.query(append(strings.Fields(query), supplier)...), "the account has 420.50 EURB.3.0\n", command)
	}
	clitest.Shows(t, b.query("statement", supplier, "--month", "2026-01"), command+" --month 2026-01\n")
	clitest.Shows(t, b.query("account", m.Worker.Address.String()), "--asset ID\n")

	for _, output := range []string{
		b.query("account", supplier, "-o", "json"),
		b.query("statement", supplier, "--asset", "POS"),
		b.query("account", m.Bob.Address.String()),
		b.behind(withoutEntries).query("account", supplier),
	} {
		if strings.Contains(output, "hint") {
			t.Errorf("there is a hint:\n%s", output)
		}
	}
}

func TestTablesShowTheTotalsOfADeal(t *testing.T) {
	t.Parallel()
	b, m := newMarket(t)

	clitest.Shows(t, b.words("tx", b.solo.TxAt(2, 0).Tx.ID().String()), "total 30 POS")
	clitest.Shows(t, b.words("block", "6"), "2 payments: 100.50 EURB.3.0, 5 BOLT.4.0")
	clitest.Shows(t, b.words("history", m.Bank.Address.String()), "total - - -30 POS of 3 payments above")
}

func TestTablesCallACancellationByItsName(t *testing.T) {
	t.Parallel()
	b, m := newMarket(t)
	cancellation := settlement.TicketCancellation(m.Bank.Address, chain.FirstTicket, 0, 0)
	height := b.solo.Commit(b.solo.Approve(*cancellation, m.Bank.Own()))
	id := b.solo.TxAt(height, 0).Tx.ID().String()

	for _, args := range [][]string{{"tx", id}, {"block", fmt.Sprint(height)}, {"history", m.Bank.Address.String()}} {
		if output := b.query(args...); !strings.Contains(output, "cancellation") || strings.Contains(output, "0.000001") {
			t.Errorf("%s shows\n%s", args[0], output)
		}
	}
	clitest.Shows(t, b.query("tx", id, "-o", "json"), `"transfer"`)
}

func TestAnAssetListsItsHoldersOnRequest(t *testing.T) {
	t.Parallel()
	b, m := newMarket(t)

	want := fmt.Sprintf("HOLDER BALANCE %s 829.50 %s 80.50 (frozen) %s 70.00", m.Acme.Address, m.Mill.Address, m.Worker.Address)
	clitest.Shows(t, b.behind(smallPages).words("asset", httpapitest.Euro, "--holders"), want)
	clitest.Shows(t, b.words("asset", httpapitest.Euro, "--holders", "-o", "json"), `"holders": [`, `"outstanding"`)
	if output := b.query("asset", httpapitest.Euro, "-o", "json"); strings.Contains(output, "holders") {
		t.Errorf("the JSON has holders without the flag:\n%s", output)
	}
}
