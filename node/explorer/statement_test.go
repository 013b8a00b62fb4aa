package explorer_test

import (
	"context"
	"encoding/csv"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

var (
	entryTable = regexp.MustCompile(`(?s)<table class="entries".*?<tbody>(.*?)</tbody>`)
	tableCell  = regexp.MustCompile(`<td[^>]*>(.*?)</td>`)
)

// entriesOn returns the rows of a statement or a search as text, with | between the cells.
func entriesOn(body string) (rows []string) {
	for _, table := range entryTable.FindAllStringSubmatch(body, -1) {
		for row := range strings.Lines(strings.TrimSpace(table[1])) {
			var cells []string
			for _, cell := range tableCell.FindAllStringSubmatch(row, -1) {
				words := strings.Fields(anyTag.ReplaceAllString(cell[1], " "))
				cells = append(cells, html.UnescapeString(strings.Join(words, " ")))
			}
			rows = append(rows, strings.Join(cells, "|"))
		}
	}
	return rows
}

// allEntriesFrom returns the rows of a page and of those that its link to older entries leads to.
func allEntriesFrom(t *testing.T, h http.Handler, path string) (rows []string) {
	t.Helper()
	for path != "" {
		body := view(h, path).Body.String()
		rows = append(rows, entriesOn(body)...)
		path = linkTo(t, path, body, "Older →")
	}
	return rows
}

func wantRows(t *testing.T, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("the rows are\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// newQuarter makes a chain in which the faucet pays in January and in March 2026, and that ends on 2 March.
func newQuarter(t *testing.T) *world {
	t.Helper()
	w := newWorld(t, 25)
	w.Name(t, map[chain.Address]string{w.Spare: "Shop"})
	w.Pace = uint64((20 * 24 * time.Hour).Milliseconds())
	pay(t, w, 1, "Order 4711")
	w.ForgeMany(2)
	pay(t, w, 2, "=order 4712")
	w.Forge()
	return w
}

// payMany sends a payment for each nonce from first to last, of as many base units and with the memo "order NONCE.".
func payMany(t testing.TB, w *world, first, last uint64) {
	t.Helper()
	for nonce := first; nonce <= last; nonce++ {
		tx := chain.Tx{Kind: chain.TxTransfer, Nonce: nonce, To: w.Spare, Amount: nonce, Fee: 1000}
		tx.Memo = fmt.Appendf(nil, "order %d.", nonce)
		if _, err := w.Submit(t.Context(), w.Sign(w.Faucet, tx)); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAStatementAddsUpMonthByMonth(t *testing.T) {
	t.Parallel()
	w := newQuarter(t)
	h := w.Serve(t, httpapi.Options{}).Handler()
	account := accountPath(w.Faucet.Public())

	march := []string{
		"2026-03-02 00:00|Closing balance||753.098",
		"2026-03-02 00:00|Fee|−0.001|753.098",
		"2026-03-02 00:00|To Shop =order 4712|−123.45|753.099",
		"2026-03-01 00:00|Opening balance||876.549",
	}
	january := []string{
		"2026-01-31 23:59|Closing balance||876.549",
		"2026-01-21 00:00|Fee|−0.001|876.549",
		"2026-01-21 00:00|To Shop Order 4711|−123.45|876.55",
		"2026-01-01 00:00|Opening balance||1,000",
	}
	wantRows(t, allEntriesFrom(t, h, account), slices.Concat(march, january)...)
	wantRows(t, allEntriesFrom(t, h, account+"?month=2026-01"), january...)
	wantRows(t, allEntriesFrom(t, h, account+"?month=2026-02"),
		"2026-02-28 23:59|Closing balance||876.549",
		"2026-02-01 00:00|Opening balance||876.549")

	shows(t, h, account, http.StatusOK, ">753.098 POS</h1>", "data-live")
	shows(t, h, account+"?month=2026-03", http.StatusOK, "may still change",
		`name="from" value="2026-03-01"`, `name="to" value="2026-03-31"`)
	for query, says := range map[string]string{
		"?month=March": "is not a month", "?asset=*": "one asset", "?month=2026-01&row=x": "no such row",
	} {
		shows(t, h, account+query, http.StatusBadRequest, says)
	}
	for _, outsideTheChain := range []string{"0000-01", "0001-01", "2025-12", "9999-12"} {
		shows(t, h, account+"?month="+outsideTheChain, http.StatusOK, "No entries in")
	}
}

func TestTheCSVLinkGivesTheStatementOfThePage(t *testing.T) {
	t.Parallel()
	w := newQuarter(t)
	h := w.Serve(t, httpapi.Options{}).Handler()
	path := accountPath(w.Faucet.Public()) + "?month=2026-03"

	got := view(h, linkTo(t, path, view(h, path).Body.String(), "CSV"))
	if name := got.Header().Get("Content-Disposition"); !strings.HasSuffix(name, `-POS-2026-03.csv"`) {
		t.Errorf("the file is offered as %q", name)
	}
	records, err := csv.NewReader(got.Body).ReadAll()
	if err != nil {
		t.Fatal(err)
	}

	var rows []string
	for _, cells := range records[1:] {
		rows = append(rows, strings.Join(cells[1:4], "|"))
	}
	wantRows(t, rows, "opening||876.549", "sent|-123.45|753.099", "fee|-0.001|753.098", "closing||753.098")
}

func TestALongMonthCarriesItsBalanceFromPageToPage(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.periodRows = 200
	payMany(t, w, 1, 60)
	w.Forge()
	payMany(t, w, 61, 101)
	w.Forge()
	h := w.Serve(t, httpapi.Options{}).Handler()
	account := accountPath(w.Faucet.Public())

	latest := view(h, account).Body.String()
	if rows := entriesOn(latest); len(rows) != 2*41+2 || rows[len(rows)-1] != "|Brought forward||999.93817" {
		t.Errorf("the first page must have the last block and no opening balance: %q", rows)
	}

	rows := allEntriesFrom(t, h, linkTo(t, account, latest, "All of January 2026 →"))
	if len(rows) != 2*101+4 {
		t.Fatalf("the pages have %d rows, want two for each payment and for each page", len(rows))
	}
	wantRows(t, rows[201:204], "|Brought forward||999.998999", "|Carried forward||999.998999", "2026-01-01 00:00|Fee|−0.001|999.998999")
}

func TestAStatementBeyondTheLimitIsNeverPassedOffAsWhole(t *testing.T) {
	t.Parallel()
	w := newQuarter(t)
	w.maxEntries = 2
	h := w.Serve(t, httpapi.Options{}).Handler()
	account := accountPath(w.Faucet.Public())
	command := "posnet query statement " + chain.Address(w.Faucet.Public()).String()

	shows(t, h, account+"/statement.csv", http.StatusBadRequest, command+" -o csv")
	shows(t, h, account+"/statement.csv?month=2026-01", http.StatusBadRequest, command+" --month 2026-01 -o csv")
	if got := view(h, account+"/statement.csv?month=2026-03"); got.Code != http.StatusOK {
		t.Errorf("the CSV of a month within the limit has the status %d", got.Code)
	}

	shows(t, h, account+"?month=2026-01", http.StatusOK, "too many entries", command)
	wantRows(t, allEntriesFrom(t, h, account+"?month=2026-01"),
		"2026-01-21 00:00|Fee Order 4711|−0.001", "2026-01-21 00:00|To Shop Order 4711|−123.45")

	w.Pace = 1000
	payMany(t, w, 3, 3)
	w.Forge()
	wantRows(t, allEntriesFrom(t, h, account+"?month=2026-03")[3:],
		"|Brought forward||753.098", "2026-03-02 00:00|Fee =order 4712|−0.001", "2026-03-02 00:00|To Shop =order 4712|−123.45")
}

func TestAStatementSaysWhatAPrunedNodeLacks(t *testing.T) {
	t.Parallel()
	w := newQuarter(t)
	w.Prune(2)
	h := w.Serve(t, httpapi.Options{}).Handler()
	account := accountPath(w.Faucet.Public())

	shows(t, h, account, http.StatusOK, "This statement is incomplete", "only from block 2")
	shows(t, h, account+"?month=2026-01", http.StatusOK, "no statement of this period")
	shows(t, h, account+"?memo=4711", http.StatusOK, "Nothing found", "no entries before block 2")
	shows(t, h, account+"/statement.csv?month=2026-01", http.StatusGone, "no statement of this period")
	name := view(h, account+"/statement.csv").Header().Get("Content-Disposition")
	if !strings.HasSuffix(name, `-from-block-2.csv"`) {
		t.Errorf("the incomplete file is offered as %q", name)
	}
}

func TestSearchFindsAMemoWithinAnAccount(t *testing.T) {
	t.Parallel()
	w := newQuarter(t)
	w.Name(t, map[chain.Address]string{w.Faucet.Public(): "Ann"})
	w.maxEntries = 1 // each page reads one transaction
	h := w.Serve(t, httpapi.Options{}).Handler()
	shop := accountPath(w.Spare)

	january, march := "2026-01-21 00:00|From Ann Order 4711|+123.45", "2026-03-02 00:00|From Ann =order 4712|+123.45"
	wantRows(t, allEntriesFrom(t, h, shop+"?memo=ORDER+471"), march, january)
	wantRows(t, allEntriesFrom(t, h, shop+"?memo=4711"), january)
	wantRows(t, allEntriesFrom(t, h, shop+"?memo=order&month=2026-03"), march)
	wantRows(t, allEntriesFrom(t, h, accountPath(chain.Address{1})+"?memo=order"))
	shows(t, h, shop+"?memo=4711", http.StatusOK, "Older entries have not been searched yet")
}

func TestSearchFindsAMemoWithAnInvisibleCharacterAsPastedAndAsShown(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	pay(t, w, 1, "Order\u00a04711")
	w.Forge()
	h := w.Serve(t, httpapi.Options{}).Handler()

	for _, text := range []string{"order\u00a04711", `order\u00a04711`} {
		shows(t, h, accountPath(w.Spare)+"?memo="+url.QueryEscape(text), http.StatusOK, "123.45</td>")
	}
}

func TestAmountsAreAlignedAtTheDecimalPoint(t *testing.T) {
	t.Parallel()
	w := newQuarter(t)
	h := w.Serve(t, httpapi.Options{}).Handler()
	account := accountPath(w.Faucet.Public())

	sent := `data-pad="0" class="number amount">−123.45<`
	fee := `data-pad="" class="number amount">−0.001<`
	shows(t, h, account, http.StatusOK, sent, fee, `data-pad=".000" class="number balance">1,000<`)
	shows(t, h, account+"?memo=order", http.StatusOK, sent, fee)
}

func TestADaysForgedBlocksAreOneRow(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	for nonce := range uint64(3) {
		payMany(t, w, nonce+1, nonce+1)
		w.Forge()
	}
	shows(t, w.Serve(t, httpapi.Options{}).Handler(), accountPath(w.Validator.Public()), http.StatusOK, "Forged 3 blocks")
}

func TestAStatementShowsKindsOfLaterVersions(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	pay(t, w, 1, "")
	w.Forge()
	w.entries = func(ctx context.Context, q api.EntryQuery) (*api.EntryPage, error) {
		page, err := w.Solo.Entries(ctx, q)
		if err == nil {
			page.Entries[0].Kind = "granted"
			page.Entries[0].Counterparty = nil
		}
		return page, err
	}

	h := w.Serve(t, httpapi.Options{}).Handler()
	wantRows(t, allEntriesFrom(t, h, accountPath(w.Spare))[1:2], "2026-01-01 00:00|granted|+123.45|123.45")
}

func TestANodeWithoutHistoryStillShowsTheBalance(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.entries = func(context.Context, api.EntryQuery) (*api.EntryPage, error) { return nil, httpapi.ErrNoHistory }
	h := w.Serve(t, httpapi.Options{}).Handler()
	shows(t, h, accountPath(w.Faucet.Public()), http.StatusOK, "1,000 POS", ">this node keeps no history")
}

func TestLongReadsOfOneAddressWaitForEachOtherAndKeepTheirTime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newQuarter(t)
		h := w.Serve(t, httpapi.Options{}).Handler()
		account := accountPath(w.Spare)

		var reading atomic.Int32
		w.entries = func(ctx context.Context, q api.EntryQuery) (*api.EntryPage, error) {
			if reading.Add(1) > 1 {
				t.Error("one address has two long reads at the same time")
			}
			defer reading.Add(-1)
			time.Sleep(7 * time.Second) // of the bubble's clock; four such reads exceed the time of one request
			return w.Solo.Entries(ctx, q)
		}

		var requests sync.WaitGroup
		for _, path := range []string{"/statement.csv", "/statement.xlsx", "?month=2026-01", "?memo=order"} {
			requests.Go(func() {
				if got := view(h, account+path); got.Code != http.StatusOK {
					t.Errorf("%s: status %d: %s", path, got.Code, got.Body)
				}
			})
		}
		synctest.Wait()
		shows(t, h, "/blocks", http.StatusOK)
		requests.Wait()
	})
}
