package recoverycmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

// PaymentsAdvice is the warning for every copy of a chain that runs beside the original.
const PaymentsAdvice = "A payment that is signed in a rehearsal is valid on the real chain, because both have one genesis."

// Backup is what a command has found out about the archive of a chain. The zero value is that of an archive that was not
// asked.
type Backup struct {
	// Location is the URL of the archive, for messages.
	Location string
	// Survey is its listing. If that is nil, Err is why the archive has not answered, or nil if there was none to ask.
	Survey *progress.Survey
	Err    error
	// RecordedHeight stands in for a missing Survey: the last block that a writer has reported, or 0.
	RecordedHeight uint64

	// IsSource means that the nodes may have been restored from this archive. Its new objects are then not their own.
	IsSource bool
	// EndsEarly means that this restore was told to leave out the last blocks. RestoredAt is a time at which it had
	// finished, or zero.
	EndsEarly  bool
	RestoredAt time.Time

	// HowToAsk, HowToKeep and HowToRehearse are advice that differs between machines and Kubernetes.
	HowToAsk, HowToKeep, HowToRehearse string
}

// StoredBlocks are consecutive blocks of one branch of an archive.
type StoredBlocks struct {
	Branch    chain.Hash `json:"branch"` // the genesis hash, or the fingerprint of a recovery
	First     uint64     `json:"firstHeight"`
	Last      uint64     `json:"lastHeight"`
	WrittenAt time.Time  `json:"writtenAt,omitzero"` // of the last one; zero: unknown
}

// Comparison is how a recovery relates to a [Backup].
type Comparison struct {
	// GivenUp are the stored blocks that the recovered chain will not have.
	GivenUp []StoredBlocks
	// HasGrown means that blocks were stored after the restore, so the old chain has outlived it.
	HasGrown bool

	backup *Backup
	record *recovery.Record
	// branches are those of the record's chain, and halted is the one that the record continues. Its height is 0 if the
	// archive has no block of it.
	branches []progress.Branch
	halted   progress.Branch
	// rehearsed are the branches of unknown recoveries that are not counted, because halted was stored later.
	rehearsed []progress.Branch
}

// compare finds what the newest record of a list gives up.
func (b *Backup) compare(list *recovery.List) *Comparison {
	r := list.Newest()
	c := &Comparison{backup: b, record: r, halted: progress.Branch{ID: cmp.Or(r.Previous, r.Genesis)}}
	c.branches = b.branchesOf(r.Genesis, c.halted.ID)
	if i := slices.IndexFunc(c.branches, func(other progress.Branch) bool { return other.ID == c.halted.ID }); i >= 0 {
		c.halted = c.branches[i]
	}

	// The higher blocks of the branches before that one were given up by earlier records.
	if c.halted.Height >= r.Height && !endsWithCarried(c.halted, r) {
		c.GivenUp = append(c.GivenUp, blocksFrom(r.Height, c.halted))

		storedAfterRestore := !b.RestoredAt.IsZero() && c.halted.WrittenAt.After(b.RestoredAt)
		c.HasGrown = c.followsRestore() && (!b.EndsEarly || storedAfterRestore)
	}

	// The nodes may have missed a recovery, or were restored to a block before it. If their own branch was written later,
	// that recovery was probably a rehearsal.
	for _, other := range c.branches {
		isSettled := other.ID == r.Genesis || (list.Find(other.ID) != nil && !slices.Contains(r.Replaces, other.ID))
		switch {
		case isSettled || other.Height == 0:
		case c.halted.WrittenAt.After(other.WrittenAt):
			c.rehearsed = append(c.rehearsed, other)
		default:
			c.GivenUp = append(c.GivenUp, blocksFrom(other.FirstHeight, other))
		}
	}
	return c
}

// branchesOf returns the branches of a chain. A recorded height is taken for that of the halted branch.
func (b *Backup) branchesOf(genesis, halted chain.Hash) []progress.Branch {
	if b.Survey == nil {
		return []progress.Branch{{ID: halted, Height: b.RecordedHeight}}
	}
	for _, c := range b.Survey.Chains {
		if c.GenesisHash == genesis {
			return c.Branches
		}
	}
	return nil
}

// endsWithCarried reports whether the last block of a branch is the one that a record keeps. Without a loss, no other
// block of that height can be final.
func endsWithCarried(b progress.Branch, r *recovery.Record) bool {
	if r.Carried == nil || b.Height != r.Height {
		return false
	}
	return b.Hash == r.Carried.BlockHash || (b.Hash.IsZero() && !r.AcceptLoss)
}

func blocksFrom(first uint64, b progress.Branch) StoredBlocks {
	return StoredBlocks{Branch: b.ID, First: first, Last: b.Height, WrittenAt: b.WrittenAt}
}

// followsRestore reports whether the record continues a ledger that has come from this archive, without a survivor.
func (c *Comparison) followsRestore() bool { return c.backup.IsSource && len(c.record.Heirs) > 0 }

// IsIntended reports whether the record gives up no other blocks than those that the restore was told to leave out.
func (c *Comparison) IsIntended() bool {
	return len(c.GivenUp) == 0 || (c.backup.EndsEarly && !c.HasGrown)
}

// LastGivenUp is the height of the highest block that is given up, or 0.
func (c *Comparison) LastGivenUp() (height uint64) {
	for _, blocks := range c.GivenUp {
		height = max(height, blocks.Last)
	}
	return height
}

// NeededSkip is the least --skip whose empty blocks pass the stored ones, or 0 if those of the record do.
func (c *Comparison) NeededSkip() uint64 {
	if !c.record.AcceptLoss || c.LastGivenUp() <= c.record.EmptyUntil {
		return 0
	}
	return c.LastGivenUp() - c.record.BlockHeight()
}

// warnings returns what people must know before they adopt the record, the most important first.
func (c *Comparison) warnings(now time.Time) []string {
	all := []string{c.describeGivenUp(), c.describeOldChain(now), c.describeRehearsed(), c.describeUnknown()}
	return slices.DeleteFunc(all, func(text string) bool { return text == "" })
}

func (c *Comparison) describeGivenUp() string {
	if len(c.GivenUp) == 0 {
		return ""
	}

	lines := []string{fmt.Sprintf("this plan GIVES UP blocks that the backup %s has, and the payments in them:", c.backup.Location)}
	for _, blocks := range c.GivenUp {
		line := fmt.Sprintf("  blocks %d to %d", blocks.First, blocks.Last)
		if !blocks.WrittenAt.IsZero() {
			line += ", the last one stored at " + cli.Time(blocks.WrittenAt)
		}
		lines = append(lines, line)
		if blocks.Branch != c.halted.ID {
			lines = append(lines,
				fmt.Sprintf("    They follow the recovery %s, which is not in the blocks of these nodes.", blocks.Branch),
				"    A restore needs its file. If it was only a rehearsal, you need not keep them.")
		}
	}

	if skip := c.NeededSkip(); skip > 0 {
		lines = append(lines, fmt.Sprintf("The empty blocks do not pass these heights: --skip must be at least %d.", skip))
	}
	if c.backup.EndsEarly {
		return strings.Join(append(lines, "The restore was told to end before them."), "\n")
	}
	return strings.Join(append(lines, c.backup.HowToKeep), "\n")
}

func (c *Comparison) describeOldChain(now time.Time) string {
	var sign string
	switch age := now.Sub(c.halted.WrittenAt); {
	case c.HasGrown:
		sign = "its backup has grown beyond the restored blocks"
	case c.followsRestore() && age < archive.QuietPeriod:
		sign = fmt.Sprintf("its backup was written %s ago", max(age, 0).Round(time.Second))
	default:
		return ""
	}
	return fmt.Sprintf("the old chain seems to be alive: %s.\nContinue only if its validators can never run again. %s\n%s",
		sign, c.backup.HowToRehearse, PaymentsAdvice)
}

// describeRehearsed leaves the decision to people: a copy of an archive, or an old validator's writer, changes the order.
func (c *Comparison) describeRehearsed() string {
	var lines []string
	for _, b := range c.rehearsed {
		lines = append(lines, fmt.Sprintf(
			"the backup also has the blocks %d to %d of the recovery %s, which looks like a rehearsal.\n"+
				"If the owners have adopted it, this plan GIVES UP those blocks: restore with its file instead.",
			b.FirstHeight, b.Height, b.ID))
	}
	return strings.Join(lines, "\n")
}

// describeUnknown says that the archive may have more blocks than the command knows of.
func (c *Comparison) describeUnknown() string {
	b := c.backup
	var cause string
	switch {
	case b.Err != nil:
		cause = fmt.Sprintf("the backup %s could not be asked: %v", b.Location, b.Err)
		if b.RecordedHeight > 0 {
			cause += fmt.Sprintf("\nIts writer has last reported block %d.", b.RecordedHeight)
		}
	case b.Survey != nil && len(c.branches) == 0:
		cause = fmt.Sprintf("the backup %s has no block of this chain: check its URL.", b.Location)
	case b.Survey == nil && c.record.AcceptLoss:
		cause = "no backup was asked."
	default:
		return ""
	}
	return fmt.Sprintf("%s\nA backup with blocks above %d has payments that this plan gives up. %s",
		cause, c.record.Height-1, b.HowToAsk)
}

// confirmation says that a listed archive has nothing to lose, or returns "".
func (c *Comparison) confirmation() string {
	if c.backup.Survey == nil || len(c.branches) == 0 || len(c.GivenUp) > 0 || len(c.rehearsed) > 0 {
		return ""
	}
	return fmt.Sprintf("the backup %s has no block that this plan gives up; no other location was checked", c.backup.Location)
}
