package consensus

import (
	"cmp"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/stake"
)

// Vote is a vote whose signature and membership have been checked. Only
// [VerifyVote] makes one.
type Vote struct {
	signed   chain.SignedVote
	index    int    // of the voter in the set of the height
	received uint64 // Unix milliseconds; 0: restored from the log
}

// Proposal is a proposal whose signatures, lottery and VRF proof have been
// checked; its transactions have not been applied. Only [Rules.VerifyProposal]
// and [Rules.VerifyFresh] make one.
type Proposal struct {
	signed   chain.SignedProposal
	block    *chain.Block
	received uint64 // Unix milliseconds
}

// Signed is the vote as it was sent.
func (v Vote) Signed() chain.SignedVote { return v.signed }

// Signed is the proposal as it was sent.
func (p Proposal) Signed() *chain.SignedProposal { return &p.signed }

// Block is the proposed block.
func (p Proposal) Block() *chain.Block { return p.block }

// Rules are what a message of a height is checked against.
type Rules struct {
	Genesis    chain.Hash
	Height     uint64
	Set        *stake.Set
	Seed       chain.Hash // of the previous height
	Params     chain.Params
	Signatures *keys.SignatureCache // cache of signatures that have verified; nil: no cache
	Override   Override             // zero, except in the heights that a recovery record governs
}

// Override is what a recovery record changes in a height, besides the set.
type Override struct {
	// Fingerprint takes the place of the genesis hash in votes, so that they count under no other record.
	Fingerprint chain.Hash
	// FirstRound is the lowest valid round.
	FirstRound uint64
	// Carried, if set, names the only valid block, and the round in which it had a quorum of prevotes.
	Carried *chain.Certificate
	// Forgers is the set that headers name. That of a carried block is not the one that votes on it.
	Forgers *stake.Set
}

// VoteMessage is what a validator signs for a vote of this height.
func (r *Rules) VoteMessage(v *chain.Vote) []byte {
	return chain.VoteMessage(cmp.Or(r.Override.Fingerprint, r.Genesis), v)
}

func (r *Rules) forgers() *stake.Set { return cmp.Or(r.Override.Forgers, r.Set) }

// checkOverride refuses a proposal that a recovery record excludes.
func (r *Rules) checkOverride(p *chain.SignedProposal) error {
	if p.Round < r.Override.FirstRound {
		return fmt.Errorf("proposal at height %d: round %d is before the recovery", p.Height, p.Round)
	}
	if c := r.Override.Carried; c != nil && p.BlockHash != c.BlockHash {
		return fmt.Errorf("proposal at height %d: it is not of the block that the recovery carries", p.Height)
	}
	return nil
}

// VerifyVote checks a vote from the wire. receivedAt is the receiver's clock in
// Unix milliseconds.
func (r *Rules) VerifyVote(v *chain.SignedVote, receivedAt uint64) (Vote, error) {
	if err := v.Vote.Check(); err != nil {
		return Vote{}, err
	}
	if v.Vote.Height != r.Height {
		return Vote{}, fmt.Errorf("vote of height %d at height %d", v.Vote.Height, r.Height)
	}
	if v.Vote.Round < r.Override.FirstRound {
		return Vote{}, fmt.Errorf("vote at height %d: round %d is before the recovery", r.Height, v.Vote.Round)
	}
	i, ok := r.Set.Index(v.Validator)
	if !ok {
		return Vote{}, fmt.Errorf("vote of %s, who is not a validator at height %d", v.Validator, r.Height)
	}
	if !r.Signatures.Verify(r.Set.At(i).Keys.Consensus, r.VoteMessage(&v.Vote), v.Signature) {
		return Vote{}, fmt.Errorf("vote of %s at height %d: the signature is wrong", v.Validator, r.Height)
	}
	return Vote{signed: *v, index: i, received: receivedAt}, nil
}

// VerifyProposal checks a proposal from the wire: that it is well-formed, that
// the header was signed by the winner of the header's round, that a
// re-proposal was signed by the winner of its own, and the VRF proof.
// receivedAt is the receiver's clock in Unix milliseconds.
func (r *Rules) VerifyProposal(p *chain.SignedProposal, receivedAt uint64) (Proposal, error) {
	if err := p.Check(); err != nil {
		return Proposal{}, err
	}
	if p.Height != r.Height {
		return Proposal{}, fmt.Errorf("proposal of height %d at height %d", p.Height, r.Height)
	}
	if err := r.checkOverride(p); err != nil {
		return Proposal{}, err
	}
	block, err := chain.DecodeBlock(p.Block, int(r.Params.MaxBytes))
	if err != nil {
		return Proposal{}, err
	}
	h := &block.Header
	switch {
	case h.Hash() != p.BlockHash:
		return Proposal{}, fmt.Errorf("proposal at height %d: it brings another block than it names", p.Height)
	case h.Height != p.Height:
		return Proposal{}, fmt.Errorf("proposal at height %d: it brings a block of height %d", p.Height, h.Height)
	case p.ValidRound < 0 && h.Round != p.Round:
		return Proposal{}, fmt.Errorf("proposal at height %d: a fresh block of round %d in round %d", p.Height, h.Round, p.Round)
	case p.ValidRound >= 0 && int64(h.Round) > p.ValidRound:
		return Proposal{}, fmt.Errorf("proposal at height %d: a block of round %d cannot have been prevoted in round %d", p.Height, h.Round, p.ValidRound)
	}
	if err := r.VerifyHeader(block); err != nil {
		return Proposal{}, err
	}
	if p.ValidRound >= 0 {
		w := r.Set.At(r.Set.Winner(r.Seed, r.Height, p.Round))
		if !r.Signatures.Verify(w.Keys.Consensus, chain.ProposalMessage(r.Genesis, p), p.Signature) {
			return Proposal{}, fmt.Errorf("proposal at height %d round %d: it is not signed by the winner %s", p.Height, p.Round, w.Address)
		}
	}
	return Proposal{signed: *p, block: block, received: receivedAt}, nil
}

// VerifyFresh is [Rules.VerifyProposal] for the fresh proposal of a block that is known to pass [chain.Block.Check]:
// this node has forged it, or decoded it as a draft. Its transactions are not hashed again.
func (r *Rules) VerifyFresh(b *chain.Block, receivedAt uint64) (Proposal, error) {
	if err := r.VerifyHeader(b); err != nil {
		return Proposal{}, err
	}

	h := &b.Header
	p := chain.SignedProposal{Height: h.Height, Round: h.Round, ValidRound: -1, BlockHash: h.Hash(), Block: chain.Encode(b)}
	if limit := r.Params.MaxBytes; uint64(len(p.Block)) > limit {
		return Proposal{}, fmt.Errorf("block %d: it has %d bytes, at most %d are allowed", h.Height, len(p.Block), limit)
	}
	return Proposal{signed: p, block: b, received: receivedAt}, nil
}

// VerifyHeader checks that a block belongs to this height of this network, was
// forged by the winner of its round, and proves its VRF output.
func (r *Rules) VerifyHeader(b *chain.Block) error {
	h, set := &b.Header, r.forgers()
	if h.Genesis != r.Genesis || h.Height != r.Height {
		return fmt.Errorf("block %d: of another network or height", h.Height)
	}
	if h.Set != set.Hash() {
		return fmt.Errorf("block %d: it names another validator set", h.Height)
	}
	// The signature is checked before the lottery, so that only validators can make
	// this node compute the draws of a high round.
	i, ok := set.Index(h.Forger)
	if !ok {
		return fmt.Errorf("block %d: forged by %s, who is not a validator at this height", h.Height, h.Forger)
	}
	if !r.Signatures.Verify(set.At(i).Keys.Consensus, chain.HeaderMessage(r.Genesis, h.Hash()), b.Signature) {
		return fmt.Errorf("block %d: the forger's signature is wrong", h.Height)
	}
	if w := set.Winner(r.Seed, r.Height, h.Round); w != i {
		return fmt.Errorf("block %d round %d: forged by %s, but %s won the lottery", h.Height, h.Round, h.Forger, set.At(w).Address)
	}
	_, err := r.Beta(h)
	return err
}

// Beta is the VRF output a header of round 0 proves; nil for a later round.
func (r *Rules) Beta(h *chain.Header) ([]byte, error) {
	if h.Round != 0 {
		return nil, nil
	}
	if len(h.VRFProof) != chain.VRFProofBytes {
		return nil, fmt.Errorf("block %d: the VRF proof is missing", h.Height)
	}
	i, ok := r.forgers().Index(h.Forger)
	if !ok {
		return nil, fmt.Errorf("block %d: the forger is not a validator", h.Height)
	}
	beta, err := r.Signatures.VRFVerify(r.forgers().At(i).Keys.VRF, stake.VRFInput(r.Genesis, r.Seed, r.Height), [chain.VRFProofBytes]byte(h.VRFProof))
	if err != nil {
		return nil, fmt.Errorf("block %d: the VRF proof is wrong: %w", h.Height, err)
	}
	return beta[:], nil
}

// NextSeed is the seed that a decided header of this height leaves.
func (r *Rules) NextSeed(h *chain.Header) (chain.Hash, error) {
	beta, err := r.Beta(h)
	if err != nil {
		return chain.Hash{}, err
	}
	return stake.NextSeed(r.Seed, beta), nil
}
