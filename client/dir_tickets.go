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

// ticketsFile is the empty file that marks a [DirOutbox] as one that implies tickets. No name has this file.
const ticketsFile = ".tickets"

// ImpliesTickets implements [TicketOutbox]. It is true for a directory that is new, or was when Put first wrote to it.
// It is false for a directory that release 0.4.0 or an older one began.
func (d DirOutbox) ImpliesTickets(context.Context) (bool, error) {
	if marked, _ := d.isMarked(); marked { // without a listing; an error recurs below
		return true, nil
	}

	// In this order, a concurrent Put cannot make a new directory look old: it writes the mark first.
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
