package withnode_test

import (
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

func TestTheTokenOfTheFileInTheEnvironmentIsSent(t *testing.T) { // not parallel: it sets variables
	const token = "secret-of-the-shop"
	file := filepath.Join(t.TempDir(), "tokens")
	t.Setenv("POSNET_API_TOKEN", "")
	t.Setenv("POSNET_API_TOKEN_FILE", file)
	s, err := httpapi.New(httpapitest.New(t), httpapi.Options{PrivateChain: true, Tokens: httpapitest.Tokens(token)})
	if err != nil {
		t.Fatal(err)
	}
	web := httptest.NewServer(s.Handler())
	t.Cleanup(web.Close)
	askStatus := func() error {
		c, err := client.NewFailover(nil, web.URL)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		_, err = c.Status(t.Context())
		return err
	}

	if err := askStatus(); client.Code(err) != api.CodeUnauthorized || !strings.Contains(err.Error(), filepath.Dir(file)) {
		t.Errorf("without the file: got %v, want a refusal that names its directory", err)
	}

	if err := os.WriteFile(file, []byte("secret-of-the-auditor auditor read-only\n"+token+" shop\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := askStatus(); err != nil {
		t.Errorf("with the file: %v", err)
	}

	t.Setenv("POSNET_API_TOKEN", "wrong")
	if err := askStatus(); client.Code(err) != api.CodeUnauthorized {
		t.Errorf("POSNET_API_TOKEN does not override the file: %v", err)
	}
}

func TestPlainHTTPToAnHTTPSServerIsExplained(t *testing.T) {
	t.Parallel()
	url, _ := answering(t, 400, "Client sent an HTTP request to an HTTPS server.\n")
	c, err := client.New(url, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)

	if _, err := c.Node(t.Context()); err == nil || !strings.Contains(err.Error(), "write its URL with https://") {
		t.Errorf("got %v", err)
	}
}
