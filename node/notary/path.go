package notary

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/stake"
)

// Path is the part of a [Proof] that shows that its last block is a final block of the chain.
type Path struct {
	Recovery chain.Hash // as [Proof.Recovery]
	Blocks   []Block    // as [Proof.Blocks]
}

// ProveBlock returns the path to the block of a height, which must be among those that are not removed. The error may be
// an [ErrGap].
func ProveBlock(ctx context.Context, g *chain.Genesis, h *History, height uint64) (*Path, error) {
	last, err := h.read(h.position(height))
	if err != nil {
		return nil, err
	}
	return h.pathTo(ctx, g, last)
}

func (h *History) pathTo(ctx context.Context, g *chain.Genesis, last *step) (*Path, error) {
	record, err := h.recordOf(last.header.Genesis, last)
	if err != nil {
		return nil, err
	}
	set, err := firstSet(g, record)
	if err != nil {
		return nil, err
	}

	path := &Path{}
	if height := last.header.Height; record != nil {
		path.Recovery = record.ID
		h = h.from(min(record.BlockHeight(), height)) // a carried block is below the record's
		last.at = h.position(height)
	}
	path.Blocks, err = h.way(ctx, beginning(set), last)
	if errors.Is(err, ErrGap) && h.Inherited != nil && h.Inherited.Recovery == path.Recovery {
		path.Blocks, err = h.inheritedWay(ctx, set, last)
	}
	if err != nil {
		return nil, err
	}
	return path, nil
}

// Check returns the hash of the block that the path proves. The reader trusts g, and the recoveries, which may be nil.
func (p *Path) Check(g *chain.Genesis, trusted *recovery.List) (chain.Hash, error) {
	header, _, err := p.Proven(g, trusted)
	if err != nil {
		return chain.Hash{}, err
	}
	return header.Hash(), nil
}

// Proven is [Path.Check], and returns the header and the validators of that block.
func (p *Path) Proven(g *chain.Genesis, trusted *recovery.List) (*chain.Header, *stake.Set, error) {
	if len(p.Blocks) == 0 {
		return nil, nil, errors.New("this proof is cut off: it has no blocks")
	}
	last, err := p.follow(g.Hash(), g, trusted)
	if err != nil {
		return nil, nil, err
	}
	return &last.header, last.set, nil
}

// follow verifies each block, and returns the last one.
func (p *Path) follow(genesis chain.Hash, g *chain.Genesis, trusted *recovery.List) (*step, error) {
	record, err := p.findRecord(trusted)
	if err != nil {
		return nil, err
	}
	set, err := firstSet(g, record)
	if err != nil {
		return nil, fmt.Errorf("read the genesis: %w", err)
	}

	known := &step{set: set}
	for i := range p.Blocks {
		next, err := read(&p.Blocks[i], i)
		if err != nil {
			return nil, fmt.Errorf("block %d of the proof: %w", i+1, err)
		}
		if err := checkBranch(trusted, record, next); err != nil {
			return nil, err
		}
		err = trusted.VerifyCertificate(next.set, genesis, next.header.Height, next.hash, &next.certificate, nil)
		if err != nil {
			return nil, fmt.Errorf("this proof is forged or damaged: its block %d is not final: %w", i+1, err)
		}
		if !known.vouchesFor(next) {
			return nil, fmt.Errorf("this proof is forged or damaged: nothing shows that the validators of its block %d are those of the chain", i+1)
		}
		known = next
	}
	return known, nil
}
