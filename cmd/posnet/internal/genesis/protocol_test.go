package genesis_test

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/cmd/posnet/internal/genesis"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/invitation"
)

var statesVersion3 = regexp.MustCompile(`(?m)^protocol version +3$`)

const protocol3Fixtures = "testdata/protocol-3/"

// withProtocol is a file of protocol3Fixtures that states another version.
func withProtocol(name, version string) []byte {
	return regexp.MustCompile(`(protocol"?: "?)3`).ReplaceAll(must(os.ReadFile(protocol3Fixtures+name)), []byte("${1}"+version))
}

// The command is that of the manual of release 0.11.0.
func TestANewChainHasVersion4WhichKeepsTheHashAndChangesTheFingerprint(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	one, list := released+"identity.json", released+"identities.json"
	said, warned := streams(t, "genesis", "create", "--protocol", "3", "--time", "2026-01-05", "--chain-id", "trade",
		"--private-chain=false", "--invitation", filepath.Join(dir, "trade.yaml"), "--out", filepath.Join(dir, "genesis.json"), "--absent-limit", "1000",
		"--validator", one+"=2000", "--account", one+"=10", "--validator", list+"=1000", "--account", list+"=10")
	clitest.Shows(t, string(said), releasedGenesisHash, "fingerprint 8e1f-b05f-aeec-d200-66f0")
	clitest.Shows(t, warned, "--protocol 3 has no effect")

	for _, name := range []string{"trade.yaml", "genesis.json"} {
		if made := must(os.ReadFile(filepath.Join(dir, name))); string(made) != string(withProtocol(name, "4")) {
			t.Errorf("the format of %s has changed:\n%s", name, made)
		}
	}
}

func TestFilesWithProtocol3KeepTheirVersionAndFingerprint(t *testing.T) {
	t.Parallel()
	const fixtures = protocol3Fixtures
	dir := t.TempDir()
	clitest.Shows(t, clitest.Must(t, commands.New(), "genesis", "show", fixtures+"trade.yaml"), "333d-1318-1116-766a-51e6")

	for _, name := range []string{"trade.yaml", "genesis.json"} {
		if g := must(genesis.Read(fixtures + name)); g.Protocol != chain.Version3 {
			t.Errorf("nodes read the protocol %d in %s", g.Protocol, name)
		}
		if shown := clitest.Must(t, commands.New(), "genesis", "show", fixtures+name); !statesVersion3.MatchString(shown) {
			t.Errorf("%s is shown as\n%s", name, shown)
		}

		os.WriteFile(filepath.Join(dir, name), withProtocol(name, "5"), 0o600)
		clitest.Refused(t, commands.New(), "protocol 5: leave it out", "genesis", "show", filepath.Join(dir, name))
	}
}

func TestAnInvitationStatesThePresentVersionOfItsChain(t *testing.T) {
	t.Parallel()
	solo, node, _ := clitest.Served(t)
	solo.Trade()
	upgraded := proxytest.Start(t, node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if !strings.HasSuffix(r.URL.Path, "/node") {
			forward.ServeHTTP(w, r)
			return
		}
		info := solo.Node()
		info.Protocol.Version = chain.Version3
		w.Header().Set("Content-Type", "application/json")
		json.NewEncoder(w).Encode(info)
	})
	text, _ := streams(t, "invite", "--node", upgraded, "--peer", "seed:8050")
	file := filepath.Join(t.TempDir(), "trade.yaml")
	os.WriteFile(file, text, 0o600)
	if shown := clitest.Must(t, commands.New(), "genesis", "show", file); !statesVersion3.MatchString(shown) {
		t.Errorf("the invitation is shown as\n%s", shown)
	}

	// Earlier releases ignore the key, and must show the same fingerprint. Nodes vote for no upgrade because of it.
	in := must(invitation.Parse(text))
	older := strings.Replace(string(text), "  protocol: \"3\"\n", "", 1)
	os.WriteFile(file, []byte(older), 0o600)
	clitest.Shows(t, clitest.Must(t, commands.New(), "genesis", "show", file), in.Fingerprint(), "2, unless the validators have upgraded it")
	if in.Genesis.Protocol != 0 {
		t.Errorf("nodes read the protocol %d", in.Genesis.Protocol)
	}
}

func TestAnInvitationBeforeTheFirstBlockNeverGuessesTheVersion(t *testing.T) {
	t.Parallel()
	solo, node, _ := clitest.Served(t)
	for reported, want := range map[api.Protocol]uint64{
		{Version: 2, Upgrade: 1, Known: 3}:            3,
		{Version: 2, Upgrade: 1, Known: 4, Wanted: 3}: 3,
		{Version: 2, Upgrade: 1, Known: 4, Wanted: 4}: 4,
	} {
		beginning := proxytest.Start(t, node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
			if !strings.HasSuffix(r.URL.Path, "/node") {
				forward.ServeHTTP(w, r)
				return
			}
			info := solo.Node()
			info.Protocol = &reported
			w.Header().Set("Content-Type", "application/json")
			json.NewEncoder(w).Encode(info)
		})

		text, _ := streams(t, "invite", "--node", beginning, "--peer", "seed:8050")
		got := must(invitation.Parse(text)).Genesis.Protocol
		if got != want {
			t.Errorf("for %+v, the invitation has the protocol %d, want %d", reported, got, want)
		}
	}
}
