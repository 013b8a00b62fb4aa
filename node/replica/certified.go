package replica

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/stake"
	"github.com/posnet/posnet/node/store"
)

// Fetched is an encoded block with its commit certificate, unverified.
type Fetched struct{ Block, Certificate []byte }

// bytesPerSync bounds the fetched blocks that share a sync, with their certificates. They then keep the replica busy for
// about as long as one full block of the default size.
const bytesPerSync = 1 << 20

// ApplyCertified takes a block with its commit certificate from a peer that is ahead,
// verifies both, and commits the block. An [ErrHostile] error is the sender's
// fault; after [store.ErrNoSpace] call it again when there is space; any other
// error stops the replica.
//
// Some of the blocks that follow may be committed with the same sync. The height then tells which to bring next. One that
// would cause an error is left out, and causes it when it comes first.
func (r *Replica) ApplyCertified(raw, rawCert []byte, following ...Fetched) error {
	if !r.retryStalled() {
		return r.stoppedError()
	}
	f, err := r.verifyCertified(Fetched{Block: raw, Certificate: rawCert})
	if f == nil {
		return err // or it was decided in the meantime
	}
	r.checkOwnSignature(r.tip.set, &f.block.Header, f.cert)
	if r.err != nil || r.diskFull {
		return r.stoppedError()
	}
	if err := r.execute(f.block, f.hash); err != nil {
		const invalid = "block %d is certified by more than two thirds of the stake and this node finds it invalid: %w"
		r.fail(fmt.Errorf(invalid, f.block.Header.Height, err))
		return r.err
	}
	r.commit(f.block, raw, f.hash, f.cert, leadingWithin(following, bytesPerSync-len(raw)-len(rawCert))...)
	return r.stoppedError()
}

// leadingWithin returns the first blocks that have at most so many bytes together.
func leadingWithin(blocks []Fetched, bytes int) []Fetched {
	for i, c := range blocks {
		bytes -= len(c.Block) + len(c.Certificate)
		if bytes < 0 {
			return blocks[:i]
		}
	}
	return blocks
}

// verifyCertified returns the block after the tip, without an outcome. For one of another height it returns nil and no error.
func (r *Replica) verifyCertified(c Fetched) (*finalBlock, error) {
	if err := r.checkVersion(c.Block, c.Certificate); err != nil {
		return nil, err
	}
	b, err := chain.DecodeBlock(c.Block, int(r.tip.params.MaxBytes))
	if err != nil {
		return nil, errors.Join(ErrHostile, err)
	}
	if b.Header.Height != r.tip.height+1 {
		return nil, nil
	}
	var cert chain.Certificate
	if err := chain.Decode(c.Certificate, &cert, chain.MaxBlockBytes); err != nil {
		return nil, errors.Join(ErrHostile, err)
	}

	hash := b.Header.Hash()
	if err := r.recoveries.VerifyCertificate(r.tip.set, r.genesis, b.Header.Height, hash, &cert, r.cfg.Signatures); err != nil {
		return nil, errors.Join(ErrHostile, err)
	}
	rules := r.rules()
	if err := rules.VerifyHeader(b); err != nil {
		return nil, errors.Join(ErrHostile, err)
	}
	return &finalBlock{block: b, raw: c.Block, hash: hash, cert: &cert}, nil
}

// executeStaged verifies and executes the block after a tip that is not durable yet. It returns nil if the block needs more
// than a commit: it is invalid, or has a signature that must stop this validator first.
func (r *Replica) executeStaged(c Fetched, state *store.Staged) *finalBlock {
	f, _ := r.verifyCertified(c)
	if f == nil {
		return nil
	}
	if _, foreign := r.foreignSignature(r.tip.set, &f.block.Header, f.cert); foreign {
		return nil
	}
	in, err := r.checkedInput(f.block)
	if err != nil {
		return nil
	}

	in.Cached = nil // it has the durable state
	f.outcome, err = r.applyOn(&watchedStore{values: state, tree: state}, in)
	if err != nil || ledger.CheckRoots(&f.block.Header, f.outcome) != nil {
		return nil
	}
	return f
}

// checkOwnSignature stops a node whose key has signed a block or precommit that its
// sign-state has no record of: another process uses the key, or the volume is an
// old copy. set is the validator set of the block.
func (r *Replica) checkOwnSignature(set *stake.Set, h *chain.Header, c *chain.Certificate) {
	if slot, foreign := r.foreignSignature(set, h, c); foreign {
		r.onForeignSignature(slot)
	}
}

// foreignSignature returns the slot of such a signature.
func (r *Replica) foreignSignature(set *stake.Set, h *chain.Header, c *chain.Certificate) (slot signer.Slot, foreign bool) {
	i, ok := consensus.OwnIndex(set, r.cfg.Self, r.cfg.Key)
	if !ok {
		return signer.Slot{}, false
	}
	s := r.cfg.Signer.State()
	precommit := signer.Slot{Height: c.Height, Round: c.Round, Kind: signer.Precommit}
	header := signer.Slot{Height: h.Height, Round: h.Round, Kind: signer.Proposal}
	switch {
	case hasSigner(c, i) && s.Compare(precommit) < 0:
		return precommit, true
	case h.Forger == r.cfg.Self && s.Compare(header) < 0:
		return header, true
	}
	return signer.Slot{}, false
}

// checkBase is checkOwnSignature for the block that the store begins with, which [Replica.ApplyCertified] never sees. After a join by
// snapshot it is the only block.
func (r *Replica) checkBase() {
	if r.err != nil || r.tip.height <= 1 || r.cfg.Store.Base() != r.tip.height {
		return
	}
	b, err := r.readTip()
	if err != nil {
		r.fail(err)
		return
	}
	r.checkOwnSignature(r.prevSet, &b.Header, r.tip.cert)
}
