package export

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/internal/books/database"
)

const dropBooks = `DROP SCHEMA posnet CASCADE`

// newDumpedWorld returns a world whose books are complete, and one block behind the chain.
func newDumpedWorld(t *testing.T) *world {
	w := newWorld(t)
	w.pageSize = 10
	w.node.trade()
	w.settle()
	w.payNewAccount()
	return w
}

func (w *world) dump(args ...string) string {
	w.t.Helper()
	dump := w.db.Client(w.t.Context(), "pg_dump", append(args, "--schema", "posnet")...)
	dump.Stderr = os.Stderr
	out, err := dump.Output()
	must(w.t, err)
	return string(out)
}

// load runs a dump in psql, which carries on after errors, and returns those.
func (w *world) load(dump string, args ...string) (problems string) {
	w.t.Helper()
	var stderr strings.Builder
	psql := w.db.Client(w.t.Context(), "psql", append([]string{"--no-psqlrc", "--quiet"}, append(args, "--file", "-")...)...)
	psql.Stdin = strings.NewReader(dump)
	psql.Stderr = &stderr
	if err := psql.Run(); err != nil {
		w.t.Fatalf("psql: %v\n%s", err, &stderr)
	}
	return stderr.String()
}

// isLeftAlone fails unless a new exporter refuses the books for this reason, and the views do not call them complete.
func (w *world) isLeftAlone(reason string) {
	w.t.Helper()
	w.exporter = w.restarted()
	books, err := database.Connect(w.t.Context(), w.target)
	must(w.t, err)
	defer books.Close()

	err = (&session{exporter: w.exporter, books: books}).open(w.t.Context())
	if !errors.Is(err, database.ErrIncomplete) || !strings.Contains(err.Error(), reason) || w.needsPerson(err) {
		w.t.Fatalf("got %v, want a temporary error with %q", err, reason)
	}
	w.shows(`SELECT FROM posnet.export WHERE complete UNION ALL SELECT FROM posnet.balances WHERE complete`)
}

func TestARunningExporterWaitsForItsBooksAndContinuesAnOlderDump(t *testing.T) {
	t.Parallel()
	w := newDumpedWorld(t)
	dump := w.dump()
	exporter := w.start()
	exporter.exportsAPayment(1)

	w.whileIdle(dropBooks)
	exporter.reports("the books have vanished")
	w.shows(`SELECT FROM pg_namespace WHERE nspname = 'posnet'`)
	if complete := testutil.ToFloat64(exporter.metrics.complete); complete != 0 {
		t.Error("the metric calls books complete that have vanished")
	}

	if problems := w.load(dump); problems != "" {
		t.Errorf("the restore reports:\n%s", problems)
	}
	exporter.logs("the books were restored")
	exporter.exportsAPayment(1)
}

// whileIdle runs SQL that takes no part in a deadlock with a running exporter.
func (w *world) whileIdle(sql string) {
	w.t.Helper()
	w.db.Must(w.t, `LOCK posnet.export_state; `+sql)
}

func TestAnExporterThatHasHadBooksOutlastsTheLossOfItsDatabase(t *testing.T) {
	t.Parallel()
	w := newDumpedWorld(t)
	w.connectTo(w.db.URL() + "&dbname=dropped")

	if err := w.runSession(t.Context()); !isPermanent(err) || w.needsPerson(err) {
		t.Errorf("got %v, want an error that ends only a new exporter", err)
	}
}

func TestADumpIsKeptOutOfBooksThatWereBegunMeanwhile(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		from, first uint64
		format      []string
	}{
		"from the first block that the node has": {first: 11},
		"from a given block, with statements":    {from: 11, first: 11, format: []string{"--inserts"}},
		"from block 1":                           {from: 1, first: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newDumpedWorld(t)
			dump := w.dump(c.format...)
			w.db.Must(t, dropBooks)
			w.payNewAccount()
			if c.first > 1 {
				w.node.Prune(c.first)
			}

			w.scope.From = c.from
			exporter := w.start()
			exporter.exportsAPayment(c.first)

			// The dump also sets the sequence of account numbers back.
			if problems := w.load(dump); !strings.Contains(problems, "already has books") {
				t.Errorf("the restore does not say why it fails:\n%s", problems)
			}
			exporter.exportsAPayment(c.first)
		})
	}
}

func TestTheManualsRestoreReplacesOtherBooks(t *testing.T) {
	t.Parallel()
	w := newDumpedWorld(t)
	dump := w.dump()
	w.db.Must(t, dropBooks)
	w.scope.From = 5
	other := w.start()
	other.exportsAPayment(5)
	other.stop()

	w.load(dump, "--single-transaction", "--set", "ON_ERROR_STOP=1", "--command", "DROP SCHEMA IF EXISTS posnet CASCADE")
	w.stops("begins at block 1")
	w.scope.From = 0
	w.start().exportsAPayment(1)
}

func TestAnExporterWaitsAtEachStageOfARestore(t *testing.T) {
	t.Parallel()
	w := newDumpedWorld(t)
	tables, keys := w.dump("--section", "pre-data"), w.dump("--section", "post-data")
	state := w.dump("--data-only", "--table", "posnet.export_state")
	rows := w.dump("--data-only", "--exclude-table", "posnet.export_state")
	w.db.Must(t, dropBooks)

	w.load(tables)
	w.isLeftAlone("export_state has 0 rows")
	w.load(state) // pg_restore --jobs loads tables in any order
	w.isLeftAlone("the constraint")
	w.load(rows)
	w.isLeftAlone("the constraint")

	if problems := w.load(keys); problems != "" {
		t.Errorf("the restore reports:\n%s", problems)
	}
	w.settle()
	w.matchesChain(1)
}

func TestRowsMayBeRestoredAfterTheKeys(t *testing.T) {
	t.Parallel()
	w := newDumpedWorld(t)
	tables, rows := w.dump("--schema-only"), w.dump("--data-only")
	w.db.Must(t, dropBooks)

	w.load(tables)
	w.isLeftAlone("export_state has 0 rows")
	if problems := w.load(rows); problems != "" {
		t.Errorf("the restore reports:\n%s", problems)
	}
	w.settle()
	w.matchesChain(1)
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
			w := newDumpedWorld(t)
			w.db.Must(t, damage)
			w.isLeftAlone(reason)
		})
	}
}

func TestTheCheckAtTheStartFindsRowsUnderOtherAccounts(t *testing.T) {
	t.Parallel()
	w := newDumpedWorld(t)
	w.db.Must(t, `UPDATE posnet.entry_rows SET account = (
		SELECT account FROM posnet.entry_rows WHERE memo = 'order 3' AND kind = 'received'
	) WHERE memo = 'order 2' AND kind = 'received'`)

	exporter := w.start()
	exporter.logs("the books differ from the chain")
	w.shows(`SELECT differences FROM posnet.export`, "2")
	if got := exporter.metrics.status().Differences; got != 2 {
		t.Errorf("the status has %d differences, want 2", got)
	}
}
