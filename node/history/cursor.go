package history

import (
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/posnet/posnet/node/chain"
)

// Cursor is a position at which a reader continues. It may name the last block before it, which tells it apart from the
// same position in blocks that the chain has lost.
type Cursor struct {
	Position
	block string // the first digits of that block's hash; "": it names none
}

// blockDigits is how much of a block's hash a cursor names.
const blockDigits = 8

// LastBlock is the height of the last block of which something comes before a position.
func (p Position) LastBlock() uint64 {
	if p.Index == 0 && p.Height > 0 {
		return p.Height - 1
	}
	return p.Height
}

// Behind is the cursor at a position whose [Position.LastBlock] has this hash.
func (p Position) Behind(block chain.Hash) Cursor {
	return Cursor{Position: p, block: hex.EncodeToString(block[:blockDigits/2])}
}

// NamesBlock reports whether a cursor has the hash of a block. A bare position does not, and clients may have stored one.
func (c Cursor) NamesBlock() bool { return c.block != "" }

// Text is the position, and the block if the cursor names one: 812.3.c1571854-7d5e1f20.
func (c Cursor) Text(genesis chain.Hash) string {
	if !c.NamesBlock() {
		return c.Position.Text(genesis)
	}
	return c.Position.Text(genesis) + "-" + c.block
}

// ParseCursor reads what [Cursor.Text] gives, with the errors of [ParsePosition].
func ParseCursor(text string, genesis chain.Hash) (Cursor, error) {
	position, block, namesBlock := strings.Cut(text, "-")
	isHash := len(block) == blockDigits && strings.Trim(block, "0123456789abcdef") == ""
	if namesBlock && !isHash {
		return Cursor{}, fmt.Errorf("%q: %w", text, ErrPosition)
	}

	at, err := ParsePosition(position, genesis)
	return Cursor{Position: at, block: block}, err
}
