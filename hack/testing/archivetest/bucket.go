package archivetest

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/archive/bucket"
)

// Bucket is a [bucket.Bucket] in memory. A test may change Objects while no other goroutine uses it.
type Bucket struct {
	Objects  map[string][]byte
	Modified map[string]time.Time // when Put last stored each name; a test may change it like Objects
	Listings int                  // so far

	mu sync.Mutex
}

// NewBucket returns an empty bucket.
func NewBucket() *Bucket {
	return &Bucket{Objects: map[string][]byte{}, Modified: map[string]time.Time{}}
}

// Clone returns a bucket with the same objects. Their bytes are shared.
func (b *Bucket) Clone() *Bucket {
	return &Bucket{Objects: maps.Clone(b.Objects), Modified: maps.Clone(b.Modified)}
}

func (b *Bucket) String() string { return "memory" }

// Put implements [bucket.Bucket].
func (b *Bucket) Put(_ context.Context, name string, content []byte) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.Objects[name] = slices.Clone(content)
	b.Modified[name] = time.Now()
	return nil
}

// Remove deletes the objects whose names begin with a prefix. Any goroutine may call it.
func (b *Bucket) Remove(prefix string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	maps.DeleteFunc(b.Objects, func(name string, _ []byte) bool { return strings.HasPrefix(name, prefix) })
}

// Get implements [bucket.Bucket].
func (b *Bucket) Get(_ context.Context, name string, limit int) ([]byte, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	content, ok := b.Objects[name]
	switch {
	case !ok:
		return nil, bucket.ErrNotFound
	case len(content) > limit:
		return nil, bucket.ErrTooLarge
	}
	return slices.Clone(content), nil
}

// List implements [bucket.Bucket].
func (b *Bucket) List(_ context.Context, dir string) ([]string, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.Listings++

	names := map[string]bool{}
	for name := range b.Objects {
		if rest, ok := strings.CutPrefix(name, dir); ok && !strings.HasPrefix(rest, ".") {
			names[strings.SplitAfter(rest, "/")[0]] = true
		}
	}
	return slices.Sorted(maps.Keys(names)), nil
}

// ListFrom implements [bucket.Bucket].
func (b *Bucket) ListFrom(ctx context.Context, dir, first string) ([]string, error) {
	names, err := b.List(ctx, dir)
	return slices.DeleteFunc(names, func(name string) bool { return name < first }), err
}

// Entries implements [bucket.Bucket]. It counts as one listing.
func (b *Bucket) Entries(ctx context.Context, dir string) ([]bucket.Entry, error) {
	names, err := b.List(ctx, dir)

	b.mu.Lock()
	defer b.mu.Unlock()
	entries := make([]bucket.Entry, len(names))
	for i, name := range names {
		entries[i] = bucket.Entry{Name: name, Size: int64(len(b.Objects[dir+name])), Modified: b.Modified[dir+name]}
	}
	return entries, err
}

// Save writes the objects to a temporary directory, and returns it.
func (b *Bucket) Save(t testing.TB) string {
	t.Helper()
	dir := t.TempDir()
	for name, content := range b.Objects {
		path := filepath.Join(dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(path, time.Time{}, b.Modified[name]); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}
