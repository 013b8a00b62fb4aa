package integration

import (
	"fmt"
	"net/url"
	"testing"
	"time"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

func (network *testNet) client(i int) *client.Client {
	network.t.Helper()
	c, err := client.New(fmt.Sprintf("http://127.0.0.1:%d", network.nodes[i].ports.API), nil)
	if err != nil {
		network.t.Fatal(err)
	}
	network.t.Cleanup(c.Close)
	return c
}

// A follower that keeps its position counts every payment once, whichever node it asks, and whatever restarts.
func TestAFollowerCountsEveryPaymentOnce(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 2, nil)
	network.start(0)
	network.start(1)
	receiver := network.genesis.Validators[0].Address
	query := api.EntryQuery{Accounts: []chain.Address{receiver}, Cursor: api.CursorNow}
	begin, err := network.client(0).Entries(t.Context(), query)
	if err != nil {
		t.Fatal(err)
	}
	query = query.After(begin)
	counted := map[string]int{}
	const many = 40
	for nonce := uint64(1); nonce <= many; nonce++ {
		if _, err := network.client(int(nonce%2)).Submit(t.Context(), network.payment(nonce)); err != nil {
			t.Fatal(err)
		}
		if nonce == many/2 {
			network.transfer(0, many/2+1) // so that all before it are final when node 1 restarts
			network.stop(1)
			network.start(1)
			nonce++
		}
	}
	for i := 0; len(counted) < many; i++ {
		page, err := network.client(i%2).WaitEntries(t.Context(), query, 5*time.Second)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range page.Entries {
			if e.Kind == api.EntryReceived {
				counted[e.Transaction.String()]++
			}
		}
		query = query.After(page)
	}
	for id, n := range counted {
		if n != 1 {
			t.Errorf("payment %s was counted %d times", id, n)
		}
	}
}

// A client that follows an account receives its payments at once, and no others.
func TestAFollowerIsWokenByItsPayments(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 1, nil)
	network.start(0)
	shop := chain.Address(releasedKey("mill").Public()) // not the validator, which also has entries for the blocks that it forges
	query := api.EntryQuery{Accounts: []chain.Address{shop}, Cursor: api.CursorNow}
	page, err := network.client(0).Entries(t.Context(), query)
	if err != nil {
		t.Fatal(err)
	}
	for nonce := uint64(1); nonce <= 20; nonce += 2 {
		heard := make(chan *api.EntryPage)
		go func() {
			defer close(heard)
			if next, err := network.client(0).WaitEntries(t.Context(), query.After(page), time.Minute); err != nil {
				t.Error(err)
			} else {
				heard <- next
			}
		}()
		network.sign(0, chain.Tx{Kind: chain.TxTransfer, Nonce: nonce, To: network.faucet.Public(), Amount: 1}, "?wait=final&timeout=30s")
		network.sign(0, chain.Tx{Kind: chain.TxTransfer, Nonce: nonce + 1, To: shop, Amount: nonce}, "?wait=final&timeout=30s")
		if page = <-heard; page == nil || len(page.Entries) != 1 || page.Entries[0].Amount != api.SignedUnits(nonce) {
			t.Fatalf("of the payment of %d it receives %+v", nonce, page)
		}
	}
}

func (network *testNet) payment(nonce uint64) []byte {
	tx := chain.Tx{Kind: chain.TxTransfer, From: network.faucet.Public(), Nonce: nonce, To: network.genesis.Validators[0].Address, Amount: 1}
	return chain.Encode(&chain.SignedTx{Tx: tx, Signature: network.faucet.Sign(chain.TxMessage(network.genesis.Hash(), &tx))})
}

// A node that restarts has lost what waited there, and reports nothing that would cause a second payment.
func TestAPaymentThatWaitedIsAskedForAfterARestart(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 1, nil)
	network.start(0)
	for range 2 {
		if out, err := network.client(0).Put(t.Context(), network.payment(2), 0); err != nil || out.Status != "pending" || out.PayAgain {
			t.Fatalf("before the payment with the nonce below: %+v, %v", out, err)
		}
		network.stop(0)
		network.start(0)
	}
	for nonce := uint64(1); nonce <= 2; nonce++ {
		if out, err := network.client(0).Put(t.Context(), network.payment(nonce), time.Minute); err != nil || out.Status != "final" {
			t.Fatalf("payment %d: %+v, %v", nonce, out, err)
		}
	}
}

// A payment is asked for at any node, before and after a restart, and happens once; its receiver finds it once, at any node.
func TestAPaymentHappensOnceAtAnyNodeAndAfterARestart(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 2, nil)
	network.start(0)
	network.start(1)
	const many = 30
	for nonce := uint64(1); nonce <= many; nonce++ {
		for i := range 2 {
			out, err := network.client(i).Put(t.Context(), network.payment(nonce), time.Minute)
			if err != nil || out.Status != "final" || out.PayAgain {
				t.Fatalf("payment %d at node %d: %+v, %v", nonce, i, out, err)
			}
		}
	}
	if _, err := network.client(0).Submit(t.Context(), network.payment(1)); client.Code(err) != "duplicate" {
		t.Errorf("a final transaction that is sent again: %v", err)
	}
	receiver := network.genesis.Validators[0].Address
	list := func(i int, query url.Values) (found []string, last *api.HistoryPage) {
		t.Helper()
		for {
			page, err := network.client(i).History(t.Context(), receiver, query)
			if err != nil {
				t.Fatal(err)
			}
			for _, tx := range page.Transactions {
				found = append(found, tx.Position+" "+tx.Tx.Id.String())
			}
			if page.Next == nil {
				return found, page
			}
			query.Set("cursor", *page.Next)
		}
	}
	first, page := list(0, url.Values{"direction": {"in"}, "order": {"asc"}, "limit": {"7"}})
	if len(first) != many {
		t.Errorf("%d payments were received, not %d", len(first), many)
	}
	network.stop(1)
	network.tune = func(_ int, cfg *node.Config) { cfg.NoHistory = true }
	network.start(1)
	if _, err := network.client(1).History(t.Context(), receiver, nil); client.Code(err) != api.CodePruned {
		t.Errorf("with the history off: %v", err)
	}
	network.stop(1)
	network.tune = nil
	network.start(1)
	if second, _ := list(1, url.Values{"direction": {"in"}, "order": {"asc"}}); fmt.Sprint(second) != fmt.Sprint(first) {
		t.Errorf("after it was off and on, another node returns\n%v\nand the first returned\n%v", second, first)
	}
	for i := range 2 { // to the second it is news that it is final, too
		if out, err := network.client(i).Put(t.Context(), network.payment(many+1), time.Minute); err != nil || out.Status != "final" {
			t.Fatalf("%+v, %v", out, err)
		}
	}
	if since, _ := list(1, url.Values{"direction": {"in"}, "order": {"asc"}, "cursor": {page.Resume}}); len(since) != 1 {
		t.Errorf("since the first list came %v, not one payment", since)
	}

	// Who reads the newest first learns afterwards what came meanwhile.
	newest, err := network.client(0).History(t.Context(), receiver, url.Values{"limit": {"7"}})
	if err != nil || newest.Next == nil {
		t.Fatalf("%+v, %v", newest, err)
	}
	if out, err := network.client(0).Put(t.Context(), network.payment(many+2), time.Minute); err != nil || out.Status != "final" {
		t.Fatalf("%+v, %v", out, err)
	}
	rest, last := list(0, url.Values{"limit": {"7"}, "cursor": {*newest.Next}})
	if len(rest) != many+1-7 || last.Resume != newest.Resume {
		t.Errorf("behind the first page came %d payments, and it resumes at %s instead of %s", len(rest), last.Resume, newest.Resume)
	}
	if since, _ := list(0, url.Values{"order": {"asc"}, "cursor": {last.Resume}}); len(since) != 1 {
		t.Errorf("since the list was begun came %v, not one payment", since)
	}

	// On a slow machine the node may not have heard its peers lately, and then cannot tell whether it is lagging.
	ahead := fmt.Sprintf("%d.0.%.8s", 1<<40, network.genesis.Hash())
	_, err = network.client(0).History(t.Context(), receiver, url.Values{"order": {"asc"}, "cursor": {ahead}})
	if code := client.Code(err); code != api.CodeCursorAhead && code != api.CodeUnavailable {
		t.Errorf("the cursor %s, which is ahead of the chain, is not refused: %v", ahead, err)
	}
}
