package client

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/stake"
)

// SetOf makes the validator set of an answer and checks that it has the hash
// the answer has. The caller has to know whether that hash is the chain's.
func SetOf(v *api.Validators) (*stake.Set, error) {
	var members []stake.Validator
	for _, x := range v.Validators {
		if x.Stake > 0 {
			members = append(members, stake.Validator{
				Address: x.Address, Stake: uint64(x.Stake),
				Keys: chain.ValidatorKeys{Consensus: x.ConsensusKey, VRF: x.VrfKey, Peer: x.PeerKey},
			})
		}
	}
	set, err := stake.NewSet(members)
	if err != nil {
		return nil, fmt.Errorf("the validators of height %d: %w", v.Height, err)
	}
	if set.Hash() != v.SetHash {
		return nil, fmt.Errorf("the validators of height %d do not have the hash %s that the node reports", v.Height, v.SetHash.Short())
	}
	return set, nil
}

// CheckHeader shows that a header is final: it is of this chain and height, of
// this set, and certified by more than two thirds of the set's stake. The members
// of a recovery that carries the block may certify it instead.
func (v *Verifier) CheckHeader(set *stake.Set, height uint64, h *chain.Header, cert *chain.Certificate) error {
	switch {
	case h.Genesis != v.genesis:
		return fmt.Errorf("block %d is of the chain %s, not %s", h.Height, h.Genesis.Short(), v.genesis.Short())
	case h.Height != height:
		return fmt.Errorf("the node answered with block %d for block %d", h.Height, height)
	case h.Set != set.Hash():
		return fmt.Errorf("block %d names another validator set than the one that follows from genesis", height)
	}
	if err := v.recoveries.VerifyCertificate(set, v.genesis, height, h.Hash(), cert, nil); err != nil {
		return fmt.Errorf("block %d is not proven final: %w", height, err)
	}
	return nil
}

// VerifyAccount checks an account's proof: balance and nonce are those in the
// state of a block that the set made final. set must be that of the proof's
// height. It returns what is proven, which is what to use.
func (v *Verifier) VerifyAccount(set *stake.Set, a *api.Account) (ledger.Account, error) {
	var acc ledger.Account
	if _, err := v.verifyRecord(set, a.Proof, ledger.AccountKey(a.Address), &acc); err != nil {
		return acc, fmt.Errorf("account %s: %w", a.Address, err)
	}
	return acc, nil
}

// VerifyTransaction checks that a final transaction is in the block whose
// header is given, and that the node describes the bytes that are there.
func VerifyTransaction(h *chain.Header, tx *api.Transaction) error {
	p := tx.Proof
	if p == nil {
		return fmt.Errorf("transaction %s: the answer has no proof", tx.Id)
	}
	if err := chain.VerifyMerkle(h.TxRoot, p.Transaction, p.Index, p.Count, p.Path); err != nil {
		return fmt.Errorf("transaction %s: %w", tx.Id, err)
	}
	signed, err := chain.DecodeTx(p.Transaction)
	if err != nil {
		return fmt.Errorf("transaction %s: %w", tx.Id, err)
	}
	if signed.Tx.ID() != tx.Id {
		return fmt.Errorf("transaction %s: the proof is of %s", tx.Id, signed.Tx.ID())
	}
	return nil
}
