package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"

	"github.com/posnet/posnet/node/chain"
)

// book stands in for a database: saving it is one transaction. It is a JSON file, which only one process may use.
type book struct {
	path string

	// Cursor and BlockHash say up to where the entries have been recorded.
	Cursor    string     `json:"cursor"`
	BlockHash chain.Hash `json:"blockHash"`

	Orders  map[string]string `json:"orders"`  // for each order number, the ID of the entry that paid it
	Refunds []refund          `json:"refunds"` // those that are due
}

// refund is a payment that goes back to its sender.
type refund struct {
	Name   string        `json:"name"` // it follows from the entry, so it is the same after a crash
	To     chain.Address `json:"to"`
	Asset  string        `json:"asset"`
	Amount uint64        `json:"amount,string"`

	finished bool
}

// openBook reads the book in a directory, or returns a new one.
func openBook(dir string) (*book, error) {
	b := &book{path: filepath.Join(dir, "book.json"), Orders: map[string]string{}, Refunds: []refund{}}
	text, err := os.ReadFile(b.path)
	if errors.Is(err, fs.ErrNotExist) {
		return b, os.MkdirAll(dir, 0o700)
	}
	if err != nil {
		return nil, err
	}

	if err := json.Unmarshal(text, b); err != nil {
		return nil, fmt.Errorf("read %s: %w", b.path, err)
	}
	return b, nil
}

// save replaces the file. A crash leaves the old book or the new one.
func (b *book) save() error {
	text, err := json.MarshalIndent(b, "", "  ")
	if err != nil {
		return err
	}

	f, err := os.Create(b.path + ".new")
	if err != nil {
		return err
	}
	_, err = f.Write(text)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}

	if err := os.Rename(f.Name(), b.path); err != nil {
		return err
	}
	return syncDirectory(filepath.Dir(b.path))
}

// syncDirectory makes a rename durable.
func syncDirectory(path string) error {
	if runtime.GOOS == "windows" { // it cannot sync directories
		return nil
	}

	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
