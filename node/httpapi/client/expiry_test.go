package client_test

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

func TestATransactionIsValidForAnHourWhereTheChainKnowsTimes(t *testing.T) {
	t.Parallel()
	if got := client.Expiry(&api.Account{Height: 100}); got < 20_100 || got > 60_000 { // a chain of version 1
		t.Errorf("without times it is valid until %d", got)
	}
	for _, year := range []int{2020, 2099} { // an idle chain made its last block long ago; a clock may be behind
		last := api.TimeOf(time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC))
		from := max(last.UnixMilli(), time.Now().UnixMilli())
		got := int64(client.Expiry(&api.Account{Height: 100, Protocol: 2, BlockTime: &last}))
		if left := time.Duration(got-from) * time.Millisecond; left < time.Hour || left > 90*time.Minute {
			t.Errorf("after a block of %d it is valid for %s", year, left)
		}
	}
}

func TestATransactionExpiresByHeightOrTime(t *testing.T) {
	t.Parallel()
	at := api.TimeOfMillis(chain.FirstTime + 5000)
	old, now := &api.Account{Height: 10}, &api.Account{Height: 10, Protocol: 2, BlockTime: &at}
	for _, c := range []struct {
		a     *api.Account
		until uint64
		over  bool
	}{
		{old, 0, false}, {old, 10, true}, {old, 11, false}, {old, chain.FirstTime, false},
		{now, 0, false}, {now, 10, true}, {now, 11, false}, {now, chain.FirstTime + 5000, true}, {now, chain.FirstTime + 5001, false},
	} {
		if got := client.Expired(c.a, c.until); got != c.over {
			t.Errorf("protocol %d, valid until %d: over is %t", c.a.Protocol, c.until, got)
		}
	}
}
