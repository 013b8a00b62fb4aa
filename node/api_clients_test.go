package node

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/telemetry"
	"github.com/posnet/posnet/node/tokenfile"
)

func TestClientsAndTheTokenFileDoNotRevokeEachOther(t *testing.T) {
	t.Parallel()
	const owner, shop = "owner-token-0123456789", "shop-token-0123456789"
	shopOnly := []tokenfile.Client{{Digest: tokenfile.DigestOf(shop), Name: "shop"}}
	dir := t.TempDir()
	write := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("tokens", owner)

	var log strings.Builder
	live, err := newLiveSettings(&Config{
		LiveDir: dir,
		API:     APISettings{TokenFile: filepath.Join(dir, "tokens")},
		Log:     telemetry.NewLogging(telemetry.LogOptions{Output: &log}),
	})
	if err != nil {
		t.Fatal(err)
	}
	want := func(when string, acceptsOwner bool, clients []tokenfile.Client) {
		t.Helper()
		live.reload()
		tokens := &live.apiTokens
		if tokens.Accepts(owner) != acceptsOwner || tokens.Accepts(shop) != (clients != nil) {
			t.Errorf("%s, the owner is accepted: %t, and the shop: %t", when, tokens.Accepts(owner), tokens.Accepts(shop))
		}
		if got, want := live.clientsInEffect(), tokenfile.ClientsHash(clients); got != want {
			t.Errorf("%s, the node reports the clients %q, want %q", when, got, want)
		}
	}
	want("without clients", true, nil)

	write("clients", "pasted-token-0123456789 x\n"+tokenfile.FormatClients(shopOnly))
	want("beside an invalid line", true, shopOnly)
	if !strings.Contains(log.String(), "line 1") || strings.Contains(log.String(), "pasted") {
		t.Errorf("the log must name the line without quoting it: %s", log.String())
	}

	write("tokens", "")
	want("with an empty token file", false, shopOnly)

	write("tokens", owner)
	if err := os.Remove(filepath.Join(dir, "clients")); err != nil {
		t.Fatal(err)
	}
	want("after the clients are removed", true, nil)
}
