package explorer

import (
	"context"
	"errors"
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
	Recovery      bool   // it contains a recovery record
	FinalityMs    *int64 // as in a [httpapi.Block]
	set           *stake.Set
}

// summaryOf has what a block says itself: neither Drawn nor the set.
func summaryOf(b *httpapi.BlockHead) *summary {
	h := &b.Header
	return &summary{
		Height:     h.Height,
		Round:      h.Round,
		Forger:     h.Forger,
		Time:       time.UnixMilli(int64(h.Time)),
		Txs:        b.TxCount,
		Recovery:   b.Recovery,
		FinalityMs: b.FinalityMs,
	}
}

// recent remembers the newest blocks. They are final and never change, so each is read once and not with every view.
type recent struct {
	mu     sync.Mutex
	blocks [recentBlocks]*summary // by height, in a circle; a summary never changes
	set    *stake.Set             // of the block that was read last, which the next nearly always shares
}

// list returns the last final blocks, newest first, and whether they are all that it will ever return as of the newest: at most
// [recentBlocks], and fewer where the node has no more.
func (r *recent) list(ctx context.Context, c httpapi.Chain) (blocks []*summary, all bool, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	budget := readAtOnce
	for height := c.Tip(); height > 0 && len(blocks) < recentBlocks; height-- {
		at := height % recentBlocks
		if r.blocks[at] == nil || r.blocks[at].Height != height {
			budget--
			if budget < 0 {
				return blocks, false, nil
			}
			r.blocks[at], err = r.read(ctx, c, height)
			if errors.Is(err, httpapi.ErrPruned) && blocks != nil {
				break
			}
			if err != nil {
				return nil, false, err
			}
		}
		blocks = append(blocks, r.blocks[at])
	}
	return blocks, true, nil
}

func (r *recent) read(ctx context.Context, c httpapi.Chain, height uint64) (*summary, error) {
	b, err := c.HeadAt(ctx, height)
	if err != nil {
		return nil, err
	}
	h := &b.Header
	s := summaryOf(b)
	s.Drawn = h.Forger
	if same := r.set != nil && r.set.Hash() == h.Set; !same || h.Round > 0 { // otherwise its forger is the winner of round 0
		d, err := c.Draw(ctx, height, 0)
		if err != nil {
			return nil, err
		}
		s.Drawn = d.Set.At(d.Winner).Address
		if !same {
			r.set = d.Set
		}
	}
	s.set = r.set
	return s, nil
}
