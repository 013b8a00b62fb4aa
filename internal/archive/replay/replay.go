// Package replay executes the chain of an archive, as a node does that catches up from a peer. [Restore] keeps the
// resulting database. [Verify] also reads the objects that a restore does not need. [Inspect] only reads the
// resulting state.
//
//	where to begin                      start.go
//	whether the volume has room         space.go
//	a snapshot as the first state       import.go
//	the blocks after it                 blocks.go, prefetch.go
//	the archives after a move           moved.go
//	the snapshots that it passes        snapshots.go
//	whether it has come far enough      end.go, before.go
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
	"github.com/posnet/posnet/node/store"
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
	// MovedTo are the archives to which the backup has moved, oldest first. A restore begins in Archive, and continues in
	// each of these, also through the blocks before its late start. Only [Restore] takes them.
	MovedTo []*archive.Archive

	// Since makes the replay begin at the newest snapshot before it, or at the genesis if there is none.
	Since Point
	// Until ends the replay with the first block that reaches it. The archive must have one. Only a height may
	// lead into blocks that a recovery has undone whose record was not given: see [Result.Abandoned].
	Until Point
	// Before ends the replay with the last block before it, in place of Until. A height must be above 1, and is like an Until
	// of the block before. For a time the archive must have the next block too, which shows that none is missing.
	Before Point
	// MinHeight is a block that the archive must have. Nothing else reveals that its newest objects are missing.
	MinHeight uint64
	// TrustHash is the hash of a block that the replay must pass. It authenticates a snapshot that has no proof.
	TrustHash chain.Hash

	// FreeBytes returns the free space in a directory, such as [FreeBytes] does. With it, a restore fails with a
	// [SpaceError] before its first block or chunk if it cannot fit. It may be nil.
	FreeBytes func(dir string) (free uint64, known bool)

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

	LeftOut uint64 // the number of heights above Height to which the archive reaches, if Config.Before has ended the replay

	// Abandoned is set if the replay has ended on a branch that a recovery in the archive has given up. Its record was not
	// given. The blocks from Abandoned.First on are then not those of the chain that has continued.
	Abandoned *archive.UnknownBranchError
}

// ErrUnproven means that a snapshot needs [Config.TrustHash].
var ErrUnproven = errors.New("nothing in the archive proves its validators from the genesis")

// Restore makes a database in dir, whose parent must exist and belong to the caller. Unless [Config.Since] is set, it
// begins at the genesis, or at the base after the last gap. Where other objects have the data of a damaged one, it uses those.
//
// The database is durable only if Restore succeeds.
func Restore(ctx context.Context, cfg Config, dir string) (*Result, error) {
	probed, err := Probe(ctx, cfg)
	if err != nil {
		return nil, err
	}
	return probed.Restore(ctx, dir)
}

// Probed is a restore that has read the listings, and found where it begins.
type Probed struct {
	surveyed run
	start    archive.Snapshot // zero: the genesis
}

// Probe does the part of [Restore] that writes nothing, and needs neither a block nor a chunk.
func Probe(ctx context.Context, cfg Config) (*Probed, error) {
	r := newRun(cfg)
	if err := r.survey(ctx); err != nil {
		return nil, err
	}
	if err := r.surveyMoves(ctx); err != nil {
		return nil, err
	}

	trial := *r
	if err := trial.begin(ctx, func(context.Context, *archive.State) error { return nil }); err != nil {
		return nil, err
	}
	return &Probed{surveyed: *r, start: trial.start}, nil
}

// Restore does the rest of [Restore].
func (p *Probed) Restore(ctx context.Context, dir string) (*Result, error) {
	r := p.surveyed
	r.dir = dir
	if err := r.checkSpace(ctx, p.start); err != nil {
		return nil, err
	}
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
	r := newRun(cfg)
	r.dir, r.verifying = dir, true
	if err := r.survey(ctx); err != nil {
		return nil, err
	}
	if err := r.execute(ctx); err != nil {
		return nil, err
	}
	return &r.result, nil
}

// source is an archive with what [run.survey] has found in it.
type source struct {
	archive   *archive.Archive
	root      archive.Root
	snapshots []archive.Snapshot          // ascending; some may be unfinished
	newest    *archive.Snapshot           // that was complete at the start, or nil
	unknown   *archive.UnknownBranchError // which only an end can avoid, or nil
	last      *archive.Segment            // that was listed at the start, or nil
}

// run is one replay.
type run struct {
	cfg       Config
	dir       string
	verifying bool
	read      func(*store.View) error // nil unless it is a replay of Inspect

	source            // the archive that is being read
	later    []source // those of Config.MovedTo
	progress Progress

	follower *follower
	start    archive.Snapshot // at which it began, or zero
	trusted  bool             // a block had Config.TrustHash
	stopped  bool             // the next block is not before the time of Config.Before
	result   Result
}

func newRun(cfg Config) *run {
	if cfg.Before.Height > 0 {
		cfg.Until = Point{Height: cfg.Before.Height - 1}
	}
	return &run{cfg: cfg, archive: cfg.Archive}
}

// execute follows the survey.
func (r *run) execute(ctx context.Context) (err error) {
	if err := r.checkRoot(ctx); err != nil {
		return err
	}
	if err := r.begin(ctx, r.install); err != nil {
		return err
	}

	r.follower, err = openFollower(r.dir, r.result.Genesis, r.archive.Recoveries())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.follower.close()) }()

	if err := r.checkSnapshots(ctx); err != nil { // others of the height at which it has begun
		return err
	}
	if err := r.executeArchives(ctx); err != nil {
		return err
	}
	r.warnOfEmptyPeriod()
	if err := r.checkEnd(ctx); err != nil {
		return err
	}
	r.noteAbandoned()
	r.noteLeftOut()
	if r.read != nil {
		return r.readState()
	}
	return nil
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

	if err := r.checkBranches(ctx); err != nil {
		return err
	}
	if err := r.archive.WarnOfRecoveries(ctx); err != nil {
		return err
	}

	// Snapshots are listed before segments, because a running writer stores them in the other order.
	if err := r.listSnapshots(ctx); err != nil {
		return err
	}
	r.last, err = r.archive.LastSegment(ctx, math.MaxUint64)
	if r.last == nil {
		return err
	}
	r.progress.Target = min(r.last.End, cmp.Or(r.cfg.Until.Height, math.MaxUint64))
	return r.checkBeforeIsStored(ctx)
}

// checkBranches tolerates an unknown branch only if the replay has an end: before that branch, or at a height.
func (r *run) checkBranches(ctx context.Context) error {
	if err := r.checkDepartures(ctx); err != nil {
		return err
	}

	err := r.archive.CheckBranches(ctx)
	r.unknown, _ = errors.AsType[*archive.UnknownBranchError](err)
	if r.unknown == nil || r.end().IsZero() {
		return err
	}
	r.unknown.First, err = r.archive.FirstDisputed(ctx, r.unknown)
	return err
}

// checkDepartures tolerates a record that looks like that of a rehearsal only if [run.mayLeaveChain].
func (r *run) checkDepartures(ctx context.Context) error {
	err := r.archive.CheckDepartures(ctx)
	if _, overlaps := errors.AsType[*archive.OverlapError](err); overlaps && r.mayLeaveChain() {
		r.archive.Warn("%v: if that recovery was a rehearsal, this is not the real chain", err)
		return nil
	}
	return err
}

// isRefused reports whether an unknown branch replaces the block of a height, and the replay may not execute that block.
func (r *run) isRefused(height uint64) bool {
	return r.unknown != nil && height >= r.unknown.First && !r.mayLeaveChain()
}

// mayLeaveChain reports whether the replay may end on another branch than the live one. The user asks for that by a height.
func (r *run) mayLeaveChain() bool { return r.cfg.Until.Height > 0 && r.read == nil }

// checkRoot verifies what is neither a block nor a state. With [Config.Since] it is left out: it is older, and may be
// encrypted for other recipients.
func (r *run) checkRoot(ctx context.Context) error {
	if !r.verifying || !r.cfg.Since.IsZero() {
		return nil
	}

	if _, err := r.archive.ReadGenesis(ctx); err != nil {
		return err
	}
	if r.root.Private {
		if err := r.archive.CheckPrivateMark(ctx); err != nil {
			return err
		}
	}
	if err := r.archive.CheckRecoveries(ctx); err != nil {
		return err
	}
	return r.archive.CheckAbandoned(ctx)
}

func (r *run) noArchiveError(ctx context.Context) error {
	message := "there is no archive of this chain at " + r.archive.Location("")
	if hash := r.archive.GenesisHash().String(); strings.HasSuffix(message, hash+"/"+hash+"/") {
		return errors.New(message + ": leave the genesis hash out of the location")
	}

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

// end returns the point that the user has given to end the replay, or zero.
func (r *run) end() Point {
	if r.cfg.Until.IsZero() {
		return r.cfg.Before
	}
	return r.cfg.Until
}

// reachedEnd reports whether the database has the last block that [Config.Until] or [Config.Before] asks for.
func (r *run) reachedEnd() bool {
	return r.stopped || r.result.Height > 0 && r.cfg.Until.reachedBy(r.result.Height, r.result.Time)
}
