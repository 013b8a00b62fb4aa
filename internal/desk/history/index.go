package history

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

const (
	// scanners is how many files a scan reads at once, which hides the latency of a network's disk.
	scanners = 4
	// batchRows is how many rows a scanner collects before it adds their records. Each addition moves all later summaries.
	batchRows = 256
)

// Index knows all requests of a store: those with a record, and those that it is told of. It is safe for concurrent use.
type Index struct {
	store *store.Store

	mu       sync.RWMutex
	byID     map[chain.Hash]*Summary
	byTx     map[chain.Hash][]*Summary
	byName   map[string][]*Summary // of all senders, by foldedName
	recorded []*Summary            // the oldest first
	payments payments
	changes  []chain.Hash // the records in the order in which they were read or written; see backup.go
	run      string       // tells this list from that of an earlier process

	losses    api.Losses
	unchecked map[chain.Hash]bool // the records that these losses may have made untrue
	scanErr   error               // of the last scan
	damaged   int                 // files that it could not read
}

// New returns an empty index, which [Index.Scan] fills.
func New(s *store.Store) *Index {
	return &Index{
		store: s, byID: map[chain.Hash]*Summary{}, byTx: map[chain.Hash][]*Summary{}, byName: map[string][]*Summary{},
		payments: newPayments(), unchecked: map[chain.Hash]bool{}, run: rand.Text(),
	}
}

// Scan reads the records that the index lacks. It calls damaged, also concurrently, for each that it cannot read.
func (x *Index) Scan(damaged func(error)) error {
	ids, err := x.store.RecordIDs()

	ids = slices.DeleteFunc(ids, x.isRecorded)
	var readers sync.WaitGroup
	for some := range slices.Chunk(ids, len(ids)/scanners+1) {
		readers.Go(func() { x.scanSome(some, damaged) })
	}
	readers.Wait()
	unread := len(slices.DeleteFunc(ids, x.isRecorded))

	x.mu.Lock()
	defer x.mu.Unlock()
	x.scanErr, x.damaged = err, unread
	return err
}

func (x *Index) scanSome(ids []chain.Hash, damaged func(error)) {
	var batch []summarised
	rows := 0
	for _, id := range ids {
		r, err := x.Load(id)
		if err != nil {
			damaged(err)
			continue
		}

		s := r.Summary()
		batch, rows = append(batch, summarised{r, s}), rows+max(s.Rows, 1)
		if rows >= batchRows {
			x.putMissing(batch)
			batch, rows = nil, 0
		}
	}
	x.putMissing(batch)
}

func (x *Index) isRecorded(id chain.Hash) bool {
	s := x.Get(id)
	return s != nil && s.Recorded
}

// Damaged returns how many records the last scan could not read, or why it has failed.
func (x *Index) Damaged() (int, error) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.damaged, x.scanErr
}

// Load reads a record. If there is none, the error is [store.ErrNotFound].
func (x *Index) Load(id chain.Hash) (*Record, error) {
	r, _, err := load(x.store, id)
	return r, err
}

// load also returns the text of the request.
func load(s *store.Store, id chain.Hash) (*Record, []byte, error) {
	r := new(Record)
	text, err := s.LoadRecord(id, r)
	if err == nil {
		err = r.checkFormat()
	}
	if err != nil {
		return nil, nil, err
	}
	return r, text, nil
}

func (r *Record) checkFormat() error {
	if r.Format != format {
		return fmt.Errorf("the record %s has format %d, and this program reads format %d: update it", r.ID, r.Format, format)
	}
	return nil
}

// Save writes or replaces a record, with the text of its request.
func (x *Index) Save(r *Record, text []byte) error {
	r.Format, r.SavedAt = format, time.Now().UTC()
	r.Copies = []chain.Hash{chain.Sum(text)}
	if err := x.store.SaveRecord(r.ID, r, text); err != nil {
		return err
	}
	x.put(r)
	return nil
}

// Reload reads a record that another desk may have written.
func (x *Index) Reload(id chain.Hash) error {
	r, err := x.Load(id)
	if err != nil {
		return err
	}
	x.put(r)
	return nil
}

// Expect tells the index of a request without a record.
func (x *Index) Expect(stored store.Record, r *request.Request) {
	s := &Summary{Version: VersionOf(stored, r), Marks: MarksOf(stored)}
	for _, file := range r.Files() {
		s.own = append(s.own, file.Tx.ID())
	}

	x.mu.Lock()
	defer x.mu.Unlock()
	if known := x.byID[s.ID]; known == nil || !known.Recorded {
		x.add(s)
	}
}

// Forget drops a request whose record must be written again.
func (x *Index) Forget(id chain.Hash) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.remove(id)
}

// summarised is a record with its summary, which is made outside the lock.
type summarised struct {
	record  *Record
	summary *Summary
}

func (x *Index) put(r *Record) {
	s := r.Summary()

	x.mu.Lock()
	defer x.mu.Unlock()
	x.addRecords([]summarised{{r, s}})
}

// putMissing leaves out the records that were saved since the scan has read them, because those are newer.
func (x *Index) putMissing(batch []summarised) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.addRecords(slices.DeleteFunc(batch, func(b summarised) bool {
		known := x.byID[b.summary.ID]
		return known != nil && known.Recorded
	}))
}

// addRecords adds or replaces the records of distinct requests. The caller holds the lock.
func (x *Index) addRecords(batch []summarised) {
	summaries := make([]*Summary, len(batch))
	for i, b := range batch {
		s := b.summary
		summaries[i] = s
		x.add(s)
		x.changes = append(x.changes, s.ID)
		if s.mayHaveLost(x.losses) {
			x.unchecked[s.ID] = true
		}
	}

	x.recorded = mergeByTime(x.recorded, summaries) // first, because addPayments counts the latest rows in it
	for _, b := range batch {
		x.addPayments(b.record, b.summary)
	}
}

// mergeByTime inserts summaries into a sorted list, and moves each element of that at most once.
func mergeByTime(sorted, more []*Summary) []*Summary {
	slices.SortFunc(more, byTime)
	end := len(sorted) // of the elements that have not moved
	sorted = append(sorted, more...)

	for i, s := range slices.Backward(more) {
		at, _ := slices.BinarySearchFunc(sorted[:end], s, byTime)
		copy(sorted[at+i+1:], sorted[at:end])
		sorted[at+i], end = s, at
	}
	return sorted
}

func (x *Index) add(s *Summary) {
	x.remove(s.ID)
	x.byID[s.ID] = s
	x.byName[foldedName(s.Name)] = append(x.byName[foldedName(s.Name)], s)
	for _, tx := range s.transactions() {
		x.byTx[tx] = append(x.byTx[tx], s)
	}
}

func (x *Index) remove(id chain.Hash) {
	old := x.byID[id]
	if old == nil {
		return
	}

	isOld := func(s *Summary) bool { return s == old }
	delete(x.byID, id)
	delete(x.unchecked, id)
	x.byName[foldedName(old.Name)] = slices.DeleteFunc(x.byName[foldedName(old.Name)], isOld)
	for _, tx := range old.transactions() {
		x.byTx[tx] = slices.DeleteFunc(x.byTx[tx], isOld)
	}
	if at, found := slices.BinarySearchFunc(x.recorded, old, byTime); found {
		x.recorded = slices.Delete(x.recorded, at, at+1)
	}
}

func byTime(a, b *Summary) int {
	return cmp.Or(a.Time.Compare(b.Time), bytes.Compare(a.ID[:], b.ID[:]))
}

// Get returns the summary of a request, or nil.
func (x *Index) Get(id chain.Hash) *Summary {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.byID[id]
}

// IsCurrent reports whether a request has a record with its present marks.
func (x *Index) IsCurrent(stored store.Record) bool {
	s := x.Get(stored.ID)
	return s != nil && s.Recorded && s.Marks == MarksOf(stored)
}

// SetLosses tells the index the losses of the chain. It ignores an older list.
func (x *Index) SetLosses(losses api.Losses) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if losses.Mark() == x.losses.Mark() || losses.IsBehind(x.losses) {
		return
	}

	x.losses = slices.Clone(losses)
	clear(x.unchecked)
	for _, s := range x.recorded {
		if s.mayHaveLost(losses) {
			x.unchecked[s.ID] = true
		}
	}
}

// Unchecked returns the records that a loss may have made untrue, and that have not been saved since.
func (x *Index) Unchecked() []chain.Hash {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return slices.Collect(maps.Keys(x.unchecked))
}

// Unended returns the rejected requests of which a copy can still be paid.
func (x *Index) Unended() (ids []chain.Hash) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	for _, s := range x.recorded {
		if s.Marks.Rejected && !s.Marks.Ended && !s.Marks.Lost {
			ids = append(ids, s.ID)
		}
	}
	return ids
}
