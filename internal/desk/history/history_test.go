package history

import (
	"fmt"
	"os"
	"runtime"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// What the records say is tested in package desk, against a chain.

// The fixture has records of format 1, and the directory of a request with the notes of its copies. It must never change.
func TestStoredRecordsKeepOpening(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/format-1")))
	chains, err := os.ReadDir(dir)
	require.NoError(t, err)
	var genesis chain.Hash
	require.NoError(t, genesis.UnmarshalText([]byte(chains[0].Name())))
	s, err := store.Open(vfs.Default, dir, genesis)
	require.NoError(t, err)

	x := New(s)
	require.NoError(t, x.Scan(func(err error) { t.Error(err) }))
	var got []string
	for _, found := range x.Search(Query{Payee: "worker"}, 0, 10) {
		r, err := x.Load(found.ID)
		require.NoError(t, err)
		got = append(got, fmt.Sprintln(r.Name, r.Status, found.Totals, found.PaidRows, r.Origin.By, len(r.Approvers()),
			!r.Approvals[0].Time.IsZero(), r.Rejected != nil && r.Rejected.Reason == "wrong amount", !found.Successor.IsZero()))
	}
	want := []string{
		"invoice rejected [9.00 EURB.3.0] 0 clerk 0 true true true\n",
		"invoice final [1.00 EURB.3.0] 1 clerk 2 true false false\n",
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got %q, want %q", got, want)
	}

	ids, err := s.IDs()
	require.NoError(t, err)
	waiting, err := s.Load(ids[0])
	require.NoError(t, err)
	if notes := s.CopyNotes(waiting); len(notes) != 2 || len(notes[0].Names) != 1 || len(notes[1].Signers) != 1 {
		t.Errorf("got the notes %+v", notes)
	}
}

// paidRun returns a record whose rows go to 500 payees, and equal no other.
func paidRun(number, rows int) *Record {
	id := chain.Sum(fmt.Append(nil, number))
	r := &Record{
		ID: id, Name: fmt.Sprint("supplier-invoice-", number), Status: request.Final,
		Time: time.Unix(int64(number), 0), Deals: []Deal{{ID: id, Transaction: id, Status: request.Final}},
	}
	for row := range rows {
		payee := (number + row) % 500
		payment := Payment{To: chain.Address{byte(payee), byte(payee >> 8)}, Asset: "POS", Amount: 1, Memo: fmt.Sprint(number, "/", row)}
		r.Deals[0].Payments = append(r.Deals[0].Payments, payment)
	}
	return r
}

func TestOnlyTheOldestRowsAreForgotten(t *testing.T) {
	t.Parallel()
	x := New(nil)
	x.payments.minRows = 100
	for i := range 100 {
		x.put(paidRun(1+i*37%100, 10)) // a scan reads them in any order
	}

	for number := 91; number <= 100; number++ {
		if len(x.PaidDuplicates(chain.Hash{}, []Row{{Payment: paidRun(number, 1).Deals[0].Payments[0]}})) == 0 {
			t.Errorf("a row of the run %d is forgotten", number)
		}
	}
	if len(x.payments.rows) > 150 {
		t.Errorf("the index has %d rows", len(x.payments.rows))
	}
}

// The operator gives a desk 512 MiB. The collector, the cache of copies and the pages need the other half.
func TestTheIndexOf100000RecordsTakesLessThanHalfOfTheMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("indexes 3 million rows")
	}
	x := New(nil)
	for number := range 100_000 {
		x.put(paidRun(1+number, 30))
	}

	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	if t.Logf("%d MiB", stats.HeapAlloc>>20); stats.HeapAlloc > 256<<20 {
		t.Error("that is too much")
	}
	runtime.KeepAlive(x)
}

func TestAScanOfSeveralBatchesOrdersAllRecordsByTime(t *testing.T) {
	t.Parallel()
	const records = 100
	s, err := store.Open(vfs.NewMem(), "desk", chain.Hash{1})
	require.NoError(t, err)
	writer := New(s)
	for number := range records {
		r := paidRun(1+number, batchRows/7)
		r.Kind = chain.TxDeal
		require.NoError(t, writer.Save(r, nil))
	}

	x := New(s)
	require.NoError(t, x.Scan(func(err error) { t.Error(err) }))

	if len(x.recorded) != records {
		t.Fatalf("the index has %d records", len(x.recorded))
	}
	for i, got := range x.recorded {
		if want := writer.recorded[i]; got.ID != want.ID || got.Time.Unix() != int64(1+i) || got.FirstPayee() != want.FirstPayee() {
			t.Errorf("place %d has %s to %s", i, got.Name, got.FirstPayee().Address)
		}
	}
}

func TestAScanDoesNotReplaceARecordThatWasSavedMeanwhile(t *testing.T) {
	t.Parallel()
	x, read, saved := New(nil), paidRun(1, 1), paidRun(1, 1)
	read.Status = request.Cancelled

	x.put(saved)
	x.putMissing([]summarised{{read, read.Summary()}})

	if got := x.Get(saved.ID).Status; got != request.Final {
		t.Errorf("the record is %s", got)
	}
}
