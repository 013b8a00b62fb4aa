package startup

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// tree returns a workspace whose source tree has these files.
func tree(t *testing.T, files map[string]string) *workspace.Workspace {
	t.Helper()
	w := &workspace.Workspace{Options: workspace.Options{Root: t.TempDir(), Note: func(string) {}}, Records: t.TempDir()}
	for name, text := range files {
		file := filepath.Join(w.Root, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	return w
}

func TestUpTimeIsTheMedianOfTheLastThreeOfItsKind(t *testing.T) {
	const lines = "warm 900\nwarm 20\ncold 200\nwarm 30\nwarm soon\n\nwarm 10\n"
	if warm, cold := upTime(lines, "warm"), upTime(lines, "cold"); warm != 20 || cold != 200 {
		t.Errorf("got %v and %v, want 20 and 200", warm, cold)
	}
	if got := upTime("", "warm"); figure.Measured(got) {
		t.Errorf("without a time it is %v", got)
	}
}

func TestTheImageIsMeasuredCompressed(t *testing.T) {
	w := tree(t, map[string]string{"dist/posnet-1.tar": strings.Repeat("a", 100_000)})
	if got, err := compressedImage(t.Context(), w); err != nil || got < 20 || got > 1000 {
		t.Errorf("got %v bytes (%v)", got, err)
	}
}

func TestWithoutTheKubeconfigOfTheTreeNoClusterIsAsked(t *testing.T) {
	w := tree(t, map[string]string{".localkube/bin/kubectl": "#!/bin/sh\ntouch asked\n"})
	got, err := applyToFirstBlock(t.Context(), w, 1)
	if _, asked := os.Stat(filepath.Join(w.Root, "asked")); err != nil || figure.Measured(got) || asked == nil {
		t.Errorf("got %v (%v), and kubectl has run: %t", got, err, asked == nil)
	}
}

func TestANetworkIsAppliedUntilAnyPodHasABlockAndThenDeleted(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.Contains(r.URL.Path, "/pods/demo-2:") {
			http.Error(w, "no such pod", http.StatusNotFound)
			return
		}
		fmt.Fprint(w, `{"height":1}`)
	}))
	t.Cleanup(server.Close)

	kubectl := fmt.Sprintf(`#!/bin/sh
if [ "$3" = proxy ]; then echo "Starting to serve on %s"; exec sleep 600; fi
echo "$@" >>calls
`, server.Listener.Addr())
	w := tree(t, map[string]string{".localkube/bin/kubectl": kubectl, ".localkube/kubeconfig-kind": "", ".localkube/cluster": "kind\n"})
	if got, err := applyToFirstBlock(t.Context(), w, 1); err != nil || !figure.Measured(got) {
		t.Fatalf("got %v (%v)", got, err)
	}

	calls, err := os.ReadFile(filepath.Join(w.Root, "calls"))
	rest := string(calls)
	for _, want := range []string{"kubeconfig-kind", "create namespace posnet-bench-", "apply", "delete namespace posnet-bench-"} {
		var found bool
		if _, rest, found = strings.Cut(rest, want); !found {
			t.Fatalf("%q is missing or out of order in (%v)\n%s", want, err, calls)
		}
	}
}
