package store

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

func ticketNumber(i int) ledger.TicketOf {
	return ledger.TicketOf{Account: chain.Address{byte(i % 3)}, Nonce: chain.FirstTicket + uint64(i)}
}

func keyOfTicket(t ledger.TicketOf) []byte { return ledger.TicketKey(t.Account, t.Nonce) }

func TestATicketThatWasFoundUnusedIsNotReadAgain(t *testing.T) {
	t.Parallel()
	tickets := []ledger.TicketOf{ticketNumber(4), ticketNumber(3), ticketNumber(2), ticketNumber(1), ticketNumber(0)}
	for name, find := range map[string]func(*View){
		"in advance": func(v *View) { v.PreloadTickets(tickets) },
		"one by one": func(v *View) {
			for _, ticket := range tickets {
				_, _ = v.State(keyOfTicket(ticket))
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := mustOpen(t, vfs.NewMem(), Options{})
			defer mustClose(t, s)
			mustInitialize(t, s, []KV{{Key: keyOfTicket(tickets[2]), Value: []byte("used")}})
			s.state.filter = nil // as after a start

			v, err := s.View()
			if err != nil {
				t.Fatal(err)
			}
			find(v)
			v.Close()
			for i, ticket := range tickets {
				if _, known := s.state.get(keyOfTicket(ticket), anyHeight); known != (i != 2) {
					t.Errorf("ticket %d is cached as unused: %v", i, known)
				}
			}
		})
	}
}

// The records are in memtables and in tables of several levels, and views of older tips fill the cache too.
func TestAUsedTicketIsNeverTakenForUnused(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(r *rapid.T) {
		s := mustOpen(t, vfs.NewMem(), Options{StateCacheBytes: rapid.SampledFrom([]int64{0, 4000}).Draw(r, "cache")})
		defer mustClose(t, s)
		mustInitialize(t, s, []KV{{Key: account(0), Value: []byte("genesis")}})
		if rapid.Bool().Draw(r, "as after a start") {
			s.state.filter = nil
		}
		old, err := s.View()
		must(r, err)
		defer old.Close()

		ticket := rapid.Map(rapid.IntRange(0, 30), ticketNumber)
		used := map[ledger.TicketOf]bool{}
		for height := uint64(1); height <= 5; height++ {
			var changes []KV
			for _, fresh := range rapid.SliceOfNDistinct(ticket, 1, 4, rapid.ID[ledger.TicketOf]).Draw(r, "used") {
				used[fresh] = true
				changes = append(changes, KV{Key: keyOfTicket(fresh), Value: []byte("used")})
			}
			mustCommitState(t, s, height, changes)
			switch rapid.IntRange(0, 5).Draw(r, "then") {
			case 2:
				must(r, s.CountRecords(t.Context()))
				must(r, s.FilterTickets(t.Context()))
			case 3:
				must(r, s.db.Flush())
			case 4:
				must(r, s.Settle(t.Context()))
			}

			asked := rapid.SliceOfN(ticket, minPreloaded, 20).Draw(r, "asked")
			old.PreloadTickets(asked)
			_, _ = old.State(keyOfTicket(asked[0]))
			s.PreloadTickets(asked)
			for _, one := range asked {
				_, err := s.State(keyOfTicket(one))
				if errors.Is(err, ErrNotFound) == used[one] {
					r.Fatalf("ticket %v is used: %v, and reading it gave %v", one, used[one], err)
				}
			}
		}
	})
}

func TestInvoicesAreCachedLikeTicketsAndTheKeysOfCollidedNamesAreNot(t *testing.T) {
	t.Parallel()
	s := mustOpen(t, vfs.NewMem(), Options{})
	defer mustClose(t, s)
	ticket, invoice := ticketNumber(0), chain.Hash{7}
	collided := ledger.CollidedTicketKey(ticket.Account, ticket.Nonce, chain.Tag{1})
	asked := []ledger.TicketOf{ticket, ledger.InvoiceSlot(invoice), ticketNumber(1), ticketNumber(2)}
	want := func(key []byte, exists, cached bool) {
		t.Helper()
		_, known := s.state.get(key, anyHeight)
		if _, err := s.State(key); (err == nil) != exists || known != cached {
			t.Errorf("%x: reading gave %v, and the cache knew it: %t", key, err, known)
		}
	}

	// The key of a ticket is the beginning of the longer one, and neither answers for the other.
	mustInitialize(t, s, []KV{{Key: collided, Value: []byte("used")}})
	s.state.filter = nil // as after a start
	s.PreloadTickets(asked)
	want(ledger.InvoiceKey(invoice), false, true)
	want(keyOfTicket(ticket), false, true)
	want(collided, true, false)

	mustCommitState(t, s, 1, []KV{{Key: ledger.InvoiceKey(invoice), Value: []byte("paid")}})
	s.PreloadTickets(asked)
	want(ledger.InvoiceKey(invoice), true, false)
	want(ledger.CollidedTicketKey(ticket.Account, ticket.Nonce, chain.Tag{2}), false, false)
	want(keyOfTicket(ticket), false, true)
}

func TestFiltersAnswerForUnusedTicketsWhileTheyFitTheCache(t *testing.T) {
	t.Parallel()
	const used, asked = 500, 100
	var records []KV
	var unused []ledger.TicketOf
	for i := range used {
		records = append(records, KV{Key: keyOfTicket(ticketNumber(2 * i)), Value: []byte("used")})
		unused = append(unused, ticketNumber(2*i+1))
	}
	slices.SortFunc(records, func(a, b KV) int { return bytes.Compare(a.Key, b.Key) })

	for cacheBytes, wantFilters := range map[int64]bool{1 << 20: true, used: false} {
		s := mustOpen(t, vfs.NewMem(), Options{CacheBytes: cacheBytes})
		mustInitialize(t, s, records)
		s.state.filter = nil // as after a start
		must(t, s.CountRecords(t.Context()))
		must(t, s.Settle(t.Context())) // into the lowest level

		before := s.db.Metrics().Filter.Hits
		s.PreloadTickets(unused[:asked])
		saved := s.db.Metrics().Filter.Hits - before
		if saved > asked*9/10 != wantFilters {
			t.Errorf("with a cache of %d bytes, filters have saved %d of %d reads", cacheBytes, saved, asked)
		}
		mustClose(t, s)
	}
}
