package invitation_test

import (
	"encoding/json"
	"os"
	"reflect"
	"strings"
	"testing"
	"unicode/utf16"

	"go.yaml.in/yaml/v3"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/keys"
)

const peerID = "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA"

func identity(name string) invitation.Identity {
	key := func(role string) keys.PrivateKey { return keys.FromSeed(chain.Sum([]byte(name + role))) }
	account, consensus, vrf, peer := key("account"), key("consensus"), key("vrf"), key("peer")
	id := chain.Identity{Address: account.Public(), Keys: chain.ValidatorKeys{Consensus: consensus.Public(), VRF: vrf.Public(), Peer: peer.Public()}}
	m := chain.IdentityMessage(&id)
	id.AccountProof, id.ConsensusProof, id.VRFProof, id.PeerProof = account.Sign(m), consensus.Sign(m), vrf.Sign(m), peer.Sign(m)
	return invitation.Identity{Identity: id}
}

func sample(t testing.TB) (*invitation.Invitation, string) {
	t.Helper()
	file, err := os.ReadFile("testdata/trade.yaml")
	if err != nil {
		t.Fatal(err)
	}
	in, err := invitation.Parse(file)
	if err != nil {
		t.Fatal(err)
	}
	return in, string(file)
}

// Owners run different releases, so format and fingerprint must never change.
func TestFormatAndFingerprintStay(t *testing.T) {
	t.Parallel()
	in, file := sample(t)
	if in.Name != "trade" || in.Trusted.Height != 120000 || len(in.Peers) != 3 || in.Genesis.Accounts[0].Balance != chain.Inexact {
		t.Errorf("the file is read as %+v", in)
	}
	if again, err := in.Marshal(); err != nil || string(again) != file {
		t.Errorf("it is written as\n%s%v", again, err)
	}
	in.Name, in.Peers = "other", nil
	if got := in.Fingerprint(); got != "ddfa-b0a9-c331-ebaa-4ec4" {
		t.Errorf("the fingerprint is %s", got)
	}
	if in.Trusted = nil; in.Fingerprint() != "7b69-83f3-a5e8-cfad-2794" {
		t.Errorf("the fingerprint without a block is %s", in.Fingerprint())
	}
}

func TestAnInvitationIsReadAsPeoplePassItOn(t *testing.T) {
	t.Parallel()
	want, file := sample(t)
	wide := []byte{0xff, 0xfe}
	for _, c := range utf16.Encode([]rune(strings.ReplaceAll(file, "\n", "\r\n"))) {
		wide = append(wide, byte(c), byte(c>>8))
	}
	var object map[string]any
	if err := yaml.Unmarshal([]byte(file), &object); err != nil {
		t.Fatal(err)
	}
	compact, _ := json.Marshal(want.Genesis)
	object["data"].(map[string]any)["genesis.json"] = string(compact)
	object["data"].(map[string]any)["of-a-newer-release"] = "1"
	object["metadata"] = map[string]any{"name": "trade", "uid": "1", "annotations": map[string]string{"last-applied": file}}
	asJSON, _ := json.MarshalIndent(object, "", "\t")
	asYAML, _ := yaml.Marshal(object)
	for name, text := range map[string]string{
		"as written": file, "Notepad": "\ufeff" + strings.ReplaceAll(file, "\n", "\r\n"), "PowerShell": string(wide),
		"kubectl JSON": string(asJSON), "kubectl YAML": string(asYAML), "web page": strings.ReplaceAll(file, "  ", "\u00a0 "),
		"with a network": "---\n" + file + "---\nkind: PoSNetwork\n",
		"comments":       strings.NewReplacer("\n  peers: |\n", " # today\n  peers: |\n    # ours\n\n", ":8050", ":8050 # API").Replace(file),
	} {
		if got, err := invitation.Parse([]byte(text)); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
		path := t.TempDir() + "/file"
		os.WriteFile(path, []byte(text), 0o600)
		if g, _, from, err := invitation.ReadGenesis(path); err != nil || from == nil || g.Hash() != want.Genesis.Hash() {
			t.Errorf("%s as a genesis: %v", name, err)
		}
	}
}

func TestAFileThatIsCutOffAnywhereIsRefused(t *testing.T) {
	t.Parallel()
	_, file := sample(t)
	for n := range len(strings.TrimSpace(file)) {
		if _, err := invitation.Parse([]byte(file[:n])); err == nil {
			t.Fatalf("this is read:\n%s", file[:n])
		}
	}
}

func TestMistakesAreExplained(t *testing.T) {
	t.Parallel()
	in, file := sample(t)
	for _, c := range [][3]string{
		{file, genesisJSON(in), "'kind: ConfigMap' is missing"},
		{file, "Dear Globex,", "not an invitation"},
		{file, file[:len(file)-50], "is the file whole?"},
		{"kind: ConfigMap", "kind: PoSNetwork", `this is a "PoSNetwork"`},
		{"genesis.json:", "genesis:", "data has no genesis.json"},
		{"120000 ", "0 ", "trusted-block: "},
		{"  peers:", "  trusted-block: 1\n  peers:", "already defined"},
		{"/ip6/", "/ip4/", "is not a peer"},
		{"/tcp/8010", "/tcp/80100", "is not a peer"},
		{"/tcp/", "/udp/", "is not a peer"},
		{peerID, peerID[:40], "is not a peer"},
		{"[2001:db8::8]:8050", "10.0.0.256:8050", "is not a peer"},
		{"[2001:db8::8]:8050", "http://seed:8050", "is not a peer"},
		{"[2001:db8::8]:8050", strings.Repeat("seed:8050 ", invitation.MaxPeers), "more than 32"},
	} {
		if _, err := invitation.Parse([]byte(strings.Replace(file, c[0], c[1], 1))); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%.40q: %v, want %q", c[1], err, c[2])
		}
	}
	if in.Name = "Trade"; !fails(in.Marshal()) {
		t.Error("a name that Kubernetes refuses is written")
	}
}

func fails[T any](_ T, err error) bool { return err != nil }

func TestIdentityFilesHoldOneValidatorOrSeveral(t *testing.T) {
	t.Parallel()
	a, b := identity("a"), identity("b")
	released, _ := json.MarshalIndent(&a.Identity, "", "  ")
	if file, _ := invitation.MarshalIdentities(a); string(file) != string(released)+"\n" {
		t.Errorf("the file of one identity has another form:\n%s", file)
	}
	b.Announce, b.Treasury = "b.example:8010", identity("treasury").Address
	if a.Staker() != a.Address || b.Staker() != b.Treasury {
		t.Error("the staker is the treasury, or else the validator")
	}
	for _, want := range [][]invitation.Identity{{a}, {b}, {a, b}} {
		file, _ := invitation.MarshalIdentities(want...)
		if got, err := invitation.ParseIdentities(file); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %v", file, err)
		}
	}
	b.VRFProof = a.VRFProof
	altered, _ := invitation.MarshalIdentities(a, b)
	for _, file := range []string{string(altered), "[]", "null", "{}", ""} {
		if !fails(invitation.ParseIdentities([]byte(file))) {
			t.Errorf("this is read: %s", file)
		}
	}
}

// FuzzFiles checks that what is read can be written, and then means the same.
func FuzzFiles(f *testing.F) {
	in, file := sample(f)
	identities, _ := invitation.MarshalIdentities(identity("a"), identity("b"))
	for _, seed := range []string{file, string(identities), in.Trusted.String(), in.Peers[0], "a: &a [*a]", ""} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		invitation.ParseBlock(string(b))
		invitation.SplitPeer(string(b))
		if list, err := invitation.ParseIdentities(b); err == nil && len(list) == 0 {
			t.Fatal("no identity and no error")
		}
		got, err := invitation.Parse(b)
		if err != nil {
			got, err = invitation.FromData(map[string]string{invitation.GenesisKey: genesisJSON(in), invitation.PeersKey: string(b)})
		}
		if err != nil {
			return
		}
		got.Name = "name"
		file, err := got.Marshal()
		if err != nil {
			t.Fatal(err)
		}
		again, err := invitation.Parse(file)
		if err != nil || again.Fingerprint() != got.Fingerprint() || genesisJSON(again) != genesisJSON(got) || !reflect.DeepEqual(again.Peers, got.Peers) {
			t.Fatalf("%v:\n%s", err, file)
		}
	})
}

func genesisJSON(in *invitation.Invitation) string {
	file, _ := in.Genesis.MarshalFile()
	return string(file)
}

func TestSplitPeerNamesTheNetwork(t *testing.T) {
	t.Parallel()
	const id = "12D3KooWDpJ7As7BWAwRMfu1VU2WCqNjvq387JEYKDBj4kx6nXTN"
	for text, want := range map[string]invitation.Peer{
		":http":                                {Network: "ip", Port: "http"},
		"[::1]:8050":                           {Network: "ip", Host: "::1", Port: "8050"},
		"/dns/a.example/tcp/1/p2p/" + id:       {Network: "ip", Host: "a.example", Port: "1", ID: id},
		"/dns6/a.example/tcp/1/p2p/" + id:      {Network: "ip6", Host: "a.example", Port: "1", ID: id},
		"/ip4/192.0.2.1/tcp/1/p2p/" + id:       {Network: "ip4", Host: "192.0.2.1", Port: "1", ID: id},
		"/dns/a.example/tcp/1":                 {},
		"/dns/a.example/tcp/1/p2p/" + id + "/": {},
		"/dns/a.example/tcp/1/ipfs/" + id:      {},
		"/dnsaddr/a.example/tcp/1/p2p/" + id:   {},
		"/a:1":                                 {},
		"a.example":                            {},
	} {
		if got, err := invitation.SplitPeer(text); (err != nil) != (want == invitation.Peer{}) || err == nil && got != want {
			t.Errorf("%s: got %+v, %v; want %+v", text, got, err, want)
		}
	}
}
