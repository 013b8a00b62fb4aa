package commands_test

import (
	"encoding/pem"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
)

func writeDirectory(t *testing.T, files map[string]string) string {
	dir := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// useDirectory names a connection directory with these files, so its test cannot be parallel.
func useDirectory(t *testing.T, files map[string]string) {
	t.Setenv("POSNET_CONNECTION_DIR", writeDirectory(t, files))
	t.Setenv("POSNET_NODE", "")
}

func TestCommandsTakeTheirDefaultsFromTheConnectionDirectory(t *testing.T) {
	solo, _, faucet := clitest.Served(t)
	server, err := httpapi.New(solo, httpapi.Options{PrivateChain: true, Tokens: httpapitest.Tokens("of-the-shop")})
	if err != nil {
		t.Fatal(err)
	}
	web := httptest.NewTLSServer(server.Handler())
	t.Cleanup(web.Close)
	files := map[string]string{
		"url": web.URL, "token": "of-the-shop", "genesis-hash": solo.GenesisHash().String(),
		"ca.crt": string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: web.Certificate().Raw})),
	}

	useDirectory(t, files)
	clitest.Must(t, commands.New(), "query", "status")
	clitest.Must(t, commands.New(), "tx", "transfer", solo.Spare.String(), "5", "--key-file", faucet, "--outbox", t.TempDir())

	files["genesis-hash"] = chain.Hash{1}.String()
	useDirectory(t, files)
	clitest.Refused(t, commands.New(), "which the connection directory", "query", "status")
	clitest.Must(t, commands.New(), "query", "status", "--genesis-hash", solo.GenesisHash().String())

	delete(files, "ca.crt")
	useDirectory(t, files)
	clitest.Refused(t, commands.New(), "add the certificate of its authority", "query", "status")
}

func TestOnlyCommandsThatNeedTheConnectionDirectoryReportAWrongOne(t *testing.T) {
	_, node, _ := clitest.Served(t)
	useDirectory(t, nil)

	clitest.Must(t, commands.New(), "version")
	clitest.Refused(t, commands.New(), "POSNET_CONNECTION_DIR", "query", "status", "--node", node)
	clitest.Refused(t, commands.New(), "has no settings", "verify", "file", "proof")
}
