package explorer

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/stake"
)

const (
	// recentBlocks is how many blocks the explorer remembers.
	recentBlocks = 1000
	// readAtOnce is how many of them one request reads, some 50 µs each: the first requests on a long chain show fewer.
	readAtOnce = 100
)

// summary is what the explorer remembers of a final block.
type summary struct {
	Height, Round uint64
	Forger        chain.Address
	Drawn         chain.Address // winner of round 0
	Time          time.Time
	Txs           int
	FinalityMs    *int64 // as in a [httpapi.Block]
	set           *stake.Set
}

// recent remembers the newest blocks. They are final and never change, so each is read once and not with every view.
type recent struct {
	mu     sync.Mutex
	blocks []summary // ascending without a gap; what is written once stays as it is, so that readers need no copy
}

// upTo returns the last final blocks, ascending, and whether they are all that it will ever return as of the newest: at most [recentBlocks],
// and fewer where the node has no more.
func (r *recent) upTo(ctx context.Context, c httpapi.Chain) (blocks []summary, all bool, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	tip := c.Tip()
	if tip == 0 {
		return nil, true, nil
	}
	if n := len(r.blocks); n == 0 || tip > r.blocks[n-1].Height+readAtOnce { // no request for long: begin at the newest
		newest, err := read(ctx, c, tip, nil)
		if err != nil {
			return nil, false, err
		}
		r.blocks = []summary{newest}
	}
	budget := readAtOnce
	for last := &r.blocks[len(r.blocks)-1]; last.Height < tip; last = &r.blocks[len(r.blocks)-1] {
		s, err := read(ctx, c, last.Height+1, last.set)
		if err != nil {
			return nil, false, err
		}
		r.blocks = append(r.blocks, s)
		budget--
	}
	if all, err = r.readOlder(ctx, c, budget); err != nil {
		return nil, false, err
	}
	if len(r.blocks) > 2*recentBlocks {
		r.blocks = slices.Clone(r.blocks[len(r.blocks)-recentBlocks:])
	}
	return r.blocks[max(0, len(r.blocks)-recentBlocks):], all, nil
}

// readOlder adds at most so many blocks before the first, and reports whether there are no more to add.
func (r *recent) readOlder(ctx context.Context, c httpapi.Chain, most int) (all bool, err error) {
	var older []summary // newest first
	first := r.blocks[0]
	for first.Height > 1 && len(r.blocks)+len(older) < recentBlocks && len(older) < most {
		first, err = read(ctx, c, first.Height-1, first.set)
		if errors.Is(err, httpapi.ErrPruned) {
			all = true
			break
		}
		if err != nil {
			return false, err
		}
		older = append(older, first)
	}
	if len(older) > 0 {
		slices.Reverse(older)
		r.blocks = append(older, r.blocks...)
	}
	return all || r.blocks[0].Height == 1 || len(r.blocks) >= recentBlocks, nil
}

// read returns the summary of a block. near is the set of a neighbouring block, which is nearly always the same.
func read(ctx context.Context, c httpapi.Chain, height uint64, near *stake.Set) (summary, error) {
	b, err := c.BlockAt(ctx, height)
	if err != nil {
		return summary{}, err
	}
	h := &b.Block.Header
	s := summary{
		Height: height, Round: h.Round, Forger: h.Forger, Drawn: h.Forger, Time: time.UnixMilli(int64(h.Time)), Txs: len(b.Block.Txs),
		FinalityMs: b.FinalityMs,
	}
	if near != nil && near.Hash() == h.Set {
		s.set = near
	}
	if s.set == nil || h.Round > 0 { // otherwise its forger is the winner of round 0
		d, err := c.Draw(ctx, height, 0)
		if err != nil {
			return summary{}, err
		}
		s.set, s.Drawn = d.Set, d.Set.At(d.Winner).Address
	}
	return s, nil
}
