package livefile_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/posnet/posnet/pkg/files/livefile"
)

func write(t *testing.T, path string, content []byte) string {
	t.Helper()
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func parseNumber(contents [][]byte) (int, error) { return strconv.Atoi(string(contents[0])) }

func TestAValueFollowsItsFileAndOutlastsAnError(t *testing.T) {
	t.Parallel()
	path := write(t, filepath.Join(t.TempDir(), "number"), []byte("1"))
	parsed := 0
	parse := func(contents [][]byte) (int, error) {
		parsed++
		return parseNumber(contents)
	}
	value, err := livefile.Load(parse, livefile.Bytes(path, 4))
	if err != nil {
		t.Fatal(err)
	}

	type outcome struct {
		value                       int
		changed, failed, errChanged bool
	}
	for i, step := range []struct {
		content string
		want    outcome
	}{
		{"1", outcome{value: 1}},
		{"2", outcome{value: 2, changed: true}},
		{"x", outcome{value: 2, failed: true, errChanged: true}},
		{"x", outcome{value: 2, failed: true}},
		{"12345", outcome{value: 2, failed: true, errChanged: true}},
		{"2", outcome{value: 2, errChanged: true}},
		{"3", outcome{value: 3, changed: true}},
	} {
		write(t, path, []byte(step.content))
		r := value.Reload()
		if got := (outcome{r.Value, r.Changed, r.Err != nil, r.ErrChanged}); got != step.want || value.Get() != r.Value {
			t.Errorf("step %d, %q: got %+v and then %d, want %+v", i+1, step.content, got, value.Get(), step.want)
		}
	}
	if parsed != 5 {
		t.Errorf("the file was parsed %d times, want 5", parsed)
	}
}

func TestLoadSaysWhichFileItCannotRead(t *testing.T) {
	t.Parallel()
	path := write(t, filepath.Join(t.TempDir(), "number"), []byte("1"))

	_, err := livefile.Load(parseNumber, livefile.Text(path, 4), livefile.Text(path+".missing", 4))
	if unread, ok := errors.AsType[*livefile.ReadError](err); !ok || unread.Index != 1 || !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %#v, want that the second file is missing", err)
	}
}

func TestARecentResultIsNotReadAgain(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "number")
	value := livefile.New(parseNumber, livefile.Text(path, 4))
	if r := value.ReloadAfter(time.Hour); !errors.Is(r.Err, fs.ErrNotExist) {
		t.Fatalf("the first reload gives %+v, want that the file is missing", r)
	}

	write(t, path, []byte("1"))
	if r := value.ReloadAfter(time.Hour); r.Err == nil || r.ErrChanged {
		t.Errorf("within the age: %+v, want the same error", r)
	}
	if r := value.Reload(); r.Value != 1 || r.Err != nil {
		t.Errorf("after a reload: %+v, want 1", r)
	}
}
