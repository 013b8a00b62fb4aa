package archivecmd

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/internal/archive/replay"
	"github.com/posnet/posnet/node"
)

// stored is an encrypted archive in a directory, with the blocks 1 to 3, a gap, a base, and the blocks 7 to 9.
type stored struct {
	t        *testing.T
	chain    *archivetest.Chain
	dir, key string
	last     string // the path of the last segment
}

func newKeyFile(t *testing.T) (path string, recipients []age.Recipient) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "backup.key")
	recipients, err := parseRecipients([]string{clitest.Must(t, NewCommand(), "keygen", "--out", path)})
	if err != nil {
		t.Fatal(err)
	}
	return path, recipients
}

func newStored(t *testing.T) *stored {
	c, b := archivetest.New(t, "books").GrowTo(9), archivetest.NewBucket()
	key, recipients := newKeyFile(t)
	w := c.WriteTo(b, recipients...)
	w.Segment(1, 3)
	w.Base(7)
	last := w.Segment(7, 9)

	dir := b.Save(t)
	return &stored{t: t, chain: c, dir: dir, key: key, last: filepath.Join(dir, last)}
}

// args are those of a command that reads the archive with its key.
func (s *stored) args(command string, more ...string) []string {
	return slices.Concat([]string{command, s.dir, "--genesis-hash", s.chain.Hash.String(), "--identity", s.key}, more)
}

func TestKeygenNeverOverwritesAndOnlyItsOwnerReadsTheKey(t *testing.T) {
	t.Parallel()
	path, _ := newKeyFile(t)
	before, _ := os.ReadFile(path)
	clitest.Refused(t, NewCommand(), "never overwritten", "keygen", "--out", path)
	clitest.Refused(t, NewCommand(), "--out is required", "keygen")

	after, _ := os.ReadFile(path)
	info, err := os.Stat(path)
	if err != nil || info.Mode().Perm() != 0o600 || !bytes.Equal(before, after) {
		t.Errorf("the key has changed, or its mode is wrong: %v, %v", info, err)
	}
	clitest.Shows(t, string(after), "# created: ", "\n# public key: age1", "\nAGE-SECRET-KEY-PQ-1")
}

func TestVerifyShowsItsProgressAndWhatItHasRead(t *testing.T) {
	t.Parallel()
	s := newStored(t)
	out := clitest.Must(t, NewCommand(), s.args("verify", "--until", "3")...)
	clitest.Shows(t, out, "verified", "the genesis", "block 3 of 2026-01-01 00:00:03 UTC", "block 1 of 3 (33%)\nblock 3 of 3 (100%)\n")

	out = clitest.Must(t, NewCommand(), s.args("verify", "--since", "latest", "-o", "json")...)
	var got summary
	if err := json.NewDecoder(strings.NewReader(out)).Decode(&got); err != nil {
		t.Fatal(err)
	}
	if got.FirstHeight != 7 || got.Hash != s.chain.BlockHash(9) || got.Blocks != 2 || !got.Private || got.ChainID != "books" {
		t.Errorf("got %+v", got)
	}
}

func TestProgressIsDescribedInOneLine(t *testing.T) {
	t.Parallel()
	for want, p := range map[string]replay.Progress{
		"snapshot of block 7,000: chunk 1 of 2": {Height: 7000, Chunk: 1, Chunks: 2},
		"block 15 of 30 (25%)":                  {First: 10, Height: 15, Target: 30},
		"block 31 of 31 (100%)":                 {Height: 31, Target: 30}, // a writer has added a block
	} {
		if got := describeProgress(p); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAnErrorOfAReaderSaysWhatHelps(t *testing.T) {
	t.Parallel()
	s := newStored(t)
	hash := s.chain.Hash.String()
	otherKey, _ := newKeyFile(t)

	for says, args := range map[string][]string{
		"--since 8 begins at the next snapshot": s.args("verify"),
		"name its file with --identity":         {"verify", s.dir, "--genesis-hash", hash},
		"add the right file with --identity":    {"verify", s.dir, "--genesis-hash", hash, "--identity", otherKey},
		"is not a file of age":                  s.args("verify", "--identity", s.last),
		"--genesis-hash is required":            {"verify", s.dir},
		"the location has archives of " + hash:  {"verify", s.dir, "--genesis-hash", strings.Repeat("ab", 32)},
		"leave the genesis hash out":            {"verify", filepath.Join(s.dir, hash), "--genesis-hash", hash},
		"--since is after --until":              s.args("verify", "--since", "2026-02-01", "--until", "2026-01-01"),
		"--min-height is above --until":         s.args("verify", "--min-height", "5", "--until", "4"),
		"--until: \"0\" is neither":             s.args("verify", "--until", "0"),
		"--trust-hash: ":                        s.args("verify", "--trust-hash", "ab"),
		"the blocks 10 to 12 are missing":       s.args("verify", "--since", "8", "--min-height", "12"),
		"leave out --until":                     s.args("verify", "--since", "8", "--until", "2027-01-01"),
		"must wait for its first snapshot":      {"verify", s.dir, "--genesis-hash", hash, "--identity", otherKey, "--since", "latest"},
		"--until or --before, not both":         s.args("verify", "--until", "3", "--before", "3"),
		"no block is before block 1":            s.args("verify", "--before", "1"),
		"--since is after --before":             s.args("verify", "--since", "9", "--before", "8"),
		"--min-height is not below --before":    s.args("verify", "--min-height", "4", "--before", "4"),
		"leave out --before":                    s.args("verify", "--since", "latest", "--before", "2027-01-01"),
		"--data-dir is required":                s.args("restore"),
	} {
		clitest.Refused(t, NewCommand(), says, args...)
	}
}

func TestRestoreWarnsOfAPeriodBeforeTheChainBegan(t *testing.T) {
	t.Parallel()
	args := newStored(t).args("restore", "--data-dir", t.TempDir(), "--since", "2025-03-01", "--until", "2025-04-01")
	clitest.Shows(t, clitest.Must(t, NewCommand(), args...), "the period has no blocks", "first block is of 2026-01-01T00:00:01Z")
}

func TestRestoreSaysWhatComesNextUnlessItRestoresAPeriod(t *testing.T) {
	t.Parallel()
	s, dir := newStored(t), t.TempDir()
	out := clitest.Must(t, NewCommand(), s.args("restore", "--data-dir", dir, "--since", "latest", "--before", "9")...)
	clitest.Shows(t, out, "the stored blocks 9 to 9", "needs a recovery before it pays", "valid on the real chain",
		"posnet node --data-dir "+dir, "posnet recovery plan --accept-loss --replace-all "+dir, "--skip 61000 --api-token-file")

	out = clitest.Must(t, NewCommand(), s.args("restore", "--data-dir", t.TempDir(), "--until", "3")...)
	if strings.Contains(out, "posnet ") {
		t.Errorf("a period needs no recovery:\n%s", out)
	}
}

func TestARestoreContinuesWhereTheBackupHasMoved(t *testing.T) {
	t.Parallel()
	c, oldBucket, newBucket := archivetest.New(t, "books").GrowTo(9), archivetest.NewBucket(), archivetest.NewBucket()
	c.WriteTo(oldBucket).Segment(1, 3)
	w := c.WriteTo(newBucket)
	w.Earlier(3, 7)
	w.Base(7)
	w.Segment(7, 9)
	old, moved := oldBucket.Save(t), newBucket.Save(t)
	restore := func(args ...string) []string {
		return append([]string{"restore", "--genesis-hash", c.Hash.String(), "--data-dir", t.TempDir()}, args...)
	}

	clitest.Shows(t, clitest.Must(t, NewCommand(), restore(old, "--moved-to", moved, "--until", "5")...), c.BlockHash(5).String())
	clitest.Shows(t, clitest.Must(t, NewCommand(), restore(old, "--moved-to", moved)...), c.BlockHash(9).String(), "--archive "+moved)
	clitest.Refused(t, NewCommand(), "--moved-to", restore(moved, "--until", "5")...)
	clitest.Refused(t, NewCommand(), "oldest first", restore(moved, "--moved-to", moved, "--until", "5")...)
	clitest.Refused(t, NewCommand(), "typo", restore(old, "--moved-to", moved+"/typo")...)
	clitest.Refused(t, NewCommand(), "exclude each other", restore(old, "--moved-to", moved, "--desk", "finance")...)
}

func TestARestoreThatCannotFitNamesItsRemedies(t *testing.T) {
	t.Parallel()
	err := new(restoreOptions).adviseRestore(&replay.SpaceError{Free: 900 << 20, Least: 2 << 30, Ample: 6 << 30, LatestFits: true})
	clitest.Shows(t, err.Error(), "at least 2.0 GiB, and 900 MiB are free", "a volume with 6.0 GiB free", "--since latest")
}

func TestTheProgressInALogIsNoError(t *testing.T) {
	t.Parallel()
	var stderr bytes.Buffer
	cmd := NewCommand()
	cmd.SetArgs(newStored(t).args("verify", "--until", "3"))
	cmd.SetOut(io.Discard)
	cmd.SetErr(&stderr)
	if err := cmd.ExecuteContext(t.Context()); err != nil || stderr.Len() > 0 {
		t.Errorf("got %v, and on standard error: %s", err, &stderr)
	}
}

func TestAWarningHasItsLevelWhereDatadogCollectsTheLog(t *testing.T) {
	for service, want := range map[string][]string{
		"":                     {"warning: another branch\n"},
		"posnet-backup-verify": {`"status":"warn"`, `"detail":"another branch"`},
	} {
		t.Setenv("DD_SERVICE", service)
		var stderr bytes.Buffer
		cmd := NewCommand()
		cmd.SetErr(&stderr)
		slog.New(newReplayMeter(cmd, "")).Warn("another branch")
		clitest.Shows(t, stderr.String(), want...)
	}
}

func TestRestoreFillsADirectoryOnce(t *testing.T) {
	t.Parallel()
	s, dir := newStored(t), filepath.Join(t.TempDir(), "new")
	args := s.args("restore", "--data-dir", dir)
	clitest.Shows(t, clitest.Must(t, NewCommand(), args...), "restored", "the snapshot of block 7", s.chain.BlockHash(9).String())
	if cfg := (node.Config{DataDir: dir}); !cfg.IsPrivate() {
		t.Error("the directory is not private")
	}

	clitest.Refused(t, NewCommand(), "restore into a new directory", args...)
	if err := os.RemoveAll(s.dir); err != nil {
		t.Fatal(err)
	}
	clitest.Shows(t, clitest.Must(t, NewCommand(), append(args, "--if-empty")...), "has blocks already")
}

func TestOnlyARestoreThatHasBegunKeepsANodeFromStarting(t *testing.T) {
	t.Parallel()
	s, cfg := newStored(t), node.Config{DataDir: t.TempDir()}
	otherKey, _ := newKeyFile(t)
	common := []string{"restore", "--genesis-hash", s.chain.Hash.String(), "--data-dir", cfg.DataDir}

	clitest.Refused(t, NewCommand(), "typo", slices.Concat(common, []string{s.dir + "/typo"})...)
	clitest.Refused(t, NewCommand(), "other recipients", slices.Concat(common, []string{s.dir, "--identity", otherKey})...)
	if err := cfg.CheckRestored(); err != nil {
		t.Error(err)
	}

	if err := os.Truncate(s.last, 500); err != nil {
		t.Fatal(err)
	}
	_, err := clitest.Run(t, NewCommand(), s.args("restore", "--data-dir", cfg.DataDir)...)
	clitest.Shows(t, fmt.Sprint(err), s.last+": it is cut off", "put that object back", "no node starts in "+cfg.DataDir)
	if cfg.CheckRestored() == nil {
		t.Error("a node would start")
	}
}

// interrupter cancels a command when it shows its progress.
type interrupter struct{ cancel context.CancelFunc }

func (i interrupter) Write(text []byte) (int, error) {
	i.cancel()
	return len(text), nil
}

func TestAnInterruptedRestoreIsRepeated(t *testing.T) {
	t.Parallel()
	s, cfg := newStored(t), node.Config{DataDir: t.TempDir()}
	args := s.args("restore", "--data-dir", cfg.DataDir)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	cmd := NewCommand()
	cmd.SetArgs(args)
	cmd.SetOut(interrupter{cancel})
	cmd.SetErr(io.Discard)
	clitest.Shows(t, fmt.Sprint(cmd.ExecuteContext(ctx)), "interrupted; no node starts")
	if cfg.CheckRestored() == nil {
		t.Error("a node would start")
	}
	clitest.Shows(t, clitest.Must(t, NewCommand(), append(args, "--if-empty")...), "restored")
}
