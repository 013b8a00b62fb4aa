package scripts_test

import (
	"strings"
	"testing"
)

const withLinters = "git init -q; source hack/scripts/linters.sh\n"

// installShellcheck is the part of a package manager's stand-in that puts shellcheck into the directory $dir.
const installShellcheck = `mkdir -p "$dir"; printf '#!/bin/sh\necho checked\n' >"$dir/shellcheck"; chmod 755 "$dir/shellcheck"`

func TestShellFilesAreCheckedWhereverTheyAre(t *testing.T) {
	t.Parallel()
	out, _ := succeeds(t, withLinters+`
mkdir docs ignored
echo ignored >.gitignore
touch "docs/new file.sh" ignored/other.sh
printf '#!/usr/bin/env bash\n' >docs/hook
printf 'text\n#!/bin/sh\n' >docs/page.md
lint_shell`, nil, map[string]string{"shellcheck": `printf '%s\n' "$@"`})
	contains(t, out, "\ndocs/new file.sh\n", "\ndocs/hook\n", "\nhack/scripts/lib.sh\n")
	lacks(t, out, "page.md", "other.sh")
}

func TestShellcheckIsInstalledIfItIsMissing(t *testing.T) {
	t.Parallel()
	apt := `case "$*" in install*shellcheck) dir="$(dirname "$0")"; ` + installShellcheck + ` ;; esac`
	for name, c := range map[string]struct {
		machine   map[string]string
		installed bool
	}{
		"from conda-forge":       {map[string]string{"micromamba": `dir="$4/bin"; ` + installShellcheck}, true},
		"from Debian":            {map[string]string{"id": "echo 0", "apt-get": apt}, true},
		"after conda has failed": {map[string]string{"conda": "exit 1", "id": "echo 0", "apt-get": apt}, true},
		"not without root":       {map[string]string{"id": "echo 1000", "apt-get": apt}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out, said, err := sourced(t, t.TempDir(), withLinters+"lint_shell", []string{"CI=true"}, c.machine)
			if (out == "checked") != c.installed || (err == nil) != c.installed {
				t.Errorf("it printed %q and ended with %v:\n%s", out, err, said)
			}
		})
	}
}

func TestOutsideCIAMissingShellcheckIsOnlyReported(t *testing.T) {
	t.Parallel()
	_, said := succeeds(t, withLinters+"lint_shell", nil)
	contains(t, said, "skipped: shellcheck")
}

func TestPythonFilesAreCheckedWhereverTheyAreAndTestsByRuffOnly(t *testing.T) {
	t.Parallel()
	linters := map[string]string{"ruff": `echo "ruff $*"`, "mypy": `echo "mypy $*" >&2`}
	ruff, mypy := succeeds(t, withLinters+`
mkdir -p clients/python/tests hack/new
touch clients/python/added.py clients/python/tests/fixtures.py hack/new/tool.py hack/new/test_tool.py
printf '#!/usr/bin/env python3\n' >hack/new/script
PYTHON_LINTERS="$(dirname "$(command -v ruff)")"
lint_python`, nil, linters)

	sources := []string{"/added.py", "/tool.py", "/new/script"}
	tests := []string{"/fixtures.py", "/test_tool.py"}
	contains(t, ruff, append(tests, sources...)...)
	contains(t, mypy, sources...)
	lacks(t, mypy, tests...)
}

func TestEveryGoModuleOfOursIsLinted(t *testing.T) {
	t.Parallel()
	linters := map[string]string{
		"gofmt": "exit 0", "shellcheck": "exit 0", "actionlint": "exit 0",
		"nice":          `shift 2; exec "$@"`,
		"golangci-lint": `echo "./$(git rev-parse --show-prefix)"`,
	}
	out, _ := succeeds(t, modulesAndGo+"git init -q; mkdir -p clients/python; touch clients/python/requirements-lint.txt\n"+
		"hack/scripts/lint.sh", nil, linters)

	want := "./ ./hack/bench/ ./hack/localkube/ ./hack/monitoring/ ./hack/new/"
	if got := strings.ReplaceAll(out, "\n", " "); got != want {
		t.Errorf("linted %s, want %s", got, want)
	}
}
