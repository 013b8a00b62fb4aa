package writer

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/node/chain"
)

// fakeDesk serves one record on each page.
type fakeDesk struct {
	records []string
	failure error
	page    RecordPage // has the fields that are the same on all pages
}

func (d *fakeDesk) read(_ context.Context, cursor string) (RecordPage, error) {
	page := d.page
	next, _ := strconv.Atoi(cursor)
	if next < len(d.records) {
		page.Files = [][]byte{[]byte(d.records[next])}
		next++
	}
	page.Cursor, page.More = strconv.Itoa(next), next < len(d.records)
	return page, d.failure
}

// recordsIn returns a recorder of one desk, and its archive, which is in a directory.
func recordsIn(t *testing.T, dir string, desk *fakeDesk, keys archive.Keys) (*recorder, *archive.Archive) {
	t.Helper()
	b, err := bucket.Open(dir, bucket.Options{Create: true})
	if err != nil {
		t.Fatal(err)
	}
	a, err := archive.New(archive.Config{Bucket: b, Keys: keys})
	if err != nil {
		t.Fatal(err)
	}
	w := New(Config{Archive: a, Desks: func() ([]Desk, error) { return []Desk{{Name: "finance", Records: desk.read}}, nil }})
	return &recorder{cfg: &w.cfg, status: w.status}, a
}

func newKeys(t *testing.T) archive.Keys {
	t.Helper()
	identity, err := age.GenerateHybridIdentity()
	if err != nil {
		t.Fatal(err)
	}
	return archive.Keys{Recipients: []age.Recipient{identity.Recipient()}, Identities: []age.Identity{identity}}
}

func wantRecords(t *testing.T, a *archive.Archive, unreadable int, want ...string) {
	t.Helper()
	var got []string
	unread, err := a.ReadRecords(t.Context(), "finance", func(record []byte) error {
		got = append(got, string(record))
		return nil
	})
	if slices.Sort(got); err != nil || len(unread) != unreadable || !slices.Equal(got, want) {
		t.Errorf("the archive has the records %q, and the errors %v and %v; want %q", got, unread, err, want)
	}
}

func TestEachRecordIsStoredOnceForThePresentRecipients(t *testing.T) {
	t.Parallel()
	dir, desk, keys := t.TempDir(), &fakeDesk{records: []string{"paid", "rejected"}}, newKeys(t)
	objects := func() []string {
		paths, _ := filepath.Glob(filepath.Join(dir, "*", "desks", "finance", "*"))
		return paths
	}
	round := func(r *recorder) {
		t.Helper()
		if err := r.round(t.Context()); err != nil || fmt.Sprint(r.status.get().Desks) != "map[finance:]" {
			t.Fatalf("got %v, and the status %v", err, r.status.get().Desks)
		}
	}

	r, a := recordsIn(t, dir, desk, keys)
	round(r)
	desk.records = append(desk.records, "cancelled")
	round(r)
	wantRecords(t, a, 0, "cancelled", "paid", "rejected")
	first, err := os.ReadFile(objects()[0])
	if err != nil || !strings.HasPrefix(string(first), "age-encryption") {
		t.Errorf("an object is %q (%v)", first, err)
	}

	r, _ = recordsIn(t, dir, desk, keys)
	round(r)
	if again, _ := os.ReadFile(objects()[0]); len(objects()) != 3 || !slices.Equal(again, first) {
		t.Errorf("the next writer stores records again: %q", objects())
	}

	r, a = recordsIn(t, dir, desk, newKeys(t))
	round(r)
	wantRecords(t, a, 0, "cancelled", "paid", "rejected")

	// The records of a copy are told by their content, so one that was put in another's place is noticed.
	own := slices.DeleteFunc(objects(), func(path string) bool { return !strings.HasSuffix(path, a.RecordName(nil)[64:]) })
	paid := filepath.Join(filepath.Dir(own[0]), a.RecordName([]byte("paid")))
	if err := os.Rename(paid, filepath.Join(filepath.Dir(paid), a.RecordName([]byte("rejected")))); err != nil {
		t.Fatal(err)
	}
	wantRecords(t, a, 2, "cancelled")
}

func TestTheStatusSaysWhyRecordsAreMissing(t *testing.T) {
	t.Parallel()
	for want, c := range map[string]struct {
		desk     fakeDesk
		keys     archive.Keys
		isStored bool
	}{
		"--unencrypted":        {},
		"connection refused":   {desk: fakeDesk{failure: errors.New("connection refused")}, keys: newKeys(t)},
		"another chain":        {desk: fakeDesk{page: RecordPage{Genesis: chain.Hash{1}}}, keys: newKeys(t)},
		"cannot read 2 of its": {desk: fakeDesk{page: RecordPage{Damaged: 2}}, keys: newKeys(t), isStored: true},
	} {
		c.desk.records = []string{"paid"}
		r, a := recordsIn(t, t.TempDir(), &c.desk, c.keys)
		err := r.round(t.Context())
		if problem := r.status.get().Desks["finance"]; err == nil || !strings.Contains(problem, want) {
			t.Errorf("got %v, and the problem %q; want %q", err, problem, want)
		}
		if names, _ := a.RecordNames(t.Context(), "finance"); (len(names) > 0) != c.isStored {
			t.Errorf("%s: the archive has %q", want, names)
		}
	}
}
