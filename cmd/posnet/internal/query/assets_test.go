package query_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
)

func newMarket(t *testing.T) (*books, *httpapitest.Market) {
	t.Helper()
	solo, node, _ := clitest.Served(t)
	return &books{t: t, solo: solo, node: node}, solo.Trade()
}

func TestQueriesShowAssetsWithTheirIDsAndDecimals(t *testing.T) {
	t.Parallel()
	b, m := newMarket(t)
	values := strings.NewReplacer(
		"ACME", m.Acme.Address.String(), "MILL", m.Mill.Address.String(), "BANK", m.Bank.Address.String(),
		"HASH", b.solo.GenesisHash().String(), "ISSUE", b.solo.TxAt(3, 0).Tx.ID().String(), "DEAL", b.solo.TxAt(6, 0).Tx.ID().String(),
	)

	var session strings.Builder
	for _, command := range []string{
		"asset EURB.3.0", "balances ACME", "balances MILL", "account ACME --verify --genesis-hash HASH", "tx ISSUE", "tx DEAL",
		"history ACME", "history MILL",
		"statement MILL --asset EURB.3.0", "statement BANK --asset EURB.3.0", "statement ACME",
	} {
		fmt.Fprintf(&session, "$ posnet query %s\n%s\n", command, b.query(strings.Fields(values.Replace(command))...))
	}
	checkGolden(t, "assets.txt", strings.TrimSuffix(session.String(), "\n"))

	clitest.Shows(t, b.query("block", "9"), "freezes EURB.3.0", "20.00 EURB.3.0")
	clitest.Shows(t, b.query("statement", m.Acme.Address.String(), "--asset", httpapitest.Euro, "-o", "csv"),
		",opening,,0.00,EURB.3.0,", ",sent,-100.50,899.50,EURB.3.0,", ",closing,,829.50,EURB.3.0,")
}

func TestAssetsAreTheSameInSmallPages(t *testing.T) {
	t.Parallel()
	b, m := newMarket(t)
	paged := b.behind(smallPages)

	for _, command := range []string{"balances -o json", "statement --asset EURB.3.0"} {
		args := append(strings.Fields(command), m.Acme.Address.String())
		if got, want := paged.query(args...), b.query(args...); got != want {
			t.Errorf("%s: got\n%s\nwant\n%s", command, got, want)
		}
	}
}

func TestTheStatementOfAnAssetOpensWithWhatWasPruned(t *testing.T) {
	t.Parallel()
	b, m := newMarket(t)
	b.solo.Prune(7)
	clitest.Shows(t, b.query("statement", m.Bank.Address.String(), "--asset", httpapitest.Euro),
		statementWarning, "opening balance  -1000.00", "closing balance  -980.00")
}

func TestQueriesRefuseAWrongNameOfAnAsset(t *testing.T) {
	t.Parallel()
	b, m := newMarket(t)

	b.refused("POS has no issuer", "asset", "POS")
	for name, says := range map[string]string{"EURB": "the ID", "EURO.3.0": "is EURB.3.0", "EURB.3.1": "no such asset"} {
		b.refused(says, "asset", name)
		b.refused(says, "statement", m.Acme.Address.String(), "--asset", name)
	}
}

func TestTheBalanceOfAnAssetIsProven(t *testing.T) {
	t.Parallel()
	b, m := newMarket(t)
	verify := func(party httpapitest.Party) []string {
		return []string{"account", party.Address.String(), "--verify", "--genesis-hash", b.solo.GenesisHash().String(), "--asset", httpapitest.Euro}
	}
	clitest.Shows(t, b.query(verify(m.Acme)...), "829.50 EURB.3.0", "holding, balance and keys, by 1 signature")
	clitest.Shows(t, b.query(append(verify(m.Acme), "-o", "json")...), `"verified": "holding, balance, nonce and keys, by 1 signature`)
	clitest.Shows(t, b.query(verify(m.Mill)...), "80.50 EURB.3.0 (frozen)")
	clitest.Shows(t, b.query(verify(m.Bank)...), "-980.00 EURB.3.0 (issued by this account)")
	clitest.Shows(t, b.query(verify(m.Alice)...), " 0.00 EURB.3.0")
	b.refused("NAME.HEIGHT.INDEX", "account", m.Acme.Address.String(), "--asset", "EURB")

	liar := *b
	liar.node = lying(t, b.node, m.Acme.Address.String(), func(answer string) string {
		return strings.NewReplacer(`"amount":"82950"`, `"amount":"99999"`, `"blockTime":"2026`, `"blockTime":"2036`).Replace(answer)
	})
	clitest.Shows(t, liar.query(verify(m.Acme)...), "829.50 EURB.3.0", "2026-01-01 00:00:11 UTC")
	clitest.Shows(t, liar.query(append(verify(m.Acme), "-o", "json")...), `"blockTime": "2026`)

	withoutAsset := b.behind(func(r *http.Request) { r.URL.RawQuery = strings.Replace(r.URL.RawQuery, "asset=", "unknown=", 1) })
	withoutAsset.refused("another asset", verify(m.Acme)...)
}
