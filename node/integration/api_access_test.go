package integration

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// statusOfGet returns the status with which a port on loopback answers a request. An empty token is not sent.
func statusOfGet(t *testing.T, port int, path, token string) int {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, fmt.Sprintf("http://127.0.0.1:%d%s", port, path), nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Close = true
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}

	res, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	return res.StatusCode
}

func TestAPrivateNodeCreatesATokenAndRequiresItOnBothPorts(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 1, nil)
	network.tune = func(_ int, cfg *node.Config) { cfg.PrivateChain = true }
	network.start(0)
	ports := network.nodes[0].ports

	file := filepath.Join(network.dirs[0], "api-tokens")
	token, err := tokenfile.ReadFirst(file)
	if err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the file is %v, %v, want it readable by its owner only", info, err)
	}

	for _, c := range []struct {
		port   int
		path   string
		public bool
	}{
		{ports.API, "/api/v1/node", true},
		{ports.API, "/api/v1/status", false},
		{ports.API, "/api/v1/genesis", false},
		{ports.API, "/validators", false},
		{ports.Private, "/metrics", true},
		{ports.Private, "/healthz", true},
		{ports.Private, "/readyz", true},
		{ports.Private, "/logs", false},
		{ports.Private, "/any/future/route", false},
		{ports.Private, "/metrics/../logs", false},
	} {
		if got := statusOfGet(t, c.port, c.path, ""); (got != http.StatusUnauthorized) != c.public {
			t.Errorf("%s without a token: status %d, want public: %t", c.path, got, c.public)
		}
		if got := statusOfGet(t, c.port, c.path, token); got == http.StatusUnauthorized {
			t.Errorf("%s refuses the token", c.path)
		}
	}
}
