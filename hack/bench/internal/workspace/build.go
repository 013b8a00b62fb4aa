package workspace

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/posnet/posnet/hack/bench/internal/proc"
)

// LastRelease names the newest release to [Workspace.Other].
const LastRelease = "last"

// Build is a version of posnet.
type Build struct {
	Name string // for a person
	Exe  string
	Tree string // its source; "": unknown
}

// Script is a bash script in the source tree. It can call the functions of hack/scripts/lib.sh and clients.sh, so that
// benchmarks and tests install the same tools and share compiled packages.
func (w *Workspace) Script(name, script string, args ...string) proc.Command {
	const preamble = "source hack/scripts/lib.sh; source hack/scripts/clients.sh\n"
	args = append([]string{"-c", preamble + script, name}, args...)
	return proc.Command{Name: name, Exe: "bash", Args: args, Dir: w.Root, Group: true}
}

// Shell runs a [Workspace.Script], and returns its output without the spaces around it.
func (w *Workspace) Shell(ctx context.Context, name, script string, args ...string) (string, error) {
	out, err := w.Script(name, script, args...).Output(ctx, w.Records)
	return strings.TrimSpace(string(out)), err
}

// BuildPosnet builds the source tree, unless the options name a program. It returns the program's version.
func (w *Workspace) BuildPosnet(ctx context.Context) (string, error) {
	if w.Posnet == "" {
		w.Note("building posnet")
		if _, err := w.Shell(ctx, "build", `OUT="$1" hack/scripts/build.sh posnet`, w.Bin); err != nil {
			return "", err
		}
		w.Posnet = filepath.Join(w.Bin, "posnet")
	}

	out, err := proc.Output(ctx, w.Records, "posnet", w.Posnet, "version", "--output", "json")
	if err != nil {
		return "", err
	}
	var v struct {
		Version string `json:"version"`
	}
	if err := json.Unmarshal(out, &v); err != nil || v.Version == "" {
		return "", fmt.Errorf("%s does not say its version: %.200q", w.Posnet, out)
	}
	return v.Version, nil
}

// This is the build that is measured.
func (w *Workspace) This() Build { return Build{Name: "this build", Exe: w.Posnet, Tree: w.Root} }

// Other returns a build to compare with: [LastRelease], a release such as 0.10.0, a commit, or the path of a program. It
// builds each commit once, and keeps it.
func (w *Workspace) Other(ctx context.Context, name string) (Build, error) {
	if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
		exe, err := filepath.Abs(name)
		return Build{Name: name, Exe: exe}, err
	}

	releases, err := w.Shell(ctx, "releases", "hack/scripts/released.sh --list")
	if err != nil {
		return Build{}, err
	}
	revision, name := findRelease(releases, name)
	commit, err := w.Shell(ctx, "git", `git rev-parse --quiet --verify --end-of-options "$1^{commit}"`, revision)
	if ctx.Err() != nil {
		return Build{}, context.Cause(ctx)
	}
	if err != nil {
		return Build{}, fmt.Errorf("--other %s is no release, commit or program here; a shallow clone needs git fetch --unshallow", name)
	}

	tree := filepath.Join(w.Dir, "commits", commit)
	b := Build{Name: name, Exe: filepath.Join(tree, "bin", "posnet"), Tree: tree}
	if _, err := os.Stat(b.Exe); err == nil {
		return b, nil
	}

	w.Notef("building %s, once", name)
	const build = `rm -rf "$2" "$2.new"
mkdir -p "$2.new"
git archive "$1" | tar -x -C "$2.new"
go_build -C "$2.new" -ldflags=-s -o bin/posnet ./cmd/posnet
mv "$2.new" "$2"`
	_, err = w.Shell(ctx, "build", build, commit, tree)
	return b, err
}

// findRelease looks for a name in lines of "COMMIT VERSION", oldest first. It returns any other name twice.
func findRelease(releases, name string) (revision, version string) {
	revision, version = name, name
	for line := range strings.Lines(releases) {
		commit, released, _ := strings.Cut(strings.TrimSpace(line), " ")
		if name == LastRelease || name == released {
			revision, version = commit, released
		}
	}
	return revision, version
}

// Find returns the path of a program. The error ends with the advice.
func Find(program, advice string) (string, error) {
	for _, dir := range []string{"", "/usr/sbin/", "/sbin/"} { // only root has these two on PATH
		if path, err := exec.LookPath(dir + program); err == nil {
			return path, nil
		}
	}
	return "", fmt.Errorf("%s is not on PATH: %s", program, advice)
}
