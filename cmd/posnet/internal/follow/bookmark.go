package follow

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/history"
	"github.com/posnet/posnet/node/httpapi/api"
)

// bookmark is the content of a cursor file. Later releases must be able to read it. Release 0.5.0 knows the first four
// fields, and drops the others.
type bookmark struct {
	GenesisHash chain.Hash `json:"genesisHash"`
	// Cursor is the position before which every entry has been delivered.
	Cursor string `json:"cursor"`
	// PageEnd is the position behind the page that is being delivered. It is empty between two pages.
	PageEnd string `json:"pageEnd,omitempty"`
	// BlockHash is that of the last block that was read: the one before PageEnd, or else before Cursor. It is zero until
	// the first page after --from has been read, and such a bookmark is not stored.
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
}

// movedTo returns the bookmark between two pages, behind the block that has a hash.
func (b bookmark) movedTo(cursor string, blockHash chain.Hash) bookmark {
	b.QuietFrom = b.quietFrom()
	b.Cursor, b.PageEnd, b.BlockHash = cursor, "", blockHash
	return b
}

// position parses a cursor that a node has accepted or made.
func (b bookmark) position(cursor string) history.Position {
	parsed, _ := history.ParseCursor(cursor, b.GenesisHash)
	return parsed.Position
}

// height is that of the block with which the delivery continues.
func (b bookmark) height() uint64 { return b.position(b.Cursor).Height }

// lastRead is the height of the block of BlockHash.
func (b bookmark) lastRead() uint64 {
	if b.PageEnd != "" {
		return b.position(b.PageEnd).LastBlock()
	}
	return b.position(b.Cursor).LastBlock()
}

// quietFrom is QuietFrom. For a file of release 0.5.0, it assumes that every block before the cursor had an entry.
func (b bookmark) quietFrom() uint64 {
	switch {
	case b.QuietFrom > 0:
		return b.QuietFrom
	case b.PageEnd != "":
		return b.height() + 1 // the transaction at the cursor may have been sent
	}
	return b.lastRead() + 1
}

// unsettledLoss returns the oldest loss of which the receiver may hold entries that an earlier sender has delivered.
func (b bookmark) unsettledLoss() (loss api.Loss, found bool) {
	if b.UnsureAbove == 0 {
		return loss, false
	}

	for _, next := range b.Losses {
		switch {
		case !found && next.FirstHeight > b.UnsureAbove:
			loss, found = next, true
		case found && next.FirstHeight == loss.FirstHeight: // a stalled recovery, and the one that has completed it
			loss.EmptyUntil = max(loss.EmptyUntil, next.EmptyUntil)
		}
	}
	return loss, found
}

// settled returns the bookmark of a receiver that needs to learn nothing more about a loss.
func (b bookmark) settled(loss api.Loss) bookmark {
	if b.UnsureAbove > 0 {
		b.UnsureAbove = max(b.UnsureAbove, loss.FirstHeight)
	}
	return b
}

// lostTo returns the loss that has undone the last block that was read, if a chain with these losses lacks that block.
func (b bookmark) lostTo(losses api.Losses) (loss api.Loss, found bool) {
	first, changed := losses.FirstLostSince(b.Losses)
	if !changed || first > b.lastRead() {
		return loss, false
	}

	added := losses.Since(b.Losses)
	if b.QuietFrom > 0 {
		loss = added[0]
		loss.FirstHeight = first
		return loss, true
	}

	// Release 0.5.0 has stored no losses. A cursor beyond the empty blocks of one was written after it.
	if covering, isCovered := added.Covering(b.lastRead()); isCovered {
		return covering, true
	}
	for _, next := range added {
		if next.FirstHeight <= b.lastRead() {
			loss = next
		}
	}
	return loss, true
}
