package outbox

import (
	"context"
	"errors"
	"math/rand/v2"
	"path/filepath"
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// UnfinishedTickets returns the records of all chains that were sent and have no outcome, or that have files. The error
// lists the files that cannot be read; the other records are returned with it.
func (b *Box) UnfinishedTickets() ([]*Ticket, error) {
	index, unindexed := b.completeIndex()
	if index.Many {
		index, unindexed = b.rebuildIndex(context.Background())
	}
	all, unreadable := b.ticketsOf(index.Unfinished)
	return slices.DeleteFunc(all, func(t *Ticket) bool { return !t.unfinished() }), errors.Join(unindexed, unreadable)
}

// TicketsNamed returns the readable records with one of these names, of all accounts and chains, except those that are
// KeyOnly.
func (b *Box) TicketsNamed(names ...string) []*Ticket {
	index, _ := b.completeIndex()
	found, _ := b.ticketsOf(b.keysNamed(index, names))
	return found
}

// TicketsLabelled is [Box.TicketsNamed] for labels that may also be the IDs of transactions. It reads all records only for
// an ID that is neither a name nor unfinished.
func (b *Box) TicketsLabelled(labels ...string) []*Ticket {
	index, _ := b.completeIndex()
	keys := b.keysNamed(index, labels)
	named, _ := b.ticketsOf(keys)

	for _, label := range labels {
		var id chain.Hash
		isID := id.UnmarshalText([]byte(label)) == nil
		if isID && !slices.ContainsFunc(named, func(t *Ticket) bool { return t.Name == label }) {
			keys = append(keys, b.keysWithID(index, id)...)
		}
	}
	found, _ := b.ticketsOf(keys)
	return found
}

// TicketsToSweep returns at most limit records of a chain, chosen at random, that were sent by a command that did not
// wait. It misses those that the index lacks.
func (b *Box) TicketsToSweep(ctx context.Context, genesis chain.Hash, limit int) (found []*Ticket) {
	index := b.loadIndex()
	if index.Modified == 0 && !index.Large {
		index, _ = b.rebuildIndex(ctx) // resuming reports damaged records
	}

	for _, i := range rand.Perm(len(index.Unawaited)) {
		if len(found) == limit || ctx.Err() != nil {
			break
		}
		file := fileOfKey(index.Unawaited[i])
		t, _ := b.loadTicket(file, parseTicketUnverified)
		if t == nil || t.Genesis != genesis || !t.unawaited() {
			continue
		}
		if t, _ = b.readTicket(file); t != nil && t.isSent() {
			found = append(found, t)
		}
	}
	return found
}

// keysNamed returns keys among which are those of all records with one of these names.
func (b *Box) keysNamed(index *ticketIndex, names []string) (keys []chain.Hash) {
	if len(index.Owners) > maxOwners {
		return b.keysWhere(func(t *Ticket) bool { return slices.Contains(names, t.Name) })
	}
	for _, by := range index.Owners {
		for _, name := range names {
			single := Ticket{Name: name, Genesis: by.Genesis, Account: by.Account}
			deal := Ticket{Name: name, Genesis: by.Genesis, Account: by.Account, InRun: true}
			keys = append(keys, single.key(), deal.key())
		}
	}
	return keys
}

func (b *Box) keysWithID(index *ticketIndex, id chain.Hash) (keys []chain.Hash) {
	if entry, _ := b.lookup(fileOfKey(id)); entry != nil {
		return nil // it has an ordinary nonce
	}

	hasID := func(t *Ticket) bool {
		signed := t.Signed()
		return signed != nil && signed.Tx.ID() == id
	}
	for _, key := range index.Unfinished {
		if t, _ := b.loadTicket(fileOfKey(key), parseTicketUnverified); t != nil && hasID(t) {
			keys = append(keys, key)
		}
	}
	if len(keys) > 0 {
		return keys
	}
	return b.keysWhere(hasID)
}

// keysWhere reads every record, and skips those that it cannot.
func (b *Box) keysWhere(wanted func(*Ticket) bool) (keys []chain.Hash) {
	_ = b.walkTickets(func() bool { return true }, func(t *Ticket) {
		if wanted(t) {
			keys = append(keys, t.key())
		}
	})
	return keys
}

// walkTickets passes every record to visit, without verifying its transaction. It asks shouldRead before each file. The
// error lists the files that cannot be read.
func (b *Box) walkTickets(shouldRead func() bool, visit func(*Ticket)) error {
	_, unreadable := readAll(filepath.Join(b.dir, tickets), func(file string) (*Ticket, error) {
		if !shouldRead() {
			return nil, nil
		}
		t, err := b.loadTicket(file, parseTicketUnverified)
		if t != nil {
			visit(t)
		}
		return nil, err
	})
	return unreadable
}

// ticketsOf returns the records with some keys, each once and in the order of the keys, except those that are KeyOnly.
func (b *Box) ticketsOf(keys []chain.Hash) (found []*Ticket, unreadable error) {
	for _, key := range slices.Compact(slices.SortedFunc(slices.Values(keys), compareKeys)) {
		t, err := b.readTicket(fileOfKey(key))
		unreadable = errors.Join(unreadable, err)
		if t != nil && !t.KeyOnly {
			found = append(found, t)
		}
	}
	return found, unreadable
}
