// Package replay executes the chain of an archive, as a node does that catches up from a peer. [Restore] keeps the
// resulting database. [Verify] also reads the objects that a restore does not need.
//
//	where to begin                      start.go
//	a snapshot as the first state       import.go
//	the blocks after it                 blocks.go, prefetch.go
//	the replica and its database        follower.go, unsynced.go
package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/chain"
)

// Point is a place in a chain, by its height or by its time. The zero value is none.
type Point struct {
	Height uint64
	Time   time.Time
}

// Latest is after every block.
var Latest = Point{Height: math.MaxUint64}

// IsZero reports whether no point is given.
func (p Point) IsZero() bool { return p.Height == 0 && p.Time.IsZero() }

// reachedBy reports whether a block is at the point or after it.
func (p Point) reachedBy(height uint64, at time.Time) bool {
	if p.Height > 0 {
		return height >= p.Height
	}
	return !p.Time.IsZero() && !at.Before(p.Time)
}

func (p Point) String() string {
	if p.Height > 0 {
		return fmt.Sprintf("block %d", p.Height)
	}
	return p.Time.UTC().Format(time.RFC3339)
}

// Config says which part of an archive is executed.
type Config struct {
	Archive *archive.Archive

	// Since makes the replay begin at the newest snapshot before it, or at the genesis if there is none.
	Since Point
	// Until ends the replay with the first block that reaches it. The archive must have one.
	Until Point
	// MinHeight is a block that the archive must have. Nothing else reveals that its newest objects are missing.
	MinHeight uint64
	// TrustHash is the hash of a block that the replay must pass. It authenticates a snapshot that has no proof.
	TrustHash chain.Hash

	// OnProgress is called after each chunk and each block. It may be nil.
	OnProgress func(Progress)
}

// Progress is how far a replay is.
type Progress struct {
	First  uint64 // the height at which it began; 0: the genesis
	Height uint64 // of the last executed block, or of the snapshot that is being read
	Target uint64 // the last listed block, or Config.Until if that is a lower height

	Chunk, Chunks int // of the snapshot that is being read; 0: blocks are being executed
}

// Result is what a replay has shown.
type Result struct {
	Genesis *chain.Genesis
	Private bool

	FirstHeight uint64 // 1, or the height of the snapshot at which it began
	Height      uint64
	Hash        chain.Hash
	Time        time.Time

	Blocks       uint64 // executed
	Transactions uint64 // in those
	Snapshots    int    // imported or checked
}

// ErrUnproven means that a snapshot needs [Config.TrustHash].
var ErrUnproven = errors.New("nothing in the archive proves its validators from the genesis")

// Restore makes a database in dir, whose parent must exist and belong to the caller. It begins at the newest base unless
// [Config.Since] is set. Where the archive has another snapshot or segment for a damaged one, it uses that.
//
// The database is durable only if Restore succeeds.
func Restore(ctx context.Context, cfg Config, dir string) (*Result, error) {
	r := &run{cfg: cfg, archive: cfg.Archive, dir: dir}
	if err := r.execute(ctx); err != nil {
		return nil, err
	}
	if err := syncTree(dir); err != nil {
		return nil, fmt.Errorf("make the database durable: %w", err)
	}
	return &r.result, nil
}

// Verify reads every object from the start of the archive or from [Config.Since] on, and fails at the first fault. It leaves
// files in dir and beside it, so the caller should remove its parent. The archive should be [archive.Config.Strict].
func Verify(ctx context.Context, cfg Config, dir string) (*Result, error) {
	r := &run{cfg: cfg, archive: cfg.Archive, dir: dir, verifying: true}
	if err := r.execute(ctx); err != nil {
		return nil, err
	}
	return &r.result, nil
}

// run is one replay.
type run struct {
	cfg       Config
	archive   *archive.Archive
	dir       string
	verifying bool

	root      archive.Root
	snapshots []archive.Snapshot          // ascending
	unknown   *archive.UnknownBranchError // which only Config.Until can avoid, or nil
	progress  Progress

	follower *follower
	trusted  bool // a block had Config.TrustHash
	result   Result
}

func (r *run) execute(ctx context.Context) (err error) {
	if err := r.survey(ctx); err != nil {
		return err
	}
	if err := r.begin(ctx); err != nil {
		return err
	}

	r.follower, err = openFollower(r.dir, r.result.Genesis, r.archive.Recoveries())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.follower.close()) }()

	if err := r.executeBlocks(ctx); err != nil {
		return err
	}
	return r.checkEnd(ctx)
}

// survey reads the listings that decide where the replay begins and ends.
func (r *run) survey(ctx context.Context) (err error) {
	r.root, err = r.archive.ReadRoot(ctx)
	if err != nil {
		return err
	}
	if r.root.Empty {
		return r.noArchiveError(ctx)
	}
	r.result.Private = r.root.Private

	err = r.archive.CheckBranches(ctx)
	r.unknown, _ = errors.AsType[*archive.UnknownBranchError](err)
	if err != nil && (r.unknown == nil || r.cfg.Until.IsZero()) {
		return err
	}
	if err := r.archive.WarnOfRecoveries(ctx); err != nil {
		return err
	}

	// Snapshots are listed before segments, because a running writer stores them in the other order.
	r.snapshots, err = r.completeSnapshots(ctx)
	if err != nil {
		return err
	}
	last, err := r.archive.LastSegment(ctx, math.MaxUint64)
	if last != nil {
		r.progress.Target = min(last.End, cmp.Or(r.cfg.Until.Height, math.MaxUint64))
	}
	return err
}

func (r *run) noArchiveError(ctx context.Context) error {
	message := "there is no archive of this chain at " + r.archive.Location("")
	others, _ := r.archive.Chains(ctx) // they only improve the message
	if len(others) == 0 {
		return errors.New(message)
	}

	var hashes []string
	for _, hash := range others[:min(len(others), 5)] {
		hashes = append(hashes, hash.String())
	}
	return fmt.Errorf("%s; the location has archives of %s", message, strings.Join(hashes, ", "))
}

func (r *run) report() {
	if r.cfg.OnProgress != nil {
		r.cfg.OnProgress(r.progress)
	}
}

// reach records that the database ends with a block.
func (r *run) reach(b *archive.Block) {
	r.result.Height, r.result.Hash, r.result.Time = b.Header.Height, b.Hash, b.Time()
	r.trusted = r.trusted || b.Hash == r.cfg.TrustHash
	r.progress.Height, r.progress.Chunk, r.progress.Chunks = b.Header.Height, 0, 0
	r.report()
}

func (r *run) reachedUntil() bool {
	return r.result.Height > 0 && r.cfg.Until.reachedBy(r.result.Height, r.result.Time)
}

// checkEnd fails unless the replay has come as far as it must.
func (r *run) checkEnd(ctx context.Context) error {
	height := r.result.Height
	if r.unknown != nil && (!r.reachedUntil() || height >= r.unknown.First) {
		return r.unknown
	}
	if !r.reachedUntil() {
		if err := r.checkNothingFollows(); err != nil {
			return err
		}
	}

	end := fmt.Sprintf("%s ends with block %d of %s", r.archive.Location(""), height, r.result.Time.Format(time.RFC3339))
	switch {
	case height == 0:
		return fmt.Errorf("%s has no blocks", r.archive.Location(""))
	case !r.cfg.Until.IsZero() && !r.reachedUntil():
		return fmt.Errorf("%s, before %s", end, r.cfg.Until)
	case height < r.cfg.MinHeight:
		return fmt.Errorf("%s: the blocks %d to %d are missing", end, height+1, r.cfg.MinHeight)
	case !r.cfg.TrustHash.IsZero() && !r.trusted:
		return fmt.Errorf("none of the blocks %d to %d has the trusted hash %s", r.result.FirstHeight, height, r.cfg.TrustHash)
	case r.verifying && r.cfg.Since.IsZero():
		return r.checkRoot(ctx)
	}
	return nil
}

// checkNothingFollows fails if a snapshot shows that the last segments are missing.
func (r *run) checkNothingFollows() error {
	n := len(r.snapshots)
	if n == 0 || r.snapshots[n-1].Height <= r.result.Height {
		return nil
	}
	last := r.snapshots[n-1]
	return r.missingBlocks(last.Height, last.Name())
}

// checkRoot reads the objects that are neither blocks nor states.
func (r *run) checkRoot(ctx context.Context) error {
	if _, err := r.archive.ReadGenesis(ctx); err != nil {
		return err
	}
	if r.result.Private {
		if err := r.archive.CheckPrivateMark(ctx); err != nil {
			return err
		}
	}
	return r.archive.CheckRecoveries(ctx)
}
