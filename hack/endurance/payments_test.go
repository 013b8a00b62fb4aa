//go:build unix

package endurance

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	nodeclient "github.com/posnet/posnet/node/httpapi/client"
)

// pay repeats a call of the Go client until it returns a receipt. Only a change of the minimum fee may refuse it.
func pay(a *actor, name string, call func(context.Context) (*client.Receipt, error)) {
	a.client.Node().AtLeast(a.height)
	a.until(name+" is paid", func(ctx context.Context) error {
		receipt, err := call(ctx)
		mayRepeat := errors.Is(err, client.ErrOutcomeUnknown) || nodeclient.Code(err) == string(chain.RefusedFee)
		if mayRepeat {
			return err
		}
		a.must(err)
		a.learn(name, outcome{Receipt: *receipt})
		return nil
	})
}

// payTogether makes several payments of one account at once, at the minimum fee.
func payTogether(a *actor) {
	payOne := func(a *actor) {
		name := a.newName()
		payment := client.Payment{To: pick(a, traders...).address, Asset: api.AssetPOS, Amount: 1 + a.rand.Uint64N(1000), Memo: name}
		pay(a, name, func(ctx context.Context) (*client.Receipt, error) {
			return a.client.Pay(ctx, shop.PrivateKey, name, payment, nil)
		})
	}
	a.together(payOne, payOne, payOne)
}

// askTwice makes two concurrent calls for one payment of an asset.
func askTwice(a *actor) {
	name := a.newName()
	payer := pick(a, traders...)
	payment := client.Payment{To: shop.address, Asset: a.euro.String(), Amount: 1 + a.rand.Uint64N(1000), Memo: name}
	payOne := func(a *actor) {
		pay(a, name, func(ctx context.Context) (*client.Receipt, error) {
			return a.client.Pay(ctx, payer.PrivateKey, name, payment, nil)
		})
	}
	a.together(payOne, payOne)
}

// swap exchanges an asset for POS in a deal that both sides approve.
func swap(a *actor) {
	name := a.newName()
	buyer := pick(a, traders...)
	terms := client.Deal{For: buyer.address, Memo: name, Fee: 4 * usualFee, Parts: []client.Part{
		{From: buyer.address, To: shop.address, Amount: 1 + a.rand.Uint64N(1000), Asset: api.AssetPOS},
		{From: shop.address, To: buyer.address, Amount: 1 + a.rand.Uint64N(1000), Asset: a.euro.String()},
	}}

	pay(a, name, func(ctx context.Context) (*client.Receipt, error) {
		file, err := a.client.Propose(ctx, name, terms, 0)
		a.must(err)
		for _, side := range []account{buyer, shop} {
			_, err := a.client.Approve(ctx, client.KeySigner(side.PrivateKey), file, client.ApproveOptions{})
			a.must(err)
		}
		return a.client.Send(ctx, file)
	})
}

// sendOnce relies on the node that has accepted a payment. It sends the payment again only if that node is killed.
func sendOnce(a *actor) {
	n := pick(a, a.connected()...)
	o := sign(a, pick(a, traders...), transfer(shop, 1))
	kills := n.kills.Load()
	o.submit(a, n)

	a.await(fmt.Sprintf("%s, which %s has accepted, is final", o.name(), n.Name), func() bool {
		return a.replay.isFinal(o.name()) || n.kills.Load() > kills
	})
	o.settle(a, n)
}

// payAtOutpost pays at a node that hears no quorum. It must not leave its payer waiting, but may turn the payer away.
func payAtOutpost(a *actor) {
	o := sign(a, pick(a, traders...), transfer(shop, 1))
	a.until("the outpost settles or turns away "+o.name(), func(ctx context.Context) error {
		answer, err := o.put(ctx, a, a.outpost, 2*time.Second)
		switch {
		case nodeclient.Code(err) == api.CodeUnavailable:
			a.journal.count("turned away by the outpost")
			return nil
		case err == nil && answer.Status == api.OutcomePending:
			return fmt.Errorf("it is pending at height %d", answer.Height)
		}
		return err
	})
	o.settle(a, anyNode(a))
}

// competeForTicket sends two payments with one ticket. Exactly one must become final.
func competeForTicket(a *actor) {
	payer := pick(a, traders...)
	first := sign(a, payer, transfer(shop, 1))
	tx := transfer(shop, 2)
	tx.Nonce = first.Nonce
	tx.Fee = pick[uint64](a, usualFee, urgentFee)
	second := sign(a, payer, tx)

	var one, other outcome
	a.together(
		func(a *actor) { one = first.settle(a, anyNode(a), api.OutcomeReplaced) },
		func(a *actor) { other = second.settle(a, anyNode(a), api.OutcomeReplaced) },
	)
	if one.reason == other.reason {
		a.fatalf("%s and %s share a ticket, and have the outcomes %+v and %+v", first.name(), second.name(), one, other)
	}
}

// signBlocked signs a payment of a new account that waits for an earlier nonce, which never comes.
func signBlocked(a *actor, fee, validUntil uint64) *order {
	payer := newAccount(a.newName())
	send(a, bank, transfer(payer, chain.UnitsPerPOS))

	tx := transfer(shop, 1)
	tx.Nonce = 2
	tx.Fee = fee
	tx.ValidUntil = validUntil
	return sign(a, payer, tx)
}

// letExpire waits for a payment that no block can have.
func letExpire(a *actor) {
	signBlocked(a, usualFee, a.height+20).settle(a, anyNode(a), api.OutcomeExpired)
}

// changeKeys gives the company two new keys while it pays with the old ones, and then pays with the new ones.
func changeKeys(a *actor) {
	old := companyKeys(a.turns)
	next := companyKeys(a.turns + 1)
	both, err := chain.NewKeys(2, 2, next[0].address, next[1].address)
	a.must(err)
	change := chain.Tx{Kind: chain.TxKeys, To: company.address, Payload: chain.KeysPayload(uint64(a.turns+1), both)}

	a.together(
		func(a *actor) { send(a, company, change, slices.Concat(old, next)...) },
		func(a *actor) { sign(a, company, transfer(shop, 1), old...).settle(a, anyNode(a), oldKeys...) },
	)
	send(a, company, transfer(shop, 1), next...)
}

// oldKeys are the reasons for which a transaction is refused after its keys were replaced.
var oldKeys = []string{string(chain.RefusedSignature), string(chain.RefusedNotAgreed)}

// companyKeys speak for the company after so many changes.
func companyKeys(changes int) []account {
	if changes == 0 {
		return []account{company}
	}
	return []account{newAccount(fmt.Sprint("treasurer ", changes)), newAccount(fmt.Sprint("director ", changes))}
}
