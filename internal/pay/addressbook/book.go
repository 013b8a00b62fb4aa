// Package addressbook gives names to addresses, from a CSV file or a workbook that its user trusts.
//
// A name can choose a payee, so one invalid line refuses the whole file, and no two names differ only in case or spacing.
// A nil *[Book] is "no address book": it has no names, and marks no payee as unknown.
package addressbook

import (
	"fmt"
	"io"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/statement"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// UnknownMark follows the address of a payee that the book lacks. A name cannot imitate it, because names are in parentheses.
const UnknownMark = "UNKNOWN PAYEE"

// Entry is a line of the book.
type Entry struct {
	Name    string
	Address chain.Address
	line    int
}

// Book maps each name to one address. An address may have several names, as a bank has that collects for two suppliers.
// A book never changes, and is safe for concurrent use.
type Book struct {
	entries      []Entry
	byAddress    map[chain.Address][]string // in the order of the file
	byFoldedName map[string]Entry
}

// Entries returns all entries in the order of the file. The caller must not change them.
func (b *Book) Entries() []Entry {
	if b == nil {
		return nil
	}
	return b.entries
}

// NamesOf returns all names of an address. The caller must not change them.
func (b *Book) NamesOf(address chain.Address) []string {
	if b == nil {
		return nil
	}
	return b.byAddress[address]
}

// Name returns what people are shown for an address, or "". A payment does not say which of several names it was made
// to, so this has them all, up to a limit. It cannot be resolved then.
func (b *Book) Name(address chain.Address) string {
	names := b.NamesOf(address)
	if len(names) > maxShownNames {
		return fmt.Sprintf("%s and %d more", joinNames(names[:maxShownNames]), len(names)-maxShownNames)
	}
	return joinNames(names)
}

// Names returns a text with all names for those addresses that have any. [SplitNames] divides it.
func (b *Book) Names(addresses ...chain.Address) map[chain.Address]string {
	names := map[chain.Address]string{}
	for _, address := range addresses {
		if all := b.NamesOf(address); len(all) > 0 && names[address] == "" {
			names[address] = joinNames(all)
		}
	}
	return names
}

// Unknown reports whether there is a book, and it lacks the address.
func (b *Book) Unknown(address chain.Address) bool { return b != nil && len(b.NamesOf(address)) == 0 }

// Address returns the address with exactly this name. Only encodings that look identical count as equal.
func (b *Book) Address(name string) (chain.Address, bool) {
	entry, found := b.similar(name)
	if !found || entry.Name != normalise(name) {
		return chain.Address{}, false
	}
	return entry.Address, true
}

// Similar is [Book.Address] for a name that may differ in case or spacing. It only tells what a text is about, and must
// never choose a payee.
func (b *Book) Similar(name string) (chain.Address, bool) {
	entry, found := b.similar(name)
	return entry.Address, found
}

func (b *Book) similar(name string) (Entry, bool) {
	if b == nil {
		return Entry{}, false
	}
	entry, found := b.byFoldedName[foldName(name)]
	return entry, found
}

// Resolve reads an address or a name. It never opens a file.
func (b *Book) Resolve(written string) (chain.Address, error) {
	if address, found := b.Address(written); found {
		return address, nil
	}
	address, err := chain.ParseAddress(written)
	if err != nil {
		return chain.Address{}, b.Explain(written, err)
	}
	return address, nil
}

// Explain replaces the error of [chain.ParseAddress] if the text may be meant as a name.
func (b *Book) Explain(written string, err error) error {
	if b == nil || hasAddress(written) {
		return err
	}
	if entry, found := b.similar(written); found {
		return fmt.Errorf("%s is spelt %q in the address book: write the name exactly", textfile.Quote(written), entry.Name)
	}
	return fmt.Errorf("%s is neither an address nor a name in the address book", textfile.Quote(written))
}

// Label returns an address for people, with its name if it has one: "pos1… (The mill)".
func (b *Book) Label(address chain.Address) string { return b.Beside(address.String(), address) }

// Short abbreviates an address for people. The zero address is "-".
func Short(address chain.Address) string {
	if address.IsZero() {
		return "-"
	}
	text := address.String()
	return text[:9] + "…" + text[len(text)-4:]
}

// Beside is [Book.Label] for another form of the address, such as the [Short] one.
func (b *Book) Beside(shown string, address chain.Address) string {
	if name := b.Name(address); name != "" {
		return shown + " (" + name + ")"
	}
	return shown
}

// BesidePayee is [Book.Beside] for the recipient of a payment. It adds [UnknownMark] if the book lacks the address.
func (b *Book) BesidePayee(shown string, address chain.Address) string {
	if b.Unknown(address) {
		return shown + " " + UnknownMark
	}
	return b.Beside(shown, address)
}

// WriteStatement writes a statement for a spreadsheet. With a book, a last column has the names of the counterparties.
func (b *Book) WriteStatement(w io.Writer, format statement.Format, s *statement.Statement) error {
	if b == nil {
		return s.Write(w, format, nil)
	}
	return s.Write(w, format, b.Name)
}
