package ledger

import (
	"errors"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

func TestASignatureCountsOnceAndOnlyForItsAccount(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	w.share(t, acme, 1)
	w.share(t, mill, 2)

	// alice may pay for acme alone, and is one of two for mill.
	both := dealOf(part(acme, eve, chain.POS, 1), part(mill, eve, chain.POS, 1))
	reused := w.approved(both, alice.forAccount(acme), alice.forAccount(mill), bob.forAccount(mill))
	if code := w.refusal(chain.Encode(reused)); code != "" {
		t.Fatalf("with a signature for each account: %s", code)
	}
	at := func(by approver) *chain.Approval {
		return &reused.Approvals[slices.Index(reused.Signers(), chain.Signer{Account: by.account, Key: by.key.Public()})]
	}
	at(alice.forAccount(mill)).Signature = at(alice.forAccount(acme)).Signature
	w.refused(t, chain.RefusedSignature, chain.Encode(reused))

	// Approved for acme, where alice is enough, she does not count for mill.
	w.refused(t, chain.RefusedNotAgreed, w.approve(both, alice.forAccount(acme), bob.forAccount(mill)))

	_, err := w.apply(w.input(w.approve(transferTo(eve, 1), alice.forAccount(mill), alice.forAccount(mill))))
	wantError(t, err, "repeated")

	twice := w.approved(transferTo(eve, 1), mill.own())
	twice.Signature = mill.account.Sign(chain.TxMessage(w.hash, &twice.Tx))
	_, err = w.apply(w.input(chain.Encode(twice)))
	wantError(t, err, "repeats the signature")
}

func TestABlockVerifiesEverySignatureOfATransaction(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	exchange := dealOf(part(acme, mill, chain.POS, 1), part(mill, acme, chain.POS, 2), part(eve, acme, chain.POS, 3))
	exchange.From = acme.address()

	for damaged := range 3 {
		signed := w.approved(exchange, mill.own(), eve.own())
		signed.Signature = acme.account.Sign(chain.TxMessage(w.hash, &signed.Tx))
		if code := w.refusal(chain.Encode(signed)); code != "" {
			t.Fatalf("undamaged: %s", code)
		}

		[]*chain.Signature{&signed.Signature, &signed.Approvals[0].Signature, &signed.Approvals[1].Signature}[damaged][40] ^= 1
		_, err := w.apply(w.input(w.transfer(bob, eve, 1), chain.Encode(signed)))
		if bad, ok := errors.AsType[*TxError](err); !ok || bad.Index != 1 || code(err) != chain.RefusedSignature {
			t.Errorf("signature %d is damaged: got %v, want a wrong signature of transaction 1", damaged, err)
		}
	}
}

func TestNobodyGivesWithoutAgreeing(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	theft := dealOf(part(acme, eve, chain.POS, 1))
	w.refused(t, chain.RefusedNotAgreed, w.approve(theft, eve.own()))
	w.refused(t, chain.RefusedSignature, w.approve(theft, eve.own(), eve.forAccount(acme)))

	theft.ValidUntil = late
	w.refused(t, chain.RefusedNotAgreed, w.sign(eve, theft))

	unsigned := transferTo(eve, 1)
	unsigned.From = acme.address()
	w.refused(t, chain.RefusedNotAgreed, w.approve(unsigned))

	// An approval that nothing needs is refused, also beside a signature that is enough.
	extra := w.approved(unsigned, eve.own())
	extra.Signature = acme.account.Sign(chain.TxMessage(w.hash, &extra.Tx))
	w.refused(t, chain.RefusedSignature, chain.Encode(extra))
}

func TestAStolenPayKeyCanOnlySpend(t *testing.T) {
	t.Parallel()
	w := assetWorld(t, func(g *chain.Genesis) { g.Params.Authority = bank.address() })
	eurb := w.issue(t, chain.ControlFreeze)
	w.block(t, w.approve(dealOf(part(bank, acme, eurb, 5)), bank.own()))
	w.share(t, bank, 1)
	w.share(t, acme, 1)
	thief, second := alice.forAccount(bank), bob.forAccount(bank)

	for name, tx := range map[string]chain.Tx{
		"mint":   dealOf(part(bank, eve, chain.POS, 1), part(bank, eve, eurb, 1)),
		"issue":  issueOf(chain.ControlNone),
		"freeze": freezeOf(acme, eurb, true),
		"take":   takeOf(acme, eurb, 1),
		"keys":   keysOf(bank, 2, 1, 1, alice),
		"decide": {Kind: chain.TxDecide, To: people[1].address(), Payload: chain.BarredPayload(true)},
	} {
		if code := w.refusal(w.approve(tx, thief)); code != chain.RefusedNotAgreed {
			t.Errorf("%s with a pay key: %q", name, code)
		}
		if code := w.refusal(w.approve(tx, thief, second)); code != "" {
			t.Errorf("%s with the admin keys: %q", name, code)
		}
	}

	register := chain.Tx{Kind: chain.TxRegister, To: acme.address(), Payload: chain.Encode(acme.registration(w.hash))}
	w.refused(t, chain.RefusedNotAgreed, w.approve(register, alice.forAccount(acme)))
	w.block(t, w.approve(register, alice.forAccount(acme), bob.forAccount(acme)))

	w.block(t, w.approve(transferTo(eve, 1), thief), w.approve(dealOf(part(acme, eve, eurb, 5)), alice.forAccount(acme)))
}

func TestKeysThatNobodyHasCannotBeSet(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	change := keysOf(acme, 1, 1, 2, alice, bob)
	w.refused(t, chain.RefusedNotAgreed, w.approve(change, acme.own(), alice.forAccount(acme)))
	w.refused(t, chain.RefusedNotAgreed, w.approve(change, alice.forAccount(acme), bob.forAccount(acme)))

	// Anybody can make a signature of a key of small order.
	open, err := chain.NewKeys(1, 1, acme.address(), unusable)
	if err != nil {
		t.Fatal(err)
	}
	change.Payload = chain.KeysPayload(1, open)
	w.refused(t, chain.RefusedBadKey, w.approve(change, acme.own()))
}

// Blocks of odd and even heights have different accounts cached.
func TestAReplacedKeyStaysReplaced(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	change := w.approve(keysOf(acme, 1, 1, 1, alice), acme.own(), alice.forAccount(acme))
	w.refused(t, chain.RefusedSignature, change, w.sign(acme, withNonce(transferTo(eve, 1), 2)))
	w.block(t, change)

	for range 2 {
		w.refused(t, chain.RefusedSignature, w.transfer(acme, eve, 1))
		w.block(t, w.transfer(mill, acme, 1), w.approve(transferTo(eve, 1), alice.forAccount(acme)))
	}
	if set, serial, err := ReadKeys(w, acme.address()); err != nil || serial != 1 || !set.Has(alice.address()) {
		t.Errorf("acme has the keys %v and the serial %d: %v", set, serial, err)
	}
}

func TestAnAbandonedChangeOfKeysCannotBeSentLater(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	abandoned := w.approve(withNonce(keysOf(acme, 1, 1, 1, eve), chain.FirstTicket), acme.own(), eve.forAccount(acme))
	w.refused(t, chain.RefusedBadKey, w.approve(keysOf(acme, 2, 1, 1, acme), acme.own()))
	w.block(t, w.approve(keysOf(acme, 1, 1, 1, acme, alice), acme.own()))
	w.refused(t, chain.RefusedBadKey, abandoned)
}

func TestAnotherAccountPaysForTheKeysOfAnEmptiedOne(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	w.share(t, acme, 1)
	w.block(t, w.approve(transferTo(eve, w.account(acme.address()).Balance-20), acme.own()))

	rescue := keysOf(acme, 2, 1, 1, bob)
	w.block(t, w.approve(rescue, mill.own(), alice.forAccount(acme), bob.forAccount(acme)))
	if !slices.Contains(w.last.Affected(), acme.address()) {
		t.Error("the outcome does not report the account with new keys")
	}
}

func TestTheNodeKeyCanOnlyEnter(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	w.block(t, w.stake(mill, eve, pos))
	w.share(t, eve, 2)
	node := approver{eve.address(), eve.peer}
	enter := chain.Tx{Kind: chain.TxEnter, To: eve.address()}

	w.refused(t, chain.RefusedNotAgreed, w.enter(eve))
	w.refused(t, chain.RefusedSignature, w.approve(transferTo(mill, 1), node))
	w.refused(t, chain.RefusedSignature, w.approve(enter, approver{eve.address(), bank.peer}))
	w.block(t, w.approve(enter, node))
	if !w.isMember(t, eve) {
		t.Error("the validator has not entered")
	}
}

func TestATicketIsUsedOncePerAccountAndInAnyOrder(t *testing.T) {
	t.Parallel()
	w := assetWorld(t)
	high := w.approved(withNonce(transferTo(eve, 1), chain.LastTicket), acme.own())
	low := withNonce(transferTo(eve, 1), chain.FirstTicket)

	w.refused(t, chain.RefusedNonceUsed, chain.Encode(high), chain.Encode(high))
	w.block(t, chain.Encode(high), w.approve(low, acme.own()), w.approve(low, mill.own()), w.transfer(acme, eve, 1))
	w.refused(t, chain.RefusedNonceUsed, chain.Encode(high))
	w.refused(t, chain.RefusedNonceUsed, w.approve(withNonce(issueOf(0), chain.FirstTicket), acme.own()))

	record, err := ReadTicket(w, acme.address(), chain.LastTicket)
	if want := (Ticket{ID: high.Tx.ID(), Height: w.system.Height}); err != nil || record == nil || *record != want {
		t.Errorf("the ticket's record is %v, want %v: %v", record, want, err)
	}
	if nonce := w.account(acme.address()).Nonce; nonce != 1 {
		t.Errorf("after two tickets and one nonce, the account's nonce is %d", nonce)
	}

	w.refused(t, chain.RefusedMalformed, w.approve(withNonce(low, chain.LastTicket+1), bob.own()))
	w.refused(t, chain.RefusedMalformed, w.sign(bob, low)) // it never expires
}
