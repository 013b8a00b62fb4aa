package scripts_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestTheEndOfARunRepeatsWhatFailed(t *testing.T) {
	t.Parallel()
	const (
		pass = `{"Action":"pass","Test":"TestA"}` + "\n"
		fail = `{"Action":"fail","Test":"TestB"}` + "\n"
		skip = `{"Action":"skip","Test":"TestC"}` + "\n"
	)
	for name, c := range map[string]struct {
		files map[string]string
		want  string
		fails bool
	}{
		"all passed": {
			files: map[string]string{"unit.json": pass + skip + `{"Action":"pass"}`, "older/e2e.json": pass, "unit": "DONE 2 tests"},
			want:  "total: 2 passed, 0 failed, 1 skipped\n",
		},
		"a Go test failed before others passed": {
			files: map[string]string{
				"e2e.json":                     pass + fail,
				"e2e on Kubernetes 1.0.failed": "✖  e2e (1s)\n\n=== Failed\n=== FAIL: e2e TestB\n  wh\x00y\n\nDONE 1 tests, 1 failure\nok\nDONE 1 tests",
			},
			want: "--- e2e on Kubernetes 1.0\n=== FAIL: e2e TestB\n  why\n" +
				"failed: e2e on Kubernetes 1.0\n  === FAIL: e2e TestB\ntotal: 1 passed, 1 failed, 0 skipped\n",
			fails: true,
		},
		"a long report keeps its start and its end": {
			files: map[string]string{"unit.failed": "=== FAIL: TestB\nfirst\n" + strings.Repeat("step\n", 50) + "last\nDONE 1 tests"},
			want: "--- unit\n=== FAIL: TestB\nfirst\n" + strings.Repeat("step\n", 8) + "    [33 lines omitted]\n" + strings.Repeat("step\n", 9) +
				"last\nfailed: unit\n  === FAIL: TestB\ntotal: 0 passed, 1 failed, 0 skipped\n",
			fails: true,
		},
		"tests of both clients failed": {
			files: map[string]string{
				"clients.json":   fail + fail,
				"clients.failed": "not ok 1 - pays\n  error: why\n  ...\nok 2 - reads\nFAIL: test_pays\nAssertionError\nRan 2 tests in 1s\nFAILED",
			},
			want: "--- clients\nnot ok 1 - pays\n  error: why\nFAIL: test_pays\nAssertionError\n" +
				"failed: clients\n  not ok 1 - pays\n  FAIL: test_pays\ntotal: 0 passed, 2 failed, 0 skipped\n",
			fails: true,
		},
		"no test ran": {
			files: map[string]string{"e2e.failed": "error: no cluster"},
			want:  "--- e2e\nerror: no cluster\nfailed: e2e\ntotal: 0 passed, 1 failed, 0 skipped\n",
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
			if string(got) != c.want || (err != nil) != c.fails {
				t.Errorf("printed (%v)\n%s\nwant (failure: %t)\n%s", err, got, c.fails, c.want)
			}
		})
	}
}
