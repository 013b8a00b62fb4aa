package scripts_test

import (
	"regexp"
	"strings"
	"testing"
)

// toyModule prepares a tree for toyGo. The package decoder measures memory and starts goroutines.
const toyModule = modulesAndGo + `mkdir decoder slow plain
echo '"toy/hack/testing/'hostile'"' >decoder/a_test.go
echo 'testing.'Short'()' >slow/a_test.go
touch plain/a_test.go
`

// toyGo prints the arguments of go test, and reports one test that has ended with $ACTION.
var toyGo = map[string]string{
	"cc": "exit 0",
	"go": `case "$1 $2" in
		"list -m") echo toy ;;
		list*) printf 'toy/%s\n' decoder slow plain hack/endurance ;;
		run*) printf 'toy/%s\n' decoder hack/endurance ;;
		test*) exit 1 ;;
		esac`,
	"gotestsum": `while [ "$1" != --jsonfile ]; do shift; done
		echo '{"Action":"pass","Package":"toy"}' >"$2"
		echo '{"Action":"'"${ACTION:-pass}"'","Package":"toy","Test":"TestA"}' >>"$2"
		shift 2
		echo "$@"`,
}

// Memory is measured only without the race detector: by unit in `make test`, and by full in `make test-all`.
func TestEachKindTestsItsPackages(t *testing.T) {
	t.Parallel()
	for kind, want := range map[string]string{
		"unit":      "-short toy/decoder toy/slow toy/plain",
		"full":      "toy/decoder toy/slow",
		"rest":      "toy/plain",
		"race":      "-short -race toy/decoder",
		"race-all":  "-short -race toy/decoder",
		"race-rest": "-short -race toy/slow toy/plain",
	} {
		out, _ := succeeds(t, toyModule+"hack/scripts/gotest.sh "+kind, nil, toyGo)
		selected := regexp.MustCompile(`-short|-race|toy/\S+`).FindAllString(out, -1)
		if got := strings.Join(selected, " "); got != want {
			t.Errorf("%s runs %q, want %q", kind, got, want)
		}
	}
}

func TestAKindFailsIfNoTestHasRun(t *testing.T) {
	t.Parallel()
	for variables, fails := range map[string]bool{
		"ACTION=none":         true,
		"ACTION=skip":         false,
		"ACTION=skip CI=true": true,
		"ACTION=pass CI=true": false,
	} {
		_, said, err := sourced(t, t.TempDir(), toyModule+"hack/scripts/gotest.sh unit", strings.Fields(variables), toyGo)
		if (err != nil) != fails || strings.Contains(said, "no test of unit has run") != fails {
			t.Errorf("%s: got %v, want a failure: %t\n%s", variables, err, fails, said)
		}
	}
}

func TestFuzzingFailsOnAPackageThatDoesNotCompile(t *testing.T) {
	t.Parallel()
	_, said := succeeds(t, "! hack/scripts/fuzz.sh 1s ./decoder", nil, toyGo)
	contains(t, said, "cannot list the fuzz targets of ./decoder")
}

// For go test, a pattern that matches nothing is no error.
func TestEveryTestThatAScriptNamesExists(t *testing.T) {
	t.Parallel()
	textOf := func(patterns ...string) string {
		var text strings.Builder
		for _, pattern := range patterns {
			for _, file := range filesNamed(t, pattern) {
				text.WriteString(read(t, repository+file))
			}
		}
		return text.String()
	}

	declared := textOf("*_test.go")
	for _, name := range regexp.MustCompile(`Test[A-Z][[:alnum:]]+`).FindAllString(textOf("Makefile", "*.sh", "*.yml"), -1) {
		if !strings.Contains(declared, "func "+name) {
			t.Errorf("a script selects %s, and no test begins with that name", name)
		}
	}
}

func TestTheTypeScriptClientIsBuiltAgainOnlyAfterAChange(t *testing.T) {
	t.Parallel()
	const commands = `source hack/scripts/clients.sh
mkdir -p node/httpapi "$TYPESCRIPT"/{src,test,dist,node_modules}
touch node/httpapi/openapi.yaml "$TYPESCRIPT"/{package.json,src/a.ts}
build_typescript
build_typescript
echo changed >&2
touch -t 209901010000 "$TYPESCRIPT/src/a.ts"
build_typescript`

	const want = "built\nchanged\nbuilt\n"
	if _, said := succeeds(t, commands, nil, map[string]string{"npm": "echo built"}); said != want {
		t.Errorf("got %q, want %q", said, want)
	}
}

func TestAShortRunDropsNoTestByItsName(t *testing.T) {
	t.Parallel()
	out, _ := succeeds(t, toyModule+"for kind in unit full race; do SHORT=1 hack/scripts/gotest.sh $kind; done", nil, toyGo)
	lacks(t, out, "-skip")
}

func TestAKindThatHangsEndsAtItsTimeLimit(t *testing.T) {
	t.Parallel()
	// The limit passes as soon as the tests hang.
	hanging := map[string]string{
		"gotestsum": `touch "$HOME/hangs"; exec tail -f /dev/null`,
		"sleep":     `[ "$1" = 420 ] || exec tail -f /dev/null; until [ -f "$HOME/hangs" ]; do :; done`,
	}
	_, said := succeeds(t, toyModule+"! MINUTES=7 hack/scripts/gotest.sh unit", nil, toyGo, hanging)
	contains(t, said, "the kind unit, whose limit MINUTES sets, did not end within the time limit of 420 s")
}

func TestTheSettingsOfTheTerminalDoNotReachTheTests(t *testing.T) {
	t.Parallel()
	variables := []string{"POSNET_NODE=a", "POSNET_OPERATOR_IMAGE=b", "POSNET_OPERATOR_SEED=7", "POSNET=c"}
	showing := map[string]string{"gotestsum": "env\n" + toyGo["gotestsum"]}
	out, _ := succeeds(t, toyModule+"CDPATH=. hack/scripts/gotest.sh unit", variables, toyGo, showing)
	contains(t, out, "POSNET_OPERATOR_SEED=7", "POSNET=c")
	lacks(t, out, "POSNET_NODE", "POSNET_OPERATOR_IMAGE", "CDPATH")
}

func TestAnInterpreterThatIsTooOldCountsAsMissing(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ ready, program, version, want string }{
		{"typescript_ready", "node", "v8.17.0", "needs Node.js 26"},
		{"typescript_ready", "node", "v25.9.0", "needs Node.js 26"},
		{"typescript_ready", "node", "v26.0.0", "ready"},
		{"typescript_ready", "node", "v27.1.0", "ready"},
		{"python_ready", "python3", "Python 3.8.10", "needs python3 3.9"},
		{"python_ready", "python3", "Python 3.11.2", "ready"},
	} {
		commands := "source hack/scripts/clients.sh; if " + c.ready + "; then note ready; fi"
		_, said := succeeds(t, commands, nil, map[string]string{c.program: "echo " + c.version, "npm": ""})
		contains(t, said, c.want)
	}
}
