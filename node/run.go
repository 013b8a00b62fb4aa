package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/telemetry"
)

// process is a node from its start on, with a chain or without one.
type process struct {
	cfg      Config
	log      *slog.Logger
	metrics  *telemetry.Metrics
	live     *liveSettings
	identity *Identity
	peerID   string
	ports    Ports // of the listeners that are there from the start

	forProofs    []store.KV                       // the records for proofs of a state that is being replaced
	trustedTime  uint64                           // of the block with which this process joined by snapshot; 0: it did not
	replaceState bool                             // the state in the data directory is too old for the peers: replace it by one of theirs
	genesis      atomic.Pointer[chain.Genesis]    // nil until it is there
	joinProgress atomic.Pointer[snapshot.Stats]   // of a join by snapshot; nil before
	chain        atomic.Pointer[chainNode]        // nil until it runs
	halted       atomic.Pointer[telemetry.Reason] // why it does not vote until a person acts; nil: it may
	waits        atomic.Pointer[telemetry.Reason] // why it cannot open its chain now; nil: it can
	stopping     atomic.Bool
}

// Run runs a node until ctx ends. It returns nil when everything was closed in time, and otherwise why the node cannot run.
func Run(ctx context.Context, cfg Config) error {
	if err := cfg.Check(); err != nil {
		return err
	}
	err := run(ctx, &cfg, nil)
	for ctx.Err() == nil && (errors.Is(err, errReplaceState) || cfg.AwaitRepair && damagedDir(err) != "") {
		cfg.Log.Logger.Warn("the node starts again", "reason", err)
		err = run(ctx, &cfg, err)
	}
	if errors.Is(err, errReplaceState) {
		return nil
	}
	return err
}

// run takes a node through its stages, until ctx ends or something fails. It returns [errReplaceState] when the node must start again with a
// state of its peers. before is how the last run in this process ended, if the node starts again.
func run(ctx context.Context, cfg *Config, before error) (err error) {
	p := &process{cfg: *cfg, log: cfg.Log.Logger, metrics: telemetry.NewMetrics(), replaceState: errors.Is(before, errReplaceState)}
	p.metrics.Registry.MustRegister(cfg.Log.Messages)
	running, ended := context.WithCancel(ctx)
	defer ended()
	if p.live, err = newLiveSettings(cfg); err != nil {
		return err
	}
	go p.live.run(running)

	if p.identity, err = OpenIdentity(&p.cfg, p.log); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, p.identity.Close()) }()
	p.peerID = gossip.IDOf(p.identity.Public.Keys.Peer).String()

	// Load the local genesis before the API listens: if no node reports one, the operator may create a second.
	own, _, err := (&Config{DataDir: cfg.DataDir}).FindGenesis()
	if err != nil {
		return err
	}
	p.genesis.Store(own)
	var c *chainNode
	defer func() { err = errors.Join(err, c.close()) }() // after the API has stopped
	stop, err := p.listen(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stop()) }()
	cfg.APIPort = p.ports.API // the same one, should the node start again

	g, err := loadGenesis(ctx, cfg, p.log)
	if err != nil {
		return ignoreCancel(err)
	}
	p.genesis.Store(g)
	if dir := damagedDir(before); dir != "" {
		if err := p.awaitRepair(ctx, dir); err != nil {
			return ignoreCancel(err)
		}
	}
	if err := p.joinBySnapshot(ctx, g); err != nil {
		return ignoreCancel(err)
	}
	if c, err = p.openChain(ctx, g); err != nil {
		return ignoreCancel(err)
	}
	if err := c.run(ctx); err != nil {
		return err
	}
	p.log.Info("node stopped")
	return nil
}

// livenessTimeout is the longest time that an iteration of the loop may take before the liveness probe fails. The progress of the chain does not
// matter to it.
const livenessTimeout = 20 * time.Second

// healthy is the liveness probe.
func (p *process) healthy(context.Context) []telemetry.Reason {
	c := p.chain.Load()
	if c == nil {
		return nil
	}
	if age := uptime() - time.Duration(c.lastPublished.Load()); age > livenessTimeout {
		return []telemetry.Reason{{Code: "LoopStuck", Message: fmt.Sprintf("the event loop has not answered for %s", age.Round(time.Second))}}
	}
	return nil
}

func ignoreCancel(err error) error {
	if errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}

// every calls do after each interval, until ctx ends or do fails.
func every(ctx context.Context, interval time.Duration, do func() error) error {
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			if err := do(); err != nil {
				return err
			}
		}
	}
}
