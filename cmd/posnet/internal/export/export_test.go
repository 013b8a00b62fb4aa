package export

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/internal/books/database"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/tokenfile"
)

func TestTheBooksHaveEveryEntryAndOpenWithTheGenesis(t *testing.T) {
	pgtest.AlsoInShort(t)
	t.Parallel()
	w := newWorld(t)
	w.settle() // the chain has no block yet
	w.node.trade()
	began := time.Now()
	w.settle()

	w.matchesChain(1)
	w.shows(`SELECT account, amount, height, position FROM posnet.entries WHERE kind = 'opening' ORDER BY units`,
		chain.Address(w.node.Validator.Public()).String()+"|10.000000|0|NULL",
		chain.Address(w.node.Faucet.Public()).String()+"|1000.000000|0|NULL")
	w.shows(`SELECT count(*) = count(DISTINCT id) FROM posnet.entries`, "t")
	w.shows(`TABLE posnet.assets`, "POS|NULL|6|0.000001")
	w.shows(`SELECT genesis_hash, layout, accounts, from_height, height, exported_until - opening_time, checked_at <= now()
		FROM posnet.export`, w.node.GenesisHash().String()+"|1|NULL|1|10|00:00:10|t")

	if got, want := testutil.ToFloat64(w.metrics.entries), len(w.node.entries(1)); got != float64(want) {
		t.Errorf("the metric counts %v entries, want %d", got, want)
	}
	if synced := testutil.ToFloat64(w.metrics.synced); synced < float64(began.Unix()) {
		t.Errorf("the export is synced until %v, want %d or later", synced, began.Unix())
	}
}

func TestOpeningsAreRightAlthoughEachPageOfBalancesHasAnotherHeight(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.trade()
	w.node.Prune(4)
	w.scope.From = 5

	for w.step() {
		w.shows(`SELECT DISTINCT complete FROM posnet.balances`, "f")
		w.shows(fmt.Sprintf(`SELECT posnet.balance_at('%s', 'POS', now())`, addressOf(1)), "NULL")
		for i := range byte(8) {
			w.node.pay(addressOf(i+1), 7, "")
		}
		w.node.Forge()
	}

	w.matchesChain(5)
	opening := `SELECT amount, height FROM posnet.entries WHERE kind = 'opening' AND account = '%s'`
	w.shows(fmt.Sprintf(opening, addressOf(0)), "1.000000|4") // its balance is 0 by now
	w.shows(fmt.Sprintf(opening, addressOf(1)), "3.000000|4")
	w.shows(fmt.Sprintf(opening, addressOf(5)))

	balanceAt := `SELECT posnet.balance_at('%s', 'POS', '2026-01-01 00:00:0%d+00')`
	w.shows(fmt.Sprintf(balanceAt, addressOf(0), 4), "NULL")
	w.shows(fmt.Sprintf(balanceAt, addressOf(0), 5), "1.000000")
	w.shows(fmt.Sprintf(balanceAt, addressOf(0), 6), "0.000000")
}

func TestAnExportOfSomeAccountsHasNoOthers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.trade()
	w.scope.Accounts = []chain.Address{addressOf(1), w.node.Faucet.Public(), addressOf(9)}
	w.settle()

	w.matchesChain(1)
	w.shows(fmt.Sprintf(`SELECT posnet.balance_at('%s', 'POS', now())`, addressOf(2)), "NULL")
	w.shows(fmt.Sprintf(`SELECT posnet.balance_at('%s', 'POS', now())`, addressOf(9)), "0.000000")
}

func TestTheDailyCheckReportsDifferencesAndCorrectsNothing(t *testing.T) {
	pgtest.AlsoInShort(t)
	t.Parallel()
	w := newWorld(t)
	w.node.trade()
	w.scope.From = 2
	w.settle()

	// One account loses all its rows, and an empty one gains a balance.
	w.db.Must(t, fmt.Sprintf(`
		CREATE TABLE saved AS TABLE posnet.entry_rows;
		DELETE FROM posnet.entry_rows WHERE account = (SELECT number FROM posnet.account_numbers WHERE address = '%s');
		DELETE FROM posnet.entry_rows WHERE kind = 'sent' AND height = 5`, addressOf(2)))
	damaged := w.db.Must(t, `TABLE posnet.entries`)
	w.settle()
	w.shows(`TABLE posnet.differences`) // no check is due

	for range 2 {
		w.nextDay()
		w.settle()
		w.shows(`TABLE posnet.entries`, damaged...)
		w.shows(`SELECT account, chain_units, export_units FROM posnet.differences ORDER BY chain_units`,
			addressOf(0).String()+"|0|999000", addressOf(2).String()+"|3000000|0")
		if got := testutil.ToFloat64(w.metrics.differences); got != 2 {
			t.Errorf("the metric reports %v differences, want 2", got)
		}
	}

	w.db.Must(t, `INSERT INTO posnet.entry_rows TABLE saved ON CONFLICT DO NOTHING`)
	w.nextDay()
	w.settle()
	w.matchesChain(2)
}

func TestOpeningsThatDifferFromTheGenesisAreReported(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.trade()
	w.node.editEntries = dropKind("staked")
	w.settle()

	faucet := chain.Address(w.node.Faucet.Public())
	w.shows(`SELECT account, export_units - chain_units FROM posnet.differences`, faucet.String()+"|5000000")
}

func TestAnExportAsksTheNextNodeForPrunedBlocksAndThenStops(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	archive := newNode(t, httpapi.Options{})
	w.settle()
	w.node.trade()
	archive.trade()
	w.node.Prune(5)

	w.stops("no node has the blocks that the export needs next")
	w.shows(entriesSQL)

	w.urls = append(w.urls, archive.url)
	w.settle()
	w.shows(entriesSQL, archive.entries(1)...)
}

func TestANewExportBeginsAtTheFirstBlockThatANodeHas(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.trade()
	w.node.Prune(5)

	w.scope.From = 2
	w.stops("begin at block 5")
	w.scope.From = 11
	w.stops("the chain ends at block 10")
	w.shows(`SELECT nspname FROM pg_namespace WHERE nspname = 'posnet'`)

	w.scope.From = 0
	w.settle()
	w.matchesChain(5)
}

func TestBooksThatOpenedLateSaySo(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	var log strings.Builder
	w.log = slog.New(slog.NewTextHandler(&log, nil))
	w.node.trade()
	w.node.Prune(5)
	w.settle()

	w.shows(`SELECT complete, opened_late, from_height FROM posnet.export`, "t|t|5")
	if got := testutil.ToFloat64(w.metrics.fromHeight); got != 5 {
		t.Errorf("the metric reports the first block %v, want 5", got)
	}
	for _, want := range []string{"the books opened late", "NAME-archive", "in their balances, but lack the entries"} {
		if !strings.Contains(log.String(), want) {
			t.Errorf("the log lacks %q:\n%s", want, &log)
		}
	}
}

func TestAnExportStopsIfTheChainWasRestored(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.trade()
	w.settle()

	restored := newNode(t, httpapi.Options{})
	w.urls = []string{restored.url}
	for _, blocks := range []int{3, 7, 2} { // it is shorter, as long, and longer
		for range blocks {
			restored.Forge()
		}
		w.metrics = newMetrics(w.target)
		w.stops("the chain does not have the blocks that were exported")
		if synced := testutil.ToFloat64(w.metrics.synced); synced != 0 {
			t.Errorf("the export claims to be synced until %v, which silences its alert", synced)
		}
		w.shows(`SELECT complete FROM posnet.export`, "f")
	}
	w.shows(entriesSQL, w.node.entries(1)...)

	w.urls = []string{w.node.url}
	w.settle()
	w.matchesChain(1)
}

func TestASchemaOfAnotherExportIsRefused(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.trade()
	w.settle()

	own := w.scope
	for says, scope := range map[string]database.Scope{
		"holds another chain":        {Genesis: chain.Hash{1}},
		"holds other accounts (all)": {Genesis: own.Genesis, Accounts: []chain.Address{addressOf(1)}},
		"begins at block 1":          {Genesis: own.Genesis, From: 3},
	} {
		w.scope = scope
		w.stops(says)
	}

	w.scope = own
	w.db.Must(t, `UPDATE posnet.export_state SET layout = 99`)
	w.stops("has layout 99")
}

func TestAnUnsuitableDatabaseEndsTheExport(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.db.Must(t, `CREATE DATABASE latin TEMPLATE template0 ENCODING LATIN1`)
	w.db.Must(t, `CREATE ROLE guest LOGIN`)
	asGuest := w.db.URL() + "&user=guest"

	for says, url := range map[string]string{
		"memos need UTF8":   w.db.URL() + "&dbname=latin",
		"does not exist":    w.db.URL() + "&dbname=missing",
		"permission denied": asGuest,
	} {
		target, err := database.NewTarget(url, "posnet")
		must(t, err)
		w.target = target
		w.stops(says)
	}

	// To own the schema is enough.
	w.db.Must(t, `CREATE SCHEMA posnet AUTHORIZATION guest`)
	target, err := database.NewTarget(asGuest, "posnet")
	must(t, err)
	w.target = target
	w.settle()
	w.matchesChain(1)
}

// lineSignal is the output of a log. It signals the lines that contain a text.
type lineSignal struct {
	text string
	seen chan struct{}
}

func (l lineSignal) Write(line []byte) (int, error) {
	if strings.Contains(string(line), l.text) {
		select {
		case l.seen <- struct{}{}:
		default:
		}
	}
	return len(line), nil
}

// awaitRow waits until a query returns one row with this text.
func (w *world) awaitRow(sql, want string) {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), patience)
	defer cancel()
	must(w.t, cli.WaitFor(ctx, func() error {
		rows, err := w.db.Query(ctx, sql)
		if err == nil && strings.Join(rows, "\n") != want {
			err = fmt.Errorf("%s returns %q, want %q", sql, rows, want)
		}
		return err
	}))
}

// background runs a function until the test ends, at which it must return no error.
func background(t *testing.T, run func(context.Context) error) {
	ended := make(chan error, 1)
	go func() { ended <- run(t.Context()) }()
	t.Cleanup(func() {
		if err := <-ended; err != nil {
			t.Errorf("the exporter ended with: %v", err)
		}
	})
}

func TestASecondExporterWaitsForTheFirst(t *testing.T) {
	pgtest.AlsoInShort(t)
	t.Parallel()
	w := newWorld(t)
	first := w.session()
	w.node.trade()

	waiting := lineSignal{"waiting for another exporter", make(chan struct{}, 1)}
	second := *w.exporter
	second.log = slog.New(slog.NewTextHandler(waiting, nil))
	second.metrics = newMetrics(w.target)
	second.metrics.differences.Set(1) // from a time when it had the lock
	background(t, second.run)
	select {
	case <-waiting.seen:
	case <-time.After(patience):
		t.Fatal("the second exporter does not wait")
	}
	w.shows(entriesSQL)
	if got := testutil.ToFloat64(second.metrics.differences); got != 0 {
		t.Errorf("the waiting exporter reports %v differences, want 0", got)
	}

	first.books.Close()
	w.awaitRow(`SELECT height, complete FROM posnet.export`, "10|t")
	w.matchesChain(1)
}

func TestTheCommandExportsAPrivateChainWithAReadOnlyToken(t *testing.T) {
	pgtest.AlsoInShort(t)
	const secret = "a-token-that-may-only-read-the-chain"
	tokens := &httpapi.Tokens{}
	tokens.Set(tokenfile.Token{Secret: secret, ReadOnly: true})
	w := newWorld(t)
	w.node = newNode(t, httpapi.Options{Tokens: tokens, PrivateChain: true})
	w.node.trade()

	export := func(ctx context.Context) error {
		cmd := NewCommand()
		cmd.SetArgs([]string{"--node", w.node.url, "--genesis-hash", w.node.GenesisHash().String()})
		cmd.SetErr(t.Output())
		cmd.SilenceUsage = true
		return cmd.ExecuteContext(ctx)
	}
	t.Setenv(targetVariable, w.db.URL())
	if err := export(t.Context()); !errors.As(err, &stopError{}) {
		t.Fatalf("without a token the command ended with %v, want a refusal", err)
	}

	t.Setenv("POSNET_API_TOKEN", secret)
	background(t, export)
	w.awaitRow(`SELECT height, complete FROM posnet.export`, "10|t")
	w.matchesChain(1)
}
