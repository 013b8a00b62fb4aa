package snapshot

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/fetch"
	"github.com/posnet/posnet/node/recovery"
)

// JoinConfig is what joining by snapshot needs of the node. All fields but Recoveries, Memory, OnProgress and Log are needed.
type JoinConfig struct {
	Genesis    chain.Hash
	Recoveries *recovery.List // that the node has adopted, or nil
	Trust      Trust
	Peers      func() []Peer
	// Fetch asks a peer and waits for its answer; it reports its progress with [fetch.CountBytes], and returns soon after
	// ctx ends. It is called concurrently.
	Fetch func(ctx context.Context, r Request) (Answer, error)
	Blame func(peer string, err error)
	// Sink begins to import a state; its methods return soon after ctx ends.
	Sink       func(ctx context.Context) (Sink, error)
	Room       func() uint64 // see [Ports]
	Memory     uint64        // see [Config]
	OnProgress func(Stats)   // is called whenever the progress changes
	Log        *slog.Logger
}

const logInterval = 5 * time.Second // between two progress lines

// Join brings the state of a recent height to this node. It returns when the state is the node's and durable, when ctx ends, or when
// this node cannot import it; it waits for peers for as long as it takes.
func Join(ctx context.Context, cfg JoinConfig) (Result, error) {
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	d := fetch.NewDriver[Answer](ctx, MaxRequests)
	defer d.Close()
	engine := NewEngine(Config{Genesis: cfg.Genesis, Recoveries: cfg.Recoveries, Trust: cfg.Trust, Memory: cfg.Memory, Ports: Ports{
		Peers: cfg.Peers, Cancel: d.Cancel, Received: d.Received, Blame: cfg.Blame, Room: cfg.Room,
		Ask: func(r Request) {
			d.Ask(r.ID, func(ctx context.Context) (Answer, error) { return cfg.Fetch(ctx, r) })
		},
		Sink: func() (Sink, error) { return cfg.Sink(ctx) },
	}})
	var err error
	var last Stats
	var logged time.Duration
	for err == nil && last.Phase != Done {
		err = d.Step(engine, nil)
		s, now := engine.Stats(), d.Now()
		if s == last {
			continue
		}
		if cfg.OnProgress != nil {
			cfg.OnProgress(s)
		}
		if s.Phase != last.Phase || s.Problem != last.Problem && s.Problem != "" || now-logged >= logInterval {
			logged = now
			s.log(cfg.Log)
		}
		last = s
	}
	if err != nil {
		return Result{}, errors.Join(err, engine.abortImport())
	}
	return engine.result, nil
}

func (s Stats) log(to *slog.Logger) {
	attrs := []any{"phase", s.Phase.String(), "trusted", s.Trusted}
	if s.Height > 0 {
		attrs = append(attrs, "height", s.Height, "walked", s.Verified)
	}
	if s.Chunks > 0 {
		attrs = append(attrs, "percent", 100*s.Imported/s.Chunks, "chunks", s.Chunks, "bytes", s.Bytes)
	}
	level := slog.LevelInfo
	if s.Problem != "" { // which may need attention, such as a mistyped hash
		level, attrs = slog.LevelWarn, append(attrs, "trouble", s.Problem)
	}
	to.Log(context.Background(), level, "joining by snapshot", attrs...)
}
