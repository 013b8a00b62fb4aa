package outbox

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// shelf is an outbox whose records are copies of a stored one.
type shelf struct {
	*Box
	t     *testing.T
	model Ticket
}

func newShelf(t *testing.T) *shelf {
	t.Helper()
	s := &shelf{Box: &Box{t.TempDir()}, t: t}
	stored, err := (&Box{"testdata/version3"}).Tickets()
	s.must(err)
	s.model = *stored[slices.IndexFunc(stored, func(t *Ticket) bool { return t.Name == "sent" })]
	return s
}

func (s *shelf) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *shelf) record(name string, state settlement.State) *Ticket {
	t := s.model
	t.Name = name
	t.State = state
	return &t
}

// putAsReleased writes a record as release 0.4.0 does: by a rename, and without the index.
func (s *shelf) putAsReleased(t *Ticket) {
	s.t.Helper()
	s.must(s.writeBelow(tickets, map[string]any{t.file(): t}))
}

func (s *shelf) unfinishedAre(want ...string) {
	s.t.Helper()
	all, err := s.UnfinishedTickets()
	s.must(err)
	if got := namesOf(all); !slices.Equal(got, want) {
		s.t.Fatalf("%q are unfinished, want %q", got, want)
	}
}

func namesOf(all []*Ticket) (names []string) {
	for _, t := range all {
		names = append(names, t.Name)
	}
	slices.Sort(names)
	return names
}

func TestFinishedRecordsAreReadOnlyOnce(t *testing.T) {
	t.Parallel()
	s := newShelf(t)
	old, own := s.record("old", settlement.Final), s.record("own", settlement.Final)
	s.putAsReleased(old)
	s.unfinishedAre()
	s.must(s.PutTicket(s.record("own", settlement.Sent)))
	s.must(s.PutTicket(own))

	for _, finished := range []*Ticket{old, own} { // in place, so that only a reader of the file notices
		s.must(os.WriteFile(filepath.Join(s.dir, tickets, finished.file()), []byte("unreadable"), 0o600))
	}
	s.must(s.PutTicket(s.record("new", settlement.Sent)))
	s.unfinishedAre("new")

	s.must(os.Remove(filepath.Join(s.dir, indexFile)))
	for range 2 {
		if all, err := s.UnfinishedTickets(); err == nil || len(all) != 1 {
			t.Errorf("without the index: got %d records, %v; want one, and the damage", len(all), err)
		}
	}
}

func TestTheIndexFindsWhatAScanFindsWhoeverWrites(t *testing.T) {
	t.Parallel()
	s := newShelf(t)
	random := rand.New(rand.NewPCG(1, 2))
	states := []settlement.State{settlement.Sent, settlement.Cancelling, settlement.Refused, settlement.Final, settlement.Failed}
	index := filepath.Join(s.dir, indexFile)

	var earlier []byte
	for range 200 {
		record := s.record(fmt.Sprint(random.IntN(3)), states[random.IntN(len(states))])
		record.Account[0] = byte(random.IntN(3))

		switch random.IntN(10) {
		case 0, 1, 2:
			s.must(s.PutTicket(record))
		case 3:
			s.putAsReleased(record)
		case 4:
			earlier, _ = os.ReadFile(index)
		case 5: // a crash has lost writes of the index, or a part of one
			s.must(os.WriteFile(index, earlier[:len(earlier)/(1+random.IntN(2))], 0o600))
		case 6:
			s.TicketsToSweep(t.Context(), record.Genesis, 1)
		default:
			s.compareWithScan(record.Name)
		}
	}
}

func (s *shelf) compareWithScan(name string) {
	s.t.Helper()
	all, err := s.Tickets()
	s.must(err)
	check := func(got []*Ticket, wanted func(*Ticket) bool) {
		want := slices.DeleteFunc(slices.Clone(all), func(t *Ticket) bool { return !wanted(t) })
		if len(got)+len(want) > 0 && !reflect.DeepEqual(got, want) {
			s.t.Fatalf("got %q, want %q", namesOf(got), namesOf(want))
		}
	}

	unfinished, err := s.UnfinishedTickets()
	s.must(err)
	check(unfinished, (*Ticket).unfinished)
	check(s.TicketsNamed(name), func(t *Ticket) bool { return t.Name == name })
}

func TestARecordIsFoundByItsIDAndAmongManyAccounts(t *testing.T) {
	t.Parallel()
	s := newShelf(t)
	s.must(s.PutTicket(s.record("rent", settlement.Final)))
	id := s.model.Signed().Tx.ID().String()
	for _, labels := range [][]string{{id}, {id, "rent", "other"}} {
		if got := namesOf(s.TicketsLabelled(labels...)); !slices.Equal(got, []string{"rent"}) {
			t.Errorf("%q: got %q", labels, got)
		}
	}

	full := new(ticketIndex)
	for i := range 2 * maxOwners {
		full.update(&Ticket{Account: chain.Address{byte(i), byte(i >> 8)}})
	}
	if keys := s.keysNamed(full, []string{"rent"}); len(full.Owners) != maxOwners+1 || len(keys) != 1 {
		t.Errorf("got %d owners and %d keys, want %d and 1", len(full.Owners), len(keys), maxOwners+1)
	}
}

func TestASweepTakesOnlyWhatNoCommandWaitsFor(t *testing.T) {
	t.Parallel()
	s := newShelf(t)
	awaited := s.record("awaited", settlement.Sent)
	awaited.Awaited = true
	s.must(s.PutTicket(awaited))
	s.putAsReleased(s.record("released", settlement.Sent))
	s.must(s.PutTicket(s.record("own", settlement.Sent)))
	s.must(s.PutTicket(s.record("refused", settlement.Refused)))

	if got := namesOf(s.TicketsToSweep(t.Context(), s.model.Genesis, 9)); !slices.Equal(got, []string{"own", "released"}) {
		t.Errorf("got %q", got)
	}
	one, other := s.TicketsToSweep(t.Context(), s.model.Genesis, 1), s.TicketsToSweep(t.Context(), chain.Hash{1}, 9)
	if len(one) != 1 || len(other) != 0 {
		t.Errorf("got %d records with a limit of 1, and %d of another chain", len(one), len(other))
	}
}

// Never rewrite the fixture.
func TestTheIndexOfAnEarlierReleaseHidesNoRecord(t *testing.T) {
	t.Parallel()
	s := newShelf(t)
	s.must(os.CopyFS(s.dir, os.DirFS("testdata/indexed")))
	s.putAsReleased(s.record("rent", settlement.Sent))
	s.compareWithScan("rent")
}

func TestTheIndexStaysSmallAndASweepReadsNothingHoweverManyRecordsAreUnfinished(t *testing.T) {
	t.Parallel()
	s := newShelf(t)
	s.must(s.PutTicket(s.record("first", settlement.Final)))
	for i := range maxListed + 1 {
		awaited := s.record(fmt.Sprint("deal#", i), settlement.Sent)
		awaited.Awaited = true
		s.putAsReleased(awaited)
	}
	s.compareWithScan("deal#7")
	s.must(s.PutTicket(s.record("own", settlement.Sent)))

	index := s.loadIndex()
	if len(index.Unfinished) != 0 || len(index.Unawaited) != 1 || !s.isComplete(index) {
		t.Errorf("the index lists %d and %d records, or is not complete", len(index.Unfinished), len(index.Unawaited))
	}
	if got := namesOf(s.TicketsToSweep(t.Context(), s.model.Genesis, 9)); !slices.Equal(got, []string{"own"}) {
		t.Errorf("the sweep finds %q", got)
	}
	s.compareWithScan("own")
}
