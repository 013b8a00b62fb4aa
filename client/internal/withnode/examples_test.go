package withnode_test

import (
	"bytes"
	"encoding/json"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/keys"
)

func TestTheExamplesOfPackageClientPrintWhatTheySay(t *testing.T) {
	t.Parallel()
	code := must(os.ReadFile(filepath.Join(source, "example_test.go")))
	examples := regexp.MustCompile(`(?m)^func (Example\w*)\(`).FindAllSubmatch(code, -1)
	if len(examples) == 0 {
		t.Fatal("client/example_test.go has no examples")
	}
	program := buildExamples(t, bytes.ReplaceAll(code, []byte("// Prints:"), []byte("// Output:")))

	for _, match := range examples {
		name := string(match[1])
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			solo := newChain(t)
			web := httptest.NewServer(must(httpapi.New(eager{solo}, httpapi.Options{})).Handler())
			defer web.Close()

			run := exec.Command(program, "-test.v", "-test.timeout=5m", "-test.run=^"+name+"$")
			run.Dir = t.TempDir()
			run.Env = append(os.Environ(), "POSNET_NODE="+web.URL)
			require.NoError(t, keys.SavePrivateFile(filepath.Join(run.Dir, "customer.pem"), solo.Faucet))

			out, err := run.CombinedOutput()
			if err != nil || !bytes.Contains(out, []byte("--- PASS: "+name)) { // one without "Prints:" does not run
				t.Errorf("it has not passed (%v):\n%s", err, out)
			}
		})
	}
}

// buildExamples compiles a test file as a package of its own, and returns the path of its test program.
func buildExamples(t *testing.T, code []byte) string {
	t.Helper()
	dir := t.TempDir()
	file, overlay := filepath.Join(dir, "example_test.go"), filepath.Join(dir, "overlay.json")
	replace := map[string]string{filepath.Join(source, "examples", "example_test.go"): file}
	require.NoError(t, os.WriteFile(file, code, 0o600))
	require.NoError(t, os.WriteFile(overlay, must(json.Marshal(map[string]any{"Replace": replace})), 0o600))

	program := filepath.Join(dir, "examples.exe") // Windows needs the extension
	build := exec.Command("go", "test", "-c", "-vet=off", "-overlay", overlay, "-o", program, "./examples")
	build.Dir = source
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return program
}
