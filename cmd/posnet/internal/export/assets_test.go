package export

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
func (w *world) hasAllBalances() {
	w.t.Helper()
	page, err := w.node.Balances(w.t.Context(), api.BalanceQuery{Accounts: w.scope.Accounts, Assets: []string{api.AllAssets}})
	must(w.t, err)

	var want []string
	for _, b := range page.Balances {
		if b.Amount != 0 {
			want = append(want, fmt.Sprintf("%s|%s|%s", b.Account, b.Asset, b.Amount))
		}
	}
	slices.Sort(want)

	w.shows(`SELECT account, asset, units FROM posnet.balances WHERE complete AND amount <> 0
		ORDER BY account, asset COLLATE "C"`, want...)
	w.shows(`TABLE posnet.differences`)
}

func TestTheBooksHaveEachAssetWithItsIssuerAndDecimals(t *testing.T) {
	pgtest.AlsoInShort(t)
	t.Parallel()
	w := newWorld(t)
	m := w.node.Trade()
	w.settle()

	w.hasAllBalances()
	w.shows(`SELECT asset, issuer, decimals FROM posnet.assets ORDER BY decimals`,
		"BOLT.4.0|"+m.Mill.Address.String()+"|0", "EURB.3.0|"+m.Bank.Address.String()+"|2", "POS|NULL|6",
		"EURB.10.0|"+m.Stranger.Address.String()+"|12")
	w.shows(`SELECT DISTINCT sum(units) FROM posnet.entries WHERE asset <> 'POS' GROUP BY asset`, "0")
	w.shows(`SELECT kind, amount, memo, cardinality(approved_by) FROM posnet.entries
		WHERE asset = 'EURB.3.0' AND height >= 8 ORDER BY height, index, line`,
		"sent|-70.00|wage|2", "received|70.00|wage|NULL", "frozen|0.00|NULL|NULL", "taken|-20.00|NULL|NULL", "taken|20.00|NULL|1")
	w.shows(fmt.Sprintf(`SELECT posnet.balance_at('%s', 'EURB.3.0', '2026-01-01 00:00:07+00')`, m.Acme.Address), "899.50")
}

// The pages end between the assets of one account, whose order by name is not that by number.
func TestOpeningsOfSeveralAssetsAreRightWhileTheChainContinues(t *testing.T) {
	t.Parallel()
	for pageSize := 1; pageSize <= 3; pageSize++ {
		w := newWorld(t)
		n := w.node
		m := n.Trade()
		w.pageSize = pageSize
		w.scope.From = n.Forge()
		if pageSize == 3 {
			w.scope.Accounts = []chain.Address{m.Acme.Address}
		}

		for w.step() {
			deal := httpapitest.Deal(m.Mill.Gives(m.Acme, 1, m.BoltID, ""), m.Mill.Gives(m.Worker, 1, m.BoltID, ""))
			n.Commit(n.Approve(deal, m.Mill.Own()))
		}

		w.hasAllBalances()
		w.shows(fmt.Sprintf(`SELECT asset, amount FROM posnet.entries
			WHERE kind = 'opening' AND account = '%s' AND asset <> 'POS' ORDER BY amount`, m.Acme.Address),
			"EURB.10.0|0.000000007000", "BOLT.4.0|5", "EURB.3.0|829.50")

		w.nextDay()
		w.settle()
		w.hasAllBalances()
	}
}

func TestAssetsThatWereExportedWithoutDecimalsGetThem(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.Trade()
	w.settle()

	w.db.Must(t, `UPDATE posnet.asset_numbers SET issuer = NULL, decimals = NULL WHERE asset <> 'POS'`)
	w.settle()
	w.hasAllBalances()
}
