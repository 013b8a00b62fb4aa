package addressbook

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/internal/pay/csvtext"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/textfile"
)

const (
	// MaxBytes is the size of the largest file.
	MaxBytes = 8 << 20
	// maxEntries is how many names a book may have.
	maxEntries = 50_000
	// maxErrors is how many wrong lines are reported at once.
	maxErrors = 20
)

// Load reads the book in a file.
func Load(path string) (*Book, error) {
	content, err := textfile.ReadBytes(path, MaxBytes)
	if err != nil {
		return nil, fmt.Errorf("address book: %w", err)
	}
	book, err := Parse(content)
	if err != nil {
		return nil, fmt.Errorf("address book %s: %w", path, err)
	}
	return book, nil
}

// Parse reads CSV or a workbook with the columns name and address. It ignores other columns, titles above the
// header, and sheets without an address. An error names the wrong lines.
func Parse(content []byte) (*Book, error) {
	text, err := csvtext.Decode(content, hasAddress)
	if err != nil {
		return nil, err
	}
	table, err := findTable(text.CSV)
	if err != nil {
		return nil, err
	}

	book := &Book{byAddress: map[chain.Address][]string{}, byFoldedName: map[string]Entry{}}
	var wrong []error
	for row, err := range table.rows() {
		if err == nil {
			err = book.add(row)
		}
		if err != nil {
			wrong = append(wrong, fmt.Errorf("line %d: %w", row.line, err))
		}
		if len(wrong) == maxErrors {
			wrong = append(wrong, errors.New("later lines were not checked"))
			break
		}
		if len(book.entries) > maxEntries {
			return nil, fmt.Errorf("line %d: a book has at most %d names", row.line, maxEntries)
		}
	}

	if len(wrong) > 0 {
		return nil, errors.Join(wrong...)
	}
	return book, nil
}

func (b *Book) add(r row) error {
	name := normalise(r.name)
	if err := checkName(name); err != nil {
		return err
	}
	if r.address == "" {
		return fmt.Errorf("%q has no address", name)
	}
	address, err := chain.ParseAddress(r.address)
	if err != nil {
		return err
	}
	if address.IsZero() {
		return fmt.Errorf("%q has the zero address, which belongs to no account", name)
	}

	if other, found := b.similar(name); found {
		return fmt.Errorf("the name %q repeats %q of line %d: names must differ by more than case or spaces", name, other.Name, other.line)
	}

	entry := Entry{Name: name, Address: address, line: r.line}
	b.entries = append(b.entries, entry)
	b.byAddress[address] = append(b.byAddress[address], name)
	b.byFoldedName[foldName(name)] = entry
	return nil
}
