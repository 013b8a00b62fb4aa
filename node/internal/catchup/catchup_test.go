package catchup

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/internal/fetch"
	"github.com/posnet/posnet/pkg/pause"
)

// node is a node that is behind, with peers that are honest and take a second for an answer. Time in it is synctest's: it
// passes when all goroutines wait, so a test with minutes of stalling takes none.
type node struct {
	*Catchup
	mu      sync.Mutex
	height  uint64
	tip     uint64
	slow    time.Duration // one block takes to be applied
	broken  uint64        // applying this height fails for a reason of our own
	stalls  bool          // no peer answers
	fetches int           // under way
	fetched int           // in all
	most    int           // of these, and of those that waited while something was applied
	here    int           // answers since the last block was applied

	keepsPace bool // it does not count as behind
}

func (n *node) config() Config {
	height := func() uint64 {
		n.mu.Lock()
		defer n.mu.Unlock()
		return n.height
	}
	return Config{
		Height: height, Target: func() (uint64, bool) { return n.tip, !n.keepsPace },
		Peers: func() []Peer {
			var out []Peer
			for i := range 4 {
				out = append(out, Peer{ID: fmt.Sprint(i), Height: n.tip})
			}
			return out
		},
		Fetch: n.fetch, Apply: func(ctx context.Context, blocks []Block) error { return n.apply(ctx, blocks[0]) },
		Hostile: func(err error) bool { return errors.Is(err, errWrong) },
		Blame:   func(peer string, err error) { panic(fmt.Sprint("blamed: ", peer, err)) },
	}
}

func (n *node) fetch(ctx context.Context, _ string, from uint64, count int) ([]Block, error) {
	n.mu.Lock()
	n.fetches++
	n.fetched++
	after := time.After(time.Second)
	n.mu.Unlock()
	if n.stalls {
		after = nil
	}
	defer func() {
		n.mu.Lock()
		n.fetches--
		n.here++
		n.most = max(n.most, n.here)
		n.mu.Unlock()
	}()
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-after:
		return blocks(from, min(n.tip, from+uint64(count)-1)), nil
	}
}

func (n *node) apply(_ context.Context, b Block) error {
	time.Sleep(n.slow) // of synctest's time
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case n.broken == n.height+1:
		return errors.New("disk on fire")
	case string(b.Block) != string(block(n.height+1).Block):
		return errWrong
	}
	n.height++
	n.here = 0
	return nil
}

func (n *node) run(ctx context.Context, t *testing.T) error {
	t.Helper()
	var err error
	if n.Catchup, err = New(n.config()); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(ctx, 24*time.Hour) // of synctest's time
	defer cancel()
	return n.Run(ctx)
}

func TestANodeFetchesWhileItApplies(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := &node{tip: 10 * BatchBlocks, slow: 100 * time.Millisecond}
		ctx, cancel := context.WithCancel(t.Context())
		began, ended := time.Now(), make(chan error, 1)
		go func() { ended <- n.run(ctx, t) }()
		for h := uint64(0); h < n.tip; time.Sleep(10 * time.Millisecond) {
			n.mu.Lock()
			h = n.height
			n.mu.Unlock()
		}
		// One answer is waited for; all others come while blocks are applied.
		if took, want := time.Since(began), time.Second+time.Duration(n.tip)*n.slow; took > want+time.Second {
			t.Errorf("want %v, it took %v", want, took)
		}
		time.Sleep(time.Second)
		if height := n.cfg.Height(); height != n.tip {
			t.Errorf("want all %d blocks, got %d", n.tip, height)
		}
		cancel()
		if err := <-ended; !errors.Is(err, context.Canceled) {
			t.Errorf("want an end by the context, got %v", err)
		}
	})
}

func TestAnAnswerIsNotLateBecauseABlockTakesLong(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := &node{tip: 4 * firstBlocks, slow: 2 * requestTimeout, broken: 2*firstBlocks + 2}
		if err := n.run(t.Context(), t); err == nil || n.height != 2*firstBlocks+1 {
			t.Fatalf("want an end at height %d, got %d, %v", 2*firstBlocks+1, n.height, err)
		}
		if n.most < 3 || n.fetched != 4 {
			t.Fatalf("want three answers to wait while the first block is applied, and no further request; %d waited, %d were asked", n.most, n.fetched)
		}
	})
}

func TestTheBytesThatAFetchReportsKeepItsRequestAlive(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := &node{tip: firstBlocks, broken: firstBlocks}
		cfg := n.config()
		cfg.Fetch = func(ctx context.Context, _ string, from uint64, count int) ([]Block, error) {
			for range 100 {
				if !pause.For(ctx, requestTimeout/2) {
					return nil, ctx.Err()
				}
				fetch.CountBytes(ctx, 1000)
			}
			return blocks(from, from+uint64(count)-1), nil
		}
		c, err := New(cfg)
		if err != nil {
			t.Fatal(err)
		}

		ctx, cancel := context.WithTimeout(t.Context(), 51*requestTimeout)
		defer cancel()
		if err := c.Run(ctx); n.height != firstBlocks-1 {
			t.Fatalf("it ended at height %d: %v", n.height, err)
		}
	})
}

func TestAHintWakesANode(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := &node{}
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() { ended <- n.run(ctx, t) }()
		time.Sleep(checkInterval / 2)
		synctest.Wait()
		n.tip = firstBlocks
		for range 10 {
			n.Hint(firstBlocks) // never blocks
		}
		synctest.Wait()
		n.mu.Lock()
		if n.fetches != 1 {
			t.Errorf("want one request on its way, there are %d", n.fetches)
		}
		n.mu.Unlock()
		cancel()
		<-ended
	})
}

func TestTheEndEndsWhatIsUnderWay(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := &node{tip: 1000, stalls: true}
		ctx, cancel := context.WithTimeout(t.Context(), 90*time.Second)
		defer cancel()
		if err := n.run(ctx, t); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("want the end of the context, got %v", err)
		}
		if n.fetches != 0 {
			t.Fatalf("%d requests are still under way", n.fetches)
		}
	})
}

func TestANodeThatKeepsPaceLogsOnlyItsFirstCatchUp(t *testing.T) {
	t.Parallel()
	for keepsPace, want := range map[bool]int{true: 1, false: 2} {
		synctest.Test(t, func(t *testing.T) {
			var log strings.Builder
			n := &node{tip: 10, slow: time.Second, keepsPace: keepsPace}
			cfg := n.config()
			cfg.Log = slog.New(slog.NewTextHandler(&log, nil))
			c, err := New(cfg)
			if err != nil {
				t.Fatal(err)
			}

			for n.tip = 10; n.tip <= 20; n.tip += 10 {
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				_ = c.Run(ctx) // it ends with the context
				cancel()
			}
			if got := strings.Count(log.String(), "caught up"); got != want || strings.Contains(log.String(), "catching up") == keepsPace {
				t.Errorf("the node keeps pace: %t; it logs:\n%s", keepsPace, &log)
			}
		})
	}
}

func TestANodeWhosePeersFailDoesNotLogThatItHasCaughtUp(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		n := &node{tip: 1000}
		cfg := n.config()
		cfg.Log = slog.New(slog.NewTextHandler(&log, nil))
		cfg.Fetch = func(ctx context.Context, peer string, from uint64, count int) ([]Block, error) {
			if from > firstBlocks {
				return nil, errors.New("the link is down")
			}
			return n.fetch(ctx, peer, from, count)
		}
		c, err := New(cfg)
		if err != nil {
			t.Fatal(err)
		}

		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		_ = c.Run(ctx) // it ends with the context
		if n.height != firstBlocks || strings.Contains(log.String(), "caught up") {
			t.Errorf("at height %d it logs:\n%s", n.height, &log)
		}
	})
}

func TestNewWantsEveryPort(t *testing.T) {
	t.Parallel()
	if _, err := New(Config{}); err == nil {
		t.Fatal("want an error")
	}
}
