package bucket

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/hack/testing/require"
)

var must = require.NoError

func mustOpen(t *testing.T, location string, opts Options) Bucket {
	t.Helper()
	b, err := Open(location, opts)
	must(t, err)
	return b
}

func put(t *testing.T, b Bucket, names ...string) {
	t.Helper()
	for _, name := range names {
		must(t, b.Put(t.Context(), name, []byte(name)))
	}
}

func wantObject(t *testing.T, b Bucket, name, want string) {
	t.Helper()
	got, err := b.Get(t.Context(), name, len(want))
	if err != nil || string(got) != want {
		t.Errorf("%s has %.40q (%v), want %.40q", name, got, err, want)
	}
}

func wantNames(t *testing.T, b Bucket, dir string, want ...string) {
	t.Helper()
	got, err := b.List(t.Context(), dir)
	slices.Sort(got)
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("%q lists %q (%v), want %q", dir, got, err, want)
	}
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want an error with %q", err, text)
	}
}

// promises is what every [Bucket] must do. Each gets an empty one.
var promises = map[string]func(*testing.T, Bucket){
	"an object comes back as it was last stored": func(t *testing.T, b Bucket) {
		for _, content := range []string{"first", "", strings.Repeat("large", 2<<20), "last"} {
			must(t, b.Put(t.Context(), "a/b/c", []byte(content)))
			wantObject(t, b, "a/b/c", content)
		}
	},
	"a name may need escaping": func(t *testing.T, b Bucket) {
		put(t, b, "a b+c/ü%20&=")
		wantNames(t, b, "", "a b+c/")
		wantNames(t, b, "a b+c/", "ü%20&=")
		wantObject(t, b, "a b+c/ü%20&=", "a b+c/ü%20&=")
	},
	"a missing object and a directory are not found": func(t *testing.T, b Bucket) {
		put(t, b, "a/b")
		for _, name := range []string{"a/c", "b/c", "a"} {
			if _, err := b.Get(t.Context(), name, 100); !errors.Is(err, ErrNotFound) {
				t.Errorf("%s: got %v, want that it is missing", name, err)
			}
		}
	},
	"an object above the limit is refused": func(t *testing.T, b Bucket) {
		put(t, b, "four")
		if _, err := b.Get(t.Context(), "four", 3); !errors.Is(err, ErrTooLarge) {
			t.Errorf("got %v, want that it is too large", err)
		}
	},
	"a listing has one level and no hidden names": func(t *testing.T, b Bucket) {
		wantNames(t, b, "")
		put(t, b, "a/1", "a/b/2", "a/b/3", "a/.hidden", "a/.dir/4", "ab/5", "c")
		wantNames(t, b, "", "a/", "ab/", "c")
		wantNames(t, b, "a/", "1", "b/")
		wantNames(t, b, "missing/")
	},
	"a listing may begin at a name": func(t *testing.T, b Bucket) {
		put(t, b, "a/10", "a/20", "a/21", "a/22", "a/30", "b/40")
		for first, want := range map[string][]string{"21": {"21", "22", "30"}, "23": {"30"}, "3": {"30"}, "31": nil} {
			if got, err := b.ListFrom(t.Context(), "a/", first); err != nil || !slices.Equal(got, want) {
				t.Errorf("from %s: got %q (%v), want %q", first, got, err, want)
			}
		}
	},
	"entries have the sizes and times of objects": func(t *testing.T, b Bucket) {
		put(t, b, "a/1", "a/b/2", "a/long", "a/.hidden")
		got, err := b.Entries(t.Context(), "a/")
		must(t, err)
		for i, entry := range got {
			if entry.Modified.IsZero() != strings.HasSuffix(entry.Name, "/") {
				t.Errorf("%s has the time %v, want one for objects only", entry.Name, entry.Modified)
			}
			got[i] = Entry{Name: entry.Name, Size: entry.Size}
		}
		if want := []Entry{{Name: "1", Size: 3}, {Name: "b/"}, {Name: "long", Size: 6}}; !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	},
	"racing writers leave one whole object": func(t *testing.T, b Bucket) {
		const size = 100_000
		var writers errgroup.Group
		for i := range byte(4) {
			writers.Go(func() error { return b.Put(t.Context(), "a/b", bytes.Repeat([]byte{i}, size)) })
		}
		must(t, writers.Wait())

		got, err := b.Get(t.Context(), "a/b", size)
		must(t, err)
		if len(got) != size || bytes.Count(got, got[:1]) != size {
			t.Errorf("the object has %d bytes, or those of several writers", len(got))
		}
		wantNames(t, b, "a/", "b")
	},
}

// checkPromises takes a function that returns a new location, and the location of a bucket that does not exist.
func checkPromises(t *testing.T, newLocation func() string, missing string) {
	for name, check := range promises {
		t.Run(name, func(t *testing.T) {
			location := newLocation()
			b := mustOpen(t, location+"/", Options{Create: true})
			if b.String() != location {
				t.Errorf("the location is %s, want %s", b, location)
			}
			check(t, b)
		})
	}

	t.Run("a missing bucket is neither empty nor a missing object", func(t *testing.T) {
		b := mustOpen(t, missing, Options{})
		_, getErr := b.Get(t.Context(), "a/b", 1)
		_, listErr := b.List(t.Context(), "a/")
		for _, err := range []error{getErr, listErr, b.Put(t.Context(), "a/b", nil)} {
			if err == nil || errors.Is(err, ErrNotFound) {
				t.Errorf("got %v, want an error about the bucket", err)
			}
		}
	})
}

func TestADirectoryKeepsThePromisesOfABucket(t *testing.T) {
	t.Parallel()
	checkPromises(t, func() string { return t.TempDir() + "/new" }, t.TempDir()+"/missing")
}
