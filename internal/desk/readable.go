package desk

import (
	"regexp"

	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
)

var (
	addressInText = regexp.MustCompile(`\bpos1[a-z0-9]{58}\b`)
	// amountInText matches the digits before the decimal point of an amount, and its rest with the asset.
	amountInText = regexp.MustCompile(` (\d{4,})((?:\.\d+)? (?:POS|\w+\.\d+\.\d+))\b`)
)

// Readable rewrites a message that a terminal shows too, for a page. Addresses become their names in the address book,
// as far as it has them, and amounts get thousands separators.
func Readable(book *addressbook.Book, message string) string {
	message = amountInText.ReplaceAllStringFunc(message, func(written string) string {
		match := amountInText.FindStringSubmatch(written)
		return " " + assets.Grouped(match[1]) + match[2]
	})
	return addressInText.ReplaceAllStringFunc(message, func(written string) string {
		address, _ := chain.ParseAddress(written) // the book lacks the zero address
		if name := book.Name(address); name != "" {
			return "“" + name + "”"
		}
		return written
	})
}
