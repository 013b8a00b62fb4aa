package query_test

import (
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
)

func TestAnOldPeriodTakesOnePageAndIsTheSameAtAReleasedNode(t *testing.T) {
	t.Parallel()
	solo, node, _ := clitest.Served(t)
	m := solo.Trade()
	for range 45 {
		parts := slices.Repeat([]chain.Part{m.Bank.Gives(m.Worker, 3, chain.POS, "")}, chain.MaxParts)
		solo.Commit(solo.Approve(httpapitest.Deal(parts...), m.Bank.Own()))
	}

	var pages atomic.Int64
	b := &books{t: t, solo: solo, node: node}
	counted := b.behind(func(r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/entries") {
			pages.Add(1)
		}
	})
	released := b.behind(func(r *http.Request) {
		r.URL.RawQuery = strings.Replace(r.URL.RawQuery, "notBefore=", "unknown=", 1)
	})

	args := []string{"statement", m.Bank.Address.String(), "--until", timeOfBlock(14), "-o", "csv"}
	if got, want := counted.query(args...), released.query(args...); got != want {
		t.Errorf("the statement is\n%s\nwant\n%s", got, want)
	}
	if pages.Load() != 1 {
		t.Errorf("the statement reads %d pages of entries, want 1", pages.Load())
	}
}
