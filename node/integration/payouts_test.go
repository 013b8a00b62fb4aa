package integration

import (
	"fmt"
	"net/url"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Every balance follows from the history of its account, however that is read.
func TestHistoryExplainsEveryBalance(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 1, func(p *chain.Params) {
		p.BlockReward, p.MaxIdle, p.SetDelay, p.EvidenceMaxAge, p.Staking.Unbonding, p.Staking.MinStake = 1007, 50, 2, 3, 100, 1
	})
	network.start(0)
	forger := network.genesis.Validators[0].Address
	for _, tx := range []chain.Tx{
		{Kind: chain.TxStake, To: forger, Amount: 12345},
		{Kind: chain.TxAdjust, To: forger, Payload: chain.TargetPayload(99)},
		{Kind: chain.TxTransfer, To: forger, Amount: 1},
	} {
		if became := network.put(0, network.faucet, tx); became != "final" {
			t.Fatalf("%s: %s", tx.Kind, became)
		}
	}
	c := network.client(0)
	read := func(who chain.Address, order, payouts, limit string) (all []api.HistoryPage) {
		t.Helper()
		q := url.Values{"order": {order}, "payouts": {payouts}, "limit": {limit}}
		for {
			page, err := c.History(t.Context(), who, q)
			if err != nil {
				t.Fatal(err)
			}
			if all = append(all, *page); page.Next == nil {
				return all
			}
			q.Set("cursor", *page.Next)
		}
	}
	network.eventually("the stake that left to come back", func() bool {
		return slices.ContainsFunc(read(network.faucet.Public(), "desc", "stake", "100")[0].Payouts, func(p api.Payout) bool { return p.Kind == "returned" })
	})
	in, err := c.History(t.Context(), network.faucet.Public(), url.Values{"direction": {"in"}, "payouts": {"stake"}})
	if err != nil || len(in.Transactions) > 0 || !slices.ContainsFunc(in.Payouts, func(p api.Payout) bool { return p.Kind == "earned" && p.Transaction != nil }) {
		t.Errorf("what came in is %+v, %v", in, err)
	}
	for _, who := range []chain.Address{network.faucet.Public(), forger} {
		a, err := c.Account(t.Context(), who, false)
		if err != nil {
			t.Fatal(err)
		}
		sum := int64(0)
		for _, g := range network.genesis.Accounts {
			if g.Address == who {
				sum = int64(g.Balance)
			}
		}
		seen := map[string][]string{}
		for _, how := range []struct{ order, limit string }{{"asc", "100"}, {"desc", "1"}, {"asc", "1"}} {
			list := []string{}
			for _, page := range read(who, how.order, "all", how.limit) {
				for _, tx := range page.Transactions {
					if tx.Height <= a.Height {
						list = append(list, fmt.Sprint(tx.Height, tx.Tx.Id))
					}
				}
				for _, p := range page.Payouts {
					if p.Height <= a.Height {
						list = append(list, fmt.Sprint(p.Height, p.Kind, p.Amount, p.Transaction))
						if how.limit == "100" {
							sum += int64(p.Amount)
						}
					}
				}
				for _, tx := range page.Transactions {
					if how.limit != "100" || tx.Height > a.Height {
						continue
					}
					if tx.Tx.From == who {
						sum -= int64(tx.Tx.Amount) + int64(tx.Tx.Fee)
					}
					if tx.Tx.Kind == chain.TxTransfer && tx.Tx.To == who {
						sum += int64(tx.Tx.Amount)
					}
				}
			}
			slices.Sort(list)
			seen[how.order+how.limit] = list
		}
		if sum != int64(a.Balance) {
			t.Errorf("%s has %d, and its history explains %d", who, a.Balance, sum)
		}
		for how, list := range seen {
			if !slices.Equal(list, seen["asc100"]) {
				t.Errorf("read as %s the history of %s has %d entries, and as a whole %d", how, who, len(list), len(seen["asc100"]))
			}
		}
	}
}
