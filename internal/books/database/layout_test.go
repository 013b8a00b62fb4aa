package database

import (
	"os"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// storedExport returns a database with the books that release 0.4.0 has written.
func storedExport(t *testing.T) *pgtest.Database {
	t.Helper()
	dump, err := os.ReadFile("testdata/layout-1.sql")
	must(t, err)
	db := pgtest.NewDatabase(t)
	db.Must(t, string(dump))
	return db
}

// continueStoredExport adds an entry to the books of [storedExport], and checks their views.
func continueStoredExport(t *testing.T, db *pgtest.Database, url string) *Books {
	t.Helper()
	var genesis chain.Hash
	var account chain.Address
	must(t, genesis.UnmarshalText([]byte("53725235161565085ffa9d2b95850aca8025993fec3473d2eec84d4ebec5031c")))
	must(t, account.UnmarshalText([]byte("pos1kzmlfsn925p3dsy7xqjh48eslvdrmcs2k4etvm2hfjw8th35jptskraxl9")))

	target, err := NewTarget(url, "posnet")
	must(t, err)
	books, err := Connect(t.Context(), target)
	must(t, err)
	t.Cleanup(books.Close)
	must(t, books.Load(t.Context(), Scope{Genesis: genesis, Accounts: []chain.Address{account}, From: 60}))

	entry := api.Entry{
		ID: "83-0-1-53725235", Height: 83, Kind: api.EntryReceived,
		Account: account, Counterparty: &chain.Address{3}, Asset: api.AssetPOS, Amount: 500_000,
	}
	page := &api.EntryPage{Entries: []api.Entry{entry}, Height: 83, Next: api.CursorAt(genesis, 84), BlockHash: chain.Hash{2}}
	must(t, books.Append(t.Context(), page, time.Time{}))

	shows(t, db, `SELECT height, kind, amount, memo FROM posnet.entries ORDER BY height, index, line`,
		"59|opening|86.004542|NULL", "60|sent|-1.000000|later2", "60|fee|-0.001000|later2", "83|received|0.500000|NULL")
	shows(t, db, `SELECT amount, complete FROM posnet.balances`, "85.503542|t")
	return books
}

func TestAStoredExportOfLayout1IsContinued(t *testing.T) {
	pgtest.AlsoInShort(t)
	t.Parallel()
	for release, itsAdditions := range map[string]string{"0.4.0": "", "0.5.0": additions} {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			db := storedExport(t)
			db.Must(t, `BEGIN; SET LOCAL search_path = posnet;`+itsAdditions+`COMMIT`)
			checkMigration(t, db)
		})
	}
}

func checkMigration(t *testing.T, db *pgtest.Database) {
	t.Helper()
	books := continueStoredExport(t, db, db.URL())
	if !books.IsGuardedAgainstRestores() || !books.KeepsLostEntries() || !books.GuardsPeriods() {
		t.Error("the owner of the tables did not make all additions")
	}
	shows(t, db, `SELECT layout, (SELECT count(*) FROM posnet.lost_entries) FROM posnet.export`, "1|0")

	// A change of a released layout would reach only new exports.
	const columns = `
		SELECT table_name, column_name, data_type, is_nullable FROM information_schema.columns
		WHERE table_schema = 'posnet' ORDER BY table_name, ordinal_position`
	created := pgtest.NewDatabase(t)
	connect(t, created)
	shows(t, db, columns, created.Must(t, columns)...)
}

func TestARoleThatOwnsNoTableContinuesAStoredExport(t *testing.T) {
	t.Parallel()
	db := storedExport(t)
	_, _ = db.Query(t.Context(), `CREATE ROLE writer LOGIN`) // an earlier run of this test may have created it
	db.Must(t, `GRANT USAGE ON SCHEMA posnet TO writer; GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA posnet TO writer`)

	books := continueStoredExport(t, db, db.URL()+"&user=writer")
	if books.IsGuardedAgainstRestores() || books.GuardsPeriods() {
		t.Error("the books count as guarded, although the role may not add the guards")
	}
	must(t, books.MarkCurrent(t.Context(), time.Now(), time.Now()))
}

func TestTheAdditionsDoNotQueueReadersBehindALongReport(t *testing.T) {
	t.Parallel()
	db := storedExport(t)
	db.Must(t, `BEGIN; SET LOCAL search_path = posnet;`+additions+lossAdditions+`COMMIT`)
	report, err := pgx.Connect(t.Context(), db.URL())
	must(t, err)
	defer report.Close(t.Context())
	_, err = report.Exec(t.Context(), `BEGIN; SELECT FROM posnet.export`)
	must(t, err)

	// Without a limit of their own, the additions would end with the other error of statement_timeout.
	adding, err := pgx.Connect(t.Context(), db.URL())
	must(t, err)
	defer adding.Close(t.Context())
	_, err = adding.Exec(t.Context(), `BEGIN; SET LOCAL search_path = posnet; SET LOCAL statement_timeout = '1min';`+seenAdditions)
	const lockNotAvailable = "55P03"
	if sqlState(err) != lockNotAvailable {
		t.Fatalf("got %v, want the state %s", err, lockNotAvailable)
	}

	_, err = report.Exec(t.Context(), `COMMIT`)
	must(t, err)
	if !continueStoredExport(t, db, db.URL()).GuardsPeriods() {
		t.Error("the next attempt did not make the additions")
	}
}
