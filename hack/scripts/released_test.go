package scripts_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
)

// Whoever has no history is told how to get it, and no test may take that for success.
func TestReleasedVersionsNeedTheHistory(t *testing.T) {
	t.Parallel()
	require.Programs(t, "git")
	git := func(dir string, args ...string) {
		t.Helper()
		command := exec.CommandContext(t.Context(), "git", append([]string{"-c", "user.name=t", "-c", "user.email=t@example.org", "-C", dir}, args...)...)
		if out, err := command.CombinedOutput(); err != nil {
			t.Fatalf("git %v: %v\n%s", args, err, out)
		}
	}
	origin := t.TempDir()
	git(origin, "init", "--quiet")
	for _, subject := range []string{"one", "two"} {
		git(origin, "commit", "--quiet", "--allow-empty", "-m", subject)
	}
	for name, c := range map[string]struct {
		clone []string // arguments of git clone; none: a directory without git
		says  string
	}{
		"a shallow clone":         {clone: []string{"--depth=1"}, says: "git fetch --unshallow"},
		"a clone that is behind":  {clone: []string{"--no-local"}, says: "git fetch origin"},
		"a tree that is no clone": {says: "git clone"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tree := t.TempDir()
			if c.clone != nil {
				git(tree, append(append([]string{"clone", "--quiet"}, c.clone...), "file://"+origin, ".")...)
			}
			for _, name := range []string{"lib.sh", "go.sh", "released.sh"} {
				text, err := os.ReadFile(name)
				if err != nil {
					t.Fatal(err)
				}
				write(t, filepath.Join(tree, "hack", "scripts", name), string(text))
			}
			for _, args := range [][]string{nil, {"--programs"}, {"--check"}} {
				command := exec.CommandContext(t.Context(), "bash", append([]string{filepath.Join(tree, "hack", "scripts", "released.sh")}, args...)...)
				command.Env = append(os.Environ(), "XDG_CACHE_HOME="+t.TempDir(), "GIT_CEILING_DIRECTORIES="+filepath.Dir(tree))
				var said strings.Builder
				command.Stderr = &said
				out, err := command.Output()
				if err == nil || len(out) > 0 || !strings.Contains(said.String(), c.says) {
					t.Errorf("with %q it ended with %v, printed %q, and said, where %q was to be in it:\n%s", args, err, out, c.says, said.String())
				}
			}
		})
	}
}

func TestOnlyTheLastReleaseIsBuiltUnlessAnotherIsNamed(t *testing.T) {
	t.Parallel()
	require.Programs(t, "git")
	cache := t.TempDir()
	released := func(args ...string) (string, error) {
		command := exec.CommandContext(t.Context(), "bash", append([]string{"released.sh"}, args...)...)
		command.Env = append(os.Environ(), "XDG_CACHE_HOME="+cache)
		out, err := command.Output()
		return strings.TrimSpace(string(out)), err
	}

	list, err := released("--list")
	require.NoError(t, err)
	words := strings.Fields(list) // a commit and a version for each release
	for release := range slices.Chunk(words, 2) {
		write(t, filepath.Join(cache, "posnet", "released", release[0], "image"), "")
		write(t, filepath.Join(cache, "posnet", "released-programs", release[0], "version"), "")
	}

	last := words[len(words)-2]
	for args, dir := range map[string]string{
		"":                       "released/" + last,
		"--programs":             "released-programs/" + last,
		"--programs " + words[1]: "released-programs/" + words[0],
	} {
		want := filepath.Join(cache, "posnet", dir)
		if got, err := released(strings.Fields(args)...); err != nil || got != want {
			t.Errorf("with %q, got %q and %v, want %s", args, got, err, want)
		}
	}
	if got, err := released("--programs", "0.0.1"); err == nil {
		t.Errorf("got %q for a version that was never released", got)
	}
}
