package archive

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
)

// A real recovery begins after its chain has stopped. So two branches that have run at the same time are a rehearsal and
// its original, or a recovery and an old validator that has returned. Only people know which. Readers assume a rehearsal
// only if the recovery was brief, or if the other branch has outlived it.
const (
	// clockAllowance is by how much the clocks of old and new validators may differ.
	clockAllowance = time.Minute
	// QuietPeriod is after how long a branch without a new segment has stopped. That of an idle chain gets one every
	// five minutes.
	QuietPeriod = 10 * time.Minute
)

// moment is when a block was made and stored. A zero time is unknown.
type moment struct {
	made   time.Time // by the clock of its forger
	stored time.Time // by the clock of the bucket
}

// isAfter reports whether a block is certainly later than one of another branch. If the difference is small, the order of
// storing must confirm it. That order alone shows nothing, because an archive may have been copied.
func (m moment) isAfter(other moment) bool {
	if m.made.IsZero() || other.made.IsZero() {
		return false
	}
	lead := m.made.Sub(other.made)
	wasStoredLater := !other.stored.IsZero() && m.stored.After(other.stored)
	return lead > clockAllowance || lead > 0 && wasStoredLater
}

// outlives reports whether a branch with this last block has continued alone after the last block of another.
func (m moment) outlives(other moment) bool { return m.made.Sub(other.made) > QuietPeriod }

// storedAt returns the time of an object in the listing, or zero.
func storedAt(ctx context.Context, a *Archive, dir, name string) (time.Time, error) {
	entries, err := entriesOf(ctx, a, dir)
	for _, entry := range entries {
		if dir+entry.Name == name {
			return entry.Modified, nil
		}
	}
	return time.Time{}, err
}

// readTimed returns the blocks of a segment, and when it was stored. A segment that is damaged, or encrypted for other
// recipients, has no blocks and no error.
func readTimed(ctx context.Context, a *Archive, s Segment) (blocks []Block, stored time.Time, err error) {
	stored, err = storedAt(ctx, a, branchDir(s.Branch)+prefixName(s.First/heightsPerPrefix), s.Name())
	if err != nil {
		return nil, stored, err
	}

	content, err := a.ReadSegment(ctx, s)
	if _, ofObject := errors.AsType[*ObjectError](err); ofObject {
		return nil, stored, nil
	}
	if err != nil {
		return nil, stored, err
	}
	return content.Blocks, stored, nil
}

// endOf returns the moment of the last block of a segment.
func endOf(ctx context.Context, a *Archive, s Segment) (moment, error) {
	blocks, stored, err := readTimed(ctx, a, s)
	if len(blocks) == 0 {
		return moment{stored: stored}, err
	}
	return moment{made: blocks[len(blocks)-1].Time(), stored: stored}, nil
}

// began returns a moment at which the branch's recovery was adopted already. It is unknown if the archive has no trace
// of that recovery.
func (b storedBranch) began(ctx context.Context) (moment, error) {
	first, err := b.archive.firstIn(ctx, wholeBranch(b.id))
	if err != nil {
		return moment{}, err
	}
	if first == nil {
		stored, err := storedAt(ctx, b.archive, recoveriesDir, recoveryName(b.id))
		return moment{made: stored, stored: stored}, err
	}

	blocks, stored, err := readTimed(ctx, b.archive, *first)
	if len(blocks) > 0 && !blocks[0].HasRecord(b.id) {
		blocks = blocks[1:] // a carried block is older than the recovery
	}
	if len(blocks) == 0 {
		return moment{made: stored, stored: stored}, err
	}
	return moment{made: blocks[0].Time(), stored: stored}, nil
}

// HasRecord reports whether it is the block of a recovery record.
func (b *Block) HasRecord(fingerprint chain.Hash) bool {
	decoded, err := chain.DecodeBlock(b.Raw, chain.MaxBlockBytes)
	return err == nil && decoded.Recovery() != nil && decoded.Recovery().Fingerprint() == fingerprint
}

// looksRehearsed reports whether a chain that ends at a moment has continued after the branch began, and the branch is
// brief or has ended long before. A writer stops a branch beside a living original, so a long one may be the real chain.
func (b storedBranch) looksRehearsed(ctx context.Context, chainEnd moment) (bool, error) {
	began, err := b.began(ctx)
	if err != nil || !chainEnd.isAfter(began) {
		return false, err
	}

	last, err := b.lastSegment(ctx)
	if last == nil {
		return err == nil, err
	}
	end, err := endOf(ctx, b.archive, last.Segment)
	if end.made.IsZero() {
		end.made = end.stored
	}
	isBrief := !end.outlives(began)
	return isBrief || chainEnd.outlives(end), err
}

// trustedEnd returns the height and the moment of the last block that the trusted records lead to.
func trustedEnd(ctx context.Context, a *Archive) (uint64, moment, error) {
	last, err := a.LastSegment(ctx, math.MaxUint64)
	if last == nil {
		return 0, moment{}, err
	}
	end, err := endOf(ctx, a, *last)
	return last.End, end, err
}

// Departure is a branch that a trusted record leaves.
type Departure struct {
	Branch   chain.Hash // that is left
	Recovery chain.Hash // the fingerprint of the record
	// Height is that of the record's block. The blocks that Branch has from there on are given up.
	Height uint64

	emptyUntil uint64 // of the record
	left       storedBranch
}

// Departures returns one for each trusted record, oldest first.
func (a *Archive) Departures() []Departure {
	var all []Departure
	for i, record := range a.cfg.Recoveries.Path() {
		left := storedBranch{archive: a, id: a.branches[i].id}
		all = append(all, Departure{
			Branch: left.id, Recovery: record.ID, Height: record.BlockHeight(), emptyUntil: record.EmptyUntil, left: left,
		})
	}
	return all
}

// Location is the URL or the path of the blocks of the branch that is left.
func (d Departure) Location() string { return d.left.archive.Location(branchDir(d.Branch)) }

// LastGivenUp returns the last segment of the branch that is left, or nil if the record gives up none of its blocks.
func (d Departure) LastGivenUp(ctx context.Context) (*StoredSegment, error) {
	last, err := d.left.lastSegment(ctx)
	if last == nil || last.Last < d.Height {
		return nil, err
	}
	return last, nil
}

// OverlapError means that a trusted record looks like that of a rehearsal: the chain has continued without it.
type OverlapError struct {
	Departure
	Last       uint64 // the height of the last block of the branch that is left
	TrustedEnd uint64 // the height of the last block that the trusted records lead to
}

func (e *OverlapError) Error() string {
	return fmt.Sprintf("%s shows that the chain has continued to block %d beside the recovery %s, "+
		"which gives up its blocks from %d on", e.Location(), e.Last, e.Recovery, e.Height)
}

// CheckDepartures returns an [OverlapError] for the oldest trusted record that looks like that of a rehearsal, unless
// [Config.Ignored] has the branch that it leaves.
func (a *Archive) CheckDepartures(ctx context.Context) error {
	for _, d := range a.Departures() {
		if slices.Contains(a.cfg.Ignored, d.Branch) {
			continue
		}
		if err := d.check(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (d Departure) check(ctx context.Context) error {
	a := d.left.archive
	last, err := d.LastGivenUp(ctx)
	if last == nil {
		return err
	}
	leftEnd, err := endOf(ctx, a, last.Segment)
	if err != nil {
		return err
	}
	began, err := storedBranch{archive: a, id: d.Recovery}.began(ctx)
	if err != nil {
		return err
	}
	height, end, err := trustedEnd(ctx, a)
	if err != nil {
		return err
	}

	// A rehearsal may leave no trace. The empty blocks of a real recovery pass every height that the chain had reached.
	isTraceless := began.made.IsZero() && height < d.Height
	hasContinued := leftEnd.isAfter(began) || isTraceless && last.Last > d.emptyUntil

	overlap := &OverlapError{Departure: d, Last: last.Last, TrustedEnd: height}
	switch {
	case hasContinued && (isTraceless || !end.outlives(leftEnd)):
		return overlap
	case hasContinued:
		a.Warn("%v; they are ignored as those of old validators, because the recovered chain has outlived them", overlap)
	case isTraceless:
		a.Warn("no writer has stored the recovery %s here, and it gives up the blocks %d to %d: if it was a rehearsal, "+
			"these are the real chain, so begin again without its record", d.Recovery, d.Height, last.Last)
	}
	return nil
}
