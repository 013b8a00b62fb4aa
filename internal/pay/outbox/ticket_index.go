package outbox

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// indexFile has the [ticketIndex]. Releases up to 0.10.0 keep another, which has no limit, in .ticket-index.
const indexFile = ".ticket-index-2"

// ticketIndex finds records without reading all of them. Each write of a record rewrites it, so its lists have limits.
// No payment depends on the index: a name's record is always read by its own path.
//
// A crash, an earlier release or a restored backup may write records and not the index, but each write changes the time
// of the directory. So the index counts as complete only while it has that time. For the same reason it needs no sync: a
// crash leaves the new index, or one that is outdated or unreadable, and is made again.
type ticketIndex struct {
	// Modified is the time of the directory, in Unix nanoseconds, for which the index is complete; 0: there is none.
	Modified int64 `json:"modified"`
	// Large means that the directory had more than [smallDirectory] records when it was last read.
	Large bool `json:"large,omitempty"`
	// Unfinished are the keys of the records that are [Ticket.unfinished], ascending. If Many is set, there were more
	// than [maxListed], and none is stored. That is usual where others send the runs that this machine has approved.
	Unfinished []chain.Hash `json:"unfinished"`
	Many       bool         `json:"many,omitempty"`
	// Unawaited are up to [maxListed] of those that are [Ticket.unawaited], ascending. Resuming finds any others.
	Unawaited []chain.Hash `json:"unawaited"`
	// Owners are those of all records, unless there are more than [maxOwners].
	Owners []owner `json:"owners"`
}

// owner is an account on a chain. With a name, it determines the file of a record.
type owner struct {
	Genesis chain.Hash    `json:"genesisHash"`
	Account chain.Address `json:"account"`
}

const (
	maxOwners = 256
	maxListed = 256
	// smallDirectory is how many records a payment may read to rebuild the index.
	smallDirectory = 2000
	// indexLockTimeout is how long a command waits for the lock, if only the index needs it.
	indexLockTimeout = time.Second
	// maxTickMillis is the longest step of a file system's clock that a command waits for.
	maxTickMillis = 20
)

// update adds or updates a record.
func (x *ticketIndex) update(t *Ticket) {
	if t.KeyOnly {
		return
	}
	x.Unfinished = withKey(x.Unfinished, t.key(), t.unfinished())
	x.Unawaited = withKey(x.Unawaited, t.key(), t.unawaited())

	by := owner{t.Genesis, t.Account}
	if len(x.Owners) <= maxOwners && !slices.Contains(x.Owners, by) {
		x.Owners = append(x.Owners, by)
	}
}

// withKey returns ascending keys with or without one.
func withKey(keys []chain.Hash, key chain.Hash, wanted bool) []chain.Hash {
	i, listed := slices.BinarySearchFunc(keys, key, compareKeys)
	switch {
	case wanted && !listed:
		return slices.Insert(keys, i, key)
	case !wanted && listed:
		return slices.Delete(keys, i, i+1)
	}
	return keys
}

func compareKeys(a, b chain.Hash) int { return bytes.Compare(a[:], b[:]) }

// loadIndex returns the stored index, or an empty one that is not complete.
func (b *Box) loadIndex() *ticketIndex {
	index := new(ticketIndex)
	text, err := textfile.ReadBytes(filepath.Join(b.dir, indexFile), maxEntryBytes)
	if err != nil || json.Unmarshal(text, index) != nil {
		return new(ticketIndex)
	}
	return index
}

// saveIndex replaces the stored index. The caller holds the lock. After a failure the old one stays, and is outdated.
func (b *Box) saveIndex(index *ticketIndex) {
	stored := *index
	if stored.Many || len(stored.Unfinished) > maxListed {
		stored.Unfinished, stored.Many = nil, true
	}
	stored.Unawaited = stored.Unawaited[:min(len(stored.Unawaited), maxListed)]

	text, _ := json.Marshal(stored) // it has only plain values
	temporary := b.temporary()
	err := os.WriteFile(temporary, text, 0o600)
	if err == nil {
		b.share(temporary)
		err = os.Rename(temporary, filepath.Join(b.dir, indexFile))
	}
	if err != nil {
		_ = os.Remove(temporary)
	}
}

func (b *Box) temporary() string { return filepath.Join(b.dir, "new-"+rand.Text()) }

// isComplete reports whether an index has every record.
func (b *Box) isComplete(index *ticketIndex) bool {
	modified, err := modifiedAt(filepath.Join(b.dir, tickets))
	return isNotExist(err) || err == nil && modified != 0 && modified == index.Modified
}

// stableModTime returns the time of the records' directory, once the file system's clock has passed it: every later write
// then changes it. It returns 0 if that takes too long, or if the file system keeps no times of directories.
func (b *Box) stableModTime() int64 {
	modified, err := modifiedAt(filepath.Join(b.dir, tickets))
	if err != nil {
		return 0
	}

	for range maxTickMillis {
		now, err := b.fileSystemTime()
		if err != nil {
			return 0
		}
		if now > modified {
			return modified
		}
		time.Sleep(time.Millisecond)
	}
	return 0
}

// fileSystemTime changes the outbox's own directory, and returns the time that this gives it.
func (b *Box) fileSystemTime() (int64, error) {
	probe := b.temporary()
	if err := errors.Join(os.WriteFile(probe, nil, 0o600), os.Remove(probe)); err != nil {
		return 0, err
	}
	return modifiedAt(b.dir)
}

// modifiedAt opens the directory, so that a network file system asks its server. A change of its status counts too: a
// backup that is copied over the outbox brings back an old index with its time, but leaves the newer records.
func modifiedAt(dir string) (int64, error) {
	f, err := os.Open(dir)
	if err != nil {
		return 0, err
	}
	defer f.Close()

	info, err := f.Stat()
	if err != nil {
		return 0, err
	}
	changed, err := statusChangedAt(f)
	return max(info.ModTime().UnixNano(), changed), err
}

// completeIndex returns an index with every record, and makes it if necessary. The error lists the files that it could
// not read.
func (b *Box) completeIndex() (*ticketIndex, error) {
	index := b.loadIndex()
	complete := b.isComplete(index)
	if !complete && index.Modified != 0 { // another command may be between a record and the index
		b.withIndexLock(func() {
			index = b.loadIndex()
			complete = b.isComplete(index)
		})
	}
	if complete {
		return index, nil
	}
	return b.rebuildIndex(context.Background())
}

// rebuildIndex reads all records until ctx ends, and stores the index. Payments continue meanwhile. The error lists the
// files that it could not read.
func (b *Box) rebuildIndex(ctx context.Context) (*ticketIndex, error) {
	modified := b.stableModTime()
	index := new(ticketIndex)
	files := 0
	unreadable := b.walkTickets(func() bool {
		files++
		return ctx.Err() == nil
	}, index.update)
	if files == 0 && modified == 0 {
		return index, unreadable // the directory may not exist
	}

	index.Large = files > smallDirectory
	if unreadable == nil && ctx.Err() == nil {
		index.Modified = modified
	}
	b.withIndexLock(func() { b.saveIndex(b.merged(index)) })
	return index, unreadable
}

// merged returns what to store of an index that was made without the lock. The caller holds that now.
func (b *Box) merged(made *ticketIndex) *ticketIndex {
	if b.isComplete(made) {
		return made
	}

	stored := b.loadIndex() // it has what was written meanwhile
	stored.Large = made.Large
	if b.isComplete(stored) {
		return stored
	}
	stored.Modified = 0
	for _, key := range made.Unfinished {
		stored.Unfinished = withKey(stored.Unfinished, key, true)
	}
	for _, key := range made.Unawaited {
		stored.Unawaited = withKey(stored.Unawaited, key, true)
	}
	return stored
}

// withIndexLock calls do under the lock, or not at all if that takes longer than indexLockTimeout.
func (b *Box) withIndexLock(do func()) {
	ctx, cancel := context.WithTimeout(context.Background(), indexLockTimeout)
	defer cancel()

	if release, err := b.lock(ctx, lockFile); err == nil {
		defer release()
		do()
	}
}
