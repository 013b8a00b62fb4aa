package exporter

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
	"github.com/posnet/posnet/pkg/files/tokenfile"
	"github.com/posnet/posnet/pkg/program/termination"
	"github.com/posnet/posnet/pkg/telemetry"
)

func TestTheBooksHaveEveryEntryAndOpenWithTheGenesis(t *testing.T) {
	pgtest.AlsoInShort(t)
	t.Parallel()
	f := newFixture(t)
	f.settle() // the chain has no block yet
	f.node.trade()
	began := time.Now()
	f.settle()

	f.matchesChain(1)
	f.shows(`SELECT account, amount, height, position FROM posnet.entries WHERE kind = 'opening' ORDER BY units`,
		chain.Address(f.node.Validator.Public()).String()+"|10.000000|0|NULL",
		chain.Address(f.node.Faucet.Public()).String()+"|1000.000000|0|NULL")
	f.shows(`SELECT count(*) = count(DISTINCT id) FROM posnet.entries`, "t")
	f.shows(`TABLE posnet.assets`, "POS|NULL|6|0.000001")
	f.shows(`SELECT genesis_hash, layout, accounts, from_height, height, exported_until - opening_time, checked_at <= now()
		FROM posnet.export`, f.node.GenesisHash().String()+"|1|NULL|1|10|00:00:10|t")

	if got, want := testutil.ToFloat64(f.metrics.entries), len(f.node.entries(1)); got != float64(want) {
		t.Errorf("the metric counts %v entries, want %d", got, want)
	}
	if synced := testutil.ToFloat64(f.metrics.synced); synced < float64(began.Unix()) {
		t.Errorf("the export is synced until %v, want %d or later", synced, began.Unix())
	}
}

func TestOpeningsAreRightAlthoughEachPageOfBalancesHasAnotherHeight(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.node.trade()
	f.node.Prune(4)
	f.scope.From = 5

	for f.step() {
		f.shows(`SELECT DISTINCT complete FROM posnet.balances`, "f")
		f.shows(fmt.Sprintf(`SELECT posnet.balance_at('%s', 'POS', now())`, addressOf(1)), "NULL")
		for i := range byte(8) {
			f.node.pay(addressOf(i+1), 7, "")
		}
		f.node.Forge()
	}

	f.matchesChain(5)
	opening := `SELECT amount, height FROM posnet.entries WHERE kind = 'opening' AND account = '%s'`
	f.shows(fmt.Sprintf(opening, addressOf(0)), "1.000000|4") // its balance is 0 by now
	f.shows(fmt.Sprintf(opening, addressOf(1)), "3.000000|4")
	f.shows(fmt.Sprintf(opening, addressOf(5)))

	balanceAt := `SELECT posnet.balance_at('%s', 'POS', '2026-01-01 00:00:0%d+00')`
	f.shows(fmt.Sprintf(balanceAt, addressOf(0), 4), "NULL")
	f.shows(fmt.Sprintf(balanceAt, addressOf(0), 5), "1.000000")
	f.shows(fmt.Sprintf(balanceAt, addressOf(0), 6), "0.000000")
}

func TestAnExportOfSomeAccountsHasNoOthers(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.node.trade()
	f.scope.Accounts = []chain.Address{addressOf(1), f.node.Faucet.Public(), addressOf(9)}
	f.settle()

	f.matchesChain(1)
	f.shows(fmt.Sprintf(`SELECT posnet.balance_at('%s', 'POS', now())`, addressOf(2)), "NULL")
	f.shows(fmt.Sprintf(`SELECT posnet.balance_at('%s', 'POS', now())`, addressOf(9)), "0.000000")
}

func TestTheDailyCheckReportsDifferencesAndCorrectsNothing(t *testing.T) {
	pgtest.AlsoInShort(t)
	t.Parallel()
	f := newFixture(t)
	f.node.trade()
	f.scope.From = 2
	f.settle()

	// One account loses all its rows, and an empty one gains a balance.
	f.db.Must(t, fmt.Sprintf(`
		CREATE TABLE saved AS TABLE posnet.entry_rows;
		DELETE FROM posnet.entry_rows WHERE account = (SELECT number FROM posnet.account_numbers WHERE address = '%s');
		DELETE FROM posnet.entry_rows WHERE kind = 'sent' AND height = 5`, addressOf(2)))
	damaged := f.db.Must(t, `TABLE posnet.entries`)
	f.settle()
	f.shows(`TABLE posnet.differences`) // no check is due

	for range 2 {
		f.nextDay()
		f.settle()
		f.shows(`TABLE posnet.entries`, damaged...)
		f.shows(`SELECT account, chain_units, export_units FROM posnet.differences ORDER BY chain_units`,
			addressOf(0).String()+"|0|999000", addressOf(2).String()+"|3000000|0")
		if got := testutil.ToFloat64(f.metrics.differences); got != 2 {
			t.Errorf("the metric reports %v differences, want 2", got)
		}
	}

	f.db.Must(t, `INSERT INTO posnet.entry_rows TABLE saved ON CONFLICT DO NOTHING`)
	f.nextDay()
	f.settle()
	f.matchesChain(2)
}

func TestOpeningsThatDifferFromTheGenesisAreReported(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.node.trade()
	f.node.editEntries = dropKind("staked")
	f.settle()

	faucet := chain.Address(f.node.Faucet.Public())
	f.shows(`SELECT account, export_units - chain_units FROM posnet.differences`, faucet.String()+"|5000000")
}

func TestAnExportAsksTheNextNodeForPrunedBlocksAndThenStops(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	archive := newNode(t, httpapi.Options{})
	f.settle()
	f.node.trade()
	archive.trade()
	f.node.Prune(5)

	if reason := f.stops("no node has the blocks that the export needs next"); reason.Code != termination.BlocksPruned {
		t.Errorf("the termination message has %+v", reason)
	}
	f.shows(entriesSQL)

	f.urls = append(f.urls, archive.url)
	f.settle()
	f.shows(entriesSQL, archive.entries(1)...)
}

func TestANewExportBeginsLateOnlyIfItIsToldTo(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.node.trade()
	f.node.Prune(5)

	f.stops("with --from 5")
	f.scope.From = 2
	f.stops("begin at block 5")
	f.scope.From = 11
	f.stops("the chain ends at block 10")
	f.shows(`SELECT nspname FROM pg_namespace WHERE nspname = 'posnet'`)

	f.scope.From = 5
	f.settle()
	f.matchesChain(5)
}

func TestANewExportWaitsForABlockThatItsNodeKnowsOf(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.node.trade()
	f.node.PeersHeight, f.scope.From = 11, 11

	node, err := f.dial()
	must(t, err)
	defer node.Close()
	s := &session{exporter: f.exporter, node: node}
	if _, err := s.firstBlock(t.Context()); !errors.Is(err, errNodeBehind) || errors.As(err, new(stopError)) {
		t.Errorf("got %v, want a temporary error", err)
	}
}

func TestBooksThatOpenedLateSaySo(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	var log strings.Builder
	f.log = slog.New(slog.NewTextHandler(&log, nil))
	f.node.trade()
	f.node.Prune(5)
	f.scope.From = 5
	f.settle()

	f.shows(`SELECT complete, opened_late, from_height FROM posnet.export`, "t|t|5")
	if got := testutil.ToFloat64(f.metrics.fromHeight); got != 5 {
		t.Errorf("the metric reports the first block %v, want 5", got)
	}
	for _, want := range []string{"the books are incomplete", "NAME-archive", "in their balances, but lack the entries"} {
		if !strings.Contains(log.String(), want) {
			t.Errorf("the log lacks %q:\n%s", want, &log)
		}
	}
}

func TestAnExportStopsIfTheChainWasRestored(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.node.trade()
	f.settle()

	restored := newNode(t, httpapi.Options{})
	f.urls = []string{restored.url}
	for _, blocks := range []int{3, 7, 2} { // it is shorter, as long, and longer
		for range blocks {
			restored.Forge()
		}
		f.metrics = newMetrics(f.target)
		f.stops("the chain does not have the blocks that were exported")
		if synced := testutil.ToFloat64(f.metrics.synced); synced != 0 {
			t.Errorf("the export claims to be synced until %v, which silences its alert", synced)
		}
		f.shows(`SELECT complete FROM posnet.export`, "f")
	}
	f.shows(entriesSQL, f.node.entries(1)...)

	f.urls = []string{f.node.url}
	f.settle()
	f.matchesChain(1)
}

func TestASchemaOfAnotherExportIsRefused(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.node.trade()
	f.settle()

	own := f.scope
	for says, scope := range map[string]database.Scope{
		"holds another chain":        {Genesis: chain.Hash{1}},
		"holds other accounts (all)": {Genesis: own.Genesis, Accounts: []chain.Address{addressOf(1)}},
		"begins at block 1":          {Genesis: own.Genesis, From: 3},
	} {
		f.scope = scope
		f.stops(says)
	}

	f.scope = own
	f.db.Must(t, `UPDATE posnet.export_state SET layout = 99`)
	f.stops("has layout 99")
}

func TestAnUnsuitableDatabaseEndsTheExport(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.db.Must(t, `CREATE DATABASE latin TEMPLATE template0 ENCODING LATIN1`)
	f.db.Must(t, `CREATE ROLE guest LOGIN`)
	asGuest := f.db.URL() + "&user=guest"

	for says, url := range map[string]string{
		"memos need UTF8":   f.db.URL() + "&dbname=latin",
		"does not exist":    f.db.URL() + "&dbname=missing",
		"permission denied": asGuest,
	} {
		target, err := database.NewTarget(url, "posnet")
		must(t, err)
		f.target = target
		f.stops(says)
	}

	// To own the schema is enough.
	f.db.Must(t, `CREATE SCHEMA posnet AUTHORIZATION guest`)
	target, err := database.NewTarget(asGuest, "posnet")
	must(t, err)
	f.target = target
	f.settle()
	f.matchesChain(1)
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
func (f *fixture) awaitRow(sql, want string) {
	f.t.Helper()
	ctx, cancel := context.WithTimeout(f.t.Context(), testTimeout)
	defer cancel()
	must(f.t, cli.WaitFor(ctx, func() error {
		rows, err := f.db.Query(ctx, sql)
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
	f := newFixture(t)
	first := f.session()
	f.node.trade()

	waiting := lineSignal{"waiting for another exporter", make(chan struct{}, 1)}
	second := *f.exporter
	second.log = slog.New(slog.NewTextHandler(waiting, nil))
	second.metrics = newMetrics(f.target)
	second.metrics.differences.Set(1) // from a time when it had the lock
	background(t, second.run)
	select {
	case <-waiting.seen:
	case <-time.After(testTimeout):
		t.Fatal("the second exporter does not wait")
	}
	f.shows(entriesSQL)
	if got := testutil.ToFloat64(second.metrics.differences); got != 0 {
		t.Errorf("the waiting exporter reports %v differences, want 0", got)
	}

	first.books.Close()
	f.awaitRow(`SELECT height, complete FROM posnet.export`, "10|t")
	f.matchesChain(1)
}

func TestAPrivateChainIsExportedOnlyWithAToken(t *testing.T) {
	pgtest.AlsoInShort(t)
	const secret = "a-token-that-may-only-read-the-chain"
	tokens := &httpapi.Tokens{}
	tokens.Set(tokenfile.Token{Secret: secret, ReadOnly: true})
	f := newFixture(t)
	f.node = newNode(t, httpapi.Options{Tokens: tokens, PrivateChain: true})
	f.urls = []string{f.node.url}
	f.node.trade()

	export := func(ctx context.Context) error {
		log := telemetry.NewLogging(telemetry.LogOptions{Output: t.Output()})
		return Run(ctx, &Config{Dial: f.dialNodes, Target: f.target, Scope: f.scope, CheckEvery: f.checkEvery, Log: log})
	}
	if err := export(t.Context()); !errors.As(err, &stopError{}) {
		t.Fatalf("without a token the exporter ended with %v, want a refusal", err)
	}

	t.Setenv("POSNET_API_TOKEN", secret)
	background(t, export)
	f.awaitRow(`SELECT height, complete FROM posnet.export`, "10|t")
	f.matchesChain(1)
}
