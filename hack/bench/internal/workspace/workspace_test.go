package workspace

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestAReleaseIsFoundByItsVersionOrAsTheLast(t *testing.T) {
	t.Parallel()
	const releases = "aaa 0.1.0\nbbb 0.2.0"
	for name, want := range map[string]string{"0.1.0": "aaa 0.1.0", LastRelease: "bbb 0.2.0", "HEAD~1": "HEAD~1 HEAD~1"} {
		if revision, version := findRelease(releases, name); revision+" "+version != want {
			t.Errorf("%s is %s %s, want %s", name, revision, version, want)
		}
	}
}

func TestAMissingProgramComesWithAdvice(t *testing.T) {
	t.Parallel()
	_, err := Find("no-such-program", "install it")
	if err == nil || err.Error() != "no-such-program is not on PATH: install it" {
		t.Errorf("got %v", err)
	}
}

func TestCleaningRemovesLogsAndDataAndKeepsOtherFiles(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	w := &Workspace{Records: dir, Data: filepath.Join(dir, "data")}
	if err := w.clean(); err != nil {
		t.Fatal(err)
	}
	stays := map[string]bool{"n0.log": false, "data/genesis.json": false, "notes": true}
	for file := range stays {
		if err := os.WriteFile(filepath.Join(dir, file), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	if err := w.clean(); err != nil {
		t.Fatal(err)
	}
	for file, want := range stays {
		if _, err := os.Stat(filepath.Join(dir, file)); (err == nil) != want {
			t.Errorf("%s: %v, want it to stay: %t", file, err, want)
		}
	}
}

func TestAwaitEndsWithSuccessAFatalErrorTheLimitOrItsContext(t *testing.T) {
	t.Parallel()
	notYet := errors.New("not yet")
	for name, c := range map[string]struct {
		third   error // the result of the third and later checks
		timeout time.Duration
		want    string
	}{
		"success": {nil, time.Hour, ""},
		"fatal":   {Fatal(errors.New("it has ended")), time.Hour, "it has ended"},
		"limit":   {notYet, time.Hour, "after 1s: not yet"},
		"context": {notYet, time.Second / 2, "context deadline exceeded"},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
			defer cancel()

			checks := 0
			err := Await(ctx, time.Second, func() error {
				checks++
				if checks < 3 {
					return notYet
				}
				return c.third
			})
			if (err == nil) != (c.want == "") || err != nil && !strings.HasPrefix(err.Error(), c.want) {
				t.Errorf("%s: got %v, want %q", name, err, c.want)
			}
		})
	}
}
