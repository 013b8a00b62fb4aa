package integration

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/recovery"
)

// releasedRecoveredData is like [releasedData], for a chain that has lost one of two validators and was recovered.
// The directory also has the release's report.json and recovery.json, and a contract that it notarised afterwards.
func releasedRecoveredData(version string) string { return "testdata/recovered-" + version + ".tar.gz" }

const releasedContract = "signed after the recovery\n"

func TestARecoveredDirectoryOfAReleasedVersionContinues(t *testing.T) {
	t.Parallel()
	if release := os.Getenv("POSNET_MAKE_RELEASED"); release != "" {
		makeReleasedRecovered(t, release)
	}

	archives, err := filepath.Glob(releasedRecoveredData("*"))
	if err != nil || len(archives) == 0 {
		t.Fatalf("no recovered data directory of a release: %v", err)
	}
	for _, archive := range archives {
		t.Run(filepath.Base(archive), func(t *testing.T) {
			t.Parallel()
			continueReleasedRecovered(t, archive)
		})
	}
}

func continueReleasedRecovered(t *testing.T, archive string) {
	const validator, follower = 0, 1
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	dir := t.TempDir()
	unpackReleased(t, archive, dir)
	placeReleasedKeys(t, dir, false)
	network := &testNet{t: t, dirs: []string{dir, t.TempDir()}, nodes: make([]*testNode, 2)}
	must(os.Remove(filepath.Join(dir, "api-tokens")))

	recoveryFile := filepath.Join(dir, "recovery.json")
	list, err := recovery.ReadFile(recoveryFile)
	must(err)

	// Without the copy, only the database tells the validator of the recovery.
	copied, err := recovery.ReadFile(filepath.Join(dir, "adopted-recovery"))
	must(err)
	if copied.Fingerprint() != list.Fingerprint() {
		t.Errorf("the copy has the fingerprint %s, want %s", copied.Fingerprint(), list.Fingerprint())
	}
	must(os.Remove(filepath.Join(dir, "adopted-recovery")))

	// A new node executes the released blocks, and both continue.
	network.file = filepath.Join(dir, "genesis.json")
	network.tune = func(i int, cfg *node.Config) {
		cfg.ForgetPrivacy = true
		if i == follower {
			cfg.Recovery = recoveryFile
		}
	}
	network.start(validator)
	released := network.height(validator)
	network.start(follower)
	network.eventually("the follower has a new block", func() bool { return network.height(follower) > released })

	text, err := os.ReadFile(filepath.Join(dir, "contract.proof.json"))
	must(err)
	proof, err := notary.Parse(text)
	must(err)
	var genesis chain.Genesis
	network.get(validator, "genesis", &genesis)
	fact, err := proof.CheckWith(genesis.Hash(), list, chain.Sum([]byte(releasedContract)))
	must(err)
	if proof.Format != notary.RecoveredFormat || fact.Recovery != list.Fingerprint() {
		t.Errorf("the proof has the format %s and rests on the recovery %s, want %s", proof.Format, fact.Recovery, list.Fingerprint())
	}
}

// makeReleasedRecovered has a release write [releasedRecoveredData].
func makeReleasedRecovered(t *testing.T, release string) {
	version, program := readRelease(t, release)
	p, data := newReleasedProgram(t, program)
	p.must(keys.SavePrivateFile(filepath.Join(p.dir, "faucet.pem"), releasedKey("faucet")))
	p.must(os.WriteFile(filepath.Join(data, "contract"), []byte(releasedContract), 0o600))
	p.run("init --data-dir n0")
	p.run("init --data-dir n1")
	p.run("genesis create --private-chain=false --validator n0=1000 --validator n1=100 --account faucet.pem=1000 --max-idle 1s --set-delay 2")

	// n1 never runs, so the chain halts when it has half of the stake.
	stop := p.startNode()
	p.send("stake n1/account.pem 900 --force --key-file faucet.pem")
	plan := "recovery plan --reason fire --drop " + p.run("keys show n1/account.pem --address")
	network := testNet{t: t}
	network.eventually("the chain has halted", func() bool { return p.command(plan+" --out trial.json").Run() == nil })
	p.run("recovery report --out n0/report.json")
	p.run(plan + " --report n0/report.json --out n0/recovery.json")
	stop()

	stop = p.startNode("--recovery", "n0/recovery.json")
	p.run("notarise n0/contract --key-file faucet.pem")
	stop()
	p.must(packReleased(data, releasedRecoveredData(version)))
}
