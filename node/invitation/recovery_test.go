package invitation

import (
	"bytes"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/recovery"
)

// recoveredInvitation has a record whose reason a YAML file cannot contain as it is.
func recoveredInvitation(t *testing.T) *Invitation {
	t.Helper()
	key := func(use string) [32]byte { return keys.FromSeed(chain.Sum([]byte(use))).Public() }
	member := chain.RecoveryValidator{
		Address: key("account"), Keys: chain.ValidatorKeys{Consensus: key("consensus"), VRF: key("vrf"), Peer: key("peer")}, Stake: 1,
	}
	g := &chain.Genesis{
		ChainID: "recovered", Time: 1_767_225_600_000, Params: chain.ParamsV1(),
		Validators: []chain.GenesisValidator{{Address: member.Address, Keys: member.Keys}},
		Bonds:      []chain.GenesisBond{{Staker: member.Address, Validator: member.Address, Amount: 1}},
	}
	list, err := recovery.NewList([]chain.Recovery{{
		Genesis: g.Hash(), Height: 2, Parent: chain.Hash{1}, Round: 2, EmptyUntil: 2,
		Members: []chain.RecoveryValidator{member}, Reason: "zone\u00a0B \uffff \U0001f525",
	}})
	if err != nil {
		t.Fatal(err)
	}
	return &Invitation{Genesis: g, Recoveries: list}
}

func TestAnInvitationCarriesRecoveriesAndItsFingerprintCoversThem(t *testing.T) {
	t.Parallel()
	in := recoveredInvitation(t)
	file, err := in.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	got, err := Parse(file)
	if err != nil {
		t.Fatal(err)
	}
	if got.Recoveries.Fingerprint() != in.Recoveries.Fingerprint() || got.Fingerprint() != in.Fingerprint() {
		t.Errorf("it has changed on its way:\n%s", file)
	}

	got.Recoveries = nil
	plain, err := got.Marshal()
	if err != nil || bytes.Contains(plain, []byte(RecoveryKey)) || got.Fingerprint() == in.Fingerprint() {
		t.Errorf("without recoveries it has the fingerprint %s, and is %s, %v", got.Fingerprint(), plain, err)
	}
}

func TestAnInvitationWithADamagedOrForeignRecoveryIsRefused(t *testing.T) {
	t.Parallel()
	in := recoveredInvitation(t)
	file, err := in.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ old, changed, want string }{
		{"zone", "zine", "damaged"},
		{`"recovered"`, `"other"`, "the recovery is for the chain"},
	} {
		_, err := Parse(bytes.ReplaceAll(file, []byte(c.old), []byte(c.changed)))
		if err == nil || !strings.Contains(err.Error(), c.want) || !strings.Contains(err.Error(), RecoveryKey) {
			t.Errorf("with %s for %s: got %v, want %q", c.changed, c.old, err, c.want)
		}
	}
}
