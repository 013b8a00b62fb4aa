package client

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/stake"
)

// SetOf builds the validator set from a node's answer, and checks it against the answer's own SetHash. That shows only
// that the answer is consistent: the caller must verify that the hash is the chain's.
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

// CheckHeader verifies that a header is final: it has the expected chain, height and validator set, and its certificate
// is signed by more than two thirds of the set's stake. If the chain halted at this block and a recovery carried the
// block over, the validators that continue after the recovery may have signed the certificate instead.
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

// VerifyTransaction checks the Merkle proof of a final transaction against a block's header, and that the proven bytes
// are the transaction with the ID tx.Id. It does not compare the other fields of tx with those bytes.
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
