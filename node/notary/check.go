package notary

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/stake"
)

// Fact is what a proof has shown. Stakes are in base units.
type Fact struct {
	ChainID    string `json:"chainID"`
	Height     uint64 `json:"height"`
	Time       string `json:"time"`       // of the block, RFC 3339: the file existed then
	Signers    int    `json:"signers"`    // of the block
	Validators int    `json:"validators"` // in the set
	Signed     uint64 `json:"signed,string"`
	Total      uint64 `json:"total,string"`

	Recovery chain.Hash `json:"recovery,omitzero"` // fingerprint of the trusted record on which it rests; zero: none
}

// Check verifies that a transaction of the chain with this genesis hash names the file with this SHA-256, and returns when.
func (p *Proof) Check(genesis, file chain.Hash) (*Fact, error) {
	return p.CheckWith(genesis, nil, file)
}

// CheckWith is [Proof.Check] for a reader that also trusts a list of recoveries, which may be nil. The error may be an
// [ErrUntrustedRecovery].
func (p *Proof) CheckWith(genesis chain.Hash, trusted *recovery.List, file chain.Hash) (*Fact, error) {
	if p.File != Memo(file) {
		return nil, fmt.Errorf("this proof is of another file: it names %.80q, and this file is %s", p.File, Memo(file))
	}
	if own := chain.Sum(p.Genesis); own != genesis {
		return nil, fmt.Errorf("this proof is of another chain: its genesis hash is %s, not %s", own, genesis)
	}
	var g chain.Genesis
	if err := chain.Decode(p.Genesis, &g, chain.MaxGenesisBytes); err != nil {
		return nil, fmt.Errorf("read the genesis: %w", err)
	}
	if err := trusted.CheckGenesis(genesis); err != nil {
		return nil, err
	}

	path := Path{Recovery: p.Recovery, Blocks: p.Blocks}
	last, err := path.follow(genesis, &g, trusted)
	if err != nil {
		return nil, err
	}
	return p.fact(last, &g)
}

// fact checks the rest against the last block, which is final.
func (p *Proof) fact(last *step, g *chain.Genesis) (*Fact, error) {
	t := &p.Transaction
	if err := chain.VerifyMerkle(last.header.TxRoot, t.Bytes, t.Index, t.Count, t.Path); err != nil {
		return nil, fmt.Errorf("this proof is forged or damaged: its transaction is not in its block: %w", err)
	}
	tx, err := chain.DecodeTx(t.Bytes)
	if err != nil {
		return nil, err
	}
	f := &Fact{
		ChainID: g.ChainID, Height: last.header.Height, Time: timeOf(last.header.Time),
		Signers: len(last.certificate.Signatures), Validators: last.set.Len(), Signed: last.signed(last.set), Total: last.set.Total(),
		Recovery: p.Recovery,
	}
	switch {
	case string(tx.Tx.Memo) != p.File:
		return nil, fmt.Errorf("this proof was changed: its transaction names %.80q, not this file", tx.Tx.Memo)
	case p.Time != f.Time:
		return nil, fmt.Errorf("this proof was changed: the time of its block is %s, not %.40q", f.Time, p.Time)
	case p.ChainID != f.ChainID:
		return nil, fmt.Errorf("this proof was changed: its chain is %s, not %.80q", f.ChainID, p.ChainID)
	}
	return f, nil
}

// step is a block on the way from the genesis or a recovery, which itself is one with a set only.
type step struct {
	at          int // its position in the proof, or in the history
	block       *Block
	header      chain.Header
	hash        chain.Hash
	certificate chain.Certificate
	set         *stake.Set
}

const maxHeaderBytes = 1 << 10

// read decodes a block. It does not verify that the block is final.
func read(b *Block, at int) (*step, error) {
	s := &step{at: at, block: b, hash: chain.Sum(b.Header)}
	if err := chain.Decode(b.Header, &s.header, maxHeaderBytes); err != nil {
		return nil, fmt.Errorf("read the header: %w", err)
	}
	if err := chain.Decode(b.Certificate, &s.certificate, chain.MaxBlockBytes); err != nil {
		return nil, fmt.Errorf("read the certificate: %w", err)
	}
	var err error
	if s.set, err = stake.DecodeSet(b.Validators); err != nil {
		return nil, err
	}
	if s.set.Hash() != s.header.Set {
		return nil, errors.New("this proof is forged or damaged: the validators are not those that the header names")
	}
	return s, nil
}

// vouchesFor reports whether a certified block is of the chain because this one is: its validators are those that this header
// names for the next height, or more than two thirds of the stake of this one's set have signed it.
//
// To forge either takes as much as a false certificate of this set: more than a third of its stake.
func (s *step) vouchesFor(next *step) bool {
	return s.header.NextSet == next.header.Set || s.set.Quorum(next.signed(s.set))
}

// signed is the stake that the signers of a block have in a set.
func (s *step) signed(set *stake.Set) (sum uint64) {
	signers, err := s.certificate.Indices(s.set.Len())
	if err != nil {
		return 0
	}
	keys := map[chain.PublicKey]bool{}
	for _, i := range signers {
		keys[s.set.At(i).Keys.Consensus] = true
	}
	for i := range set.Len() {
		if v := set.At(i); keys[v.Keys.Consensus] {
			sum += v.Stake
		}
	}
	return sum
}
