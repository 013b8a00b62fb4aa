//go:build !race || full

package replay

import (
	"context"
	"testing"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/node/store"
)

// inspect fails the test unless the state was read exactly after a success, and is that of the result.
func (r reader) inspect() outcome {
	var seen store.Tip
	o := r.run(r.t.Context(), false, func(ctx context.Context, cfg Config, dir string) (*Result, error) {
		return Inspect(ctx, cfg, dir, func(state *store.View) (err error) {
			seen, err = state.Tip()
			return err
		})
	})
	if o.err != nil && seen.Height > 0 || o.err == nil && seen.Hash != o.result.Hash {
		r.t.Errorf("the state of block %d was read, and the replay has ended with %+v, %v", seen.Height, o.result, o.err)
	}
	return o
}

func TestOnlyTheLiveChainIsInspected(t *testing.T) {
	t.Parallel()
	_, old, r := newWorld(t, 10)
	old.Segment(1, 10)
	old.State(9)
	live, w, record := recovered(r, archivetest.Recovery{})
	w.Segment(9, 12)

	r.with(Config{Before: Point{Height: 9}}).inspect().covers(live, 1, 8)
	for _, since := range []Point{{}, Latest} {
		r.with(Config{Since: since, Before: Point{Height: 10}}).inspect().fails(record.ID.String())
	}
	r.trusting(live.Recoveries).with(Config{Before: Point{Height: 11}}).inspect().covers(live, 1, 10)
}
