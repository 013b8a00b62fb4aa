package archive

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/recovery"
)

// LostBlock is a block that a recovery has undone.
type LostBlock struct {
	Block
	Loss api.Loss
	Txs  []*chain.SignedTx // in the order of the block; their signatures are valid
}

// LostRange says how much an archive has of the blocks that one recovery has undone. Later blocks may have been final too.
type LostRange struct {
	api.Loss
	LastHeight uint64 `json:"lastHeight"` // of the highest lost block that was read; 0: the archive has none
	// HasGap means that the archive has further blocks, which were left out because they do not follow those that were read.
	HasGap bool `json:"hasGap"`
}

// KeptHash returns the hash of a block of the chain that has continued, from a trusted source. [Archive.ReadLost] asks for
// the first lost height of each loss, and for the height before it. For the block with the record, the result may be zero.
type KeptHash func(ctx context.Context, height uint64) (chain.Hash, error)

// LossesOf returns the arguments of [Archive.ReadLost] for the records of a recovery file.
func LossesOf(recoveries *recovery.List) (api.Losses, KeptHash) {
	var losses api.Losses
	kept := map[uint64]chain.Hash{}
	for _, r := range recoveries.Path() {
		kept[r.Height-1] = r.Parent
		if r.Carried != nil {
			kept[r.Height] = r.Carried.BlockHash
		}
		if r.AcceptLoss {
			losses = append(losses, api.Loss{Recovery: r.ID, FirstHeight: r.Height, EmptyUntil: r.EmptyUntil})
		}
	}
	return losses, func(_ context.Context, height uint64) (chain.Hash, error) { return kept[height], nil }
}

// ReadLost calls visit once for each lost block that the archive has: loss by loss, and each block after its parent. It
// returns a range for each loss. It does not use [Config.Recoveries], and the writer need not have continued.
// It leaves out the branches of [Config.Ignored], and those that look like rehearsals.
//
// Each block descends by its hashes from the last kept one, and each signature of its transactions is valid. Certificates
// are not verified, because only an execution of the chain yields the validators. So a writer of the bucket can add a
// transaction that was signed and never final, or one that a foreign key has approved for an account. A caller that signs
// a transaction again must first find its own key among [chain.SignedTx.Signers].
func (a *Archive) ReadLost(
	ctx context.Context, losses api.Losses, kept KeptHash, visit func(*LostBlock) error,
) ([]LostRange, error) {
	starts, err := branchStarts(ctx, a, losses)
	if err != nil {
		return nil, err
	}

	ranges := make([]LostRange, 0, len(losses))
	visited := map[chain.Hash]bool{}
	for i, loss := range losses {
		r := &lostReader{archive: a, losses: losses, visit: visit, visited: visited, found: LostRange{Loss: loss}}
		if err := r.anchor(ctx, kept); err != nil {
			return nil, err
		}
		for _, start := range starts {
			if hasRecovery(losses[i:], start.Branch) {
				continue // this branch continues the chain after the loss
			}
			if start.stray != nil && start.stray.Height < loss.FirstHeight {
				continue // it has left the chain before this loss
			}
			if err := r.readBranch(ctx, start); err != nil {
				return nil, err
			}
		}
		ranges = append(ranges, r.found)
	}
	return ranges, nil
}

func hasRecovery(losses api.Losses, fingerprint chain.Hash) bool {
	return slices.ContainsFunc(losses, func(l api.Loss) bool { return l.Recovery == fingerprint })
}

// lostReader finds the blocks that one recovery has undone.
type lostReader struct {
	archive *Archive
	losses  api.Losses // all of the chain
	visit   func(*LostBlock) error
	visited map[chain.Hash]bool // the lost blocks of this loss and of earlier ones

	firstKept chain.Hash            // of the chain's block at the first lost height, or zero
	parents   map[chain.Hash]uint64 // the heights of the blocks that a lost block may follow
	found     LostRange
}

// anchor asks for the kept blocks at which the lost ones branch off.
func (r *lostReader) anchor(ctx context.Context, kept KeptHash) (err error) {
	first := r.found.FirstHeight
	var lastKept chain.Hash // block 1 has no parent
	if first > 1 {
		lastKept, err = kept(ctx, first-1)
	}
	if err == nil {
		r.firstKept, err = kept(ctx, first)
	}
	if err != nil {
		return fmt.Errorf("find where the lost blocks begin, at height %d: %w", first, err)
	}
	r.parents = map[chain.Hash]uint64{lastKept: first - 1}
	return nil
}

// readBranch reads the directory of a branch until a block does not belong to the loss.
func (r *lostReader) readBranch(ctx context.Context, start branchStart) error {
	if start.stray != nil {
		defer r.warnOfStray(start.Branch, len(r.visited))
	}

	first := r.found.FirstHeight
	for s, err := range r.archive.segmentsOf(ctx, wholeBranch(start.Branch), first) {
		if err != nil {
			return err
		}
		content, err := r.archive.ReadSegment(ctx, s)
		if err != nil {
			return err
		}

		for _, b := range content.Blocks[max(first, s.First)-s.First:] {
			more, err := r.readBlock(s, b, start.First > first && b.Header.Height == start.First)
			if err != nil || !more {
				return err
			}
		}
	}
	return nil
}

// warnOfStray warns if blocks were visited since the count was before.
func (r *lostReader) warnOfStray(branch chain.Hash, before int) {
	if len(r.visited) > before {
		r.archive.Warn("the list includes blocks of the recovery %s, which is not in this chain: if it was a rehearsal, "+
			"its payments were never real, so leave them out with --ignore-branch %[1]s", branch)
	}
}

// readBlock visits a block if it is lost, and reports whether lost blocks may follow it. The first block of a branch that
// begins above the first lost height need not follow a lost one: it may belong to a later recovery without a loss.
func (r *lostReader) readBlock(s Segment, b Block, beginsLaterBranch bool) (more bool, err error) {
	height := b.Header.Height
	parentHeight, hasParent := r.parents[b.Header.Parent]
	follows := hasParent && parentHeight+1 == height
	switch {
	case r.visited[b.Hash]:
		return true, nil
	case !follows && beginsLaterBranch:
		return false, nil
	case !follows:
		r.found.HasGap = true
		r.archive.Warn("block %d of %s does not follow the blocks before it, so it and later ones are left out: "+
			"an object is missing or foreign", height, r.archive.Location(s.Name()))
		return false, nil
	}

	decoded, err := chain.DecodeBlock(b.Raw, chain.MaxBlockBytes)
	if err != nil {
		return false, r.archive.Blame(s.Name(), err)
	}
	if record := decoded.Recovery(); record != nil && hasRecovery(r.losses, record.Fingerprint()) {
		return false, nil
	}
	r.parents[b.Hash] = height
	if b.Hash == r.firstKept { // the recovery has carried it
		return true, nil
	}

	txs, err := r.archive.verifiedTxs(decoded)
	if err != nil {
		return false, r.archive.Blame(s.Name(), err)
	}
	r.visited[b.Hash] = true
	r.found.LastHeight = max(r.found.LastHeight, height)
	return true, r.visit(&LostBlock{Block: b, Loss: r.found.Loss, Txs: txs})
}

// verifiedTxs decodes the transactions of a block. Each must have a signature, and all signatures must be valid.
func (a *Archive) verifiedTxs(b *chain.Block) ([]*chain.SignedTx, error) {
	txs := make([]*chain.SignedTx, 0, len(b.Txs))
	for _, raw := range b.Txs {
		tx, err := chain.DecodeTx(raw)
		if err != nil {
			return nil, fmt.Errorf("its block %d: %w", b.Header.Height, err)
		}

		id, valid := tx.Tx.ID(), len(tx.Signers()) > 0
		tx.EachSignature(a.cfg.Genesis, id, func(by chain.Signer, message []byte, signature chain.Signature) {
			valid = valid && keys.Verify(by.Key, message, signature)
		})
		if !valid {
			return nil, fmt.Errorf("the transaction %s of its block %d lacks a valid signature", id, b.Header.Height)
		}
		txs = append(txs, tx)
	}
	return txs, nil
}
