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
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/invitation"
)

func TestOwnersBeginAPrivateChainTogether(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	validator, file := filepath.Join(dir, "n0"), filepath.Join(dir, "trade.yaml")
	clitest.Must(t, commands.New(), "init", "--data-dir", validator)
	create := []string{"genesis", "create", "--private-chain", "--validator", validator + "=5", "--account", validator + "=5"}

	clitest.Refused(t, commands.New(), "needs --invitation", append(create, "--out", filepath.Join(dir, "genesis.json"))...)
	clitest.Must(t, commands.New(), append(create, "--invitation", file, "--time", "2026-01-05")...)
	if !must(invitation.Parse(must(os.ReadFile(file)))).Private {
		t.Error("the invitation is not private")
	}
	clitest.Shows(t, clitest.Must(t, commands.New(), "genesis", "show", file), "as guests")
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
