package payment

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// A sweep delays a payment, so it has limits. Each command adds one entry at most.
const (
	sweepEntries = 32
	sweepTime    = 2 * time.Second
)

// sweep finishes the entries of earlier commands that did not wait, if the nodes report them as final or cancelled. It
// sends nothing. A payment that has failed stays until 'posnet tx resume' has reported that.
func (s *sender) sweep(ctx context.Context) {
	unfinished, _ := s.unfinished() // create reports unreadable entries
	rand.Shuffle(len(unfinished), func(i, j int) { unfinished[i], unfinished[j] = unfinished[j], unfinished[i] })

	ctx, cancel := context.WithTimeout(ctx, min(sweepTime, s.Timeout/5))
	defer cancel()
	asked := 0
	for _, e := range unfinished {
		if isRefused(e) || e.Name != "" && e.Name == s.once {
			continue
		}
		if asked == sweepEntries || ctx.Err() != nil {
			return
		}
		asked++
		s.finishIfKnown(ctx, e)
	}
}

func (s *sender) finishIfKnown(ctx context.Context, e *outbox.Entry) {
	next := settlement.Final
	height := s.finalHeight(ctx, e.ID)
	for _, id := range e.Earlier {
		if height == 0 {
			height = s.finalHeight(ctx, id)
		}
	}
	if cancellation, err := chain.DecodeTx(e.RawCancellation()); height == 0 && err == nil {
		next = settlement.Cancelled
		height = s.finalHeight(ctx, cancellation.Tx.ID())
	}
	if height == 0 {
		return
	}
	s.Remember(s.hash, height)

	p := &tracked{Entry: e}
	release, changed := s.lock(p)
	defer release()
	if changed || !p.Open() {
		return
	}
	if next == settlement.Final {
		p.Height = height
	}
	s.advance(p, next)
}

// finalHeight is the block of a transaction; 0 if no node reports one.
func (s *sender) finalHeight(ctx context.Context, id chain.Hash) uint64 {
	tx, err := cli.TryingOnce(s.client).Transaction(ctx, id)
	if err != nil || tx.Id != id || tx.Status != api.Final {
		return 0
	}
	return tx.Height
}
