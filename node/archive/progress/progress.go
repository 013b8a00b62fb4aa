// Package progress has what the writer of an archive reports to the operator, to monitoring and to nodes.
package progress

import (
	"time"

	"github.com/posnet/posnet/node/chain"
)

// Path is where a writer serves its [Status] as JSON, on the port of its metrics.
const Path = "/status"

// Status is how far an archive reaches. A zero time is unknown.
type Status struct {
	URL         string     `json:"url"` // as it was given to the writer
	GenesisHash chain.Hash `json:"genesisHash"`
	// Listed means that the writer has read the archive's listing. Until then the heights and the gap are unknown.
	Listed bool `json:"listed"`

	FirstHeight uint64     `json:"firstHeight"` // from which every block can be restored; 0: there is none
	Height      uint64     `json:"height"`      // of its last block
	Hash        chain.Hash `json:"hash"`        // of that block
	Time        time.Time  `json:"time,omitzero"`

	SnapshotHeight uint64    `json:"snapshotHeight"`        // of its newest snapshot; 0: it has none
	SnapshotTime   time.Time `json:"snapshotTime,omitzero"` // of that snapshot's block

	// SnapshotDueAt is when the writer found that a snapshot is due, which it has not stored yet. Zero: none is due.
	SnapshotDueAt time.Time `json:"snapshotDueAt,omitzero"`

	Gap           *Gap   `json:"gap,omitempty"`           // the newest one
	MissingBlocks uint64 `json:"missingBlocks,omitempty"` // in all gaps
	// LowestFirstHeight is the lowest FirstHeight that the archive is known to have had; 0: it has had none.
	LowestFirstHeight uint64 `json:"lowestFirstHeight,omitempty"`
	// ColdObject is an object that a restore may need, and that must be thawed before it can be read; empty: none is known.
	ColdObject string `json:"coldObject,omitempty"`
	// Filling means that a node has missing blocks, and that the writer is storing them.
	Filling bool `json:"filling,omitempty"`
	// UncheckedBlocks is the number of older blocks whose names the writer has yet to list. They may hide a gap.
	UncheckedBlocks uint64 `json:"uncheckedBlocks,omitempty"`
	// Held is the last stored block below one that is missing or unchecked, and that a node may have. Nil: there is none.
	Held *Mark `json:"held,omitempty"`

	// CompleteAt is a time at which no final block existed that the archive lacks now, apart from gaps.
	CompleteAt time.Time `json:"completeAt,omitzero"`
	StartedAt  time.Time `json:"startedAt"` // of the writer's process

	Problem         string `json:"problem,omitempty"`         // why no blocks are written now
	SnapshotProblem string `json:"snapshotProblem,omitempty"` // why the snapshot that is due has failed
	Failures        uint64 `json:"failures"`                  // since StartedAt

	// Warnings are what people must see although blocks are stored. Each is a sentence that says what to do.
	Warnings []string `json:"warnings,omitempty"`
	// OtherChains are the genesis hashes of the other chains that have an archive at the same location.
	OtherChains []chain.Hash `json:"otherChains,omitempty"`

	// Desks has each desk that the writer was given, by name: why records of it are missing, or "" if none are.
	Desks map[string]string `json:"desks"`
}

// DesksFile in the connection directory of a writer has a line "NAME URL TOKEN" for each desk whose records it stores.
const DesksFile = "desks"

// Gap is a range of blocks that an archive lacks: nodes pruned them too early, or their objects have disappeared.
type Gap struct {
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
}

// Blocks is the number of blocks in the range.
func (g Gap) Blocks() uint64 { return g.Last - g.First + 1 }

// Lag is for how long a final block may have been missing from the archive. A writer that does not know counts from
// its start.
func (s *Status) Lag(now time.Time) time.Duration {
	since := s.CompleteAt
	if since.IsZero() {
		since = s.StartedAt
	}
	return max(0, now.Sub(since))
}

// SnapshotAge is measured in the chain's time, because a chain without new blocks needs no new snapshot. An archive with
// blocks and without a snapshot counts from the writer's start. A large age is no fault: see [Status.SnapshotOverdue].
func (s *Status) SnapshotAge(now time.Time) time.Duration {
	switch {
	case s.Height == 0:
		return 0
	case s.SnapshotHeight == 0:
		return max(0, now.Sub(s.StartedAt))
	case s.Time.IsZero() || s.SnapshotTime.IsZero():
		return 0
	}
	return max(0, s.Time.Sub(s.SnapshotTime))
}

// SnapshotOverdue is for how long a snapshot has been due, and not stored.
func (s *Status) SnapshotOverdue(now time.Time) time.Duration {
	switch {
	case s.SnapshotHeight == 0:
		return s.SnapshotAge(now)
	case s.SnapshotDueAt.IsZero():
		return 0
	}
	return max(0, now.Sub(s.SnapshotDueAt))
}

// Mark is the block up to which nodes may prune. It goes down when the writer finds that the archive lacks an earlier one.
func (s *Status) Mark() Mark {
	if s.Held != nil && s.Held.Height < s.Height {
		return *s.Held
	}
	return Mark{Height: s.Height, Hash: s.Hash}
}

// Archived is the value of a node's live setting "archived".
func (s *Status) Archived() string { return s.Mark().String() }
