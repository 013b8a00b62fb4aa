package database

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

var scope = Scope{Genesis: chain.Hash{1}, From: 1}

var must = require.NoError

// connect opens the books without the lock, and creates them if they are missing.
func connect(t *testing.T, db *pgtest.Database) *Books {
	t.Helper()
	target, err := NewTarget(db.URL(), "posnet")
	must(t, err)
	books, err := Connect(t.Context(), target)
	must(t, err)
	t.Cleanup(books.Close)

	err = books.Load(t.Context(), scope)
	if errors.Is(err, ErrNoBooks) {
		err = books.Create(t.Context(), scope, api.TimeOfMillis(0))
	}
	must(t, err)
	return books
}

func shows(t *testing.T, db *pgtest.Database, sql string, want ...string) {
	t.Helper()
	if got := db.Must(t, sql); !slices.Equal(got, want) {
		t.Errorf("%s returns %q, want %q", sql, got, want)
	}
}

// firstBlock is a page with entries of these ids.
func firstBlock(ids ...string) *api.EntryPage {
	page := &api.EntryPage{Height: 1, Next: api.CursorAt(scope.Genesis, 2), BlockHash: chain.Hash{2}}
	for _, id := range ids {
		page.Entries = append(page.Entries, api.Entry{
			ID: id, Height: 1, Account: chain.Address{3}, Asset: api.AssetPOS, Amount: 1, Kind: api.EntryForged,
		})
	}
	return page
}

func TestAPasswordNeverBecomesTheNameOfAHostOrDatabase(t *testing.T) {
	t.Parallel()
	for connection, isValid := range map[string]bool{
		"postgres://me:a@hunter2@db/books":                          false,
		"postgres://me:a@b,hunter2@db/books":                        false,
		"postgres://me:a@b/hunter2@db/books":                        false,
		"postgres://me:12/hunter2@db/books":                         false,
		"postgres://me:/hunter2@db/books":                           false,
		"postgres://me:a@b?hunter2@db/books?sslmode=disable":        false,
		"postgresql+psycopg://me:hunter2@db/books?sslmode=disable":  false,
		`"postgres://me:hunter2@db/books?sslmode=disable"`:          false,
		"postgres://me%40shop:a%40%2Fhunter2@db,db2/books%40shop":   true,
		"postgres://db/books?user=me@shop&password=a@/hunter2":      true,
		"host=/run/postgresql@15 dbname=b@c password='a@b/hunter2'": true,
	} {
		_, err := NewTarget(connection, "posnet")
		if (err == nil) != isValid || err != nil && strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got %v, want valid = %v and no password", connection, err, isValid)
		}
	}
}

func TestRowsAndCursorChangeTogetherOrNotAtAll(t *testing.T) {
	pgtest.AlsoInShort(t)
	t.Parallel()
	db := pgtest.NewDatabase(t)

	if err := connect(t, db).Append(t.Context(), firstBlock("1-0-0-01000000", "bad"), time.Time{}); err == nil {
		t.Fatal("an entry with an invalid id was stored")
	}
	shows(t, db, `SELECT cursor, (SELECT count(*) FROM posnet.entries) FROM posnet.export`, "1.0.01000000|0")

	must(t, connect(t, db).Append(t.Context(), firstBlock("1-0-0-01000000"), time.Time{}))
	shows(t, db, `SELECT cursor, (SELECT count(*) FROM posnet.entries) FROM posnet.export`, "2.0.01000000|1")
}

func TestAWriterWithAnOldCursorChangesNothing(t *testing.T) {
	t.Parallel()
	db := pgtest.NewDatabase(t)
	first, second := connect(t, db), connect(t, db)

	must(t, first.Append(t.Context(), firstBlock("1-0-0-01000000"), time.Time{}))
	if err := second.Append(t.Context(), firstBlock("1-0-1-01000000"), time.Time{}); !errors.Is(err, errChanged) {
		t.Errorf("a second page at the same cursor: got %v, want errMoved", err)
	}

	third := connect(t, db)
	opening := func(account byte) *Comparison {
		return &Comparison{Time: time.Now(), Openings: map[Key]int64{{chain.Address{account}, api.AssetPOS}: 1}}
	}
	must(t, first.Record(t.Context(), opening(4)))
	if err := third.Record(t.Context(), opening(5)); !errors.Is(err, errChanged) {
		t.Errorf("a second page of openings at the same cursor: got %v, want errMoved", err)
	}
	shows(t, db, `SELECT kind FROM posnet.entries ORDER BY height`, "opening", "forged")
}

func TestMigrationsApplyTogetherOrNotAtAll(t *testing.T) {
	t.Parallel()
	db := pgtest.NewDatabase(t)
	books := connect(t, db)
	const state = `SELECT layout, to_regclass('posnet.second') IS NOT NULL FROM posnet.export`
	next := append(slices.Clone(layouts[:1]), `CREATE TABLE second ()`)

	if err := books.load(t.Context(), scope, append(next, `SELECT 1 / 0`)); err == nil {
		t.Fatal("a failing migration succeeded")
	}
	if err := books.load(t.Context(), Scope{Genesis: chain.Hash{9}}, next); !errors.Is(err, ErrRefused) {
		t.Fatalf("the schema of another chain: got %v, want ErrRefused", err)
	}
	shows(t, db, state, "1|f")

	must(t, books.load(t.Context(), scope, next))
	shows(t, db, state, "2|t")
	if err := books.load(t.Context(), scope, layouts[:1]); !errors.Is(err, ErrRefused) {
		t.Errorf("a newer layout: got %v, want ErrRefused", err)
	}
}

func TestOnlyTheSameScopeIsAccepted(t *testing.T) {
	t.Parallel()
	a, b := chain.Address{1}, chain.Address{2}
	stored := Scope{Genesis: chain.Hash{1}, Accounts: []chain.Address{a, b}, From: 7}

	for _, c := range []struct {
		want Scope
		says string // "": it is accepted
	}{
		{stored, ""},
		{Scope{Genesis: stored.Genesis, Accounts: []chain.Address{b, a, b}}, ""},
		{Scope{Genesis: chain.Hash{2}, Accounts: stored.Accounts}, "another chain"},
		{Scope{Genesis: stored.Genesis, Accounts: []chain.Address{a}}, "other accounts"},
		{Scope{Genesis: stored.Genesis}, "other accounts"},
		{Scope{Genesis: stored.Genesis, Accounts: stored.Accounts, From: 8}, "begins at block 7"},
	} {
		err := stored.check(c.want)
		if (err == nil) != (c.says == "") || err != nil && !strings.Contains(err.Error(), c.says) {
			t.Errorf("%+v: got %v, want %q", c.want, err, c.says)
		}
	}
}

func TestAMemoIsTextOnlyIfPostgreSQLAcceptsIt(t *testing.T) {
	t.Parallel()
	for memo, want := range map[string]bool{"": true, "zaplaceno ✓": true, "a\x00": false, "a\xff": false, "\xed\xa0\x80": false} {
		if got := isText([]byte(memo)); got != want {
			t.Errorf("%q: got %v, want %v", memo, got, want)
		}
	}
}
