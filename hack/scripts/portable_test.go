package scripts_test

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// reportMatches fails the test for each line of a script, other than a comment, that matches one of the patterns.
func reportMatches(t *testing.T, file string, patterns []string) {
	t.Helper()
	missing := regexp.MustCompile(strings.Join(patterns, "|"))
	for n, line := range strings.Split(read(t, file), "\n") {
		found := missing.FindString(line)
		onlyOnLinux := found == "/proc/" && strings.Contains(line, "if on_linux; then")
		if found != "" && !onlyOnLinux && !strings.HasPrefix(strings.TrimSpace(line), "#") {
			t.Errorf("%s:%d has %q, which macOS lacks: %s", file, n+1, found, line)
		}
	}
}

func TestScriptsOfTheFirstMinutesRunInTheBashOfMacOS(t *testing.T) {
	t.Parallel()
	afterBash32 := []string{
		`\b(mapfile|readarray|coproc|BASHPID|EPOCHREALTIME|EPOCHSECONDS)\b`,
		`\b(declare|local|typeset) -[a-zA-Z]*[Ang]`,
		`\$\{[A-Za-z_]+(\^|,|@)`, `&>>`, `\|&`, `\bwait -n`, `\[\[ -v `, `;;?&`,
	}
	for _, name := range []string{"lib", "go", "cluster", "up", "down", "build", "image", "local-demo", "tool", "released-program"} {
		reportMatches(t, name+".sh", afterBash32)
	}
}

func TestScriptsUseOnlyTheToolsOfMacOS(t *testing.T) {
	t.Parallel()
	linuxOnly := regexp.MustCompile(`^(small-volumes|release|release-image|release-tools)\.sh$`)
	gnuFlags := []string{
		`\b(sed|xargs) -r\b`, `\bsed -(i |z)`, `\bbase64 -[dw]`, `\breadlink -f`, `\brealpath -m`, `\b(mv|cp|ln) -\w*T`,
		`\bdate -d`, `\bstat -c`, `(^|[^-a-z])timeout `, `\bgrep -P`, `\btac\b`, `\bhead -n -`, ` -printf `, `/proc/`,
	}
	scripts, err := filepath.Glob("*.sh")
	must(t, err)

	for _, file := range append(scripts, repository+"/Makefile") {
		if linuxOnly.MatchString(file) {
			continue
		}
		patterns := slices.Clone(gnuFlags)
		for _, program := range []string{"flock", "nproc", "sha256sum"} {
			if !strings.Contains(read(t, file), "if have "+program) {
				patterns = append(patterns, `(^|[^=])\b`+program+`\b`)
			}
		}
		reportMatches(t, file, patterns)
	}
}

// modulesAndGo prepares a tree with the modules of the project, in which gotestsum and go record where they run.
const modulesAndGo = `
for module in . hack/bench hack/localkube hack/localkube/kube hack/monitoring hack/new hack/tools; do
  mkdir -p "$module"
  touch "$module/go.mod"
done
printf '#!/bin/sh\necho "$1"\n' >hack/scripts/tool.sh
`

var recordingGo = map[string]string{
	"go":        `if [ "$1" = -C ]; then echo "$GOOS $3 $2"; fi`,
	"gotestsum": `echo "tested $PWD"`,
}

func TestAMacSkipsVisiblyWhatNeedsLinux(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"localkube", "bench", "linearizable", "endurance"} {
		out, said := succeeds(t, modulesAndGo+"hack/scripts/gotest.sh "+kind, nil, macOS, recordingGo)
		lacks(t, out, "tested")
		contains(t, said, "skipped: ", "needs Linux")
	}
}

func TestEveryModuleThatAMacTestsIsCompiledForDarwin(t *testing.T) {
	t.Parallel()
	const want = "darwin vet .\ndarwin vet hack/monitoring\ndarwin vet hack/new"
	if out, _ := succeeds(t, modulesAndGo+"hack/scripts/gotest.sh darwin", nil, recordingGo); out != want {
		t.Errorf("got\n%s\nwant\n%s", out, want)
	}
}

func TestMissingProgramsAreNamedBeforeTheClusterIsTouched(t *testing.T) {
	t.Parallel()
	for want, has := range map[string]string{"need jq": "cc", "needs a C compiler": "jq"} {
		programs := map[string]string{"go": "exit 0", has: "exit 0"}
		commands := `touch "$HOME/up"; hack/scripts/test.sh all || cat "$HOME/up"`
		_, said := succeeds(t, commands, nil, macOS, withKind, programs)
		contains(t, said, want)
	}
}

func TestAMacWithoutDockerIsToldWhyItGetsNoImage(t *testing.T) {
	t.Parallel()
	_, said := succeeds(t, "! hack/scripts/image.sh", nil, macOS)
	contains(t, said, "docker is not installed")
}
