package api

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
)

// The kinds of an [Entry]. Later versions of the protocol add others, which readers must pass through.
const (
	EntrySent     = "sent"
	EntryReceived = "received"
	EntryStaked   = "staked"
	EntryFee      = "fee"
	EntryEarned   = "earned"
	EntryReturned = "returned"
	EntryForged   = "forged"

	// From protocol version 3 on. All but EntryTaken have amount 0.
	EntryTaken    = "taken"
	EntryKeys     = "keys"
	EntryFrozen   = "frozen"
	EntryUnfrozen = "unfrozen"
)

const (
	// AssetPOS is the asset of fees and stake, and the default of every query.
	AssetPOS = "POS"
	// AllAssets stands for every asset in a query.
	AllAssets = "*"
	// CursorNow is the cursor of the position behind the last final block.
	CursorNow = "now"

	// DefaultEntries is the limit of a page of entries or balances, unless the query has one.
	DefaultEntries = 100
	// MaxEntries is the highest limit of a page of entries or balances.
	MaxEntries = 5000
	// MaxAccounts is how many accounts a query may name.
	MaxAccounts = 100
)

// EntryQuery asks for a page of entries. Its zero value is the first page of all accounts' entries of POS.
type EntryQuery struct {
	Accounts     []chain.Address // none: all accounts
	Assets       []string        // none: [AssetPOS]; may be [AllAssets]
	Since, Until time.Time       // of their blocks: from Since to before Until; zero: open
	Descending   bool            // newest first, from before Cursor

	// Cursor is the Next of a page, a [CursorAt] or [CursorNow]. "" is the node's first block, or its last if Descending.
	Cursor string
	// BlockHash is that of the ascending page whose Next is Cursor. If the chain has another block there, the query
	// fails with [CodeCursorAhead]. Zero: it is not compared.
	BlockHash chain.Hash
	// Limit ends the page with the transaction that reaches so many entries. 0 is [DefaultEntries].
	Limit int
}

// After returns the query for the page that follows p.
func (q EntryQuery) After(p *EntryPage) EntryQuery {
	q.Cursor = p.Next
	if !q.Descending {
		q.BlockHash = p.BlockHash
	}
	return q
}

// BalanceQuery asks for a page of balances. Its zero value is the first page of all accounts' balances of POS.
type BalanceQuery struct {
	Accounts []chain.Address // none: all accounts
	Assets   []string        // none: [AssetPOS]; may be [AllAssets]
	Cursor   string          // the Next of a page; "" is the beginning
	Limit    int             // 0 is [DefaultEntries]

	// NotBefore asks for an earlier balance of one account and one asset: the first that the node has stored for a block
	// of this time or later. Without one, the page has the current balance.
	NotBefore time.Time
}

// CursorAt returns the position at the start of a block, in the chain of a genesis hash.
func CursorAt(genesis chain.Hash, height uint64) string {
	return fmt.Sprintf("%d.0.%x", height, genesis[:4])
}

// CompleteHeight is the last block whose entries all come before the Next of an ascending page.
func (p *EntryPage) CompleteHeight() uint64 {
	endsWithinBlock := strings.HasPrefix(p.Next, strconv.FormatUint(p.Height, 10)+".")
	if endsWithinBlock && p.Height > 0 {
		return p.Height - 1
	}
	return p.Height
}

// MemoBytes returns the memo as it was signed, whether or not it is text.
func (e *Entry) MemoBytes() []byte {
	if len(e.MemoHex) > 0 {
		return e.MemoHex
	}
	return []byte(e.Memo)
}
