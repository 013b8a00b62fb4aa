package genesis_test

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/invitation"
)

func TestANewChainIsPrivateUnlessItsCreatorOpensIt(t *testing.T) {
	t.Parallel()
	validator := filepath.Join(t.TempDir(), "n0")
	clitest.Must(t, commands.New(), "init", "--data-dir", validator)

	hashes := map[chain.Hash]bool{}
	for flag, private := range map[string]bool{"--chain-id=posnet": true, "--private-chain": true, "--private-chain=false": false} {
		file, genesis := filepath.Join(t.TempDir(), "trade.yaml"), filepath.Join(t.TempDir(), "genesis.json")
		said := clitest.Must(t, commands.New(), "genesis", "create", flag, "--validator", validator+"=5", "--account", validator+"=5",
			"--invitation", file, "--out", genesis, "--time", "2026-01-05")

		in, g := must(invitation.Parse(must(os.ReadFile(file)))), must(chain.ParseGenesis(must(os.ReadFile(genesis))))
		hashes[g.Hash()] = true
		if in.Private != private || g.Private != private || strings.Contains(string(must(os.ReadFile(file))), `"private"`) {
			t.Errorf("with %s, the invitation is private: %t, and the genesis: %t", flag, in.Private, g.Private)
		}
		if strings.Contains(string(must(g.MarshalFile()))+string(must(g.MarshalFileWithProtocol())), "private") {
			t.Errorf("with %s, a copy of the genesis has the mark", flag)
		}

		beside, shown := " (open)", "no, unless"
		if private {
			beside, shown = " (private)", "as guests"
		}
		clitest.Shows(t, said, in.Fingerprint()+beside)
		clitest.Shows(t, clitest.Must(t, commands.New(), "genesis", "show", file), shown)
		clitest.Shows(t, clitest.Must(t, commands.New(), "genesis", "show", genesis), shown)
	}
	if len(hashes) != 1 {
		t.Error("privacy changes the hash")
	}
}

func TestAPrivateNodeInvitesToAPrivateChainAndNamesNoStranger(t *testing.T) {
	t.Parallel()
	const id = "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA"
	_, node, _ := clitest.Served(t, func(*chain.Genesis) {})
	c := must(client.New(node, nil))
	defer c.Close()
	status := must(c.Status(t.Context()))
	status.Privacy = &api.Privacy{}
	answers := map[string]any{
		"status": status,
		"peers": api.Peers{Peers: []api.Peer{
			{PeerID: id, Announced: "192.0.2.7:8010", Admission: api.AdmissionMember},
			{PeerID: id, Announced: "192.0.2.8:8010", Admission: api.AdmissionStranger},
		}},
	}

	private := proxytest.Start(t, node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		answer, replaced := answers[path.Base(r.URL.Path)]
		if !replaced {
			forward.ServeHTTP(w, r)
			return
		}
		original := httptest.NewRecorder()
		forward.ServeHTTP(original, r)
		maps.Copy(w.Header(), original.Header()) // clients need the node's own headers
		w.Header().Del("Content-Length")
		json.NewEncoder(w).Encode(answer)
	})

	file, stderr := streams(t, "invite", "--node", private)
	in := must(invitation.Parse(file))
	if !in.Private || !slices.Equal(in.Peers, []string{"/ip4/192.0.2.7/tcp/8010/p2p/" + id}) {
		t.Errorf("the invitation is\n%s", file)
	}
	clitest.Shows(t, stderr, "spec.guests")
}
