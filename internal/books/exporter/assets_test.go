package exporter

import (
	"fmt"
	"slices"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// hasAllBalances fails unless the books have the node's balances of all assets.
func (f *fixture) hasAllBalances() {
	f.t.Helper()
	page, err := f.node.Balances(f.t.Context(), api.BalanceQuery{Accounts: f.scope.Accounts, Assets: []string{api.AllAssets}})
	must(f.t, err)

	var want []string
	for _, b := range page.Balances {
		if b.Amount != 0 {
			want = append(want, fmt.Sprintf("%s|%s|%s", b.Account, b.Asset, b.Amount))
		}
	}
	slices.Sort(want)

	f.shows(`SELECT account, asset, units FROM posnet.balances WHERE complete AND amount <> 0
		ORDER BY account, asset COLLATE "C"`, want...)
	f.shows(`TABLE posnet.differences`)
}

func TestTheBooksHaveEachAssetWithItsIssuerAndDecimals(t *testing.T) {
	pgtest.AlsoInShort(t)
	t.Parallel()
	f := newFixture(t)
	m := f.node.Trade()
	f.settle()

	f.hasAllBalances()
	f.shows(`SELECT asset, issuer, decimals FROM posnet.assets ORDER BY decimals`,
		"BOLT.4.0|"+m.Mill.Address.String()+"|0", "EURB.3.0|"+m.Bank.Address.String()+"|2", "POS|NULL|6",
		"EURB.10.0|"+m.Stranger.Address.String()+"|12")
	f.shows(`SELECT DISTINCT sum(units) FROM posnet.entries WHERE asset <> 'POS' GROUP BY asset`, "0")
	f.shows(`SELECT kind, amount, memo, cardinality(approved_by) FROM posnet.entries
		WHERE asset = 'EURB.3.0' AND height >= 8 ORDER BY height, index, line`,
		"sent|-70.00|wage|2", "received|70.00|wage|NULL", "frozen|0.00|NULL|NULL", "taken|-20.00|NULL|NULL", "taken|20.00|NULL|1")
	f.shows(fmt.Sprintf(`SELECT posnet.balance_at('%s', 'EURB.3.0', '2026-01-01 00:00:07+00')`, m.Acme.Address), "899.50")
}

// The pages end between the assets of one account, whose order by name is not that by number.
func TestOpeningsOfSeveralAssetsAreRightWhileTheChainContinues(t *testing.T) {
	t.Parallel()
	for pageSize := 1; pageSize <= 3; pageSize++ {
		f := newFixture(t)
		n := f.node
		m := n.Trade()
		f.pageSize = pageSize
		f.scope.From = n.Forge()
		if pageSize == 3 {
			f.scope.Accounts = []chain.Address{m.Acme.Address}
		}

		for f.step() {
			deal := httpapitest.Deal(m.Mill.Gives(m.Acme, 1, m.BoltID, ""), m.Mill.Gives(m.Worker, 1, m.BoltID, ""))
			n.Commit(n.Approve(deal, m.Mill.Own()))
		}

		f.hasAllBalances()
		f.shows(fmt.Sprintf(`SELECT asset, amount FROM posnet.entries
			WHERE kind = 'opening' AND account = '%s' AND asset <> 'POS' ORDER BY amount`, m.Acme.Address),
			"EURB.10.0|0.000000007000", "BOLT.4.0|5", "EURB.3.0|829.50")

		f.nextDay()
		f.settle()
		f.hasAllBalances()
	}
}

func TestAssetsThatWereExportedWithoutDecimalsGetThem(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.node.Trade()
	f.settle()

	f.db.Must(t, `UPDATE posnet.asset_numbers SET issuer = NULL, decimals = NULL WHERE asset <> 'POS'`)
	f.settle()
	f.hasAllBalances()
}
