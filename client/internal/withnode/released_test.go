package withnode_test

import (
	_ "embed"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
)

// Release 0.4.0 wrote these files of a DirOutbox. It signed byTicket twice under one name: the second transaction, which
// has a higher fee, replaces the first. Never rewrite them.
//
//go:embed testdata/outbox-0.4.0.json
var releasedOutbox []byte

func TestATicketInTheDirOutboxOfAReleaseIsResent(t *testing.T) {
	t.Parallel()
	var released struct {
		Name  string
		ID    chain.Hash // of the second transaction
		Files map[string][]byte
	}
	expectError(t, json.Unmarshal(releasedOutbox, &released), nil)
	dir := t.TempDir()
	for name, content := range released.Files {
		expectError(t, os.WriteFile(filepath.Join(dir, name), content, 0o600), nil)
	}

	solo, net := connectVersion3(t)
	receipt, err := net.Pay(t.Context(), solo.Faucet, released.Name, byTicket, client.DirOutbox(dir))
	if err != nil || receipt.ID != released.ID {
		t.Errorf("got %+v and %v, want transaction %s", receipt, err, released.ID)
	}
}
