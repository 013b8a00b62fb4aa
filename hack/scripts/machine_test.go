// Package scripts_test holds the tests of the shell scripts beside it, and of the workflows that call them. Programs that
// a script calls are replaced by stand-ins on PATH, so that what a test sees does not depend on the machine.
package scripts_test

import (
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
)

// repository is the root of the real tree.
const repository = "../.."

// commonPrograms are taken from the machine that runs the tests.
var commonPrograms = []string{
	"awk", "base64", "basename", "bash", "cat", "chmod", "cut", "dirname", "env", "find", "grep", "gzip", "head", "install", "ln",
	"mkdir", "mktemp", "mv", "nice", "nohup", "rm", "rmdir", "sed", "sleep", "sort", "tail", "tar", "tee", "touch", "tr",
	"uname", "xargs",
}

// sourced runs bash commands after cluster.sh, in a tree with a copy of the scripts, on a machine that has the given
// stand-ins and the common programs. It returns the standard output, what was reported, and the error.
func sourced(
	t *testing.T, tree, commands string, variables []string, machine ...map[string]string,
) (out, said string, err error) {
	t.Helper()
	scripts, err := filepath.Glob("*.sh")
	must(t, err)
	for _, name := range scripts {
		write(t, filepath.Join(tree, "hack", "scripts", name), read(t, name))
	}
	write(t, filepath.Join(tree, "hack", "kind.yaml"), read(t, "../kind.yaml"))
	programs := install(t, machine)
	if strings.Contains(commands, "git init") {
		require.Programs(t, "git")
		link(t, programs, "git")
	}

	command := exec.CommandContext(t.Context(), filepath.Join(programs, "bash"),
		"-c", `source "$1"; eval "$2"`, "bash", filepath.Join(tree, "hack", "scripts", "cluster.sh"), commands)
	command.Env = append([]string{"PATH=" + programs, "HOME=" + t.TempDir(), "TMPDIR=" + t.TempDir()}, variables...)
	var complaint strings.Builder
	command.Stderr = &complaint
	text, err := command.Output()
	return strings.TrimSpace(string(text)), complaint.String(), err
}

// install returns a directory with the programs of a machine. A later stand-in replaces an earlier one of the same name.
func install(t *testing.T, machine []map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	standIns := map[string]string{}
	for _, part := range machine {
		maps.Copy(standIns, part)
	}
	for name, does := range standIns {
		write(t, filepath.Join(dir, name), "#!/bin/sh\n"+does)
	}

	ofSystem := []string{"sha256sum", "nproc"}
	if runtime.GOOS == "darwin" {
		ofSystem = []string{"shasum", "getconf", "ps"}
	}
	for _, name := range append(ofSystem, commonPrograms...) {
		if _, replaced := standIns[name]; !replaced {
			link(t, dir, name)
		}
	}
	return dir
}

// link puts a program of this machine into a directory.
func link(t *testing.T, dir, name string) {
	t.Helper()
	path, err := exec.LookPath(name)
	must(t, err)
	must(t, os.Symlink(path, filepath.Join(dir, name)))
}

// filesNamed returns the repository's source files whose name matches a pattern, such as /hack/bench/go.mod.
func filesNamed(t *testing.T, pattern string) (files []string) {
	t.Helper()
	notSources := []string{".git", ".localkube", ".devnet", "bin", "demo", "dist", "node_modules", "testdata"}
	must(t, fs.WalkDir(os.DirFS(repository), ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && slices.Contains(notSources, entry.Name()) {
			return fs.SkipDir
		}
		matches, err := filepath.Match(pattern, entry.Name())
		if matches {
			files = append(files, "/"+path)
		}
		return err
	}))
	if len(files) == 0 {
		t.Fatalf("no file is named %s", pattern)
	}
	return files
}

// write creates an executable file and its directory.
func write(t *testing.T, file, text string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(file), 0o755))

	// A process that another test forks now would inherit the open file, which could then not be executed.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	must(t, os.WriteFile(file, []byte(text+"\n"), 0o700))
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	must(t, err)
	return string(text)
}

var must = require.NoError

// contains fails the test unless the text has all the parts.
func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing from:\n%s", part, text)
		}
	}
}

// lacks fails the test if the text has one of the parts.
func lacks(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if strings.Contains(text, part) {
			t.Errorf("%q must not be in:\n%s", part, text)
		}
	}
}

// succeeds is sourced for commands that must succeed.
func succeeds(t *testing.T, commands string, variables []string, machine ...map[string]string) (out, said string) {
	t.Helper()
	out, said, err := sourced(t, t.TempDir(), commands, variables, machine...)
	if err != nil {
		t.Fatalf("%v\n%s\n%s", err, out, said)
	}
	return out, said
}
