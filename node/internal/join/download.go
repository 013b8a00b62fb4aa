package join

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/dustin/go-humanize"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/pkg/pause"
)

// trustCheckInterval is how often a download checks whether the settings name another trusted block.
const trustCheckInterval = 2 * time.Second

// proofWait is how long a join waits for the proof of the snapshot's validators.
const proofWait = 10 * time.Second

// download is one attempt to fetch a snapshot and import it.
type download struct {
	cfg             *Config
	proofRecords    []store.KV  // the records for proofs that are taken over from a replaced database
	headersVerified atomic.Bool // the headers from the trusted block to the snapshot are verified
}

// run connects to peers, imports a snapshot, and disconnects. It returns the time of the trusted block.
func (d *download) run(ctx context.Context) (trustedTime uint64, err error) {
	cfg := d.cfg
	peers, err := newNetwork(cfg.Network(), cfg.Log)
	if err != nil {
		return 0, fmt.Errorf("join the network: %w", err)
	}
	defer func() { err = errors.Join(err, peers.net.Close()) }()
	if err := peers.net.Start(); err != nil {
		return 0, fmt.Errorf("join the network: %w", err)
	}

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() { cancel(d.watchTrust(ctx)) }()

	openSink := func(ctx context.Context) (snapshot.Sink, error) {
		return newSink(ctx, cfg, func(r snapshot.Result) []store.KV {
			return slices.Concat(d.proofRecords, d.inheritProof(ctx, peers.net, r))
		})
	}

	cfg.Log.Info("joining by snapshot", "trusted_height", cfg.Trust.Height, "trusted_hash", cfg.Trust.Hash.String())
	start := time.Now()
	result, err := snapshot.Join(ctx, snapshot.JoinConfig{
		Genesis:    cfg.Genesis.Hash(),
		Recoveries: cfg.Recoveries,
		Trust:      cfg.Trust,
		Peers:      peers.list,
		Fetch:      peers.fetch,
		Blame:      peers.blame,
		Sink:       openSink,
		Room:       func() uint64 { return store.ImportRoom(vfs.Default, cfg.DatabaseDir) },
		Memory:     cfg.Memory,
		OnProgress: d.report,
		Log:        cfg.Log,
	})
	cfg.Metrics.Snapshot.Set(0)
	if cause := context.Cause(ctx); errors.Is(cause, ErrReplaceState) {
		return 0, cause
	}
	if err != nil {
		return 0, fmt.Errorf("join by snapshot: %w", err)
	}

	cfg.Log.Info("joined by snapshot",
		"height", result.Height, "block", result.Hash.String(), "seconds", time.Since(start).Seconds())
	return result.TrustedTime, nil
}

// inheritProof returns the record with which the node proves a snapshot's block and all later ones. It returns none if no
// peer brings a proof in time: the [ProofKeeper] then continues to ask.
func (d *download) inheritProof(ctx context.Context, net ProofPeers, r snapshot.Result) []store.KV {
	ctx, cancel := context.WithTimeout(ctx, proofWait)
	defer cancel()

	own := &notary.History{First: r.Height, Recoveries: d.cfg.Recoveries, Read: func(height uint64) (*notary.Block, error) {
		if height != r.Height {
			return nil, fmt.Errorf("block %d is not that of the snapshot", height)
		}
		return &notary.Block{Header: chain.Encode(r.Header), Certificate: r.Certificate, Validators: r.Set.Encode()}, nil
	}}
	path, err := notary.ProveBlock(ctx, d.cfg.Genesis, own, r.Height)
	if err != nil {
		search := proofSearch{genesis: d.cfg.Genesis, own: own, net: net, pace: headerPause, log: d.cfg.Log}
		path = search.ask(ctx, net.Peers())
	}
	if path == nil {
		return nil
	}
	return []store.KV{replica.InheritedRecord(path)}
}

// watchTrust returns [ErrReplaceState] when the settings name another trusted block while the headers from the
// previous one are not verified yet: the peers may have removed them.
func (d *download) watchTrust(ctx context.Context) error {
	return pause.Every(ctx, trustCheckInterval, func() error {
		if d.headersVerified.Load() {
			return nil
		}
		if current := d.cfg.CurrentTrust(); current != nil && *current != d.cfg.Trust {
			return ErrReplaceState
		}
		return nil
	})
}

// report passes the progress of the download on to the node and its metrics.
func (d *download) report(s snapshot.Stats) {
	d.headersVerified.Store(s.Phase > snapshot.VerifyingHeaders)
	d.cfg.OnProgress(s)
	if s.Chunks > 0 {
		d.cfg.Metrics.Snapshot.Set(float64(s.Imported) / float64(s.Chunks))
	}
}

// Describe puts the progress of a download into words, without its problem.
func Describe(s *snapshot.Stats) string {
	switch s.Phase {
	case snapshot.VerifyingHeaders:
		return fmt.Sprintf("verifying headers between trusted block %d and snapshot height %d: at %d",
			s.Trusted, s.Height, s.Verified)
	case snapshot.FetchingManifest:
		return fmt.Sprintf("fetching the manifest of the snapshot of height %d", s.Height)
	case snapshot.FetchingChunks:
		percent := 100 * s.Imported / max(s.Chunks, 1)
		return fmt.Sprintf("downloading the snapshot of height %d: %d%% of %s", s.Height, percent, humanize.IBytes(s.Bytes))
	case snapshot.Done:
		return fmt.Sprintf("opening the snapshot of height %d", s.Height)
	default:
		return fmt.Sprintf("looking for peers that offer a snapshot, trusting block %d", s.Trusted)
	}
}
