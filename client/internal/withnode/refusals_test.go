package withnode_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
)

func TestANameThatCanBeMistakenIsRefusedOnlyIfItIsNew(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	must(o.pay("INV-8", nil))
	o.submissions.Store(0)

	for _, name := range []string{"INV-8\r", " INV-9", "\ufeffINV-10"} {
		expectRefusal(t, errorOf(o.pay(name, nil)), "the name")
		expectRefusal(t, errorOf(o.net.Propose(t.Context(), name, o.deal(), 0)), "the name")
		expectRefusal(t, errorOf(o.net.Lookup(t.Context(), o.from, name)), "the name")
		expectRefusal(t, errorOf(o.net.ProposeCancellations(t.Context(), name, o.from)), "the name")
		expectRefusal(t, o.cancel(name, nil), "the name")

		id := o.commit(o.payment(name, wage.Amount))
		receipt, err := o.pay(name, nil)
		expectReceipt(t, receipt, err, id)
		expectOnly(t, o.cancel(name, nil), client.ErrPaid)
	}
	expectRefusal(t, errorOf(o.net.Propose(t.Context(), strings.Repeat("n", approval.MaxNameBytes+1), o.deal(), 0)), "1024")
	o.expectNothingSent()
}

func TestATransferToItselfIsRefusedUnlessItIsStored(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	ping := client.Payment{To: o.from, Asset: "POS", Amount: wage.Amount}
	expectRefusal(t, errorOf(o.net.Pay(t.Context(), o.solo.Faucet, "ping", ping, nil)), "without --once")
	o.expectNothingSent()

	tx := o.withNonce(1)
	tx.To = o.from
	receipt, err := o.net.Pay(t.Context(), o.solo.Faucet, "ping", ping, o.holding("ping", tx))
	expectReceipt(t, receipt, err, tx.ID())

	tx.Nonce, tx.ValidUntil = 2, o.solo.Tip()
	expectRefusal(t, errorOf(o.net.Pay(t.Context(), o.solo.Faucet, "ping", ping, o.holding("ping", tx))), "without --once")
}

func TestAChainBeforeVersion4RefusesANewNameWithTheRemedy(t *testing.T) {
	t.Parallel()
	old := officeOn(t, httpapitest.New(t))
	old.solo.Forge()
	quiet := officeOn(t, httpapitest.New(t, func(g *chain.Genesis) { g.Params.MaxIdle = 0 }))

	recent := officeOn(t, httpapitest.NewVersion3(t))

	for o, remedy := range map[*office]string{old: "--upgrade 3@HEIGHT", recent: "--upgrade 4@HEIGHT", quiet: "no empty blocks"} {
		expectRefusal(t, errorOf(o.pay("wages", nil)), remedy)
		expectRefusal(t, errorOf(o.pay("wages", nil)), remedy)
		expectRefusal(t, errorOf(o.net.Propose(t.Context(), "wages", o.deal(), 0)), remedy)
		o.expectNothingSent()

		tx := o.withNonce(1)
		receipt, err := o.pay("stored", o.holding("stored", tx))
		expectReceipt(t, receipt, err, tx.ID())
	}
}

// direct reaches a node without a socket, so that a fake clock works.
type direct struct{ http.Handler }

func (d direct) RoundTrip(r *http.Request) (*http.Response, error) {
	answer := httptest.NewRecorder()
	d.ServeHTTP(answer, r)
	return answer.Result(), nil
}

func TestAPaymentWaitsForTheFirstBlock(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		solo := httpapitest.New(t)
		link := direct{must(httpapi.New(eager{solo}, httpapi.Options{})).Handler()}
		net := must(client.ConnectWith(t.Context(), client.Options{Nodes: []string{"http://127.0.0.1"}, HTTP: &http.Client{Transport: link}}))
		defer net.Close()

		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		expectRefusal(t, errorOf(net.Pay(ctx, solo.Faucet, "wages", wage, nil)), "no first block yet")

		time.AfterFunc(3100*time.Millisecond, solo.UpgradeToVersion4)
		receipt := must(net.Pay(t.Context(), solo.Faucet, "wages", wage, nil))
		if nonce := solo.TxAt(receipt.Height, 0).Tx.Nonce; !chain.IsTicket(nonce) {
			t.Errorf("the nonce is %d, want a ticket", nonce)
		}
	})
}

func TestASignerThatHangsLeavesTimeToReadTheName(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o, _ := newCountedOffice(t, newChain(t))
		first := must(o.pay("paid", nil))
		pay := func(name string) (*client.Receipt, error) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			return o.net.PayWith(ctx, stuckSigner{client.KeySigner(o.solo.Faucet), func() { <-ctx.Done() }}, name, wage, nil)
		}

		receipt, err := pay("paid")
		expectReceipt(t, receipt, err, first.ID)
		expectRefusal(t, errorOf(pay("unused")), "the signer gave no signature")
	})
}

func TestAConflictSaysWhatDiffers(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	_, euros := o.solo.Issue(o.solo.Faucet, "EURB", 2, chain.ControlNone)
	invoice := client.Payment{To: wage.To, Asset: euros, Amount: 1250, Memo: "invoice 17"}
	must(o.net.Pay(t.Context(), o.solo.Faucet, "paid", invoice, nil))

	for _, c := range []struct {
		change func(*client.Payment)
		want   string
	}{
		{func(p *client.Payment) { p.Memo = "" }, `its memo is "invoice 17", not ""`},
		{func(p *client.Payment) { p.Amount = 1200 }, "its amount is 12.50 " + euros + ", not 12.00 " + euros},
		{func(p *client.Payment) { p.To = o.solo.Spare }, "its payee is " + wage.To.String() + ", not " + o.solo.Spare.String()},
		{func(p *client.Payment) { p.Asset = "POS" }, "its asset is " + euros + ", not POS; its amount is 12.50 " + euros + ", not 0.00125 POS"},
	} {
		changed := invoice
		c.change(&changed)
		_, err := o.net.Pay(t.Context(), o.solo.Faucet, "paid", changed, nil)
		expectOnly(t, err, client.ErrOtherPayment)
		if err == nil || !strings.HasSuffix(err.Error(), ": "+c.want) {
			t.Errorf("got %v, want an error that ends with %s", err, c.want)
		}
	}

	_, err := o.pay("stored", o.holding("stored", o.payment("stored", 6)))
	expectText(t, err, "its amount is 0.000006 POS, not 0.000005 POS")

	o.commitDeal("deal", 2)
	expectText(t, errorOf(o.pay("deal", nil)), "its number of payments is 2, not 1")
	deal := client.Deal{Parts: []client.Part{{To: wage.To, Asset: "POS", Amount: 1}, {To: wage.To, Asset: "POS", Amount: 1, Memo: "m"}}}
	_, err = o.net.PayDeal(t.Context(), client.KeySigner(o.solo.Faucet), "deal", deal, nil)
	expectText(t, err, `in place of part 2, its memo is "", not "m"`)
}
