package exporter

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/books/database"
)

const (
	transactionMode = "pool_mode = transaction"
	// newServerConnections gives each transaction another connection to the server.
	newServerConnections = "server_lifetime = 0"
)

func TestAnExportLeavesNothingOnTheConnectionsOfAPooler(t *testing.T) {
	t.Parallel()
	for name, settings := range map[string][]string{
		"session mode without a reset":      {"pool_mode = session", "server_reset_query =", "default_pool_size = 1"},
		"transaction mode":                  {transactionMode, "default_pool_size = 1"},
		"a connection for each transaction": {transactionMode, newServerConnections},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			pooled := f.db.Pooled(t, settings...)
			f.connectTo(pooled.URL() + "&keepalives=1&gssencmode=disable")
			f.pageSize = 10
			f.node.Trade()
			f.scope.From = 4

			s := f.session()
			for s.checkIsDue() {
				must(t, s.step(t.Context()))
			}
			s.books.Close()
			f.hasAllBalances()

			f.db = pooled
			f.shows(`
				SELECT name FROM pg_settings WHERE source = 'session' AND name NOT IN ('application_name', 'client_encoding')
				UNION ALL SELECT statement FROM pg_prepared_statements
				UNION ALL SELECT mode FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()
				UNION ALL SELECT relname FROM pg_class WHERE relpersistence = 't'`)
		})
	}
}

func TestOfTwoExportersBehindAPoolerOneWaitsAndTakesOver(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.connectTo(f.db.Pooled(t, transactionMode, "server_round_robin = 1").URL())
	f.node.trade()
	f.scope.From = 3

	active, waiting := f.start(), f.start()
	const waits = "waiting for another exporter"
	active.until("one waits", func() bool { return strings.Contains(active.logged()+waiting.logged(), waits) })
	if strings.Contains(active.logged(), waits) {
		active, waiting = waiting, active
	}
	waiting.exportsAPayment(3) // it reports the progress of the other one

	active.stop()
	waiting.exportsAPayment(3)
}

func TestAnExporterBehindAPoolerWaitsForADirectOne(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	direct, err := database.Connect(t.Context(), f.target)
	must(t, err)
	defer direct.Close()
	locked, err := direct.TryLock(t.Context())
	if !locked {
		t.Fatalf("the direct exporter has no lock: %v", err)
	}

	f.connectTo(f.db.Pooled(t, transactionMode).URL())
	pooled := f.start()
	pooled.logs("waiting for another exporter")
	f.shows(`SELECT to_regclass('posnet.export')`, "NULL")
	if problem := pooled.metrics.status().Problem; problem != "" {
		t.Errorf("the waiting exporter reports %q, want no problem", problem)
	}

	direct.Close()
	pooled.exportsAPayment(1)
}
