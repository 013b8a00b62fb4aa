//go:build unix

package browsertest_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/browsertest"
)

// asChild makes the test open a tab, in a process of its own: the browser starts once, and the test may fail.
const asChild = "POSNET_TEST_OPEN_TAB"

func TestOnlyAMissingBrowserOutsideCISkipsATest(t *testing.T) {
	if os.Getenv(asChild) != "" {
		defer browsertest.End()
		browsertest.Open(t, "http://127.0.0.1")
		return
	}

	// This directory has a chromium that ends at once.
	broken := t.TempDir()
	program, err := exec.LookPath("false")
	if err == nil {
		err = os.Symlink(program, filepath.Join(broken, "chromium"))
	}
	if err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct{ variable, result, says string }{
		{"CI=", "SKIP", "need Chromium"},
		{"CI=true", "FAIL", "need Chromium"},
		{"PATH=" + broken, "FAIL", "chromium does not start"},
		{"CHROMIUM=" + program, "FAIL", "false does not start"},
		{"CHROMIUM=missing", "FAIL", "missing does not start"},
	} {
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
		child.Env = []string{asChild + "=1", "TMPDIR=" + t.TempDir(), c.variable}
		out, _ := child.CombinedOutput() // the output has the result
		if !strings.Contains(string(out), "--- "+c.result) || !strings.Contains(string(out), c.says) {
			t.Errorf("%s: want %s and %q, got %q", c.variable, c.result, c.says, out)
		}
	}
}
