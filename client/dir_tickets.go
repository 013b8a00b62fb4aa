package client

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/durable"
)

// ticketsFile is an empty marker file. In a [DirOutbox] that has it, new payments get a ticket, the nonce that is
// derived from their name, even if the caller has not asked for one. It cannot collide with the file of a payment,
// because fileName escapes dots.
const ticketsFile = ".tickets"

// ImpliesTickets implements [TicketOutbox]: it reports whether new payments get a ticket by default. That is true for a
// directory that is still absent or empty, and for one that was so when Put first wrote to it. It is false for a
// directory whose first payment was stored by release 0.4.0 or earlier.
func (d DirOutbox) ImpliesTickets(context.Context) (bool, error) {
	if marked, _ := d.isMarked(); marked { // the fast path needs no listing; after an error, use the slow one
		return true, nil
	}

	// Look for payments first, and then for the marker again. A concurrent Put writes the marker before the first
	// payment, so if the listing shows a payment in a new directory, the second check finds the marker.
	isNew, err := d.isNew()
	if isNew || err != nil {
		return isNew, err
	}
	return d.isMarked()
}

func (d DirOutbox) isMarked() (bool, error) {
	_, err := os.Stat(filepath.Join(string(d), ticketsFile))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// markIfNew marks a new directory as one that implies tickets. After a crash it is marked, or still new.
func (d DirOutbox) markIfNew() error {
	isNew, err := d.isNew()
	if !isNew || err != nil {
		return err
	}

	err = durable.Create(filepath.Join(string(d), ticketsFile), nil, 0o666)
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return durable.SyncDir(string(d))
}

// isNew reports whether the directory is absent, or has only hidden files and what a new volume has.
func (d DirOutbox) isNew() (bool, error) {
	dir, err := os.Open(string(d))
	if errors.Is(err, fs.ErrNotExist) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	defer dir.Close()

	isContent := func(name string) bool { return !strings.HasPrefix(name, ".") && name != "lost+found" }
	for {
		names, err := dir.Readdirnames(16) // an outbox may have millions
		switch {
		case errors.Is(err, io.EOF):
			return true, nil
		case err != nil:
			return false, err
		case slices.ContainsFunc(names, isContent):
			return false, nil
		}
	}
}
