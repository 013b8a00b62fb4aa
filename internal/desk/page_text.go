package desk

import (
	"regexp"
	"strings"

	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
)

var (
	addressInText = regexp.MustCompile(`\bpos1[a-z0-9]{58}\b`)
	// amountInText matches what precedes an amount, its whole part, and its fraction with the asset.
	amountInText = regexp.MustCompile(`(^|[ (])(\d{4,})((?:\.\d+)? (?:POS|\w+\.\d+\.\d+))\b`)
)

// WithSeparators separates the thousands of the amounts in a text, up to a quotation such as a memo.
func WithSeparators(text string) string {
	own, _, _ := strings.Cut(text, `"`)
	quoted := text[len(own):]
	own = amountInText.ReplaceAllStringFunc(own, func(written string) string {
		match := amountInText.FindStringSubmatch(written)
		return match[1] + assets.Grouped(match[2]) + match[3]
	})
	return own + quoted
}

// ForPage rewrites a message that a terminal shows too, for a page. Addresses become their names in the address book,
// as far as it has them, and amounts get thousands separators.
func ForPage(book *addressbook.Book, message string) string {
	return addressInText.ReplaceAllStringFunc(WithSeparators(message), func(written string) string {
		address, _ := chain.ParseAddress(written) // the book lacks the zero address
		if name := book.Name(address); name != "" {
			return "“" + name + "”"
		}
		return written
	})
}
