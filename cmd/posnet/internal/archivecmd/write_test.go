package archivecmd

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/internal/archive/writer"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/httpapi/api"
)

// dialFake returns the client of a node that answers with the code of an error, or with "blocks" if that is empty.
func dialFake(t *testing.T, refuse func(*http.Request) string) writer.Node {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body := "blocks"
		if code := refuse(r); code != "" {
			w.WriteHeader(api.StatusOf(code))
			body = `{"error": {"code": "` + code + `", "message": "refused"}}`
		}
		_, _ = w.Write([]byte(body))
	}))
	t.Cleanup(server.Close)

	nodes, err := dialNodes(&cli.Remote{Nodes: []string{server.URL}, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	return nodes[0]
}

func replaceFile(t *testing.T, path, content string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestTheWriterReadsItsTokenAgainWhenItIsRefused(t *testing.T) { // sets the environment: not in parallel
	const token = "the-token-after-its-rotation"
	path := filepath.Join(t.TempDir(), "token")
	replaceFile(t, path, "the-token-before-its-rotation")
	t.Setenv("POSNET_API_TOKEN", "")
	t.Setenv("POSNET_API_TOKEN_FILE", path)
	node := dialFake(t, func(r *http.Request) string {
		if r.Header.Get("Authorization") != "Bearer "+token {
			return api.CodeUnauthorized
		}
		return ""
	})

	replaceFile(t, path, token)
	if _, err := node.RawBlocks(t.Context(), 1); err != nil {
		t.Error(err)
	}
}

func TestTheProgressFileBeginsAtZeroAndReplacesNoOtherFile(t *testing.T) {
	t.Parallel()
	earlier := progress.Mark{Height: 7}.String() + "\n"
	for name, c := range map[string]struct{ before, after, says string }{
		"a new file":                 {after: "0\n"},
		"an empty file":              {before: "\n", after: "0\n"},
		"that of an earlier release": {before: earlier, after: "0\n"},
		"a file of something else":   {before: "notes", after: "notes", says: "something else"},
	} {
		path := filepath.Join(t.TempDir(), "archived")
		if c.before != "" {
			replaceFile(t, path, c.before)
		}

		_, err := openProgressFile(path, "books", slog.New(slog.DiscardHandler))
		after, _ := os.ReadFile(path)
		if string(after) != c.after || (err != nil) != (c.says != "") || err != nil && !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: got %v, and the file has %q", name, err, after)
		}
	}
}

func TestTheFirstHeightIsRememberedUntilTheProgressFileIsRemoved(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "archived")
	open := func(want uint64) *progressFile {
		t.Helper()
		f, err := openProgressFile(path, "books", slog.New(slog.DiscardHandler))
		if err != nil || f.lowestFirst != want {
			t.Fatalf("got %+v and %v, want the first height %d", f, err, want)
		}
		return f
	}

	open(0).update(progress.Status{LowestFirstHeight: 7})
	open(7)
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	open(0)
	open(0)
}

func TestAMarkSurvivesARestartButNotAnotherLocation(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "archived")
	open := func(location string, want progress.Mark, wantFirst uint64) *progressFile {
		t.Helper()
		f, err := openProgressFile(path, location, slog.New(slog.DiscardHandler))
		stored, _ := readProgressFile(path)
		if err != nil || stored != want || f.reported != want || f.lowestFirst != wantFirst {
			t.Fatalf("%s: got %+v and %v, and the file has %v", location, f, err, stored)
		}
		return f
	}

	open("old", progress.Mark{}, 0).update(progress.Status{Height: 9, LowestFirstHeight: 1})
	open("old", progress.Mark{Height: 9}, 1)
	open("new", progress.Mark{}, 0)
	open("new", progress.Mark{}, 0)
}

// Release 0.7.0 has written the fixture. Never change it.
func TestTheFirstHeightOfRelease070IsRead(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/0.7.0")); err != nil {
		t.Fatal(err)
	}

	f, err := openProgressFile(filepath.Join(dir, "archived"), "books", slog.New(slog.DiscardHandler))
	if err != nil || f.lowestFirst != 7 {
		t.Errorf("got %+v and %v, want the first height 7", f, err)
	}
}

func TestAnEmptyProgressFileDoesNotEndTheWaitOfPruning(t *testing.T) {
	t.Parallel()
	clitest.Refused(t, NewCommand(), "it is empty", "write", t.TempDir(), "--progress-file", "")
}

func TestOnceEndsWithTheCommandThatProvesTheBackup(t *testing.T) {
	t.Parallel()
	verify := "  posnet archive verify 'my backup' --genesis-hash " + strings.Repeat("0", 64) + " --min-height 9"
	gap := &progress.Gap{First: 3, Last: 4}
	for name, c := range map[string]struct {
		options writeOptions
		status  progress.Status
		ends    string
	}{
		"no blocks": {ends: "when it has."},
		"whole":     {status: progress.Status{FirstHeight: 1, Height: 9}, ends: verify},
		"encrypted": {writeOptions{recipients: []string{"age1"}}, progress.Status{FirstHeight: 1, Height: 9}, verify + " --identity backup.key"},
		"a gap":     {status: progress.Status{FirstHeight: 7, Height: 9, Gap: gap}, ends: verify + " --since 8"},
		"no base":   {status: progress.Status{Height: 9, Gap: gap}, ends: "from another archive."},
	} {
		c.status.URL = "my backup"
		if got := strings.Join(c.options.nextStep(&c.status), "\n"); !strings.HasSuffix(got, c.ends) {
			t.Errorf("%s: got %q, want it to end with %q", name, got, c.ends)
		}
	}
}
