package payer_test

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// refuses checks that an order is refused with a text.
func (d *desk) refuses(order payer.Order, says string) {
	d.t.Helper()
	if err := d.pay(order, payer.Refused).Err; !strings.Contains(err.Error(), says) {
		d.t.Errorf("paying %q: got %q, want %q in it", order.Name, err, says)
	}
}

func TestWhatCannotHaveATicketIsRefusedUnlessItsNameIsInUse(t *testing.T) {
	t.Parallel()
	for says, change := range map[string]func(*payer.Order){
		"leave --nonce out": func(o *payer.Order) { o.Nonce = 7 },
		"must expire":       func(o *payer.Order) { o.Expiry.Given = true },
	} {
		for _, by := range routes {
			d := newDesk(t)
			order := d.order("rent", byTicket)
			change(&order)
			d.refuses(order, says)
			d.nameIs("rent", payer.NameUnused)

			d.pay(d.order("rent", by), payer.Pending)
			d.solo.Forge()
			d.pay(order, payer.Paid)
		}
	}
}

func TestANameWithOuterWhiteSpaceIsFoundOnlyByItsExactSpelling(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	d.pay(d.order("rent", byTicket), payer.Pending)
	d.commitNameless("old ", d.order("", byTicket).Tx)

	d.pay(d.order("old ", byTicket), payer.Paid)
	d.nameIs("old ", payer.NamePaid)
	d.refuses(d.order("rent\r", byTicket), "outer white space")
	_, unread := d.Lookup(t.Context(), d.terms.Signer.Account, "rent\r")
	for _, err := range []error{unread, d.Cancel(t.Context(), payer.Target{Label: "rent\r", AnyName: true}, d.terms).Err} {
		if err == nil || !strings.Contains(err.Error(), "outer white space") {
			t.Errorf("got %v, want the name to be refused", err)
		}
	}
}

func TestANamedTransferToOneselfIsRefused(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	order := d.order("rent", byTicket)
	order.Tx.To = d.terms.Signer.Account
	d.refuses(order, "leave --once out")

	order.Name = ""
	d.pay(order, payer.Pending)
}

func TestANameThatLooksLikeADealIsAnOrdinaryName(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	for _, name := range []string{"INV-7#1", "INV-7", "INV-7#2", "Order", "Order#1", "Order #2", "#1"} {
		d.nameIs(name, payer.NameUnused)
		d.pay(d.order(name, byTicket), payer.Pending)
		d.solo.Forge()
		d.nameIs(name, payer.NamePaid)
	}

	if _, err := d.IsNamelessRun(t.Context(), d.terms.Signer.Account, " wages", d.terms); err == nil {
		t.Error("a run may begin under a name with outer white space")
	}
}

func TestAConflictSaysWhatDiffers(t *testing.T) {
	t.Parallel()
	for _, by := range routes {
		d := newDesk(t)
		d.pay(d.order("rent", by), payer.Pending)
		other := d.order("rent", byTicket)
		other.Tx.To, other.Tx.Amount, other.Tx.Memo = d.solo.Validator.Public(), 2*chain.UnitsPerPOS, []byte("May")
		says := "(its payee is " + d.solo.Spare.String() + ", not " + other.Tx.To.String() +
			`; its amount is 0.000005 POS, not 2 POS; its memo is "", not "May")`

		d.refuses(other, says)
		d.solo.Forge()
		d.refuses(other, says)
	}
}

func TestAStoredNonceIsFollowedOnAChainWithoutTickets(t *testing.T) {
	t.Parallel()
	d := newDeskWithoutBlocks(t)
	d.pay(d.order("old", byNonce), payer.Pending)
	d.solo.Forge()

	d.pay(d.order("old", byTicket), payer.Paid)
	d.refuses(d.order("new", byTicket), "--upgrade 4@HEIGHT")
}

func TestAStoredNonceYieldsToTheTicketOnlyWhenItHasFailed(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	s.pay(s.order("rent", byNonce), payer.Paid)
	s.lose()
	if sent := s.pay(s.order("rent", byTicket), payer.Paid).Sent; chain.IsTicket(sent.Nonce) {
		t.Fatal("the name has got its ticket while its lost transaction was valid")
	}

	s.lose()
	s.expire()
	s.pay(s.order("rent", byTicket), payer.Failed)
	if sent := s.pay(s.order("rent", byTicket), payer.Paid).Sent; !chain.IsTicket(sent.Nonce) {
		t.Error("the name has got another ordinary nonce")
	}
}

func TestARefusedNonceIsNotExchangedForTheTicket(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	stored := d.order("rent", byNonce)
	stored.Fee = "0.0001"
	d.refuses(stored, "fee_too_low")

	if sent := d.pay(d.order("rent", byTicket), payer.Pending).Sent; chain.IsTicket(sent.Nonce) {
		t.Error("the name has got its ticket while its refused transaction is valid")
	}
}

func newDeskWithoutBlocks(t *testing.T, changes ...func(*chain.Genesis)) *desk {
	t.Helper()
	d := &desk{t: t}
	d.solo, d.node, _ = clitest.Served(t, changes...)
	d.terms.Signer = payer.KeySigner(d.solo.Faucet, d.solo.Faucet.Public())
	d.connect(payer.Outbox{Dir: t.TempDir()})
	return d
}

// announceVersion3 makes the node say that block 1 will have protocol version 3, and calls then each time.
func (d *desk) announceVersion3(then func()) {
	d.node = proxytest.Start(d.t, d.node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if !strings.HasSuffix(r.URL.Path, "/node") {
			forward.ServeHTTP(w, r)
			return
		}
		r.Header.Del("Accept-Encoding")
		answer := httptest.NewRecorder()
		forward.ServeHTTP(answer, r)
		var status map[string]any
		_ = json.Unmarshal(answer.Body.Bytes(), &status)
		status["protocol"] = api.Protocol{Version: 2, Known: 3, Upgrade: 1}
		then()

		maps.Copy(w.Header(), answer.Header())
		w.Header().Del("Content-Length")
		_ = json.NewEncoder(w).Encode(status)
	})
	d.connect(payer.Outbox{None: true})
}

func TestANameWaitsForTheFirstBlock(t *testing.T) {
	t.Parallel()
	d := newDeskWithoutBlocks(t, func(g *chain.Genesis) { g.Params.MaxIdle = 1000 })
	d.refuses(d.order("rent", byTicket), "--upgrade 4@HEIGHT")

	ctx, interrupt := context.WithCancel(patient(t.Context()))
	d.announceVersion3(interrupt)
	if result := d.Pay(ctx, d.order("rent", byTicket)); result.Outcome != payer.Unknown {
		t.Errorf("without a block: got %s (%v), want unknown", result.Outcome, result.Err)
	}

	d.announceVersion3(d.solo.UpgradeToVersion4)
	if sent := d.pay(d.order("rent", byTicket), payer.Pending).Sent; !chain.IsTicket(sent.Nonce) {
		t.Error("the name has no ticket")
	}
}

func TestANameDoesNotWaitForAFirstBlockThatIsNotDue(t *testing.T) {
	t.Parallel()
	d := newDeskWithoutBlocks(t, func(g *chain.Genesis) { g.Params.MaxIdle = 0 })
	d.announceVersion3(func() {})
	d.refuses(d.order("rent", byTicket), "makes no empty blocks")
}
