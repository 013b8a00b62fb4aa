package store

import (
	"bytes"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestOnlyAPrivateDirectoryHasAFormatThatOlderReleasesRefuse(t *testing.T) {
	t.Parallel()
	fs := vfs.NewMem()
	s := mustRun(t, fs, Options{}, 3)
	for _, c := range []struct {
		private bool
		want    []byte
	}{{true, []byte{format, privateMark}}, {false, []byte{format}}} {
		if err := s.MarkPrivate(c.private); err != nil {
			t.Fatal(err)
		}
		mustClose(t, s)

		var err error
		s, err = Open(fs, "data", Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got, err := get(s.db, formatKey); err != nil || !bytes.Equal(got, c.want) || s.IsPrivate() != c.private {
			t.Errorf("private is %t, and the format %x (%v)", c.private, got, err)
		}
	}
	mustClose(t, s)
}
