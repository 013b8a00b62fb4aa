package genesis_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/cmd/posnet/internal/genesis"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/chain"
)

func TestNetworkIsSetUpByHand(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	for _, n := range []string{"n0", "n1"} {
		first := clitest.Must(t, commands.New(), "init", "--data-dir", at(n))
		if again := clitest.Must(t, commands.New(), "init", "--data-dir", at(n)); again != first {
			t.Errorf("init again says %q, first %q", again, first)
		}
	}
	clitest.Must(t, commands.New(), "keys", "generate", "--out", at("faucet.pem"))
	create := []string{"genesis", "create", "--validator", at("n0") + "=25", "--validator", filepath.Join(at("n1"), "identity.json"),
		"--account", at("faucet.pem") + "=1000.5", "--min-txs", "2", "--max-txs", "2", "--max-idle", "0", "--set-delay", "2", "--min-fee", "0.002"}
	out := clitest.Must(t, commands.New(), append(create, "--out", at("genesis.json"))...)
	g, err := genesis.Read(at("genesis.json"))
	if err != nil {
		t.Fatal(err)
	}
	p := g.Params
	if p.MinTxs != 2 || p.MaxTxs != 2 || p.MaxIdle != 0 || p.SetDelay != 2 || p.MinFee != 2000 {
		t.Errorf("params %+v", p)
	}
	if len(g.Validators) != 2 || len(g.Bonds) != 1 || g.Bonds[0].Amount != 25*chain.UnitsPerPOS || g.Accounts[0].Balance != 1_000_500_000 {
		t.Errorf("genesis %+v", g)
	}
	hash := strings.TrimSpace(clitest.Must(t, commands.New(), "genesis", "hash", at("genesis.json")))
	clitest.Shows(t, out, hash, "after the first block, which needs 2 transfers")
	clitest.Shows(t, clitest.Must(t, commands.New(), "genesis", "show", at("genesis.json")), hash, "1000.5 POS", "25 POS", "0.002 POS", "protocol version", "unbonding", "7d")
	if g.Protocol != chain.Version4 {
		t.Errorf("nodes read the protocol %d", g.Protocol)
	}
	for _, older := range []string{"1", "2"} {
		clitest.Refused(t, commands.New(), "every new chain has protocol version 4", "genesis", "create", "--protocol", older)
	}
	clitest.Refused(t, commands.New(), "--min-txs 0: it must be from 1", "genesis", "create", "--min-txs", "0")
	clitest.Refused(t, commands.New(), "--unbonding 0s: it must be from 1ms to 90d", "genesis", "create", "--unbonding", "0")
	clitest.Refused(t, commands.New(), "exists", append(create, "--out", at("genesis.json"))...)

	// What was left out or written twice by hand is reported while it can still be corrected.
	text, err := os.ReadFile(at("genesis.json"))
	if err != nil {
		t.Fatal(err)
	}
	for change, says := range map[string]string{`"minFee": 2000,`: "params.minFee: it is missing", `"balance"`: "accounts[0].balance: it is written twice"} {
		with := map[bool]string{true: `"balance": 1, "balance"`}[change == `"balance"`]
		if err := os.WriteFile(at("edited.json"), []byte(strings.Replace(string(text), change, with, 1)), 0o600); err != nil {
			t.Fatal(err)
		}
		clitest.Refused(t, commands.New(), says, "genesis", "hash", at("edited.json"))
		clitest.Refused(t, commands.New(), says, "genesis", "show", at("edited.json"))
	}
	// A chain may run with a doubtful value, and scripts need its hash.
	for change, with := range map[string]string{`"minFee": 2000`: `"minFee": 100.000`, `"time": *"?\d+"?`: `"time": 1767571200`} {
		edited := regexp.MustCompile(change).ReplaceAll(text, []byte(with))
		running, err := chain.ParseGenesis(edited)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(at("edited.json"), edited, 0o600); err != nil {
			t.Fatal(err)
		}
		shown := clitest.Must(t, commands.New(), "genesis", "hash", at("edited.json"))
		if !strings.HasPrefix(shown, running.Hash().String()+"\nposnet: warning: ") {
			t.Errorf("with %s, want the hash and a warning:\n%s", with, shown)
		}
		clitest.Refused(t, commands.New(), "Correct that", "genesis", "show", at("edited.json"))
	}
	// A number that JavaScript would round is written so that it cannot.
	clitest.Must(t, commands.New(), "genesis", "create", "--validator", at("n0")+"=25", "--account", at("faucet.pem")+"=10000000000.000001", "--out", at("rich.json"))
	if text, err = os.ReadFile(at("rich.json")); err != nil || !strings.Contains(string(text), `"balance": "10000000000000001"`) || !strings.Contains(string(text), `"amount": 25000000`) {
		t.Errorf("the file of a rich account is\n%s", text)
	}

	clitest.Refused(t, commands.New(), "could not be forged", "genesis", "create", "--validator", at("n0"), "--out", at("g2.json"))
	clitest.Refused(t, commands.New(), "posnet init", "genesis", "create", "--validator", at("n9")+"=1", "--out", at("g2.json"))
	clitest.Refused(t, commands.New(), "ACCOUNT=POS", "genesis", "create", "--account", "x", "--out", at("g2.json"))
	clitest.Refused(t, commands.New(), "not an address", "genesis", "create", "--account", "pos1x=5", "--out", at("g2.json"))
	b, err := os.ReadFile(filepath.Join(at("n1"), "identity.json"))
	if err != nil {
		t.Fatal(err)
	}
	forged := strings.Replace(string(b), `"ordinal": 0`, `"ordinal": 1`, 1)
	if err := os.WriteFile(at("forged.json"), []byte(forged), 0o600); err != nil {
		t.Fatal(err)
	}
	clitest.Refused(t, commands.New(), "was altered", "genesis", "create", "--validator", at("forged.json")+"=1", "--out", at("g2.json"))
}

func TestAFileNameMayContainAnEqualsSign(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	staked, unstaked, out := filepath.Join(dir, "zone=1"), filepath.Join(dir, "zone=b"), filepath.Join(dir, "genesis.json")
	clitest.Must(t, commands.New(), "init", "--data-dir", staked)
	clitest.Must(t, commands.New(), "init", "--data-dir", unstaked)

	clitest.Must(t, commands.New(), "genesis", "create", "--out", out,
		"--validator", staked+"=25", "--validator", unstaked, "--account", unstaked+"=3")
	g, err := genesis.Read(out)
	if err != nil {
		t.Fatal(err)
	}
	if len(g.Validators) != 2 || len(g.Bonds) != 1 || len(g.Accounts) != 1 {
		t.Fatalf("genesis %+v, want two validators, a bond and an account", g)
	}
	if g.Bonds[0].Amount != 25*chain.UnitsPerPOS || g.Accounts[0].Balance != 3*chain.UnitsPerPOS {
		t.Errorf("bond %+v and account %+v, want 25 and 3 POS", g.Bonds[0], g.Accounts[0])
	}
}
