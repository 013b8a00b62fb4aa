package payer_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// survivor is a desk whose chain can lose all blocks after the first. Its node forges a block when a call waits.
type survivor struct {
	*desk
	box      payer.Outbox
	losses   api.Losses
	archived []payer.Archived
	puts     atomic.Int64
	// laterPages counts the requests that continue a list.
	laterPages atomic.Int64
	// begin, if set, replaces the first block of protocol version 3.
	begin func(*httpapitest.Solo)
}

const (
	firstLost = 2
	hours     = 3_600_000
)

func newSurvivor(t *testing.T) *survivor {
	t.Helper()
	s := &survivor{desk: &desk{t: t}, box: payer.Outbox{Dir: t.TempDir()}}
	s.start()
	s.terms.Signer = payer.KeySigner(s.solo.Faucet, s.solo.Faucet.Public())
	s.terms.Wait = true
	return s
}

// start serves a chain of one block, and connects to it.
func (s *survivor) start() {
	solo := httpapitest.New(s.t)
	if s.begin != nil {
		s.begin(solo)
	} else {
		solo.UpgradeToVersion4()
	}
	solo.Losses = s.losses
	server, err := httpapi.New(solo, httpapi.Options{})
	s.must(err)

	handler := server.Handler()
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut {
			s.puts.Add(1)
		}
		if r.URL.Query().Has("cursor") {
			s.laterPages.Add(1)
		}
		if r.URL.Query().Has("wait") {
			solo.Forge()
		}
		handler.ServeHTTP(w, r)
	}))
	s.t.Cleanup(web.Close)
	s.solo, s.node = solo, web.URL
	s.connect(s.box)
}

// lose continues the chain after its first block, and skips too few.
func (s *survivor) lose() {
	loss := api.Loss{Recovery: chain.Hash{byte(len(s.losses) + 1)}, FirstHeight: firstLost, EmptyUntil: firstLost}
	for height := uint64(firstLost); height <= s.solo.View().Height; height++ {
		block, err := s.Nodes().Block(s.t.Context(), fmt.Sprint(height))
		s.must(err)
		for i := range block.TxCount {
			s.archived = append(s.archived, payer.Archived{Signed: s.solo.TxAt(height, i), Height: height, Loss: loss})
		}
	}
	s.losses = append(slices.Clone(s.losses), loss)
	s.start()
	s.solo.Forge()
}

// expire forges a block that is later than the expiry of all transactions so far.
func (s *survivor) expire() {
	account, err := s.Nodes().Account(s.t.Context(), s.solo.Spare, false)
	s.must(err)
	s.solo.Pace = client.Expiry(account) + hours - s.solo.View().Time
	s.solo.Forge()
	s.solo.Pace = 1000
}

// named is an order with a memo.
func (s *survivor) named(name string, route nonceKind) payer.Order {
	order := s.order(name, route)
	order.Tx.Memo = []byte(name)
	return order
}

func (s *survivor) payAndCancel(name string, route nonceKind) payer.Order {
	order := s.named(name, route)
	order.Wait = false
	s.pay(order, payer.Pending)
	s.cancel(name)
	return order
}

func (s *survivor) cancel(name string) {
	s.t.Helper()
	if result := s.Cancel(s.t.Context(), payer.Target{Label: name}, s.terms); result.Outcome != payer.Cancelled || result.Err != nil {
		s.t.Fatalf("cancelling %s: got %s (%v)", name, result.Outcome, result.Err)
	}
}

// lostAre checks the list, in which each item is its name, or else its memo, and its status.
func (s *survivor) lostAre(archived []payer.Archived, want ...string) []*payer.Lost {
	s.t.Helper()
	before := s.puts.Load()
	search := payer.LostSearch{Losses: s.losses, Archived: archived}
	lost, _, err := s.FindLost(s.t.Context(), search, func(text string) { s.t.Error(text) })
	s.must(err)

	var got []string
	for _, l := range lost {
		label := l.Name
		if label == "" {
			label = "(" + string(l.Tx.Memo) + ")"
		}
		got = append(got, label+" "+string(l.Status))
	}
	if !slices.Equal(got, want) || s.puts.Load() != before {
		s.t.Fatalf("lost are %q after %d submissions, want %q", got, s.puts.Load()-before, want)
	}
	return lost
}

func (s *survivor) repeat(lost []*payer.Lost, terms payer.Terms, want ...payer.Outcome) {
	s.t.Helper()
	each, whole := s.RepeatLost(s.t.Context(), lost, terms)
	var got []payer.Outcome
	for _, result := range each {
		got = append(got, result.Outcome)
	}
	if !slices.Equal(got, want) {
		s.t.Fatalf("repeating: got %v (%v), want %v", got, whole.Err, want)
	}
}

func (s *survivor) payeeHas(payments api.Units) {
	s.t.Helper()
	s.solo.Forge()
	payee, err := s.Nodes().Account(s.t.Context(), s.solo.Spare, false)
	s.must(err)
	if payee.Balance != 5*payments {
		s.t.Fatalf("the payee has %d, want %d", payee.Balance, 5*payments)
	}
}

func eachRoute(t *testing.T, test func(*survivor, nonceKind)) {
	t.Parallel()
	for name, route := range map[string]nonceKind{"nonce": byNonce, "ticket": byTicket} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(newSurvivor(t), route)
		})
	}
}

func TestLostPaymentsAreRepeatedOnceAndNeverACancelledOne(t *testing.T) {
	eachRoute(t, func(s *survivor, route nonceKind) {
		s.pay(s.named("rent", route), payer.Paid)
		s.payAndCancel("wrong", route)
		s.pay(s.named("wages", route), payer.Paid)

		for range 2 {
			s.lose()
			s.nameIs("rent", payer.NameLost)
			s.nameIs("wrong", payer.NameLost)
			if route == byNonce {
				lost := s.lostAre(s.archived, "rent lost", "wrong lost", "wages lost")
				s.repeat(lost, payer.Terms{Wait: true}, payer.Paid, payer.Cancelled, payer.Paid)
			} else {
				lost := s.lostAre(s.archived, "wrong lost", "rent lost", "wages lost")
				s.repeat(lost, payer.Terms{Wait: true}, payer.Cancelled, payer.Paid, payer.Paid)
			}

			s.lostAre(s.archived)
			s.nameIs("rent", payer.NamePaid)
			s.nameIs("wrong", payer.NameCancelled)
			s.payeeHas(2)
		}
	})
}

func TestANameWhoseCancellationIsLostDoesNotPay(t *testing.T) {
	eachRoute(t, func(s *survivor, route nonceKind) {
		order := s.payAndCancel("wrong", route)
		s.lose()

		before := s.puts.Load()
		s.pay(order, payer.Refused)
		s.Resume(s.t.Context(), nil, s.terms)
		if s.puts.Load() != before {
			s.t.Error("a transaction was sent")
		}

		s.cancel("wrong")
		s.lostAre(nil)
		s.pay(order, payer.Cancelled)
		s.payeeHas(0)
	})
}

func TestALostCancellationStopsAPayrollOfItsName(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	s.payAndCancel("wages", byTicket)
	s.lose()
	s.pay(s.order(settlement.DealName("wages", 0), asDeal), payer.Refused)
	s.pay(s.run("wages", 2)[0], payer.Refused)
}

func TestWhatHasExpiredNeedsTheKeyAndKeepsItsNonce(t *testing.T) {
	eachRoute(t, func(s *survivor, route nonceKind) {
		s.payAndCancel("wrong", route)
		rent := s.named("rent", route)
		first := s.pay(rent, payer.Paid).Sent
		unnamed := s.order("", byNonce)
		unnamed.Tx.Memo = []byte("tip")
		s.pay(unnamed, payer.Paid)
		s.lose()
		s.expire()

		s.lostAre(nil, "wrong needs signature", "rent needs signature")
		all := []string{"wrong needs signature", "rent needs signature", "(tip) needs signature"}
		signed := []payer.Outcome{payer.Cancelled, payer.Paid, payer.Paid}
		refused := slices.Repeat([]payer.Outcome{payer.Refused}, len(all))
		s.repeat(s.lostAre(s.archived, all...), payer.Terms{Wait: true}, refused...)
		s.repeat(s.lostAre(s.archived, all...), s.terms, signed...)

		s.lostAre(s.archived)
		if again := s.pay(rent, payer.Paid).Sent; again.Nonce != first.Nonce {
			s.t.Errorf("the nonce is %d, want %d", again.Nonce, first.Nonce)
		}
		s.payeeHas(2)
	})
}

func TestALostPaymentIsNotMovedFromANonceThatIsTaken(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	rent := s.named("rent", byNonce)
	s.pay(rent, payer.Paid)
	s.pay(s.named("wages", byNonce), payer.Paid)
	s.lose()
	s.pay(s.named("new", byNonce), payer.Paid)

	s.nameIs("rent", payer.NameLost)
	s.repeat(s.lostAre(s.archived, "rent taken", "wages lost"), s.terms, payer.Refused, payer.Paid)
	s.payeeHas(2)
	s.pay(rent, payer.Failed)
}

func TestAPaymentWhoseBlockTheOutboxNeverSawIsLostToo(t *testing.T) {
	eachRoute(t, func(s *survivor, route nonceKind) {
		order := s.named("rent", route)
		order.Wait = false
		s.pay(order, payer.Pending)
		s.solo.Forge()
		s.lose()

		s.nameIs("rent", payer.NameLost)
		s.repeat(s.lostAre(nil, "rent lost"), payer.Terms{}, payer.Pending)
		s.lostAre(s.archived)
		s.nameIs("rent", payer.NamePending)
		s.payeeHas(1)
	})
}

func TestAStaleNodeThatIsListedFirstDoesNotDecide(t *testing.T) {
	eachRoute(t, func(s *survivor, route nonceKind) {
		order := s.named("rent", route)
		s.pay(order, payer.Paid)
		stale := s.node
		s.lose()

		connect := func() {
			nodes, err := client.NewFailover(nil, stale, s.node)
			s.must(err)
			s.t.Cleanup(nodes.Close)
			s.Engine, err = payer.Connect(s.t.Context(), payer.Config{Nodes: nodes, Outbox: s.box}, payer.Subject{})
			s.must(err)
		}
		connect()
		s.nameIs("rent", payer.NameLost)
		connect()
		if s.pay(order, payer.Paid).Sent.Earlier {
			s.t.Error("the payment counts as made earlier")
		}
		s.payeeHas(1)
	})
}

func TestAPaymentInALostAssetIsNotRepeated(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	s.solo.Forge()
	asset, _ := s.solo.Issue(s.solo.Faucet, "EURB", 2, 0)
	order := payer.Order{Name: "rent", Terms: s.terms}
	payer.SetPayments(&order.Tx, []chain.Part{{From: s.terms.Signer.Account, To: s.solo.Spare, Asset: asset, Amount: 5}})
	s.pay(order, payer.Paid)
	s.lose()
	s.repeat(s.lostAre(nil, "rent asset lost"), s.terms, payer.Refused)
}

func TestAForeignApprovalInTheArchiveIsNeverSigned(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	s.lose()
	tx := chain.Tx{Kind: chain.TxTransfer, From: s.terms.Signer.Account, Nonce: 1, To: s.solo.Spare, Amount: 5, Fee: 5000}
	forged, err := chain.DecodeTx(s.solo.Approve(tx, httpapitest.Signer{Account: tx.From, Key: httpapitest.Key(77)}))
	s.must(err)

	archived := []payer.Archived{{Signed: forged, Height: firstLost, Loss: s.losses[0]}}
	s.repeat(s.lostAre(archived, "() needs signature"), s.terms, payer.Refused)
	s.payeeHas(0)
}

func TestALossIsNoticedOnce(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	s.lose()
	for _, want := range []bool{true, false} {
		if height, isNew := s.NoticeLoss(t.Context()); isNew != want || isNew && height != firstLost {
			t.Errorf("got the height %d and %t, want %t", height, isNew, want)
		}
	}
}

// A name whose transaction has expired is paid with the next free nonce, which need not be its own.
func TestAnArchivedPaymentThatWasMadeAgainIsNotSignedAgain(t *testing.T) {
	t.Parallel()
	for _, knownFrom := range []string{"the outbox", "the history"} {
		t.Run(knownFrom, func(t *testing.T) {
			t.Parallel()
			s := newSurvivor(t)
			s.pay(s.named("rent", byNonce), payer.Paid)
			wages := s.named("wages", byNonce)
			s.pay(wages, payer.Paid)
			s.lose()
			s.expire()

			s.pay(wages, payer.Failed)
			wages = s.named("wages", byNonce)
			if knownFrom == "the outbox" {
				wages.Wait = false
				s.pay(wages, payer.Pending)
				s.repeat(s.lostAre(s.archived, "rent taken", "(wages) possibly repeated"), s.terms, payer.Refused, payer.Refused)
			} else {
				s.pay(wages, payer.Paid)
				s.connect(payer.Outbox{Dir: t.TempDir()})
				s.repeat(s.lostAre(s.archived, "(rent) taken", "(wages) possibly repeated"), s.terms, payer.Refused, payer.Refused)
			}
			s.payeeHas(1)
		})
	}
}

func TestEqualLostPaymentsAreAllRepeatedAfterAnInterruption(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	for range 2 {
		s.pay(s.order("", byNonce), payer.Paid)
	}
	s.lose()
	s.expire()

	s.repeat(s.lostAre(s.archived, "() needs signature", "() needs signature")[:1], s.terms, payer.Paid)
	s.repeat(s.lostAre(s.archived, "() needs signature"), s.terms, payer.Paid)
	s.payeeHas(2)
}

func TestACancellationStopsTheArchivedVersionOfAPaymentThatWasSignedAgain(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	s.pay(s.named("wrong", byNonce), payer.Paid)
	s.lose()
	s.expire()
	s.repeat(s.lostAre(nil, "wrong needs signature"), payer.Terms{Signer: s.terms.Signer}, payer.Pending)
	s.cancel("wrong")
	s.lose()

	s.RepeatLost(t.Context(), s.lostAre(s.archived, "wrong lost"), s.terms)
	s.payeeHas(0)
}

func TestAPrunedPaymentCostsNoSearchOfTheWholeHistory(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	s.pay(s.named("rent", byNonce), payer.Paid)
	var later [][]byte
	for nonce := range uint64(101) {
		later = append(later, s.solo.Transfer(nonce+2, 5))
	}
	s.solo.Prune(s.solo.ForgeWith(later))

	s.nameIs("rent", payer.NamePaid)
	if pages := s.laterPages.Load(); pages > 0 {
		t.Errorf("%d further pages were read", pages)
	}
}

func TestALostChangeOfKeysIsRepeatedBeforeWhatTheNewKeyHasSigned(t *testing.T) {
	t.Parallel()
	s := newSurvivor(t)
	account, newKey := s.terms.Signer.Account, httpapitest.Key(77)
	payload := chain.KeysPayload(1, chain.OwnKeys(newKey.Public()))
	change := chain.Tx{Kind: chain.TxKeys, From: account, To: account, Nonce: 1, Fee: 50_000, Payload: payload}
	signers := []httpapitest.Signer{{Account: account, Key: s.solo.Faucet}, {Account: account, Key: newKey}}
	s.solo.Commit(s.solo.Approve(change, signers...))
	s.terms.Signer = payer.KeySigner(newKey, account)
	s.pay(s.named("rent", byTicket), payer.Paid)
	s.lose()

	s.repeat(s.lostAre(s.archived, "() lost", "rent needs signature"), payer.Terms{Wait: true}, payer.Paid, payer.Paid)
	s.lostAre(s.archived)
	s.payeeHas(1)
}
