package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/posnet/posnet/client"
)

// order is a payment to the shop.
type order struct {
	number  string // as the customer wrote it in the memo
	amount  uint64
	payment string // the id of the transaction
}

// book is the shop's database: a file with a line for each payment and the position behind it. A real shop writes both into the database of
// its orders, in one transaction.
type book struct {
	*os.File
	orders   []order
	position string
}

// opened takes the place of a payment in the first line, which has the position at which the shop opened.
const opened = "-"

// openBook reads the file. A line that a crash cut is forgotten: its payment comes again.
func openBook(path string) (*book, error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	whole := string(text[:strings.LastIndexByte(string(text), '\n')+1])
	b := &book{File: f}
	for line := range strings.Lines(whole) {
		var o order
		if _, err := fmt.Sscanf(line, "%s %s %d %q", &b.position, &o.payment, &o.amount, &o.number); err != nil {
			return nil, errors.Join(fmt.Errorf("%s, line %q: %w", path, line, err), f.Close())
		}
		if o.payment != opened {
			b.orders = append(b.orders, o)
		}
	}
	return b, f.Truncate(int64(len(whole)))
}

// write returns when the order is on the disk.
func (b *book) write(o order, position string) error {
	_, err := fmt.Fprintf(b, "%s %s %d %q\n", position, o.payment, o.amount, o.number)
	return errors.Join(err, b.Sync())
}

// outbox is the directory of signed payments, with a note for each one that is finished.
type outbox struct{ client.DirOutbox }

// settle notes that a payment is finished. Should a crash lose the note, the payment is asked for once more, and does not happen twice.
func (d outbox) settle(name string) error {
	return os.WriteFile(d.note(name), nil, 0o600)
}

// settled spares a shop with many orders to ask for all their payments at each start.
func (d outbox) settled(name string) bool {
	_, err := os.Stat(d.note(name))
	return err == nil
}

func (d outbox) note(name string) string { return filepath.Join(string(d.DirOutbox), name+".final") }
