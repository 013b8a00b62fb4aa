package desk_test

import (
	"encoding/csv"
	"errors"
	"fmt"
	"html"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/statement"
)

var markup = regexp.MustCompile(`(<[^>]*>|\s)+`)

// reads fails the test unless the text of a page has some words. Those that begin with ! must be missing.
func (o *office) reads(path string, all ...string) {
	o.t.Helper()
	text := html.UnescapeString(markup.ReplaceAllString(o.page("GET", path), " "))
	for _, words := range all {
		if words, isUnwanted := strings.CutPrefix(words, "!"); strings.Contains(text, words) == isUnwanted {
			o.t.Errorf("%s: want %q to be shown: %t; the page says: %.1500s", path, words, !isUnwanted, text)
		}
	}
}

// table returns the lines of a download by their headings.
func (o *office) table(path string) (lines []map[string]string) {
	o.t.Helper()
	cells, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(o.page("GET", path), "\ufeff"))).ReadAll()
	o.must(err)
	for _, row := range cells[1:] {
		line := map[string]string{}
		for i, heading := range cells[0] {
			line[heading] = row[i]
		}
		lines = append(lines, line)
	}
	return lines
}

// hasHistory compares the download of a search with how many rows each name has with each result, such as "may Paid 3".
func (o *office) hasHistory(search string, want ...string) {
	o.t.Helper()
	rows := map[string]int{}
	for _, line := range o.table("/history.csv?" + search) {
		rows[line["payment"]+" "+line["result"]]++
	}
	var got []string
	for result, count := range rows {
		got = append(got, fmt.Sprint(result, " ", count))
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		o.t.Errorf("the history of %q has\n%q, want\n%q", search, got, want)
	}
}

// retireAll leaves only records, and starts a desk that knows nothing else.
func (o *office) retireAll() {
	o.t.Helper()
	o.SetRecent(0)
	o.settle()
	o.settle()
	o.restart()
}

// payFirstDeal makes only the first hundred rows of a run final.
func (o *office) payFirstDeal(e *desk.Entry) {
	o.solo.Commit(o.signed(e.Opened.Request(), o.Alice, o.Bob).Files()[0].Signed())
}

// run has a memo of its own in each row.
func (o *office) run(name string, rows int, replace ...string) *desk.Entry {
	o.t.Helper()
	p := o.payroll(name, rows)
	p.CSV = []byte(strings.NewReplacer(append(replace, "row ", name+" ")...).Replace(string(p.CSV)))
	return o.entry(o.ProposeRun(o.ctx, p))
}

// paidRowsEqualTheStatements compares the two downloads, without the payments of the market's history.
func (o *office) paidRowsEqualTheStatements() {
	o.t.Helper()
	var paid, sent []string
	for _, l := range o.table("/history.csv") {
		if l["result"] == "Paid" {
			paid = append(paid, fmt.Sprint([]string{
				l["time (UTC)"], l["payment"], "-" + l["amount"], l["payee"], l["memo"], l["approved by"], l["transaction"],
			}))
		}
	}

	last := time.UnixMilli(int64(o.solo.View().Time)).UTC()
	for month := statement.MonthOf(time.UnixMilli(httpapitest.Time).UTC()); !month.Since.After(last); month = statement.MonthOf(month.Until) {
		query := url.Values{
			"account": {o.Acme.Address.String()}, "asset": {httpapitest.Euro}, "month": {month.Since.Format(statement.MonthLayout)},
		}
		for _, l := range o.table("/statement.csv?" + query.Encode()) {
			var height int
			if fmt.Sscan(l["height"], &height); height >= firstLostHeight && l["kind"] == "sent" {
				sent = append(sent, fmt.Sprint([]string{
					l["time (UTC)"], l["payment"], l["amount"], l["name"], l["memo"], l["approved by"], l["transaction"],
				}))
			}
		}
	}

	slices.Sort(paid)
	slices.Sort(sent)
	if len(paid) == 0 || !slices.Equal(paid, sent) {
		o.t.Errorf("the history has %d paid rows, and the statements %d:\n%.600s\n%.600s",
			len(paid), len(sent), fmt.Sprint(paid), fmt.Sprint(sent))
	}
}

func TestAfterAMonthOfOrdinaryMistakesThePaidRowsEqualTheStatement(t *testing.T) {
	t.Parallel()
	o := newOffice(t)

	early := o.propose("goods")
	o.entry(o.RejectFor(as(t, "boss"), early.ID, "not delivered"))
	goods := o.pay(o.propose("goods"))
	err := failure(o.ProposePayment(o.ctx, o.invoice("goods", "2")))
	if o.refused(err, desk.CodeInvalid, "“goods” of 2026-01-01 has paid 1.00 "+httpapitest.Euro); desk.ErrorOf(err).Link != goods.Link {
		t.Errorf("the refusal links to %q", desk.ErrorOf(err).Link)
	}

	wrong := o.run("may", 102, "0.01,row 102", "9.00,may 102")
	o.entry(o.Reject(o.ctx, wrong.ID))
	corrected := o.pay(o.run("may", 102))
	if again := o.run("may", 102); again.ID != corrected.ID {
		t.Error("uploading a paid file again has stored another request")
	}
	o.entry(o.Reject(o.ctx, o.entry(o.ProposePayment(o.ctx, o.invoice("More goods", "1"))).ID))

	stopped := o.run("june", 103)
	o.payFirstDeal(stopped)
	o.pay(o.entry(o.ProposeCancellation(o.ctx, stopped.ID)))
	o.pay(o.entry(o.ProposeRest(o.ctx, stopped.ID, []int{102}, "", false)))

	late := o.run("july", 102)
	o.payFirstDeal(late)
	forgotten := o.propose("rent")
	o.expire(forgotten)
	rest := o.pay(o.entry(o.ProposeRest(o.ctx, late.ID, nil, "", false)))
	o.pay(o.propose("rent"))

	for range 2 {
		o.hasPaid(100 + 102 + 102 + 102 + 100)
		o.paidRowsEqualTheStatements()
		o.hasHistory("",
			"goods Rejected 1", "goods Paid 1", "More goods Rejected 1", "may Rejected 102", "may Paid 102", "rent Expired 1", "rent Paid 1",
			"june Paid 100", "june Cancelled 3", "Cancel june Done 1", "june-rest Paid 2", "july Paid 102", "july Expired 2", "july Skipped 100")

		o.reads(early.Link, "Rejected", "by boss", "not delivered", "Superseded by goods (paid)", "!Paid")
		o.reads(wrong.Link, "Rejected", "Superseded by may (paid)", "!Not paid", "!new name", "!1, paid")
		o.reads(stopped.Link, "Cancelled", "Superseded by june-rest (paid)", "100 paid", "!Enter the unpaid rows")
		o.reads(stopped.Link, "left out 1 unpaid row")
		o.reads(late.Link, "Expired", "Superseded by july (paid)", "100 paid", "!left out")
		o.reads(rest.Link, "An earlier version, july , had paid 100 rows")
		if e := o.is(forgotten, request.Expired); e.SupersededBy.IsZero() || e.PaidRows > 0 {
			t.Errorf("got %+v", e.Item)
		}
		o.retireAll()
	}
}

func TestTheHistoryIsSearchedByNamePayeeAndPeriod(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.pay(o.propose("Mill-17"))
	o.pay(o.run("may", 2, "The worker,0.01,row 2", "Total,0.01,=1+1"))
	first := time.UnixMilli(int64(o.solo.View().Time)).UTC()
	o.solo.Pace = uint64((2 * day).Milliseconds())
	o.pay(o.propose("mill-18"))
	date := first.Format(time.DateOnly)

	o.hasHistory("name=MILL", "Mill-17 Paid 1", "mill-18 Paid 1")
	o.hasHistory("payee=tot", "may Paid 1")
	o.hasHistory("payee="+o.Bank.Address.String(), "may Paid 1")
	o.hasHistory("from="+date+"&to="+date, "Mill-17 Paid 1", "may Paid 2")
	o.hasHistory("name=mill&from="+first.AddDate(0, 0, 1).Format(time.DateOnly), "mill-18 Paid 1")
	o.reads("/history?name=17", date+" Mill-17 Payment to The worker 1.00", "!mill-18", "!Older")
	if memo := o.table("/history.csv?payee=Total")[0]["memo"]; memo != "'=1+1" {
		t.Errorf("a spreadsheet would run the memo %q", memo)
	}

	o.copyRecord(o.propose("Mill-17"), 50)
	o.reads("/history", "Older", "!Newer")
	o.reads("/history?page=2", "Newer", "!Older")
}

func TestARecordKeepsTheApproversOfTheChainAndTheNamesOfItsTime(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.names = fmt.Sprintf("The worker,%s\nAlice,%s\nBob,%s\nCarol,%s\n", o.Worker.Address, o.Alice.Address, o.Bob.Address, o.Carol.Address)
	e := o.propose("invoice")
	o.approve(e, o.Alice)
	o.reads(e.Link, "Approved by Alice 20")

	o.solo.Commit(o.signed(e.Opened.Request(), o.Alice, o.Carol).Files()[0].Signed()) // at a terminal
	paid := "Paid " + time.UnixMilli(int64(o.solo.View().Time)).UTC().Format("2006-01-02 15:04")
	o.reads(e.Link, "Approved by Alice 20", "Approved by Carol", paid, "!Valid until")

	o.retireAll()
	o.names = fmt.Sprintf("The worker,%s\n", o.Stranger.Address)
	o.reads(e.Link, "The worker", "Approved by Alice 20", "Approved by Carol", paid, "by clerk", "!address book")
	o.paidRowsEqualTheStatements()

	o.reads(o.propose("next").Link, "the address of “The worker” has changed: it was "+o.Worker.Address.String()+" in “invoice”")
	o.pay(o.propose("next"))
	o.reads(o.propose("third").Link, "!has changed")
}

func TestARecordOutlastsTheBlocksThatTheNodesPrune(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	paid, cancelled, unseen := o.pay(o.propose("paid")), o.propose("cancelled"), o.propose("unseen")
	o.pay(o.entry(o.ProposeCancellation(o.ctx, cancelled.ID)))
	o.retireAll()

	o.solo.Commit(o.signed(unseen.Opened.Request(), o.Alice, o.Bob).Files()[0].Signed())
	o.solo.Forge()
	o.solo.Forge()
	o.solo.Prune(o.solo.Tip())
	o.is(cancelled, request.Cancelled)
	o.settle()
	o.hasHistory("", "paid Paid 1", "cancelled Cancelled 1", "Cancel cancelled Done 1", "unseen Paid 1")
	o.reads(paid.Link, "Paid 2026-01-01", "!may be missing")
	o.reads(unseen.Link, "some approvers may be missing")
}

func TestApproversAreWarnedOfAPaymentThatEqualsAWaitingOne(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	enter := func(name, amount, memo string) *desk.Entry {
		p := o.invoice(name, amount)
		p.Memo = memo
		return o.entry(o.ProposePayment(o.ctx, p))
	}
	first, second := enter("mill-17", "0.01", "Row 2"), enter("mill-17b", "0.01", "row2")
	o.reads(first.Link, "may be a duplicate", "“mill-17b”, which is still open")
	o.reads(enter("other amount", "0.02", "Row 2").Link, "!duplicate")
	o.reads(enter("other memo", "0.01", "Row 20").Link, "!duplicate")
	o.entry(o.Reject(o.ctx, second.ID))
	o.reads(first.Link, "!duplicate")
}

func TestApproversAreWarnedOfARowThatTheDeskHasPaidBeforeVersion4(t *testing.T) {
	t.Parallel()
	o := newOfficeOfVersion3(t)
	o.pay(o.entry(o.Submit(o.ctx, o.nameless("april", o.cents("row 1", "row 3")).Marshal())))
	o.payFirstDeal(o.entry(o.Submit(o.ctx, o.nameless("mill-17", o.cents("Row 2")).Marshal())))
	o.solo.UpgradeToVersion4()
	o.pass(101 * day) // until then, the search refuses those rows

	run := o.entry(o.ProposeRun(o.ctx, o.payroll("may", 4)))
	for range 2 { // before and after the record is written
		o.reads(run.Link, "row 2 may be a duplicate: the same payee, amount and memo were paid in “mill-17”")
		o.retireAll()
	}
	o.reads("/api"+run.Link, "may be a duplicate", "rows 1, 3 may be duplicates")
}

func TestUnpaidRowsOfANamelessRunAreOfferedOnlyWhenNoCopyCanPayThem(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	var memos []string
	for row := range 202 {
		memos = append(memos, fmt.Sprint("may ", row+1))
	}
	deals := slices.Collect(slices.Chunk(o.cents(memos...), chain.MaxParts))
	e := o.entry(o.Submit(o.ctx, o.nameless("may", deals...).Marshal()))
	o.payFirstDeal(e)
	isRefused := func() {
		t.Helper()
		o.refused(failure(o.ProposeRest(o.ctx, e.ID, nil, "", false)), desk.CodeInvalid, "whose cancellation is final")
	}
	isRefused()

	cancellation := o.signed(o.entry(o.ProposeCancellation(o.ctx, e.ID)).Opened.Request(), o.Alice, o.Bob).Files()
	isRefused()
	o.solo.Commit(cancellation[len(cancellation)-2].Signed())
	o.is(e, request.Cancelled)
	isRefused() // a copy can still pay the third deal
	o.reads(e.Link, "!Enter the unpaid rows")

	o.solo.Commit(cancellation[len(cancellation)-1].Signed())
	o.reads(e.Link, "Enter the unpaid rows", "may-rest")
	o.refused(failure(o.ProposeRest(o.ctx, e.ID, []int{100}, "", false)), desk.CodeInvalid, "no unpaid row 100")
	o.page("POST", e.Link+"/rest?without=101,+202")
	rest := o.entry(o.ProposeRest(o.ctx, e.ID, []int{202, 101}, "", false))
	o.refused(failure(o.ProposeRest(o.ctx, e.ID, nil, "", false)), deskapi.CodeNameWaits)
	o.reads(rest.Link, "100 rows", "!duplicate")

	o.pay(rest)
	o.refused(failure(o.ProposeRest(o.ctx, e.ID, nil, "", false)), desk.CodeInvalid)
	o.hasPaid(200)
}

func TestTheUnpaidRowsKeepTheWarningsOfTheirFile(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.run("may", 2, "memo", "status", "row 2", "on hold")
	o.expire(e)
	o.reads(o.entry(o.ProposeRest(o.ctx, e.ID, nil, "", false)).Link, `in the uploaded file, the column "status" is not used`)
}

func TestARecordOutlastsItsDirectoryAndCountsAgainstNoLimit(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.SetLimits(1, 0)
	o.SetRecent(1)
	paid, rejected := o.pay(o.propose("paid")), o.entry(o.Reject(o.ctx, o.propose("rejected").ID))
	latest := o.pay(o.propose("latest"))
	o.settle()
	if left := slices.Concat(o.files(paid, "*"), o.files(rejected, "*")); len(left) > 0 || len(o.files(latest, "*")) == 0 {
		t.Errorf("the directories have %v, or the latest is gone", left)
	}

	o.SetClockAhead(10 * 365 * day)
	o.settle()
	o.hasHistory("", "paid Paid 1", "rejected Rejected 1", "latest Paid 1")
	o.SetClockAhead(0)
	if again := o.propose("paid"); again.ID != paid.ID || len(o.files(paid, "*")) > 0 {
		t.Errorf("entering it again gives %+v", again.Item)
	}
	complete := o.signed(rejected.Opened.Request(), o.Alice, o.Bob)
	o.is(o.entry(o.Submit(o.ctx, complete.Marshal())), deskapi.Rejected)

	o.solo.Commit(complete.Files()[0].Signed()) // a rejection revokes no signature
	o.restart()
	o.settle()
	o.hasHistory("name=rejected", "rejected Paid 1")
}

func TestNoRecordSaysPaidForWhatTheChainHasLost(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	kept, lost, dismissed := o.pay(o.propose("kept")), o.pay(o.propose("lost")), o.pay(o.propose("dismissed"))
	cancelled := o.propose("cancelled")
	o.pay(o.entry(o.ProposeCancellation(o.ctx, cancelled.ID)))
	o.retireAll()
	o.lose(kept.Opened.Request().Files()[0].Signed())

	const checked = " Being checked after a loss 1"
	o.hasHistory("", "kept Paid 1", "lost"+checked, "dismissed"+checked, "cancelled"+checked, "Cancel cancelled"+checked)
	o.refused(failure(o.Submit(o.ctx, o.wage("cancelled").Marshal())), desk.CodeCancelled)
	o.settle()
	o.listsLost("cancelled cancelled lost dismissed")
	if left := o.files(kept, "*"); len(left) > 0 {
		t.Errorf("a request from before the lost blocks was checked: %v", left)
	}

	o.entry(o.Reject(o.ctx, dismissed.ID))
	o.retireAll()
	o.hasHistory("name=s", "lost Lost 1", "dismissed Dismissed 1")
	again := o.made("again", payer.Expiry{}, o.Acme.Gives(o.Worker, 100, o.EuroID, "dismissed"))
	o.reads(o.entry(o.Submit(o.ctx, again.Marshal())).Link, "!duplicate")

	o.entry(o.Resend(o.ctx, lost.ID))
	o.settle()
	o.hasHistory("name=lost", "lost Paid 1")
	o.paidRowsEqualTheStatements()
}

func TestADirectoryFromYesterdayLearnsWhatTheChainAndTheRecordsKnow(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	paid, corrected, rejected := o.propose("paid"), o.propose("corrected"), o.propose("rejected")
	yesterday := t.TempDir()
	o.must(os.CopyFS(yesterday, os.DirFS(o.dir)))

	o.pay(paid)
	o.entry(o.Reject(o.ctx, corrected.ID))
	o.entry(o.Reject(o.ctx, rejected.ID))
	o.pay(o.entry(o.ProposePayment(o.ctx, o.invoice("corrected", "2"))))
	o.retireAll()

	today := o.dir
	o.dir = t.TempDir()
	o.must(os.CopyFS(o.dir, os.DirFS(yesterday)))
	o.restart()
	o.settle()
	o.hasHistory("", "paid Paid 1", "corrected Replaced 1")
	o.is(rejected, request.Incomplete) // the manual says to reject it again
	if approvers := o.table("/history.csv?name=paid")[0]["approved by"]; strings.Count(approvers, "pos1") != 2 {
		t.Errorf("the approvers are %q", approvers)
	}

	o.dir = yesterday
	records := filepath.Join(o.solo.GenesisHash().String(), "records")
	o.must(os.CopyFS(filepath.Join(o.dir, records), os.DirFS(filepath.Join(today, records))))
	o.restart()
	o.settle()
	o.hasHistory("", "paid Paid 1", "corrected Rejected 1", "corrected Paid 1", "rejected Rejected 1")
	o.paidRowsEqualTheStatements()
}

func TestADeskFindsTheRecordsOfAnother(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	first := o.Desk
	e := o.entry(o.Reject(o.ctx, o.propose("invoice").ID))
	o.restart()
	o.pay(o.propose("invoice"))

	o.Desk = first
	o.is(e, deskapi.Rejected)
	o.hasHistory("", "invoice Rejected 1", "invoice Paid 1")

	o.restart()
	o.retireAll()
	o.Desk = first
	o.reads(e.Link, "Rejected", "Superseded by invoice (paid)")
}

func TestADamagedRecordIsWrittenAgainOrReported(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.pay(o.propose("invoice"))
	damage := func() {
		paths, _ := filepath.Glob(filepath.Join(o.dir, "*", "records", e.ID.String()+".json"))
		o.must(os.Truncate(paths[0], 100))
	}

	damage()
	o.retireAll()
	o.hasHistory("", "invoice Paid 1")

	damage()
	o.hasHistory("", "invoice Damaged record 1")
	o.restart()
	o.reads("/history", "cannot read 1 record")
	o.reads(o.propose("next").Link, "next")
}

func TestARecordIsWrittenOnceAFullDiskHasRoom(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	paid, rejected := o.propose("paid"), o.entry(o.RejectFor(o.ctx, o.propose("rejected").ID, "late"))
	o.approve(paid, o.Alice)
	o.approve(paid, o.Bob)

	var isFull atomic.Bool
	o.Desk = o.newDesk(errorfs.Wrap(vfs.Default, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if isFull.Load() && op.Kind == errorfs.OpFileWrite {
			return syscall.ENOSPC
		}
		return nil
	})), o.dir)
	o.SetRecent(0)
	isFull.Store(true)
	if round := o.Settle(o.ctx); !errors.Is(round.Err, syscall.ENOSPC) {
		t.Errorf("the round reports %v", round.Err)
	}
	o.is(paid, request.Final)

	isFull.Store(false)
	o.retireAll()
	o.hasHistory("", "paid Paid 1", "rejected Rejected 1")
	o.reads(rejected.Link, "late")
	o.paidRowsEqualTheStatements()
}

func TestARecordThatCannotBeReadForNowIsNotReplaced(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	e := o.pay(o.propose("invoice"))
	paths, _ := filepath.Glob(filepath.Join(o.dir, "*", "records", "*.json"))
	written, err := os.ReadFile(paths[0])
	o.must(err)
	newer := strings.Replace(string(written), `{"format":1,`, `{"format":2,`, 1)
	o.must(os.WriteFile(paths[0], []byte(newer), 0o600))

	failing := errorfs.Wrap(vfs.Default, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpOpen && op.Path == paths[0] {
			return syscall.EIO
		}
		return nil
	}))
	for _, disk := range []vfs.FS{failing, vfs.Default} {
		o.Desk = o.newDesk(disk, o.dir)
		o.SetRecent(0)
		o.Settle(o.ctx)
		if kept, _ := os.ReadFile(paths[0]); string(kept) != newer || len(o.files(e, "*")) == 0 {
			t.Fatalf("the directory is gone, or the record is now %.200s", kept)
		}
	}
}

// The fixture was written by the program of release 0.5.0, for the chain of these tests. It must never change.
func TestTheRequestsOfRelease050GetRecords(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.must(os.CopyFS(o.dir, os.DirFS("testdata/0.5.0")))
	copies, _ := filepath.Glob(filepath.Join(o.dir, "*", "*", "copy-*"))
	for _, path := range copies {
		text, err := os.ReadFile(path)
		o.must(err)
		r, err := request.Parse(text)
		o.must(err)
		if file := r.Files()[0]; len(file.Approvals) == 2 {
			o.solo.Commit(file.Signed())
		}
	}

	o.restart()
	o.SetChecks(1)
	o.retireAll()
	o.lists("waiting", "")
	o.hasHistory("", "invoice Rejected 1", "invoice Paid 1", "rent Paid 1")
	o.paidRowsEqualTheStatements()

	found, err := o.History(o.ctx, history.Query{Name: "invoice"}, 0, 2)
	o.must(err)
	rejected := found[slices.IndexFunc(found, func(f history.Found) bool { return f.Successor != chain.Hash{} })]
	o.reads(deskapi.PagePath(rejected.ID), "Rejected", "by clerk", "Superseded by invoice (paid)", "The worker")
}
