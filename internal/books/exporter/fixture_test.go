package exporter

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/books/database"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/httpapi/connection"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/program/termination"
)

const (
	pos = chain.UnitsPerPOS
	fee = 1000
	// testTimeout is how long anything may take on a busy machine.
	testTimeout = 3 * time.Minute
)

// person is the key of an account that the genesis does not have.
func person(n byte) keys.PrivateKey { return httpapitest.Key(100 + n) }

func addressOf(n byte) chain.Address { return person(n).Public() }

// node is a chain of one validator with its API. All nodes begin with the same genesis.
type node struct {
	*httpapitest.Solo
	t      *testing.T
	url    string
	nonces map[chain.Address]uint64

	losses   api.Losses // that it claims
	isHalted bool       // it hears no validator

	// If set, these change each page before it is sent.
	editEntries  func(*api.EntryPage)
	editBalances func(*api.BalancePage)
}

func newNode(t *testing.T, options httpapi.Options) *node {
	t.Helper()
	n := &node{Solo: httpapitest.New(t), t: t, nonces: map[chain.Address]uint64{}}
	server, err := httpapi.New(n, options)
	must(t, err)
	web := httptest.NewServer(server.Handler())
	t.Cleanup(web.Close)
	n.url = web.URL
	return n
}

func (n *node) Chain() httpapi.Chain { return n }

func (n *node) Status() api.Status {
	status := n.Solo.Status()
	status.Losses = n.losses
	if n.isHalted {
		status.OnlineStake = 0
	}
	return status
}

func (n *node) Freshness() httpapi.Freshness {
	now := n.Solo.Freshness()
	now.Losses = n.losses.Mark()
	now.Synced = now.Synced && !n.isHalted
	return now
}

func (n *node) Entries(ctx context.Context, q api.EntryQuery) (*api.EntryPage, error) {
	page, err := n.Solo.Entries(ctx, q)
	if err == nil && n.editEntries != nil {
		n.editEntries(page)
	}
	return page, err
}

func (n *node) Balances(ctx context.Context, q api.BalanceQuery) (*api.BalancePage, error) {
	page, err := n.Solo.Balances(ctx, q)
	if err == nil && n.editBalances != nil {
		n.editBalances(page)
	}
	return page, err
}

// submit adds a transaction to the next block.
func (n *node) submit(from keys.PrivateKey, tx chain.Tx) {
	n.t.Helper()
	n.nonces[from.Public()]++
	tx.Nonce = n.nonces[from.Public()]
	tx.Fee = fee
	_, err := n.Submit(context.Background(), n.Sign(from, tx))
	must(n.t, err)
}

// pay adds a transfer of the faucet to the next block.
func (n *node) pay(to chain.Address, units uint64, memo string) {
	n.t.Helper()
	n.submit(n.Faucet, chain.Tx{Kind: chain.TxTransfer, To: to, Amount: units, Memo: []byte(memo)})
}

// trade forges ten blocks with transfers, stake that comes and goes, and an account that spends all it has.
func (n *node) trade() {
	for i := range byte(5) {
		n.pay(addressOf(i), uint64(i+1)*pos, fmt.Sprint("order ", i))
	}
	n.submit(n.Faucet, chain.Tx{Kind: chain.TxStake, To: n.Validator.Public(), Amount: 5 * pos})
	n.Forge()
	n.Forge()

	n.pay(addressOf(1), pos, "")
	n.Forge()
	n.Forge()

	n.submit(person(0), chain.Tx{Kind: chain.TxTransfer, To: addressOf(5), Amount: pos - fee})
	n.submit(n.Faucet, chain.Tx{
		Kind: chain.TxAdjust, To: n.Validator.Public(), Payload: chain.TargetPayload(0), ValidUntil: httpapitest.Time + 60_000,
	})
	for range 6 {
		n.Forge()
	}
}

// entries are the node's entries from a block on, as [entriesSQL] shows them.
func (n *node) entries(from uint64, accounts ...chain.Address) (rows []string) {
	n.t.Helper()
	query := api.EntryQuery{Accounts: accounts, Cursor: api.CursorAt(n.GenesisHash(), from), Limit: api.MaxEntries}
	page, err := n.Solo.Entries(n.t.Context(), query)
	must(n.t, err)

	for _, e := range page.Entries {
		counterparty, transaction, approvedBy := "NULL", "NULL", "NULL"
		if e.Counterparty != nil {
			counterparty = e.Counterparty.String()
		}
		if e.Transaction != nil {
			transaction = e.Transaction.String()
		}
		if len(e.ApprovedBy) > 0 {
			approvedBy = "{" + e.ApprovedBy[0].String() + "}"
		}
		rows = append(rows, strings.Join([]string{
			e.ID, e.Position, fmt.Sprint(e.Time.UnixMilli()), transaction, e.Account.String(), counterparty,
			e.Asset, e.Amount.String(), e.Kind, cmp.Or(e.Memo, "NULL"), approvedBy,
		}, "|"))
	}
	return rows
}

const entriesSQL = `
	SELECT id, position, CAST(extract(epoch FROM time) * 1000 AS bigint), transaction, account, counterparty,
	       asset, units, kind, memo, approved_by
	FROM posnet.entries WHERE kind <> 'opening' ORDER BY height, index, line`

// balances are the node's balances other than 0, as [balancesSQL] shows them.
func (n *node) balances(accounts ...chain.Address) (rows []string) {
	n.t.Helper()
	page, err := n.Solo.Balances(n.t.Context(), api.BalanceQuery{Accounts: accounts, Limit: api.MaxEntries})
	must(n.t, err)

	for _, b := range page.Balances {
		if b.Amount != 0 {
			rows = append(rows, fmt.Sprintf("%s|%s|t", b.Account, b.Amount))
		}
	}
	slices.Sort(rows)
	return rows
}

const balancesSQL = `SELECT account, units, complete FROM posnet.balances WHERE units <> 0 ORDER BY account`

// fixture is a node, a database, and an exporter between them whose pages are tiny.
type fixture struct {
	*exporter
	t    *testing.T
	node *node
	db   *pgtest.Database
	urls []string // of the nodes that the exporter asks
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	f := &fixture{t: t, db: pgtest.NewDatabase(t), node: newNode(t, httpapi.Options{})}
	f.urls = []string{f.node.url}

	target, err := database.NewTarget(f.db.URL(), "posnet")
	must(t, err)
	f.exporter = &exporter{
		target: target, scope: database.Scope{Genesis: f.node.GenesisHash()}, dial: f.dialNodes,
		checkEvery: 24 * time.Hour, interval: 5 * time.Millisecond, pageSize: 2,
		log: slog.New(slog.DiscardHandler), metrics: newMetrics(target),
	}
	return f
}

func (f *fixture) dialNodes() (*client.Client, error) {
	c, err := client.NewFailover(nil, f.urls...)
	if err == nil {
		c.Expect(f.scope.Genesis)
	}
	return c, err
}

// patient returns a context with which no node is late on a busy machine.
func (f *fixture) patient() context.Context {
	return connection.WithFirstTimeout(f.t.Context(), testTimeout)
}

// session returns a session that is open. Close its books before the next one.
func (f *fixture) session() *session {
	f.t.Helper()
	c, err := f.dial()
	must(f.t, err)
	f.t.Cleanup(c.Close)
	books, err := database.Connect(f.t.Context(), f.target)
	must(f.t, err)
	f.t.Cleanup(books.Close)

	s := &session{exporter: f.exporter, node: c, books: books}
	must(f.t, s.open(f.patient()))
	return s
}

// step runs one step in a session of its own, as if the exporter were killed after each. It reports whether a pass over
// the balances is under way.
func (f *fixture) step() (isChecking bool) {
	f.t.Helper()
	s := f.session()
	defer s.books.Close()
	must(f.t, s.step(f.patient()))
	return s.books.State().PassCursor != ""
}

// settle exports all blocks, and finishes a check that is due.
func (f *fixture) settle() {
	f.t.Helper()
	for isChecking := true; isChecking; {
		isChecking = f.step()
	}
}

// nextDay makes a check due.
func (f *fixture) nextDay() {
	f.t.Helper()
	f.db.Must(f.t, `UPDATE posnet.export_state SET checked_at = checked_at - interval '24 hours'`)
}

// stops runs the exporter, which has to end with an error that contains says.
func (f *fixture) stops(says string) termination.Reason {
	f.t.Helper()
	ctx, cancel := context.WithTimeout(f.t.Context(), testTimeout)
	defer cancel()
	err := f.run(ctx)
	if err == nil || !strings.Contains(err.Error(), says) {
		f.t.Fatalf("the exporter ended with %v, want an error with %q", err, says)
	}
	return termination.Parse(termination.Message(err))
}

// shows fails unless a query returns these rows.
func (f *fixture) shows(sql string, want ...string) {
	f.t.Helper()
	if got := f.db.Must(f.t, sql); !slices.Equal(got, want) {
		f.t.Errorf("%s\ngot\n%s\nwant\n%s", sql, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// matchesChain fails unless the books have the node's entries from a block on, and its balances.
func (f *fixture) matchesChain(from uint64) {
	f.t.Helper()
	f.shows(entriesSQL, f.node.entries(from, f.scope.Accounts...)...)
	f.shows(balancesSQL, f.node.balances(f.scope.Accounts...)...)
	f.shows(`TABLE posnet.differences`)
}

var must = require.NoError
