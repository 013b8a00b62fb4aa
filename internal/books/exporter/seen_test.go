package exporter

import (
	"fmt"
	"os"
	"testing"

	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/node/httpapi/api"
)

// shopBalanceAt is SQL for the balance of the account that stories pay.
func shopBalanceAt(at string) string {
	return fmt.Sprintf(`SELECT posnet.balance_at('%s', 'POS', %s)`, addressOf(1), at)
}

func TestBooksCloseAPeriodOnlyOnceTheirNodeWasCurrentAfterIt(t *testing.T) {
	pgtest.AlsoInShort(t)
	t.Parallel()
	f := newShopFixture(t)
	f.moveTo("a b")
	f.node.isHalted = true
	f.settle()
	f.hireAccountant()

	shop := addressOf(1).String()
	january := func() string {
		return f.asAccountant(queriesOf(t, "export.md", "A month's statement")[0], "account="+shop, "asset=POS", "month=2026-01-01")
	}
	atDate := func() string {
		return f.asAccountant(queriesOf(t, "export.md", "Balances at a date")[0], "date=2026-02-01")
	}

	f.shows(`SELECT complete, seen_until = exported_until, current_at FROM posnet.export`, "t|t|NULL")
	f.shows(shopBalanceAt(`'2026-01-01 00:00:02+00'`), "1.000000")
	f.shows(shopBalanceAt(`'2026-01-01 00:00:02.001+00'`), "NULL")
	f.shows(shopBalanceAt(`now()`), "NULL")
	equalLines(t, january())
	equalLines(t, atDate())

	// The chain is quiet, so only the moment is new.
	f.node.isHalted = false
	f.settle()
	f.shows(`SELECT exported_until - opening_time, seen_until <= now() - interval '65 seconds' FROM posnet.export`, "00:00:02|t")
	f.shows(shopBalanceAt(`now() - interval '10 minutes'`), "2.000000")
	f.shows(shopBalanceAt(`(SELECT seen_until + interval '1 millisecond' FROM posnet.export)`), "NULL")
	f.shows(shopBalanceAt(`now() + interval '1 day'`), "NULL")
	equalLines(t, f.asAccountant(shopBalanceAt(`now()`)), "2.000000")
	equalLines(t, atDate(), shop+"|POS|2.000000")
	if january() == "" {
		t.Error("a quiet chain has no statement of its month")
	}

	// The exporter has been stopped for a minute.
	f.db.Must(t, `UPDATE posnet.export_state SET current_at = current_at - interval '1 minute'`)
	f.shows(shopBalanceAt(`now()`), "NULL")
	f.shows(shopBalanceAt(`'2026-02-01'`), "2.000000")
}

func TestAMomentVouchesOnlyForEntriesThatWereStoredAfterIt(t *testing.T) {
	t.Parallel()
	f := newShopFixture(t)
	f.moveTo("a b")
	f.node.editEntries = func(page *api.EntryPage) { // as another node behind the same address, which is late
		page.Entries, page.Height, page.More, page.Next = nil, 0, false, api.CursorAt(f.scope.Genesis, 1)
	}

	s := f.session()
	if err := s.step(f.patient()); err == nil {
		t.Error("the step has succeeded without the entries")
	}
	f.shows(`SELECT seen_until = exported_until, current_at FROM posnet.export`, "t|NULL")
}

func TestALossWithdrawsWhatTheBooksHaveSeen(t *testing.T) {
	t.Parallel()
	f := newShopFixture(t)
	f.moveTo("a b c")
	f.settle()

	f.moveTo("a LOSS - - - d")
	f.node.isHalted = true
	f.settle()
	f.shows(`SELECT height, seen_until = exported_until, current_at FROM posnet.export`, "5|t|NULL")
}

func TestStoredBooksGainTheMomentAndKeepTheirReaders(t *testing.T) {
	pgtest.AlsoInShort(t)
	t.Parallel()
	dump, err := os.ReadFile("testdata/after-loss-0.10.0.sql")
	must(t, err)
	f := newShopFixture(t)
	f.load(string(dump), "--set", "ON_ERROR_STOP=1")
	f.hireAccountant()
	f.db.Must(t, `CREATE VIEW public.own AS SELECT height, posnet.balance_at('', 'POS', now()) FROM posnet.export`)
	before := f.db.Must(t, `SELECT layout, exported_until FROM posnet.export`)

	f.moveTo("a LOSS - - - b")
	f.session().books.Close()
	f.shows(shopBalanceAt(`'2026-02-01'`), "NULL")

	f.settle()
	equalLines(t, f.asAccountant(shopBalanceAt(`'2026-02-01'`)), "2.000000")
	f.shows(`SELECT layout, exported_until FROM posnet.export`, before...)
	f.shows(`SELECT height FROM public.own`, "5")
}

func TestADroppedGuardIsAddedAgainBesideTheNewerViews(t *testing.T) {
	t.Parallel()
	f := newShopFixture(t)
	f.settle()
	f.db.Must(t, `DROP TRIGGER refuse_restore ON posnet.entry_rows`)

	if books := f.session().books; !books.IsGuardedAgainstRestores() || !books.GuardsPeriods() {
		t.Error("the books lack an addition")
	}
}
