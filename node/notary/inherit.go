package notary

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
)

// Inherit verifies the path of another node to a block that this history has. It returns that path without unnecessary blocks,
// and the height of its last one. With the result as [History.Inherited], every block from that height on has a proof.
func (h *History) Inherit(ctx context.Context, g *chain.Genesis, p *Path) (short *Path, height uint64, err error) {
	header, _, err := p.Proven(g, h.Recoveries)
	if err != nil {
		return nil, 0, err
	}
	if header.Height < h.First {
		return nil, 0, fmt.Errorf("the proof ends at block %d, and this node begins at %d", header.Height, h.First)
	}

	own, err := h.read(h.position(header.Height))
	if err != nil {
		return nil, 0, err
	}
	if !bytes.Equal(own.block.Header, p.Blocks[len(p.Blocks)-1].Header) {
		return nil, 0, fmt.Errorf("the proof is of another block %d than this node has", header.Height)
	}

	first, err := firstSet(g, h.Recoveries.Find(p.Recovery))
	if err != nil {
		return nil, 0, err
	}
	with := *h
	with.Inherited = p
	blocks, err := with.inheritedWay(ctx, first, own)
	if err != nil {
		return nil, 0, err
	}
	return &Path{Recovery: p.Recovery, Blocks: blocks}, header.Height, nil
}

// inheritedWay follows the inherited path as far as it stays below a block, and the node's own blocks from there.
func (h *History) inheritedWay(ctx context.Context, first *stake.Set, to *step) ([]Block, error) {
	way := beginning(first)
	for i := range h.Inherited.Blocks {
		next, err := read(&h.Inherited.Blocks[i], -1)
		if err != nil {
			return nil, err
		}
		if next.header.Height <= way[len(way)-1].header.Height {
			return nil, errors.New("the blocks of the proof do not ascend")
		}
		if next.hash == to.hash { // the node's own certificate may lack the signers that link it
			return blocksOf(extend(way, next)), nil
		}
		if next.header.Height >= to.header.Height {
			break
		}
		way = extend(way, next)
	}

	rest := h.from(way[len(way)-1].header.Height + 1)
	to.at = rest.position(to.header.Height)
	return rest.way(ctx, way, to)
}
