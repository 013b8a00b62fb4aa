package catchup

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/posnet/posnet/node/internal/fetch"
)

// Config is what catching up needs of the node. All fields but Log are needed, and all functions may be called from any goroutine. Those
// that [Ports] has too are described there.
type Config struct {
	Height func() uint64
	// Target returns the height that the node has reason to believe final, and whether it is behind. It only decides what is
	// logged.
	Target func() (height uint64, behind bool)
	Peers  func() []Peer
	// Fetch asks a peer for blocks from a height on; it may bring fewer than max, and along with an error those that came complete. It
	// reports its progress with [fetch.CountBytes], and returns soon after ctx ends. It is called concurrently, at most [fetch.PerPeer]
	// times for one peer and [MaxRequests] times in all.
	Fetch   func(ctx context.Context, peer string, from uint64, max int) ([]Block, error)
	Apply   func(ctx context.Context, blocks []Block) error // fetching continues meanwhile
	Hostile func(error) bool
	Blame   func(peer string, err error)
	Log     *slog.Logger
}

const logInterval = 5 * time.Second // between two progress lines

// Catchup keeps one node up to date: it runs an [Engine] with the real clock and real peers. Make it with [New], run it with
// [Catchup.Run].
type Catchup struct {
	cfg  Config
	wake chan struct{}

	// Of the goroutine of Run.
	active    bool // the engine was, after the input before
	isNotable bool // the engine's current run is the first, or the node has been behind in it
	logged    time.Duration
}

// New makes a Catchup that does nothing until it runs.
func New(cfg Config) (*Catchup, error) {
	if cfg.Height == nil || cfg.Target == nil || cfg.Peers == nil || cfg.Fetch == nil || cfg.Apply == nil || cfg.Hostile == nil || cfg.Blame == nil {
		return nil, errors.New("catchup: every port is needed")
	}
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	return &Catchup{cfg: cfg, wake: make(chan struct{}, 1), isNotable: true}, nil
}

// Hint reports that a peer claims a height. It never blocks.
func (c *Catchup) Hint(height uint64) {
	if height <= c.cfg.Height() {
		return
	}
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// Run catches up whenever the node is behind, until ctx ends or Apply fails for a reason of our own.
func (c *Catchup) Run(ctx context.Context) error {
	d := fetch.NewDriver[[]Block](ctx, MaxRequests)
	defer d.Close()
	engine, err := NewEngine(Ports{
		Height: c.cfg.Height, Peers: c.cfg.Peers, Cancel: d.Cancel, Received: d.Received,
		Ask: func(r Request) {
			d.Ask(r.ID, func(ctx context.Context) ([]Block, error) { return c.cfg.Fetch(ctx, r.Peer, r.From, r.Count) })
		},
		Apply:   func(blocks []Block) error { return c.cfg.Apply(ctx, blocks) },
		Hostile: c.cfg.Hostile, Blame: c.cfg.Blame,
		Skipped: func(peer string, rest time.Duration, err error) {
			c.cfg.Log.Debug("peer skipped", slog.String("peer", peer), slog.Duration("rest", rest), slog.Any("error", err))
		},
	})
	for err == nil {
		err = d.Step(engine, c.wake)
		c.report(engine, d.Now())
	}
	return err
}

// report logs the progress now and then. A distant or slow node fetches all the time, and logs nothing while it keeps pace.
func (c *Catchup) report(e *Engine, now time.Duration) {
	wasActive := c.active
	c.active = e.active
	if !wasActive {
		c.logged = now
		return
	}

	target, behind := c.cfg.Target()
	c.isNotable = c.isNotable || behind
	took := (now - e.began).Seconds()
	switch {
	case behind && now-c.logged >= logInterval && e.active:
		c.logged = now
		c.cfg.Log.Info("catching up", slog.Uint64("height", c.cfg.Height()), slog.Uint64("target", target),
			slog.Float64("blocks_per_second", float64(e.applied)/took))
	case !e.active && behind && c.cfg.Height() < target: // the run has ended because the peers have failed
	case !e.active && c.isNotable:
		c.isNotable = false
		if e.applied > 1 {
			c.cfg.Log.Info("caught up", slog.Uint64("height", c.cfg.Height()), slog.Int("blocks", e.applied), slog.Float64("seconds", took))
		}
	}
}
