package stake

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// VerifyCertificate checks that c proves block final at height under this set:
// its signers hold more than two thirds and every signature is good. Signatures in
// known, which may be nil, are not checked again.
func (s *Set) VerifyCertificate(genesis chain.Hash, height uint64, block chain.Hash, c *chain.Certificate, known *keys.SignatureCache) error {
	return s.verifyVotes(chain.Precommit, genesis, height, block, c, known)
}

// VerifyPrevotes checks that c has the prevotes of a quorum for its block, where a certificate has precommits.
func (s *Set) VerifyPrevotes(genesis chain.Hash, c *chain.Certificate) error {
	return s.verifyVotes(chain.Prevote, genesis, c.Height, c.BlockHash, c, nil)
}

func (s *Set) verifyVotes(
	kind chain.VoteKind, genesis chain.Hash, height uint64, block chain.Hash, c *chain.Certificate, known *keys.SignatureCache,
) error {
	if c == nil {
		return fmt.Errorf("height %d: the certificate is missing", height)
	}
	if c.Height != height || c.BlockHash != block || block.IsZero() || c.Round > chain.MaxRound {
		return fmt.Errorf("height %d block %s: the certificate is of height %d block %s", height, block.Short(), c.Height, c.BlockHash.Short())
	}
	idx, err := c.Indices(len(s.validators))
	if err != nil {
		return err
	}
	sum := uint64(0)
	for _, i := range idx {
		sum += s.validators[i].Stake
	}
	if !s.Quorum(sum) {
		return fmt.Errorf("certificate of height %d: its signers hold %d of %d stake, not more than two thirds", height, sum, s.Total())
	}
	vote := c.Vote()
	vote.Kind = kind
	msg := chain.VoteMessage(genesis, &vote)
	batch := known.Batch(len(idx))
	for n, i := range idx {
		batch.Add(s.validators[i].Keys.Consensus, msg, c.Signatures[n])
	}
	if ok, each := batch.Verify(); !ok {
		wrong := s.validators[idx[slices.Index(each, false)]]
		return fmt.Errorf("certificate of height %d: the signature of %s is wrong", height, wrong.Address)
	}
	return nil
}

// Reindex returns a copy of a certificate whose bitmap indexes this set instead of another. It fails if a signer is not
// in this set.
func (s *Set) Reindex(c *chain.Certificate, from *Set) (*chain.Certificate, error) {
	signers, err := c.Indices(from.Len())
	if err != nil {
		return nil, err
	}

	out := *c // both sets ascend by address, so the signatures keep their order
	out.Signers = make([]byte, (s.Len()+7)/8)
	for _, signer := range signers {
		address := from.At(signer).Address
		i, ok := s.Index(address)
		if !ok {
			return nil, fmt.Errorf("certificate of height %d: its signer %s is not in the set", c.Height, address)
		}
		out.Signers[i/8] |= 1 << (i % 8)
	}
	return &out, nil
}
