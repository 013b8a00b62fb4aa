package request_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// signElsewhere does what a browser does.
func signElsewhere(r *request.Request, person, account httpapitest.Party) (chain.Signer, [][]byte) {
	var signatures [][]byte
	for _, message := range r.Messages(account.Address) {
		signature := person.Key.Sign(message)
		signatures = append(signatures, signature[:])
	}
	return chain.Signer{Account: account.Address, Key: person.Address}, signatures
}

func TestASpareApprovalIsNeverSent(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.run("may", c.rows(1, 101))
	files := c.approved(r, c.Alice, c.Bob).Files()
	for _, file := range files {
		c.must(file.Sign(t.Context(), c.Acme.Address, c.Carol.Address, settlement.KeySigner(c.Carol.Key)))
	}
	withSpare, err := request.New("may", files...)
	c.must(err)

	for _, o := range []*request.Opened{
		c.open(withSpare),
		c.open(c.approved(r, c.Alice), c.approved(r, c.Bob), c.approved(r, c.Carol)),
		c.open(c.approved(r, c.Alice, c.Bob, c.Carol)),
	} {
		for _, file := range o.Request().Files() {
			if o.Status != request.Complete || len(file.Approvals) != 2 {
				t.Fatalf("got %s with %d approvals, want complete with 2", o.Status, len(file.Approvals))
			}
		}
	}
	c.send(t.Context(), withSpare, payer.Paid)
}

func TestASpareApprovalInACopyTakesThePlaceOfAReplacedKey(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.run("may", c.rows(1, 101))
	complete, spare := c.approved(r, c.Alice, c.Bob), c.approved(r, c.Carol)
	c.solo.Commit(c.dropAlice())

	c.must(c.open(complete, spare).Send(t.Context(), payer.Terms{}, nil))
	c.hasPaid(101)
}

func TestACopyMustHoldTheSameRequest(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r, other := c.run("may", c.rows(1, 101)), c.run("may", c.rows(1, 102))
	_, err := c.tracker.Open(t.Context(), r, other)
	if !errors.Is(err, request.ErrOtherRequest) || !errors.Is(c.open(r).Merge(other), request.ErrOtherRequest) {
		t.Errorf("got %v, want another request to be refused", err)
	}
}

func TestSignaturesFromElsewhereAreAddedAllOrNone(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.run("may", c.rows(1, 101))
	o := c.open(r)

	by, signatures := signElsewhere(r, c.Stranger, c.Acme)
	if _, err := o.AddSignatures(t.Context(), by, signatures, 0); !errors.Is(err, approval.ErrNotAsked) {
		t.Errorf("a stranger: got %v, want %v", err, approval.ErrNotAsked)
	}
	by, signatures = signElsewhere(r, c.Alice, c.Acme)
	for _, wrong := range [][][]byte{nil, signatures[:1], {signatures[0], signatures[0]}, {signatures[0], nil}} {
		if _, err := o.AddSignatures(t.Context(), by, wrong, 0); err == nil || len(o.Request().Files()[0].Approvals) > 0 {
			t.Fatalf("got %v, want %x to be refused as a whole", err, wrong)
		}
	}

	for i, person := range []httpapitest.Party{c.Alice, c.Bob, c.Carol} {
		by, signatures = signElsewhere(r, person, c.Acme)
		added, err := o.AddSignatures(t.Context(), by, signatures, 0)
		if err != nil || added != (i < 2) {
			t.Fatalf("person %d: got %t and %v, want only the first two to be added", i+1, added, err)
		}
	}
	c.must(o.Send(t.Context(), payer.Terms{}, nil))
	if _, err := o.AddSignatures(t.Context(), by, signatures, 0); !errors.Is(err, request.ErrEnded) {
		t.Errorf("after the end: got %v, want %v", err, request.ErrEnded)
	}
	c.hasPaid(101)
}

func TestALongExchangeNeedsTheConsentOfTheOtherPayer(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.terms.Expiry = payer.Expiry{Given: true, After: 3 * time.Hour}
	r := c.single("trade", httpapitest.Deal(c.Acme.Gives(c.Mill, 1, chain.POS, ""), c.Mill.Gives(c.Acme, 1, c.BoltID, "")))
	o := c.open(r)
	if !o.NeedsConsent(c.Mill.Address) || o.NeedsConsent(c.Acme.Address) || !o.Needs(c.Mill.Address) || o.Needs(c.Bank.Address) {
		t.Error("want only the mill to need consent, and the bank not to be needed")
	}

	by, signatures := signElsewhere(r, c.Mill, c.Mill)
	if _, err := o.AddSignatures(t.Context(), by, signatures, 0); !errors.Is(err, approval.ErrLongExpiry) {
		t.Errorf("got %v, want %v", err, approval.ErrLongExpiry)
	}
	_, err := o.AddSignatures(t.Context(), by, signatures, r.ValidUntil())
	c.must(err)
}

func TestOpeningARunAgainCostsFourRequestsWhateverItsLength(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	r := c.approved(c.run("may", c.rows(1, 401)), c.Alice, c.Bob)
	c.sendUntil(r, 1)
	c.open(r)

	c.gets.Store(0)
	c.is(r, request.Complete, 100)
	if got := c.gets.Load(); got != 4 {
		t.Errorf("got %d requests, want two for the tickets and their records, and two for the asset", got)
	}
}

func TestARunIsPaidThroughANodeWithoutBatches(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.lacksBatch = true
	r := c.approved(c.run("may", c.rows(1, 101)), c.Alice, c.Bob)
	c.is(r, request.Complete, 0)
	c.send(t.Context(), r, payer.Paid)
	c.is(r, request.Final, 101)
}

func TestAChangeOfKeysIsReplacedWhenAnotherComesFirst(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	board, err := chain.NewKeys(1, 1, c.Alice.Address)
	c.must(err)
	r := c.single("board", chain.Tx{Kind: chain.TxKeys, To: c.Acme.Address, Payload: chain.KeysPayload(2, board)})
	c.is(r, request.Incomplete, 0)

	c.solo.Commit(c.dropAlice())
	c.is(r, request.Replaced, 0)
	c.send(t.Context(), r, payer.Refused)
}

func TestAChangeOfKeysThatBecomesFinalWhileItIsReadIsNotReplaced(t *testing.T) {
	t.Parallel()
	for before := int64(1); ; before++ {
		c := newCompany(t)
		board, err := chain.NewKeys(1, 1, c.Alice.Address)
		c.must(err)
		change := chain.Tx{Kind: chain.TxKeys, To: c.Acme.Address, Payload: chain.KeysPayload(2, board)}
		r := c.approved(c.single("board", change), c.Alice, c.Bob)
		signed := c.solo.Approve(r.Files()[0].Tx, c.Alice.For(c.Acme), c.Bob.For(c.Acme))

		c.gets.Store(0)
		c.beforeGet = func(count int64) {
			if count == before {
				c.solo.Commit(signed)
			}
		}
		if status := c.open(r).Status; status != request.Complete && status != request.Final {
			t.Errorf("with its block before read %d, the change is %s, want complete or final", before, status)
		}
		if c.gets.Load() < before {
			return
		}
		c.is(r, request.Final, 0)
	}
}

func TestARunIsRefusedIfItIsTooLongOrLacksFunds(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	if _, err := c.tryRun("may", c.rows(0, request.MaxRows)); err == nil || !strings.Contains(err.Error(), "at most 10000 rows") {
		t.Errorf("got %v, want the limit", err)
	}

	rows := c.rows(1, 101)
	rows[100].Amount = "900"
	if _, err := c.tryRun("may", rows); err == nil || !strings.Contains(err.Error(), "can give only") {
		t.Errorf("got %v, want a lack of funds", err)
	}
}

func TestADescriptionHasUnpaidTotalsUnknownPayeesAndEachWarningOnce(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	rows := c.rows(1, 301)
	rows[250].To = c.Stranger.Address.String()
	rows[300].Memo = "1"
	r := c.approved(c.run("may", rows), c.Alice, c.Bob)
	c.sendUntil(r, 1)

	book, err := addressbook.Parse([]byte("name,address\nThe worker," + c.Worker.Address.String()))
	c.must(err)
	d, err := c.open(r).Describe(t.Context(), book, audience.Terminal)
	c.must(err)

	if len(d.Totals) != 1 || d.Totals[0].Amount != 301 || d.Totals[0].Unpaid != 201 || d.Fee != (102+102+3)*1000 {
		t.Errorf("got the totals %+v and the fee %d, want those of 201 unpaid rows", d.Totals, d.Fee)
	}
	if len(d.Payments) != 301 || !d.Payments[99].Paid || d.Payments[100].Paid || d.Payments[100].Formatted != "0.01 EURB.3.0" {
		t.Errorf("got %d rows with %+v, want the first 100 to be paid", len(d.Payments), d.Payments[99:101])
	}
	if !slices.Equal(d.UnknownPayees, []chain.Address{c.Stranger.Address}) {
		t.Errorf("the unknown payees are %v, want the stranger", d.UnknownPayees)
	}
	if len(d.Warnings) != 2 || !strings.Contains(d.Warnings[0], "looks like") || !strings.HasPrefix(d.Warnings[1], "row 301 ") {
		t.Errorf("got the warnings %q, want a lookalike and a repeated row", d.Warnings)
	}
}

func TestAPayeeThatIsFrozenLaterIsNamedWithItsRowInTheRun(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	rows := c.rows(1, 201)
	rows[10].To, rows[156].To, rows[200].To = c.Stranger.Address.String(), c.Stranger.Address.String(), c.Bob.Address.String()
	r := c.approved(c.run("may", rows), c.Alice, c.Bob)
	c.sendUntil(r, 1)
	freeze := chain.Tx{Kind: chain.TxFreeze, To: c.Stranger.Address, Payload: chain.FreezePayload(c.EuroID, true)}
	c.solo.Commit(c.solo.Approve(freeze, c.Bank.Own()))

	d, err := c.open(r).Describe(t.Context(), nil, audience.Terminal)
	c.must(err)
	if len(d.Warnings) < 2 ||
		!strings.Contains(d.Warnings[0], "frozen: "+c.Stranger.Address.String()+" in row 157.") ||
		!strings.Contains(d.Warnings[1], c.Bob.Address.String()+" in row 201.") {
		t.Errorf("got the warnings %q, want a frozen payee and a signing key", d.Warnings)
	}
}
