package follower

import (
	"strings"
	"unicode"

	"github.com/posnet/posnet/node/httpapi/api"
)

// storable returns an entry whose memo an ordinary receiver can parse and store. Anyone can pay with any memo, and one
// that the receiver refuses would hold up all later entries. No other field has free text.
func storable(entry *api.Entry) *api.Entry {
	if !strings.ContainsFunc(entry.Memo, isRefusedInText) {
		return entry
	}

	changed := *entry
	changed.Memo = ""
	changed.MemoHex = api.Hex(entry.Memo)
	return &changed
}

// isRefusedInText is true for NUL, which PostgreSQL refuses in text and jsonb, and for the noncharacters such as U+FFFF,
// which I-JSON (RFC 7493) forbids.
func isRefusedInText(r rune) bool {
	return r == 0 || unicode.Is(unicode.Noncharacter_Code_Point, r)
}
