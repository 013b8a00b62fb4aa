package golden

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
)

// recorder is a test that records its failure instead of failing.
type recorder struct {
	testing.TB
	failure string
}

func (r *recorder) Errorf(format string, args ...any) { r.failure = fmt.Sprintf(format, args...) }

func TestOnlyUpdateWritesTheFile(t *testing.T) { // sets the flag: not in parallel
	defer func(before bool) { *update = before }(*update)
	path := filepath.Join(t.TempDir(), "file")

	for _, step := range []struct {
		update             bool
		got, failure, file string
	}{
		{got: "", failure: "-update to write the file"},
		{update: true, got: "a", file: "a"},
		{got: "a", file: "a"},
		{got: "b", failure: "- 1: `a`\n+ 1: `b`", file: "a"},
		{update: true, got: "b", file: "b"},
	} {
		*update = step.update
		r := &recorder{TB: t}
		Check(r, path, step.got)
		if (r.failure == "") != (step.failure == "") || !strings.Contains(r.failure, step.failure) {
			t.Errorf("%+v: the failure is %q", step, r.failure)
		}
		if step.file == "" {
			continue
		}

		file, err := os.ReadFile(path)
		require.NoError(t, err)
		if string(file) != step.file {
			t.Errorf("%+v: the file contains %q", step, file)
		}
	}
}

func TestADifferenceShowsTheChangedLines(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ file, got, ending string }{
		"a changed line":    {"a\nb\nc\n", "a\nb \nc\n", "- 2: `b`\n+ 2: `b `\n"},
		"a repeated line":   {"a\n", "a\na\n", "+ 2: `a`\n"},
		"no final newline":  {"a\n", "a", "- 2: ``\n"},
		"a carriage return": {"a\n", "a\r\n", `+ 1: "a\r"` + "\n"},
		"many lines":        {"", strings.Repeat("a\n", 23), "+ 20: `a`\n+ and 3 more\n"},
	} {
		if got := difference(c.file, c.got); !strings.HasSuffix(got, c.ending) {
			t.Errorf("%s: got\n%swant it to end with\n%s", name, got, c.ending)
		}
	}
}
