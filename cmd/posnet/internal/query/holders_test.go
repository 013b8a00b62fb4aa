package query_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
)

// holdersBefore are the arguments that list the holders of euros before a block of a market.
func holdersBefore(height int64) []string {
	until := time.UnixMilli(httpapitest.Time + 1000*height).UTC().Format(time.RFC3339)
	return []string{"asset", httpapitest.Euro, "--holders", "--until", until}
}

func TestTheHoldersAtATimeLackThePaymentsFromThatTimeOn(t *testing.T) {
	t.Parallel()
	b, m := newMarket(t)
	acme, mill := m.Acme.Address, m.Mill.Address

	for height, want := range map[int64]string{
		5: "No account holds this asset.",
		6: fmt.Sprintf("HOLDER BALANCE %s 1000.00", acme),
		7: fmt.Sprintf("HOLDER BALANCE %s 899.50 %s 100.50 (frozen now)", acme, mill),
	} {
		if got := b.behind(smallPages).words(holdersBefore(height)...); !strings.HasSuffix(got, want) {
			t.Errorf("before block %d: got %s, want %s", height, got, want)
		}
	}
	inZone := []string{"asset", httpapitest.Euro, "--holders", "--until", "2026-01-01", "--time-zone", "Asia/Tokyo", "-o", "json"}
	clitest.Shows(t, b.words(inZone...), `"holders": []`, `"until": "2025-12-31T15:00:00.000Z"`)
}

func TestPaymentsBetweenThePagesDoNotChangeTheHoldersAtATime(t *testing.T) {
	t.Parallel()
	b, m := newMarket(t)
	_, want, _ := strings.Cut(b.words(holdersBefore(9)...), "HOLDER")

	busy := b.behind(func(r *http.Request) {
		smallPages(r)
		deal := httpapitest.Deal(m.Bank.Gives(m.Acme, 1, m.EuroID, ""), m.Bank.Gives(m.Worker, 1, m.EuroID, ""))
		b.solo.Commit(b.solo.Approve(deal, m.Bank.Own()))
	})
	if _, got, _ := strings.Cut(busy.words(holdersBefore(9)...), "HOLDER"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTheHoldersAfterTheLastBlockNeedACurrentNode(t *testing.T) {
	t.Parallel()
	b, _ := newMarket(t)
	clitest.Shows(t, b.words(holdersBefore(100)...), "provisional", "HOLDER")
	clitest.Shows(t, b.words(append(holdersBefore(100), "-o", "json")...), `"provisional": true`)

	b.solo.CutOff = true
	b.refused("has only reached", holdersBefore(100)...)
}

func TestTheHoldersAreRefusedForATimeThatTheNodeCannotKnow(t *testing.T) {
	t.Parallel()
	b, _ := newMarket(t)
	b.at(time.UnixMilli(httpapitest.Time+99_000)).refused("no block of that time or later", holdersBefore(100)...)
	b.refused("add --holders", "asset", httpapitest.Euro, "--until", "2026-01-01")

	b.solo.Prune(7)
	b.refused("posnet archive balances", holdersBefore(6)...)
	clitest.Shows(t, b.words(holdersBefore(8)...), "899.50")
}
