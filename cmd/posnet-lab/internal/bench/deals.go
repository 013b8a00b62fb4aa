package bench

import (
	"context"
	"errors"
	"math/rand/v2"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

const (
	// farHeight is an expiry that no load reaches. Every deal must have one.
	farHeight = chain.FirstTime - 1
	// unitsPerAccount is each account's share of the asset.
	unitsPerAccount = chain.MaxSupply / maxLoadAccounts
	// mintsPerBatch is how many minting deals one request carries.
	mintsPerBatch = 20
)

// payments is the number of payments in each transaction of the load.
func (a *accountSet) payments() int { return max(a.parts, 1) }

// otherThan picks a random account that is not the given one.
func (a *accountSet) otherThan(account int) int {
	other := rand.IntN(len(a.keys) - 1)
	if other >= account {
		other++
	}
	return other
}

// randomPayment is a transaction of the load: a transfer to a random account, or a deal that pays several.
func (a *accountSet) randomPayment(from int, nonce uint64) []byte {
	if a.tickets {
		nonce = chain.FirstTicket + rand.Uint64N(chain.LastTicket-chain.FirstTicket) // in no order, like those of names
	}
	if a.parts == 0 {
		return a.transfer(a.keys[from], nonce, a.address(a.otherThan(from)), 1)
	}

	parts := make([]chain.Part, a.parts)
	for i := range parts {
		parts[i] = chain.Part{From: a.address(from), To: a.address(a.otherThan(from)), Asset: a.asset, Amount: 1}
	}
	return a.deal(a.keys[from], nonce, parts)
}

// deal is a signed deal, encoded as an item of a batch.
func (a *accountSet) deal(key keys.PrivateKey, nonce uint64, parts []chain.Part) []byte {
	return chain.Encode(a.signPayload(key, nonce, chain.TxDeal, chain.DealPayload(parts)))
}

func (a *accountSet) signPayload(key keys.PrivateKey, nonce uint64, kind chain.TxKind, payload []byte) []byte {
	tx := chain.Tx{Kind: kind, From: key.Public(), Nonce: nonce, ValidUntil: farHeight, Payload: payload}
	tx.Fee = a.params.MinFee * tx.Weight(0)
	return chain.SignTx(a.hash, &tx, key.Sign)
}

// distributeAsset lets the payer issue an asset, and mint a share for every account.
func (s *sender) distributeAsset(ctx context.Context) error {
	if err := s.issueAsset(ctx); err != nil {
		return err
	}

	a := &s.set
	deals := (len(a.keys) + chain.MaxParts - 1) / chain.MaxParts
	return s.deliverAll(ctx, s.clients[:1], deals, "deals that mint the asset", func(stream, batch int) (txs [][]byte) {
		if stream != 0 { // one stream keeps the payer's nonces in order
			return nil
		}
		for i := batch * mintsPerBatch; i < min(deals, (batch+1)*mintsPerBatch); i++ {
			txs = append(txs, a.mint(i*chain.MaxParts))
		}
		return txs
	})
}

func (s *sender) issueAsset(ctx context.Context) error {
	ctx, cancel := s.withTimeout(ctx)
	defer cancel()

	a := &s.set
	payload := chain.IssuePayload(chain.Issue{Name: "BENCH", Limit: chain.MaxSupply})
	id, err := s.clients[0].Submit(ctx, a.signPayload(a.key, a.takeNonce(), chain.TxIssue, payload))
	if err != nil {
		return err
	}

	issued, err := s.clients[0].WaitFinal(ctx, id)
	if err != nil {
		return err
	}
	if issued.Index == nil {
		return errors.New("the node does not report the position of the issue in its block")
	}
	a.asset = chain.AssetAt(issued.Height, *issued.Index)
	return nil
}

// mint is the payer's deal that gives their shares to as many accounts as fit, beginning with first.
func (a *accountSet) mint(first int) []byte {
	var parts []chain.Part
	for i := first; i < min(len(a.keys), first+chain.MaxParts); i++ {
		parts = append(parts, chain.Part{From: a.key.Public(), To: a.address(i), Asset: a.asset, Amount: unitsPerAccount})
	}
	return a.deal(a.key, a.takeNonce(), parts)
}
