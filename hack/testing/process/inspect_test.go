//go:build unix

package process

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/wal"
)

func TestTheIntegrityCheckReadsTheLogAndTheMetrics(t *testing.T) {
	t.Parallel()
	const (
		none = `posnet_consensus_equivocations_total{kind="prevote"} 0`
		one  = `posnet_consensus_equivocations_total{kind="prevote"} 1`
	)
	for name, c := range map[string]struct {
		log, metrics string
		intact       bool
	}{
		"a healthy node":          {"recorded proposal dropped", none, true},
		"a refused start":         {"fatal error, exiting", none, true},
		"a crash of the runtime":  {"fatal error: concurrent map writes", none, false},
		"a damaged database":      {store.ErrCorrupt.Error(), none, false},
		"a damaged consensus log": {wal.ErrConsensusLog.Error(), none, false},
		"a wait for a repair":     {"damaged data: the node waits for 'posnet doctor --repair'", none, false},
		"a logged equivocation":   {"equivocation detected", none, false},
		"a counted equivocation":  {"", one, false},
		"a missing metric":        {"", "posnet_renamed_total 0", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			err := fakeNode(t, c.log, c.metrics).CheckIntegrity(t.Context())
			if intact := err == nil; intact != c.intact {
				t.Errorf("got the error %v, want intact to be %t", err, c.intact)
			}
		})
	}
}

// fakeNode has a log and a private port, but no process.
func fakeNode(t *testing.T, log, metrics string) *Node {
	t.Helper()
	private := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, metrics)
	}))
	t.Cleanup(private.Close)

	n := &Node{Name: "fake", Dir: filepath.Join(t.TempDir(), "fake"), port: private.Listener.Addr().(*net.TCPAddr).Port - 2}
	must(t, os.WriteFile(n.logFile(), []byte(log), 0o600))
	return n
}
