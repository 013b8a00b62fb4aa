package doctor

import (
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/httpapi"
)

func TestAConnectionDirectoryIsCheckedIfThereIsOne(t *testing.T) { // not parallel: it sets variables
	t.Setenv("POSNET_NODE", "")
	t.Setenv("POSNET_CONNECTION_DIR", "")
	if len(connectionChecks()) > 0 {
		t.Error("there is a check without a directory")
	}

	server, err := httpapi.New(httpapitest.New(t), httpapi.Options{Tokens: httpapitest.Tokens("valid")})
	if err != nil {
		t.Fatal(err)
	}
	web := httptest.NewServer(server.Handler())
	t.Cleanup(web.Close)

	dir := t.TempDir()
	t.Setenv("POSNET_CONNECTION_DIR", dir)
	m, cfg := newMachine(), newConfig(t)
	expect(t, checkConnection, m, cfg, Warning, "has no settings")

	for _, step := range []struct {
		file, text, says string
		want             Result
	}{
		{"token", "revoked", "names no node", OK},
		{"url", web.URL, "unauthorized", Warning},
		{"token", "valid", web.URL + " answers", OK},
	} {
		if err := os.WriteFile(filepath.Join(dir, step.file), []byte(step.text), 0o600); err != nil {
			t.Fatal(err)
		}
		expect(t, checkConnection, m, cfg, step.want, step.says)
	}
}
