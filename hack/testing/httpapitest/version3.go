package httpapitest

import (
	"context"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger"
)

// NewVersion3 is [New] with one empty block, with which protocol version 3 begins.
func NewVersion3(t testing.TB, changes ...func(*chain.Genesis)) *Solo {
	t.Helper()
	s := New(t, changes...)
	s.Upgrade()
	return s
}

// Upgrade forges the first block of protocol version 3.
func (s *Solo) Upgrade() {
	s.t.Helper()
	s.Version = chain.Version3
	s.Forge()
}

// UpgradeToVersion4 forges the first block of protocol version 4. The chain has version 3, or no block yet.
func (s *Solo) UpgradeToVersion4() {
	s.t.Helper()
	s.Version = chain.Version4
	s.Forge()
}

// Signer is a key that approves for an account. Without an account it approves for its own.
type Signer struct {
	Account chain.Address
	Key     keys.PrivateKey
}

// Approve encodes tx with an approval by each signer. If tx lacks them, it gets the first signer's account as its sender,
// that account's next nonce, the least fee, and an expiry in a thousand blocks.
func (s *Solo) Approve(tx chain.Tx, signers ...Signer) []byte {
	s.t.Helper()
	if tx.From.IsZero() {
		tx.From = signers[0].account()
	}
	if tx.Nonce == 0 {
		next, err := s.pool.NextNonce(tx.From)
		s.must(err)
		tx.Nonce = next
	}
	if tx.Fee == 0 {
		tx.Fee = s.View().Params.MinFee * tx.Weight(len(signers))
	}
	if tx.ValidUntil == 0 {
		tx.ValidUntil = s.Tip() + 1000
	}

	signed := chain.SignedTx{Tx: tx}
	for _, signer := range signers {
		by := chain.Signer{Account: signer.account(), Key: signer.Key.Public()}
		s.must(signed.AddApproval(chain.Approve(s.hash, tx.ID(), by, signer.Key.Sign)))
	}
	return chain.Encode(&signed)
}

func (s Signer) account() chain.Address {
	if s.Account.IsZero() {
		return s.Key.Public()
	}
	return s.Account
}

// Commit submits transactions, forges a block and returns its height. The test fails unless the block has them all.
func (s *Solo) Commit(raws ...[]byte) uint64 {
	s.t.Helper()
	submitted := s.SubmitAll(context.Background(), raws)
	for _, result := range submitted {
		s.must(result.Err)
	}

	height := s.Forge()
	for _, result := range submitted {
		tx, err := s.Tx(context.Background(), result.ID)
		if err != nil || !tx.Final {
			s.t.Fatalf("solo chain: block %d lacks transaction %s: %v", height, result.ID, err)
		}
	}
	return height
}

// Issue creates an asset with the highest limit, in a block that must have no other transaction. It returns the asset's
// number and its ID.
func (s *Solo) Issue(issuer keys.PrivateKey, name string, decimals uint64, control chain.Control) (chain.AssetID, string) {
	s.t.Helper()
	payload := chain.IssuePayload(chain.Issue{Name: name, Decimals: decimals, Limit: chain.MaxSupply, Control: control})
	height := s.Commit(s.Approve(chain.Tx{Kind: chain.TxIssue, Payload: payload}, Signer{Key: issuer}))

	number := chain.AssetAt(height, 0)
	record, err := ledger.ReadAsset(s.store.StateReader(), number)
	if err != nil || record == nil {
		s.t.Fatalf("solo chain: the issue of %s is not the first transaction of block %d: %v", name, height, err)
	}
	return number, chain.AssetName{Name: name, ID: number}.String()
}

// Deal is a transaction with these parts, for [Solo.Approve].
func Deal(parts ...chain.Part) chain.Tx {
	return chain.Tx{Kind: chain.TxDeal, Payload: chain.DealPayload(parts)}
}
