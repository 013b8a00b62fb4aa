package recoverycmd

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/recovery"
)

func newRoot() *cobra.Command {
	cmd := NewCommand()
	cmd.SilenceErrors, cmd.SilenceUsage = true, true
	return cmd
}

// identity is that of the validator with a number.
func identity(number byte) chain.Identity {
	var key [4]keys.PrivateKey
	for i := range key {
		key[i] = keys.FromSeed([32]byte{number, byte(i)})
	}
	id := chain.Identity{
		Address: key[0].Public(),
		Keys:    chain.ValidatorKeys{Consensus: key[1].Public(), VRF: key[2].Public(), Peer: key[3].Public()},
	}
	m := chain.IdentityMessage(&id)
	id.AccountProof, id.ConsensusProof = key[0].Sign(m), key[1].Sign(m)
	id.VRFProof, id.PeerProof = key[2].Sign(m), key[3].Sign(m)
	return id
}

func address(number byte) string { return identity(number).Address.String() }

// reportOf is the report of a node of a chain whose validators 1 to 4 have equal stakes. Validator 1 has the staker 8.
func reportOf(self byte, hears ...byte) *recovery.Report {
	r := &recovery.Report{
		Genesis: chain.Hash{1}, Height: 41, Block: chain.Hash{2}, Protocol: 3, MaxBytes: 1 << 20,
		Address: identity(self).Address, HasQuorum: len(hears) >= 2,
		Stakers: []recovery.Stakers{{Validator: identity(1).Address, Stakers: []chain.Address{identity(8).Address}}},
	}
	for number := range byte(4) {
		id := identity(number + 1)
		r.Validators = append(r.Validators, chain.RecoveryValidator{Address: id.Address, Keys: id.Keys, Stake: 25_000_000})
	}
	slices.SortFunc(r.Validators, func(a, b chain.RecoveryValidator) int { return a.Address.Compare(b.Address) })
	r.NextValidators = r.Validators

	for _, number := range hears {
		r.Online = append(r.Online, recovery.Online{Address: identity(number).Address})
	}
	return r
}

// setHeaders gives an answer the headers of a node.
func setHeaders(w http.ResponseWriter) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set(api.HeaderGenesisHash, chain.Hash{1}.String())
	w.Header().Set(api.HeaderLosses, "0")
}

// serve returns the URL of a node that gives one answer to every request.
func serve(t *testing.T, status int, answer any) string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		setHeaders(w)
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(answer)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func nodeOf(t *testing.T, self byte, hears ...byte) string {
	t.Helper()
	return serve(t, http.StatusOK, reportOf(self, hears...))
}

func identityFile(t *testing.T, numbers ...byte) string {
	t.Helper()
	var list []invitation.Identity
	for _, number := range numbers {
		list = append(list, invitation.Identity{Identity: identity(number)})
	}
	text, err := invitation.MarshalIdentities(list...)
	if err != nil {
		t.Fatal(err)
	}
	return fileWith(t, string(text))
}

func fileWith(t *testing.T, text string) string {
	t.Helper()
	path := newPath(t)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func newPath(t testing.TB) string { return filepath.Join(t.TempDir(), "file.json") }

func textOf(t testing.TB, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
