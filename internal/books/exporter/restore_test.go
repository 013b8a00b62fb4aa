package exporter

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/internal/books/database"
)

const dropBooks = `DROP SCHEMA posnet CASCADE`

// newDumpedFixture returns a fixture whose books are complete, and one block behind the chain.
func newDumpedFixture(t *testing.T) *fixture {
	f := newFixture(t)
	f.pageSize = 10
	f.node.trade()
	f.settle()
	f.payNewAccount()
	return f
}

func (f *fixture) dump(args ...string) string {
	f.t.Helper()
	dump := f.db.Client(f.t.Context(), "pg_dump", append(args, "--schema", "posnet")...)
	dump.Stderr = os.Stderr
	out, err := dump.Output()
	must(f.t, err)
	return string(out)
}

// load runs a dump in psql, which carries on after errors, and returns those.
func (f *fixture) load(dump string, args ...string) (problems string) {
	f.t.Helper()
	var stderr strings.Builder
	psql := f.db.Client(f.t.Context(), "psql", append([]string{"--no-psqlrc", "--quiet"}, append(args, "--file", "-")...)...)
	psql.Stdin = strings.NewReader(dump)
	psql.Stderr = &stderr
	if err := psql.Run(); err != nil {
		f.t.Fatalf("psql: %v\n%s", err, &stderr)
	}
	return stderr.String()
}

// isLeftAlone fails unless a new exporter refuses the books for this reason, and the views do not call them complete.
func (f *fixture) isLeftAlone(reason string) {
	f.t.Helper()
	f.exporter = f.restarted()
	books, err := database.Connect(f.t.Context(), f.target)
	must(f.t, err)
	defer books.Close()

	err = (&session{exporter: f.exporter, books: books}).open(f.t.Context())
	if !errors.Is(err, database.ErrIncomplete) || !strings.Contains(err.Error(), reason) || f.isFatal(err) {
		f.t.Fatalf("got %v, want a temporary error with %q", err, reason)
	}
	f.shows(`SELECT FROM posnet.export WHERE complete UNION ALL SELECT FROM posnet.balances WHERE complete`)
}

func TestARunningExporterWaitsForItsBooksAndContinuesAnOlderDump(t *testing.T) {
	t.Parallel()
	f := newDumpedFixture(t)
	dump := f.dump()
	exporter := f.start()
	exporter.exportsAPayment(1)

	f.whileIdle(dropBooks)
	exporter.reports("the books have vanished")
	f.shows(`SELECT FROM pg_namespace WHERE nspname = 'posnet'`)
	if complete := testutil.ToFloat64(exporter.metrics.complete); complete != 0 {
		t.Error("the metric calls books complete that have vanished")
	}

	if problems := f.load(dump); problems != "" {
		t.Errorf("the restore reports:\n%s", problems)
	}
	exporter.logs("the books were restored")
	exporter.exportsAPayment(1)
}

// whileIdle runs SQL that takes no part in a deadlock with a running exporter.
func (f *fixture) whileIdle(sql string) {
	f.t.Helper()
	f.db.Must(f.t, `LOCK posnet.export_state; `+sql)
}

func TestAnExporterThatHasHadBooksOutlastsTheLossOfItsDatabase(t *testing.T) {
	t.Parallel()
	f := newDumpedFixture(t)
	f.connectTo(f.db.URL() + "&dbname=dropped")

	if err := f.runSession(t.Context()); !isPermanent(err) || f.isFatal(err) {
		t.Errorf("got %v, want an error that ends only a new exporter", err)
	}
}

func TestADumpIsKeptOutOfBooksThatWereBegunMeanwhile(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		from, first uint64
		format      []string
	}{
		"from the first block that the node has": {from: 11, first: 11},
		"from a given block, with statements":    {from: 11, first: 11, format: []string{"--inserts"}},
		"from block 1":                           {from: 1, first: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newDumpedFixture(t)
			dump := f.dump(c.format...)
			f.db.Must(t, dropBooks)
			f.payNewAccount()
			if c.first > 1 {
				f.node.Prune(c.first)
			}

			f.scope.From = c.from
			exporter := f.start()
			exporter.exportsAPayment(c.first)

			// The dump also sets the sequence of account numbers back.
			if problems := f.load(dump); !strings.Contains(problems, "already has books") {
				t.Errorf("the restore does not say why it fails:\n%s", problems)
			}
			exporter.exportsAPayment(c.first)
		})
	}
}

func TestTheManualsRestoreReplacesOtherBooks(t *testing.T) {
	t.Parallel()
	f := newDumpedFixture(t)
	dump := f.dump()
	f.db.Must(t, dropBooks)
	f.scope.From = 5
	other := f.start()
	other.exportsAPayment(5)
	other.stop()

	f.load(dump, "--single-transaction", "--set", "ON_ERROR_STOP=1", "--command", "DROP SCHEMA IF EXISTS posnet CASCADE")
	f.stops("begins at block 1")
	f.scope.From = 0
	f.start().exportsAPayment(1)
}

func TestAnExporterWaitsAtEachStageOfARestore(t *testing.T) {
	t.Parallel()
	f := newDumpedFixture(t)
	tables, keys := f.dump("--section", "pre-data"), f.dump("--section", "post-data")
	state := f.dump("--data-only", "--table", "posnet.export_state")
	rows := f.dump("--data-only", "--exclude-table", "posnet.export_state")
	f.db.Must(t, dropBooks)

	f.load(tables)
	f.isLeftAlone("export_state has 0 rows")
	f.load(state) // pg_restore --jobs loads tables in any order
	f.isLeftAlone("the constraint")
	f.load(rows)
	f.isLeftAlone("the constraint")

	if problems := f.load(keys); problems != "" {
		t.Errorf("the restore reports:\n%s", problems)
	}
	f.settle()
	f.matchesChain(1)
}

func TestRowsMayBeRestoredAfterTheKeys(t *testing.T) {
	t.Parallel()
	f := newDumpedFixture(t)
	tables, rows := f.dump("--schema-only"), f.dump("--data-only")
	f.db.Must(t, dropBooks)

	f.load(tables)
	f.isLeftAlone("export_state has 0 rows")
	if problems := f.load(rows); problems != "" {
		t.Errorf("the restore reports:\n%s", problems)
	}
	f.settle()
	f.matchesChain(1)
}

func TestBooksWhoseTablesContradictEachOtherAreNotComplete(t *testing.T) {
	t.Parallel()
	for reason, damage := range map[string]string{
		"entry_rows has no rows":     `TRUNCATE posnet.entry_rows`,
		"account_numbers lacks rows": `DELETE FROM posnet.account_numbers`,
		"asset_numbers lacks rows":   `DELETE FROM posnet.asset_numbers`,
		"before the first block":     `UPDATE posnet.export_state SET from_height = 5`,
		"after the cursor":           `UPDATE posnet.export_state SET height = 2`,
	} {
		t.Run(reason, func(t *testing.T) {
			t.Parallel()
			f := newDumpedFixture(t)
			f.db.Must(t, damage)
			f.isLeftAlone(reason)
		})
	}
}

func TestTheCheckAtTheStartFindsRowsUnderOtherAccounts(t *testing.T) {
	t.Parallel()
	f := newDumpedFixture(t)
	f.db.Must(t, `UPDATE posnet.entry_rows SET account = (
		SELECT account FROM posnet.entry_rows WHERE memo = 'order 3' AND kind = 'received'
	) WHERE memo = 'order 2' AND kind = 'received'`)

	exporter := f.start()
	exporter.logs("the books differ from the chain")
	f.shows(`SELECT differences FROM posnet.export`, "2")
	if got := exporter.metrics.status().Differences; got != 2 {
		t.Errorf("the status has %d differences, want 2", got)
	}
}
