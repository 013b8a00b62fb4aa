package explorer_test

import (
	"context"
	"errors"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

var paymentRow = regexp.MustCompile(`<tr id="p.*"number amount">(.*)</td>`)

// wantPayments fails unless the first page lists the payments of [payMany] from newest down to oldest.
func wantPayments(t *testing.T, h http.Handler, newest, oldest uint64) {
	t.Helper()
	home := view(h, "/").Body.String()
	var got, want []string
	for _, row := range paymentRow.FindAllStringSubmatch(home, -1) {
		got = append(got, row[1])
	}
	for units := newest; units >= oldest; units-- {
		want = append(want, chain.FormatPOS(units))
	}

	if !slices.Equal(got, want) {
		t.Errorf("the first page lists %v, want %v", got, want)
	}
	if strings.Contains(home, "order ") {
		t.Error("the first page shows a memo")
	}
}

func TestTheFirstPageListsTheLatestPaymentsWithoutMemos(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.Forge()
	h := w.Serve(t, httpapi.Options{}).Handler()
	shows(t, h, "/", http.StatusOK, "have no payment")

	payMany(t, w, 1, 2)
	w.Forge()
	wantPayments(t, h, 2, 1)

	payMany(t, w, 3, 3)
	w.ForgeMany(15)
	wantPayments(t, h, 3, 1)

	payMany(t, w, 4, 14)
	w.Forge()
	wantPayments(t, h, 14, 3)
}

func TestEachViewSearchesMoreBlocksForPaymentsAndNoneIsSkipped(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	pages := 0
	w.entries = func(ctx context.Context, q api.EntryQuery) (*api.EntryPage, error) {
		pages++
		q.Limit = 1
		return w.Solo.Entries(ctx, q)
	}
	h := w.Serve(t, httpapi.Options{}).Handler()
	payMany(t, w, 1, 1)
	w.Forge()
	wantPayments(t, h, 1, 1)

	payMany(t, w, 2, 10)
	w.Forge()
	shows(t, h, "/", http.StatusOK, "still searching")
	view(h, "/")
	wantPayments(t, h, 10, 1)

	pages = 0
	w.Forge()
	wantPayments(t, h, 10, 1)
	if pages > 2 {
		t.Errorf("an empty block made the explorer read %d pages", pages)
	}
}

func TestTheFirstPageWorksWhilePaymentsCannotBeRead(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	payMany(t, w, 1, 1)
	w.Forge()
	h := w.Serve(t, httpapi.Options{}).Handler()

	w.entries = func(context.Context, api.EntryQuery) (*api.EntryPage, error) { return nil, errors.New("damaged") }
	shows(t, h, "/", http.StatusOK, "was won by", "cannot read all payments")
	w.entries = nil
	wantPayments(t, h, 1, 1)
}

func TestYesterdaysPaymentsGetTheirDateWithoutANewBlock(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	payMany(t, w, 1, 1)
	w.Forge()
	paid := w.Status().BlockTime.UTC()
	now := paid
	w.now = func() time.Time { return now }
	h := w.Serve(t, httpapi.Options{}).Handler()

	shows(t, h, "/", http.StatusOK, ">"+paid.Format(time.TimeOnly)+"</a>")
	now = paid.AddDate(0, 0, 1)
	shows(t, h, "/", http.StatusOK, ">"+paid.Format(time.DateTime)+"</a>")
}
