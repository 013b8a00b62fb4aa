package export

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
			w := newWorld(t)
			pooled := w.db.Pooled(t, settings...)
			w.connectTo(pooled.URL() + "&keepalives=1&gssencmode=disable")
			w.pageSize = 10
			w.node.Trade()
			w.scope.From = 4

			s := w.session()
			for s.checkIsDue() {
				must(t, s.step(t.Context()))
			}
			s.books.Close()
			w.hasAllBalances()

			w.db = pooled
			w.shows(`
				SELECT name FROM pg_settings WHERE source = 'session' AND name NOT IN ('application_name', 'client_encoding')
				UNION ALL SELECT statement FROM pg_prepared_statements
				UNION ALL SELECT mode FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()
				UNION ALL SELECT relname FROM pg_class WHERE relpersistence = 't'`)
		})
	}
}

func TestOfTwoExportersBehindAPoolerOneWaitsAndTakesOver(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.connectTo(w.db.Pooled(t, transactionMode, "server_round_robin = 1").URL())
	w.node.trade()
	w.scope.From = 3

	active, waiting := w.start(), w.start()
	const waits = "waiting for another exporter"
	active.until("one waits", func() bool { return strings.Contains(active.said()+waiting.said(), waits) })
	if strings.Contains(active.said(), waits) {
		active, waiting = waiting, active
	}
	waiting.exportsAPayment(3) // it reports the progress of the other one

	active.stop()
	waiting.exportsAPayment(3)
}

// Release 0.4.0 holds the lock as a direct connection does.
func TestAnExporterBehindAPoolerWaitsForADirectOne(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	direct, err := database.Connect(t.Context(), w.target)
	must(t, err)
	defer direct.Close()
	locked, err := direct.TryLock(t.Context())
	if !locked {
		t.Fatalf("the direct exporter has no lock: %v", err)
	}

	w.connectTo(w.db.Pooled(t, transactionMode).URL())
	pooled := w.start()
	pooled.logs("waiting for another exporter")
	w.shows(`SELECT to_regclass('posnet.export')`, "NULL")
	if problem := pooled.metrics.status().Problem; problem != "" {
		t.Errorf("the waiting exporter reports %q, want no problem", problem)
	}

	direct.Close()
	pooled.exportsAPayment(1)
}
