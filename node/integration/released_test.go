package integration

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/signer"
)

// releasedData names the data directory that a release has written, without its keys: they are seeds of this test. To make one,
// take the release's directory from `hack/scripts/released.sh --programs VERSION`:
//
//	POSNET_MAKE_RELEASED=DIRECTORY go test -parallel 1 -run Released ./node/integration
func releasedData(version string) string { return "testdata/data-" + version + ".tar.gz" }

// recorded is what the release itself reported about the chain in the directory.
type recorded struct {
	Height      uint64
	Hash        string
	Transaction string // the first
	Balance     string // of the receiver
}

func releasedKey(use string) keys.PrivateKey {
	return keys.FromSeed(chain.Sum([]byte("released " + use)))
}

// A data directory of a released version opens completely, its chain continues, and old blocks are removed once that is configured.
func TestADirectoryOfAReleasedVersionOpensGoesOnAndMakesRoom(t *testing.T) {
	t.Parallel()
	if release := os.Getenv("POSNET_MAKE_RELEASED"); release != "" {
		makeReleased(t, release)
	}

	archives, err := filepath.Glob(releasedData("*"))
	if err != nil || len(archives) == 0 {
		t.Fatalf("no data directory of a release: %v", err)
	}
	for _, archive := range archives {
		t.Run(filepath.Base(archive), func(t *testing.T) {
			t.Parallel()
			continueReleased(t, archive)
		})
	}
}

func continueReleased(t *testing.T, archive string) {
	network := &testNet{t: t, faucet: releasedKey("faucet"), dirs: []string{t.TempDir()}, nodes: make([]*testNode, 1)}
	unpackReleased(t, archive, network.dirs[0])
	placeReleasedKeys(t, network.dirs[0], false)
	var want recorded
	raw, err := os.ReadFile(filepath.Join(network.dirs[0], "recorded.json"))
	if err = errors.Join(err, json.Unmarshal(raw, &want)); err != nil {
		t.Fatal(err)
	}
	payee := "accounts/" + chain.Address(releasedKey("account").Public()).String()
	whole := func() {
		t.Helper()
		var b aBlock
		if network.get(0, fmt.Sprint("blocks/", want.Height), &b); b.Hash != want.Hash {
			t.Errorf("block %d is %s, the release had %s", want.Height, b.Hash, want.Hash)
		}
		var a struct{ Balance string }
		if network.get(0, payee+"?proof=true", &a); a.Balance != want.Balance {
			t.Errorf("the balance is %s, it was %s", a.Balance, want.Balance)
		}
		var staker struct{ Stake struct{ Bonded string } }
		if network.get(0, "accounts/"+chain.Address(releasedKey("faucet").Public()).String(), &staker); staker.Stake.Bonded != "100" {
			t.Errorf("the account that bonded 100 in the genesis shows %q", staker.Stake.Bonded)
		}
	}
	network.start(0)
	whole()
	var tx struct{ Status string }
	if network.get(0, "transactions/"+want.Transaction, &tx); tx.Status != "final" {
		t.Errorf("the first transaction is %q", tx.Status)
	}
	for h := uint64(1); h <= want.Height; h++ {
		var b aBlock
		if code := network.get(0, fmt.Sprint("blocks/", h), &b); code != 200 || b.Hash == "" {
			t.Fatalf("block %d: %d", h, code)
		}
	}
	network.eventually("the chain continues", func() bool { return network.height(0) > want.Height+2 })
	network.entriesAddUp(want.Height)
	network.stop(0)

	network.tune = func(_ int, cfg *node.Config) { cfg.KeepBlocks, cfg.DiskBytes = node.MinKeepBlocks, 1 }
	network.start(0)
	var n aNode
	var e anError
	network.eventually("old blocks are gone", func() bool {
		network.get(0, "node", &n) // which names the new first height just before the old blocks go
		return n.FirstHeight > want.Height-node.MinKeepBlocks && network.get(0, "blocks/1", &e) == 410
	})
	if code := network.get(0, "transactions/"+want.Transaction, &e); code != 404 {
		t.Errorf("the first transaction: %d %+v", code, e.Error)
	}
	network.eventually("the chain continues", func() bool { return network.height(0) > n.Height+2 })

	var genesis chain.Genesis
	network.get(0, "genesis", &genesis)
	network.genesis = &genesis
	file := chain.Sum([]byte("a file"))
	id := network.sign(0, chain.Tx{Kind: chain.TxTransfer, Nonce: 62, To: network.faucet.Public(), Amount: 1, Memo: []byte(notary.Memo(file))}, "?wait=final")
	p := new(notary.Proof)
	network.get(0, "transactions/"+id+"/proof", p)
	if _, err := p.Check(genesis.Hash(), file); err != nil {
		t.Errorf("a proof of a new transaction: %v", err)
	}
}

// Release 0.11.0 wrote open-0.11.0.tar.gz and private-0.11.0.tar.gz much as [makeReleasedPrivate] does, but its node got
// neither --private-chain nor --upgrade: only the file of posnet genesis create, which is kept as created-genesis.json. The
// faucet has paid the names "paid" and "last" and the run "may" of 101 rows, and has cancelled "cancelled". The open chain
// has only one transfer besides. Never change them.
func TestTheNamesAndRunsInTheDirectoriesOfRelease0110StayUsed(t *testing.T) {
	t.Parallel()
	for kind, withoutToken := range map[string]int{"open": http.StatusOK, "private": http.StatusUnauthorized} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			unpackReleased(t, "testdata/"+kind+"-0.11.0.tar.gz", dir)
			placeReleasedKeys(t, dir, false)
			network := &testNet{t: t, dirs: []string{dir}, nodes: make([]*testNode, 1)}
			network.start(0)
			port := network.nodes[0].ports.API
			if got := statusOfGet(t, port, "/api/v1/status", ""); got != withoutToken {
				t.Errorf("a request without a token has the status %d, want %d", got, withoutToken)
			}

			text, err := os.ReadFile(filepath.Join(dir, "created-genesis.json"))
			require.NoError(t, err)
			genesis, err := chain.ParseGenesis(text)
			require.NoError(t, err)
			if genesis.Private != (kind == "private") || genesis.Protocol != chain.Version3 {
				t.Errorf("the genesis file is read as private: %t, with version %d", genesis.Private, genesis.Protocol)
			}

			var answers map[string]any // of the release, by path
			text, err = os.ReadFile(filepath.Join(dir, "recorded.json"))
			require.NoError(t, errors.Join(err, json.Unmarshal(text, &answers)))
			for path, want := range answers {
				includes(t, path, answerOf(t, port, path, releasedToken), want)
			}

			faucet := chain.Address(releasedKey("faucet").Public())
			for name, status := range map[string]string{
				"paid": "used", "last": "used", "cancelled": "used", "cancelled#1": "used",
				"may#1": "used", "may#2": "used", "may#3": "unused",
			} {
				ticket, err := chain.TicketFor(genesis.Hash(), name)
				require.NoError(t, err)
				got := answerOf(t, port, fmt.Sprintf("accounts/%s/tickets/%d", faucet, ticket), releasedToken)
				includes(t, "the ticket of "+name, got, map[string]any{"status": status})
			}
		})
	}
}

// placeReleasedKeys writes the keys of the directory, and a sign-state if there is none.
func placeReleasedKeys(t *testing.T, dir string, fresh bool) {
	t.Helper()
	validator := filepath.Join(dir, "validator")
	consensus, vrf := releasedKey("consensus"), releasedKey("vrf")
	err := errors.Join(
		keys.SavePrivateFile(filepath.Join(dir, "account.pem"), releasedKey("account")),
		keys.SavePrivateFile(filepath.Join(dir, "node.pem"), releasedKey("peer")),
	)
	if fresh {
		err = errors.Join(err, signer.Create(vfs.Default, validator, consensus, vrf))
	} else {
		err = errors.Join(err, keys.SavePrivateFile(filepath.Join(validator, "consensus.pem"), consensus),
			keys.SavePrivateFile(filepath.Join(validator, "vrf.pem"), vrf))
	}
	if err != nil {
		t.Fatal(err)
	}
}

func unpackReleased(t *testing.T, archive, dir string) {
	t.Helper()
	f, err := os.Open(archive)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		var content []byte
		if err == nil {
			content, err = io.ReadAll(r)
		}
		to := filepath.Join(dir, filepath.FromSlash(h.Name))
		if err = errors.Join(err, os.MkdirAll(filepath.Dir(to), 0o700), os.WriteFile(to, content, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
}

// readRelease returns the version and the program in the directory of a release.
func readRelease(t *testing.T, release string) (version, program string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(release, "version"))
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(text)), filepath.Join(release, "bin", "posnet")
}

// makeReleased has a released program run a chain of one validator for some hundred blocks, and packs what it leaves.
func makeReleased(t *testing.T, release string) {
	version, program := readRelease(t, release)
	dir := t.TempDir()
	placeReleasedKeys(t, dir, true)
	cfg := node.DefaultConfig()
	cfg.DataDir = dir
	id, err := node.OpenIdentity(&cfg, quiet().Logger)
	if err != nil {
		t.Fatal(err)
	}
	self, params := id.Public, chain.DefaultParams()
	params.Staking.MinStake = 1
	if version == "0.1.0" {
		params = chain.ParamsV1()
	}
	params.MaxIdle, params.MinFee = 10, 0
	g := &chain.Genesis{
		ChainID: "released", Time: uint64(time.Now().UnixMilli()), Params: params,
		Accounts:   []chain.GenesisAccount{{Address: releasedKey("faucet").Public(), Balance: 1 << 50}},
		Validators: []chain.GenesisValidator{{Address: self.Address, Keys: self.Keys}},
		Bonds:      []chain.GenesisBond{{Staker: releasedKey("faucet").Public(), Validator: self.Address, Amount: 100}},
	}
	file, err := g.MarshalFile()
	genesis := filepath.Join(t.TempDir(), "genesis.json")
	if err = errors.Join(err, id.Close(), os.WriteFile(genesis, file, 0o600)); err != nil {
		t.Fatal(err)
	}
	network := &testNet{t: t, faucet: releasedKey("faucet"), genesis: g, nodes: []*testNode{{ports: node.Ports{API: 38050}}}}
	r := recorded{}
	runReleased(t, network, program, dir, genesis, func() {
		for nonce := uint64(1); nonce <= 60; nonce++ {
			if id, _ := network.transfer(0, nonce); nonce == 1 {
				r.Transaction = id
			}
		}
		network.eventually("there are blocks enough", func() bool { return network.height(0) > 160 })
	})
	runReleased(t, network, program, dir, genesis, func() { // which leaves tables and a log
		network.transfer(0, 61)
		var b aBlock
		var a struct{ Balance string }
		network.get(0, "blocks/latest", &b)
		network.get(0, "accounts/"+self.Address.String(), &a)
		r.Height, r.Hash, r.Balance = b.Height, b.Hash, a.Balance
	})
	record, err := json.Marshal(r)
	if err = errors.Join(err, os.WriteFile(filepath.Join(dir, "recorded.json"), record, 0o600), packReleased(dir, releasedData(version))); err != nil {
		t.Fatal(err)
	}
}

// runReleased runs the released program until do returns.
func runReleased(t *testing.T, network *testNet, program, dir, genesis string, do func()) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, "node", "--data-dir", dir, "--genesis", genesis, "--ip", "127.0.0.1", "--api-port", "38050", "--node-port", "38010", "--private-port", "-1")
	cmd.Stderr = t.Output()
	cmd.Stdout = cmd.Stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	network.eventually("the released program answers", func() bool {
		c, err := net.Dial("tcp", "127.0.0.1:38050")
		if err != nil {
			return false
		}
		_ = c.Close()
		return network.height(0) > 0
	})
	do()
	if err := errors.Join(cmd.Process.Signal(syscall.SIGTERM), cmd.Wait()); err != nil {
		t.Fatal(err)
	}
}

// packReleased packs a data directory without its keys.
func packReleased(dir, archive string) error {
	f, err := os.Create(archive)
	if err != nil {
		return err
	}
	z := gzip.NewWriter(f)
	w := tar.NewWriter(z)
	err = filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || filepath.Ext(path) == ".pem" {
			return err
		}
		content, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		name, err := filepath.Rel(dir, path)
		if err != nil {
			return err
		}
		if err := w.WriteHeader(&tar.Header{Name: filepath.ToSlash(name), Mode: 0o600, Size: int64(len(content))}); err != nil {
			return err
		}
		_, err = w.Write(content)
		return err
	})
	return errors.Join(err, w.Close(), z.Close(), f.Close())
}
