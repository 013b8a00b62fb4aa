package genesis_test

import (
	"bytes"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/keys"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestOwnersComputeTheSameInvitation(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	clitest.Refused(t, commands.New(), "HOST:PORT", "init", "--data-dir", at("machine"), "--announce", "node.example")
	clitest.Must(t, commands.New(), "init", "--data-dir", at("machine"), "--announce", "node.example:8010")
	var all []invitation.Identity
	for _, name := range []string{"machine", "pod0", "pod1"} { // a second init keeps the address
		clitest.Must(t, commands.New(), "init", "--data-dir", at(name))
		all = append(all, must(invitation.ParseIdentities(must(os.ReadFile(at(name+"/identity.json")))))...)
	}
	machine, treasury := all[0].Address, chain.Address(keys.FromSeed(chain.Sum(nil)).Public())
	all[1].Treasury, all[2].Treasury, all[2].Announce = treasury, treasury, "[2001:db8::1]:8010"
	os.WriteFile(at("cluster.json"), must(invitation.MarshalIdentities(all[1:]...)), 0o600)

	validators := []string{"--validator=" + at("machine") + "=2000", "--validator=" + at("cluster.json") + "=1000"}
	parts := slices.Concat(validators, []string{"--account=" + at("machine") + "=5", "--account=" + at("cluster.json") + "=7"})
	create := []string{"genesis", "create", "--invitation", at("trade.yaml"), "--time"}
	first := clitest.Must(t, commands.New(), slices.Concat(create, []string{"2026-01-05T01:00:00+01:00"}, parts)...)
	slices.Reverse(parts)
	if again := clitest.Must(t, commands.New(), slices.Concat(create, []string{"2026-01-05"}, parts)...); again != first {
		t.Errorf("one owner gets %q, another %q", first, again)
	}
	in := must(invitation.Parse(must(os.ReadFile(at("trade.yaml")))))
	g := in.Genesis
	if in.Name != "trade" || in.Trusted != nil || len(in.Peers) != 2 || !g.Params.Authority.IsZero() || len(g.Accounts) != 2 {
		t.Errorf("the invitation is %+v with %+v", in, g)
	}
	for i, staker := range []chain.Address{machine, treasury, treasury} {
		bond := chain.GenesisBond{Staker: staker, Validator: all[i].Address, Amount: []uint64{2000, 1000, 1000}[i] * chain.UnitsPerPOS}
		if !slices.Contains(g.Bonds, bond) || !slices.ContainsFunc(g.Accounts, func(a chain.GenesisAccount) bool { return a.Address == staker }) {
			t.Errorf("%s cannot take back the stake of validator %d: %+v", staker, i, g)
		}
	}
	clitest.Shows(t, first, in.Fingerprint())
	clitest.Shows(t, clitest.Must(t, commands.New(), "genesis", "show", at("trade.yaml")), in.Fingerprint(), "/dns/node.example/tcp/8010/p2p/12D3", "/ip6/2001:db8::1/", "2000 POS", "nobody")
	clitest.Shows(t, clitest.Must(t, commands.New(), "genesis", "show", at("trade.yaml"), "-o", "json"), `"fingerprint": "`+in.Fingerprint(), `"bonds"`)
	clitest.Shows(t, clitest.Must(t, commands.New(), "genesis", "hash", at("trade.yaml")), g.Hash().String())

	clitest.Refused(t, commands.New(), "never replaces", slices.Concat(create, []string{"2026-01-06"}, parts)...)
	clitest.Refused(t, commands.New(), "needs --time", slices.Concat(create[:4], parts)...)
	clitest.Refused(t, commands.New(), "POS for fees", slices.Concat(create, []string{"2026-01-05"}, validators)...)
	clitest.Shows(t, warnings(t, "genesis", "create", "--out", at("genesis.json"), "--time", "2999-01-01", validators[0]), "POS for fees", "in the future")

	clitest.Refused(t, commands.New(), "is a genesis, not an invitation", "node", "--data-dir", at("new"), "--invitation", at("genesis.json"))
	clitest.Refused(t, commands.New(), "leave one of them out", "node", "--data-dir", at("new"), "--invitation", at("trade.yaml"), "--genesis", at("genesis.json"))
}

// warnings runs a command and returns what it wrote to the standard error.
func warnings(t *testing.T, args ...string) string {
	_, stderr := streams(t, args...)
	return stderr
}

func streams(t *testing.T, args ...string) (stdout []byte, stderr string) {
	t.Helper()
	var out, errs bytes.Buffer
	cmd := commands.New()
	cmd.SetOut(&out)
	cmd.SetErr(&errs)
	cmd.SetArgs(args)
	if err := cmd.ExecuteContext(t.Context()); err != nil {
		t.Fatal(err)
	}
	return out.Bytes(), errs.String()
}

func TestInviteWritesWhatTheNodeKnows(t *testing.T) {
	t.Parallel()
	_, node, _ := clitest.Served(t, func(g *chain.Genesis) { g.Params.Authority = g.Accounts[0].Address })
	clitest.Refused(t, commands.New(), "no node has an address for others", "invite", "--node", node)
	clitest.Refused(t, commands.New(), "is not a peer", "invite", "--node", node, "--peer", "seed")

	const id = "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA"
	withPeers := proxytest.Start(t, node, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if !strings.HasSuffix(r.URL.Path, "/peers") {
			forward.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		json.NewEncoder(w).Encode(api.Peers{Peers: []api.Peer{
			{PeerID: id}, {PeerID: id, Announced: "192.0.2.7:8010"}, {PeerID: id, Announced: "a\nb:1"}, {PeerID: id, Announced: "node.example:31010", Validator: "pos1"},
		}})
	})
	file, stderr := streams(t, "invite", "--node", withPeers, "--name", "trade", "--peer", "seed:8050")
	in := must(invitation.Parse(file))
	if want := []string{"seed:8050", "/dns/node.example/tcp/31010/p2p/" + id, "/ip4/192.0.2.7/tcp/8010/p2p/" + id}; in.Name != "trade" || !slices.Equal(in.Peers, want) {
		t.Errorf("the invitation is\n%s", file)
	}
	clitest.Shows(t, stderr, in.Fingerprint(), "may change the rules alone", "take over the chain")
}
