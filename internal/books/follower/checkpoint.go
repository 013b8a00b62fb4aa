package follower

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/history"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Checkpoint is the content of a cursor file. Later releases must be able to read it. A file of release 0.5.0 has only the
// first four fields.
type Checkpoint struct {
	GenesisHash chain.Hash `json:"genesisHash"`
	// Cursor is the position before which every entry has been delivered.
	Cursor string `json:"cursor"`
	// PageEnd is the position after the page that is being delivered. It is empty between two pages.
	PageEnd string `json:"pageEnd,omitempty"`
	// BlockHash is that of the last block that was read: the one before PageEnd, or else before Cursor. It is zero until
	// the first page after --from has been read, and such a checkpoint is not stored.
	BlockHash chain.Hash `json:"blockHash"`

	// Losses are those of the chain that has the block of BlockHash.
	Losses api.Losses `json:"losses,omitempty"`
	// QuietFrom is a height from which on the receiver has been sent no entry. It is 0 in a file of release 0.5.0.
	QuietFrom uint64 `json:"quietFrom,omitempty"`
	// UnsureAbove is set if the sender has begun without a cursor file, until it has reached the end of a running chain.
	// The receiver may then hold entries of an earlier sender, from each loss whose first height is above this one.
	UnsureAbove uint64 `json:"unsureAbove,omitempty"`
	// UsedUndone is the value of --undone once it has acknowledged a loss. A later loss may have the same first height, and
	// a flag that was left in place must not acknowledge it. A run without that value clears the field.
	UsedUndone uint64 `json:"usedUndone,omitempty"`
	// OtherAssets means that the last run has followed other assets than just POS. Releases up to 0.10.0 do not write it.
	OtherAssets bool `json:"otherAssets,omitempty"`
}

// movedTo returns the checkpoint between two pages, after the block that has a hash.
func (c Checkpoint) movedTo(cursor string, blockHash chain.Hash) Checkpoint {
	c.QuietFrom = c.quietFrom()
	c.Cursor, c.PageEnd, c.BlockHash = cursor, "", blockHash
	return c
}

// position parses a cursor that a node has accepted or made.
func (c Checkpoint) position(cursor string) history.Position {
	parsed, _ := history.ParseCursor(cursor, c.GenesisHash)
	return parsed.Position
}

// height is that of the block with which the delivery continues.
func (c Checkpoint) height() uint64 { return c.position(c.Cursor).Height }

// lastRead is the height of the block of BlockHash.
func (c Checkpoint) lastRead() uint64 {
	if c.PageEnd != "" {
		return c.position(c.PageEnd).LastBlock()
	}
	return c.position(c.Cursor).LastBlock()
}

// quietFrom is QuietFrom. For a file of release 0.5.0, it assumes that every block before the cursor had an entry.
func (c Checkpoint) quietFrom() uint64 {
	switch {
	case c.QuietFrom > 0:
		return c.QuietFrom
	case c.PageEnd != "":
		return c.height() + 1 // the transaction at the cursor may have been sent
	}
	return c.lastRead() + 1
}

// unsettledLoss returns the oldest loss of which the receiver may hold entries that an earlier sender has delivered.
func (c Checkpoint) unsettledLoss() (loss api.Loss, found bool) {
	if c.UnsureAbove == 0 {
		return loss, false
	}

	for _, next := range c.Losses {
		switch {
		case !found && next.FirstHeight > c.UnsureAbove:
			loss, found = next, true
		case found && next.FirstHeight == loss.FirstHeight: // a stalled recovery, and the one that has completed it
			loss.EmptyUntil = max(loss.EmptyUntil, next.EmptyUntil)
		}
	}
	return loss, found
}

// settled returns the checkpoint of a receiver that needs to learn nothing more about a loss.
func (c Checkpoint) settled(loss api.Loss) Checkpoint {
	if c.UnsureAbove > 0 {
		c.UnsureAbove = max(c.UnsureAbove, loss.FirstHeight)
	}
	return c
}

// lostTo returns the loss that has undone the last block that was read, if a chain with these losses lacks that block.
func (c Checkpoint) lostTo(losses api.Losses) (loss api.Loss, found bool) {
	first, changed := losses.FirstLostSince(c.Losses)
	if !changed || first > c.lastRead() {
		return loss, false
	}

	added := losses.Since(c.Losses)
	if c.QuietFrom > 0 {
		loss = added[0]
		loss.FirstHeight = first
		return loss, true
	}

	// Release 0.5.0 has stored no losses. A cursor beyond the empty blocks of one was written after it.
	if covering, isCovered := added.Covering(c.lastRead()); isCovered {
		return covering, true
	}
	for _, next := range added {
		if next.FirstHeight <= c.lastRead() {
			loss = next
		}
	}
	return loss, true
}
