package httpapi_test

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestAnEarlierBalanceIsThePageThatItsBlockHad(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	m := w.Trade()
	c := w.client()

	q := api.BalanceQuery{Accounts: []chain.Address{m.Bank.Address}, Assets: []string{httpapitest.Euro}}
	var then []*api.BalancePage
	for range 15 {
		parts := slices.Repeat([]chain.Part{m.Bank.Gives(m.Worker, 3, m.EuroID, "")}, chain.MaxParts)
		w.Commit(w.Approve(httpapitest.Deal(parts...), m.Bank.Own()))
		page, err := c.Balances(t.Context(), q)
		if err != nil {
			t.Fatal(err)
		}
		then = append(then, page)
	}

	earlier := 0
	for _, asked := range then {
		q.NotBefore = asked.Time.Time
		got, err := c.Balances(t.Context(), q)
		if err != nil || got.Height < asked.Height {
			t.Fatalf("from block %d: got %+v, %v", asked.Height, got, err)
		}
		want := then[got.Height-then[0].Height]
		if got.BlockHash != want.BlockHash || !got.Time.Equal(want.Time.Time) || !slices.Equal(got.Balances, want.Balances) {
			t.Errorf("got %+v, want %+v", got, want)
		}
		if got.Height < w.Tip() {
			earlier++
		}
	}
	if earlier < len(then)/2 {
		t.Errorf("only %d of %d answers are of an earlier block", earlier, len(then))
	}
}

func TestAnEarlierBalanceIsOfOneAccountAndOneAsset(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	one, ask := "&accounts="+w.Spare.String(), "/balances?notBefore="+time.Unix(0, 0).UTC().Format(time.RFC3339)

	w.get(ask+one).is(http.StatusOK, &api.BalancePage{})
	for _, rest := range []string{
		"", one + "," + w.Spare.String(), one + "&asset=*", one + "&asset=POS,EURB.3.0", one + "&cursor=" + w.Spare.String(), "x" + one,
	} {
		w.get(ask + rest).fails(api.CodeBadParameter)
	}
}
