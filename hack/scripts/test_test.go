package scripts_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// fakeKinds replaces each kind by one that says that it has run. It fails if FAILING has its name, and ends its
// lane if INTERRUPTED has.
const fakeKinds = `cd hack/scripts
exec 3>&1 # the output of a kind goes to its log
printf '#!/bin/sh\n' >build.sh
printf '#!/bin/sh\necho "$1"\n' >tool.sh
cat >gotest.sh <<'SCRIPT'
#!/bin/sh
echo "| ran $1" >&3
echo "the log of $1"
case "$1" in *e2e | machines) echo "$1" >>"$HOME/order" ;; esac
if [ "$1" = "$INTERRUPTED" ]; then kill 0; fi
[ "$1" != "$FAILING" ]
SCRIPT
`

// onlyGo is a machine on which no cluster can work.
var onlyGo = map[string]string{"go": "", "id": "echo 1000"}

// testMachine has all that make test-all asks for, and notes when its cluster is deleted.
var testMachine = map[string]string{
	"go": "", "cc": "", "jq": "", "minio": "", "docker": "",
	"kind": `if [ "$1" = delete ]; then echo down >>"$HOME/order"; fi`,
}

// kindsThatRan returns the sorted names in the output of test.sh.
func kindsThatRan(out string) []string {
	var kinds []string
	for _, match := range regexp.MustCompile(`\| ran (\S+)`).FindAllStringSubmatch(out, -1) {
		kinds = append(kinds, match[1])
	}
	slices.Sort(kinds)
	return kinds
}

func TestMakeTestEndsByNamingWhatItLeavesOut(t *testing.T) {
	t.Parallel()
	full, _ := succeeds(t, fakeKinds+"./test.sh all", nil, testMachine)
	lacks(t, full, "not tested", "the log of")
	contains(t, full, "ran endurance", "ran e2e")

	for name, machine := range map[string]map[string]string{"with a cluster": testMachine, "without one": onlyGo} {
		out, _ := succeeds(t, fakeKinds+"./test.sh; cat ../../dist/tests/short/skipped.txt", nil, machine)
		end := regexp.MustCompile(`(?s)(not tested on this machine|the skipped tests are listed).*`).FindString(out)
		ran, named := kindsThatRan(out), regexp.MustCompile(`[\w-]+`).FindAllString(end, -1)
		for _, kind := range kindsThatRan(full) {
			if slices.Contains(ran, kind) == slices.Contains(named, kind) {
				t.Errorf("%s, make test must either run the kind %s or name it; it runs %v, and ends with\n%s", name, kind, ran, end)
			}
		}
	}
}

func TestMakeTestSaysWhyItHasNoCluster(t *testing.T) {
	t.Parallel()
	out, _ := succeeds(t, fakeKinds+"./test.sh", nil, onlyGo)
	contains(t, out, "ran unit", "(the kinds controllers e2e): no cluster can work here", "kind: docker is not installed")
}

func TestAMissingClusterIsAnErrorWhereOneIsExpected(t *testing.T) {
	t.Parallel()
	for _, command := range []string{
		"CI=true ./test.sh", "CLUSTER=kind ./test.sh", "KINDS=e2e ./test.sh", "./test.sh all",
		"CI=true ./up.sh", "CLUSTER=kind ./up.sh",
	} {
		out, said := succeeds(t, fakeKinds+"! "+command, nil, onlyGo)
		contains(t, said, "error: ", "docker is not installed")
		lacks(t, out, "ran ")
	}
}

func TestTheFailedKindsAreRepeatedAlone(t *testing.T) {
	t.Parallel()
	const commands = fakeKinds + `if ./test.sh all; then exit 1; fi
echo REPEATED
FAILING= INTERRUPTED= KINDS=failed ./test.sh all`

	for fault, want := range map[string]string{
		"FAILING=loss":          "loss",
		"INTERRUPTED=older-e2e": "machines older-e2e",
		// The lane cluster has not begun.
		"INTERRUPTED=linearizable": "controllers e2e endurance linearizable machines older-api older-e2e release",
	} {
		out, _ := succeeds(t, commands, []string{fault, "VERSION=abc"}, testMachine)
		first, second, _ := strings.Cut(out, "REPEATED")
		contains(t, first, "to repeat all failed kinds: make test-all KINDS=failed")
		if got := strings.Join(kindsThatRan(second), " "); got != want {
			t.Errorf("after %s, it repeated %q, want %q", fault, got, want)
		}
		if !regexp.MustCompile(`(?m)^ageing +passed +\d+ +\d+  abc$`).MatchString(second) {
			t.Errorf("the result and the times of the first run are missing from:\n%s", second)
		}
	}
}

func TestKindsAreSelectedByName(t *testing.T) {
	t.Parallel()
	out, said := succeeds(t, fakeKinds+`KINDS=unit,clients ./test.sh; ! KINDS=unti ./test.sh`, nil, onlyGo)
	if got, want := kindsThatRan(out), []string{"clients", "unit"}; !slices.Equal(got, want) {
		t.Errorf("it ran %v, want %v", got, want)
	}
	contains(t, said, `there is no kind of test "unti"; choose from: unit `)
}

func TestFourMachinesAreTestedWhileNoOtherClusterIsUp(t *testing.T) {
	t.Parallel()
	const commands = fakeKinds + `./test.sh all >&2 3>&2; tr '\n' ' ' <"$HOME/order"`
	for variable, want := range map[string]string{
		"KEEP_CLUSTER=":  "e2e down older-e2e down machines down down",
		"KEEP_CLUSTER=1": "e2e",
	} {
		if out, _ := succeeds(t, commands, []string{variable}, testMachine); out != want {
			t.Errorf("with %s: got %q, want %q", variable, out, want)
		}
	}
}

// Some rows run only at night, and a row with a mistyped run or lane would never run.
func TestEveryRowOfTheTableIsValid(t *testing.T) {
	t.Parallel()
	out, _ := succeeds(t, `source hack/scripts/needs.sh
source hack/scripts/kinds.sh
for kind in "${ALL_KINDS[@]}"; do
  [[ "${RUNS_OF[$kind]}" =~ ^(short|full|both|alone)$ ]] || echo "$kind: unknown run"
  [[ "${LANE_OF[$kind]}" =~ ^(compute|cluster|local)$ ]] || echo "$kind: unknown lane"
  for need in ${NEEDS_OF[$kind]}; do
    declare -F "need_$need" >/dev/null || echo "$kind: unknown need $need"
  done
done`, nil)
	if out != "" {
		t.Error(out)
	}
}

func TestMakeTestSaysThatItHasEndedTheDemo(t *testing.T) {
	t.Parallel()
	const advice = "run make up again"
	out, said := succeeds(t, fakeDevnet+"hack/scripts/up.sh\n"+fakeKinds+"./test.sh", nil, onlyGo)
	contains(t, said, advice)
	contains(t, out, advice)

	out, _ = succeeds(t, fakeKinds+"./test.sh", nil, testMachine, map[string]string{
		"kind": `if [ "$1" = get ]; then echo posnet; fi`,
	})
	contains(t, out, advice)

	out, _ = succeeds(t, fakeKinds+"./test.sh", nil, onlyGo)
	lacks(t, out, advice)
}
