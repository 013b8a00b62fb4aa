package notary

import (
	"context"
	"errors"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/stake"
)

// History is the part of the chain that a node has, in one snapshot of its store.
type History struct {
	// Kept are the heights of removed blocks that can still be read, ascending: at least those that name other validators for the
	// next height.
	Kept  []uint64
	First uint64 // from here on no block is removed
	Read  func(height uint64) (*Block, error)

	// Inherited leads to a block that the node has or had, and replaces the records that it lacks before that block. It may be nil.
	Inherited *Path

	Recoveries *recovery.List // that the node has adopted, or nil
}

// ErrGap means that a removed block is missing that changed the validators.
var ErrGap = errors.New("this node has no record of how the validators changed before its first block, and cannot show " +
	"that today's are those of the chain: ask another node, or connect this one to a peer that makes proofs")

// Prove makes the proof of a transaction in the block of a height, which must be among those that are not removed.
func Prove(ctx context.Context, g *chain.Genesis, h *History, height uint64, placed Transaction) (*Proof, error) {
	tx, err := chain.DecodeTx(placed.Bytes)
	if err != nil {
		return nil, err
	}
	last, err := h.read(h.position(height))
	if err != nil {
		return nil, err
	}
	path, err := h.pathTo(ctx, g, last)
	if err != nil {
		return nil, err
	}

	p := &Proof{
		Format: Format, File: fileOf(tx.Tx.Memo), Time: timeOf(last.header.Time), ChainID: g.ChainID, Genesis: chain.Encode(g),
		Transaction: placed,
	}
	p.Recovery, p.Blocks = path.Recovery, path.Blocks
	switch {
	case len(tx.Tx.Name) > 0:
		p.Format = NamedFormat
	case !p.Recovery.IsZero():
		p.Format = RecoveredFormat
	}
	return p, nil
}

// position returns the place of a block that is not removed among those that are left.
func (h *History) position(height uint64) int { return len(h.Kept) + int(height-h.First) }

// read returns a block by its position among those that are left.
func (h *History) read(at int) (*step, error) {
	height := h.First + uint64(max(0, at-len(h.Kept)))
	if at < len(h.Kept) {
		height = h.Kept[at]
	}
	b, err := h.Read(height)
	if err != nil {
		return nil, err
	}
	return read(b, at)
}

// way finds blocks that lead from a beginning, whose last step has the position -1, to a block. Where one does not vouch for the
// next, one half-way between them is tried; next to each other, they always do, unless the history has a gap.
func (h *History) way(ctx context.Context, way []*step, to *step) ([]Block, error) {
	var err error
	for ahead := []*step{to}; err == nil && len(ahead) > 0; {
		next, last := ahead[len(ahead)-1], way[len(way)-1]
		switch {
		case ctx.Err() != nil:
			err = ctx.Err()
		case last.vouchesFor(next):
			way, ahead = extend(way, next), ahead[:len(ahead)-1]
		case next.at == last.at+1:
			err = ErrGap
		default:
			next, err = h.read(last.at + (next.at-last.at)/2)
			ahead = append(ahead, next)
		}
	}
	if err != nil {
		return nil, err
	}
	return blocksOf(way), nil
}

// beginning returns a way that has only the first validators.
func beginning(first *stake.Set) []*step { return []*step{{at: -1, set: first}} }

// extend adds a step for which the last one vouches, and leaves out those that it makes unnecessary.
func extend(way []*step, next *step) []*step {
	for len(way) > 1 && way[len(way)-2].vouchesFor(next) {
		way = way[:len(way)-1]
	}
	return append(way, next)
}

func blocksOf(way []*step) []Block {
	blocks := make([]Block, 0, len(way))
	for _, s := range way[1:] {
		blocks = append(blocks, *s.block)
	}
	return blocks
}
