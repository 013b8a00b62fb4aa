package query_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
)

// at returns the same books, whose node has this time on its clock.
func (b *books) at(now time.Time) *books {
	proxied := *b
	proxied.node = proxytest.Start(b.t, b.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		w.Header().Set("Date", now.UTC().Format(http.TimeFormat)) // it precedes the node's, and the first value counts
		forward.ServeHTTP(w, r)
	})
	return &proxied
}

func TestALateNodeGivesNoStatementOfAPeriodThatHasEnded(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	b.solo.CutOff = true
	reached := time.UnixMilli(int64(b.solo.View().Time)).UTC().Format("2006-01-02T15:04:05")

	for _, format := range []string{"table", "json", "csv", "xlsx"} {
		b.refused(reached, "statement", b.customer, "--month", "2026-03", "-o", format)
	}
	b.query("statement", b.customer, "--month", "2026-01")
	b.query("statement", b.customer)
}

func TestTheClockOfTheNodeDecidesWhetherAPeriodHasEnded(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	end := time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC)
	period := []string{"statement", b.customer, "--until", "2200-01-01", "-o", "json"}

	clitest.Shows(t, b.at(end.Add(-time.Second)).query(period...), `"provisional": true`)
	b.at(end.Add(64*time.Second)).refused("try again in", period...)
	clitest.Shows(t, b.at(end.Add(65*time.Second)).query(period...), `"provisional": true`)
}

func TestALateNodeFailsNoStatementThatAnotherCanGive(t *testing.T) {
	t.Parallel()
	late, current := newBooks(t), newBooks(t)
	late.solo.CutOff = true
	current.solo.Forge()

	late.node += "," + current.node
	want := current.statement(current.validator, "--month", "2026-12")
	if got := late.statement(late.validator, "--month", "2026-12"); got.Closing != want.Closing || got.Height != want.Height {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
