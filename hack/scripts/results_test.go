package scripts_test

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// event is a line of go test -json.
func event(action, pkg, test string) string {
	return fmt.Sprintf(`{"Action":%q,"Package":%q,"Test":%q}`+"\n", action, pkg, test)
}

// skipping returns the events of a test in package a that logs some messages and is skipped.
func skipping(test string, messages ...string) string {
	const output = `{"Action":"output","Package":"a","Test":%q,"Output":%q}` + "\n"
	var events strings.Builder
	for _, message := range messages {
		fmt.Fprintf(&events, output, test, "    a_test.go:12: "+message+"\n")
	}
	fmt.Fprintf(&events, output, test, "--- SKIP: "+test+" (0.00s)\n")
	return events.String() + event("skip", "a", test)
}

func TestTheEndOfARunRepeatsWhatFailed(t *testing.T) {
	t.Parallel()
	const (
		pass = `{"Action":"pass","Test":"TestA"}` + "\n"
		fail = `{"Action":"fail","Test":"TestB"}` + "\n"
		skip = `{"Action":"skip","Test":"TestC"}` + "\n"

		listed    = "the skipped tests are listed in DIR/skipped.txt\n"
		repeatAll = "to repeat all failed kinds: make test KINDS=failed\n"
	)
	for name, c := range map[string]struct {
		files   map[string]string
		want    string
		skipped string // a part of the file
		fails   bool
	}{
		"all passed": {
			files:   map[string]string{"unit.json": pass + skip + `{"Action":"pass"}`, "older/e2e.json": pass, "unit": "DONE 2 tests"},
			want:    listed + "total: 1 passed, 0 failed, 1 skipped\n",
			skipped: "  no reason given\n    TestC\n",
		},
		"a test function counts once, with its worst run": {
			files: map[string]string{
				"unit.json": event("pass", "a", "TestA/case") + event("pass", "a", "TestA") + event("pass", "b", "TestA") +
					skipping("TestSlow", "it is slow") + event("fail", "a", "TestFlaky") + event("pass", "a", "TestFlaky"),
				"process.json": event("pass", "a", "TestSlow") + skipping("TestA", "it has run") + `{"Action":"pass","Te`,
			},
			want: "total: 3 passed, 1 failed, 0 skipped\n",
		},
		"skipped tests are grouped by their last message": {
			files: map[string]string{
				"unit.json": skipping("TestD", "needs root") + skipping("TestC", "needs root") + skipping("TestB", "needs root") +
					skipping("TestE/case", "needs root") + event("pass", "a", "TestE") + skipping("TestA", "the seed is 1", `missing here: needs "sh"`),
				"left-out":       "the client needs python3\nthe client needs python3",
				"older/left-out": "a release needs Linux",
			},
			want: "not tested on this machine:\n  a release needs Linux\n  the client needs python3\n  needs \"sh\" (1 skipped)\n" +
				listed + "total: 1 passed, 0 failed, 4 skipped\n",
			skipped: "  needs root\n    TestB\n    TestC\n    TestD\n    TestE/case\n",
		},
		"a Go test failed before others passed": {
			files: map[string]string{
				"e2e.json":   pass + fail,
				"e2e.failed": "✖  e2e (1s)\n\n=== Failed\n=== FAIL: e2e TestB\n  wh\x00y\n\nDONE 1 tests, 1 failure\nok\nDONE 1 tests",
			},
			want: "--- e2e\n=== FAIL: e2e TestB\n  why\n" +
				"failed: e2e. To repeat:\n  make test KINDS=e2e RUN=TestB\n" + repeatAll + "total: 1 passed, 1 failed, 0 skipped\n",
			fails: true,
		},
		"a long report is shown in full": {
			files: map[string]string{"unit.failed": "=== FAIL: node/a TestB/case\n" + strings.Repeat("step\n", 50) + "DONE 1 tests"},
			want: "--- unit\n=== FAIL: node/a TestB/case\n" + strings.Repeat("step\n", 50) +
				"failed: unit. To repeat:\n  make unit PKG=./node/a RUN=TestB\n" + repeatAll + "total: 0 passed, 1 failed, 0 skipped\n",
			fails: true,
		},
		"tests of both clients failed": {
			files: map[string]string{
				"clients.json": event("fail", "typescript", "1") + event("fail", "python", "1"),
				"clients.failed": "✖ pays (1ms)\n✔ reads (1ms)\nℹ fail 1\n\n✖ failing tests:\n\n✖ pays (1ms)\n  Error: why\n" +
					"FAIL: test_pays\nAssertionError\nRan 2 tests in 1s\nFAILED",
			},
			want: "--- clients\n✖ pays (1ms)\n✖ failing tests:\n✖ pays (1ms)\n  Error: why\nFAIL: test_pays\nAssertionError\n" +
				"failed: clients. To repeat:\n  make test KINDS=clients\n" + repeatAll + "total: 0 passed, 2 failed, 0 skipped\n",
			fails: true,
		},
		"no test ran": {
			files: map[string]string{"e2e.failed": "error: no cluster"},
			want: "--- e2e\nerror: no cluster\nfailed: e2e. To repeat:\n  make test KINDS=e2e\n" +
				repeatAll + "total: 0 passed, 1 failed, 0 skipped\n",
			fails: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			for file, text := range c.files {
				write(t, filepath.Join(dir, file), text)
			}
			got, err := exec.CommandContext(t.Context(), "./results.sh", dir).CombinedOutput()
			contains(t, read(t, dir+"/skipped.txt"), c.skipped)
			if strings.ReplaceAll(string(got), dir, "DIR") != c.want || (err != nil) != c.fails {
				t.Errorf("printed (%v)\n%s\nwant (failure: %t)\n%s", err, got, c.fails, c.want)
			}
		})
	}
}

func TestTheTestsOfTheClientsAreCountedFromTheirLogs(t *testing.T) {
	t.Parallel()
	const commands = `source hack/scripts/clients.sh
mkdir results
printf '%s\n' "$LOG" >log
count_tests client log >results/client.json
hack/scripts/results.sh results >summary
cat results/skipped.txt
tail -n 1 summary`

	const heading, total = "skipped tests and subtests, by reason:\n", "\ntotal: 2 passed, 0 failed, 1 skipped"
	for log, want := range map[string]string{
		"✔ pays (1ms)\n﹣ a page (0.2ms) # no browser\nℹ pass 2\nℹ fail 0\nℹ skipped 1": "  no browser\n    a page",
		"Ran 3 tests in 1s\n\nOK (skipped=1)":                                          "  no reason given\n    client 3",
	} {
		if out, _ := succeeds(t, commands, []string{"LOG=" + log}); out != heading+want+total {
			t.Errorf("for the log\n%s\ngot\n%s\nwant\n%s", log, out, heading+want+total)
		}
	}
}
