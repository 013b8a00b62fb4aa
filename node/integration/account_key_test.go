package integration

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/telemetry"
)

// otherAccountKey writes a key that no validator has.
func otherAccountKey(t *testing.T) (file string, key keys.PrivateKey) {
	t.Helper()
	file, key = filepath.Join(t.TempDir(), "other.pem"), keys.FromSeed(chain.Sum([]byte("other")))
	if err := keys.SavePrivateFile(file, key); err != nil {
		t.Fatal(err)
	}
	return file, key
}

// addFollower adds a node that is not in the genesis, and returns its identity and its registration.
func (network *testNet) addFollower() (chain.Identity, *chain.Registration) {
	network.t.Helper()
	cfg := alone(network.t, network.t.TempDir())
	network.dirs, network.nodes = append(network.dirs, cfg.DataDir), append(network.nodes, nil)
	id, err := node.OpenIdentity(&cfg, cfg.Log.Logger)
	if err != nil {
		network.t.Fatal(err)
	}
	registration := id.Registration(network.genesis.Hash())
	if err := id.Close(); err != nil {
		network.t.Fatal(err)
	}
	return id.Public, registration
}

// logToFile makes a node log to a file, and returns a function that reads it.
func logToFile(t *testing.T, cfg *node.Config) func() string {
	t.Helper()
	file, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = file.Close() })
	cfg.Log = telemetry.NewLogging(telemetry.LogOptions{Output: file, Service: "test"})
	return func() string {
		text, _ := os.ReadFile(file.Name())
		return string(text)
	}
}

// wantWrongAccountKey waits until a node is not ready for that reason, and checks its status.
func (network *testNet) wantWrongAccountKey(i int, registered, loaded chain.Address) {
	network.t.Helper()
	network.eventually("it is not ready because of its account key", func() bool {
		p := network.ready(i)
		return p.status == http.StatusServiceUnavailable && p.Reasons[0].Code == api.ReasonWrongAccountKey
	})

	var n api.Node
	network.get(i, "node", &n)
	if n.Reason != api.ReasonWrongAccountKey || n.Address != registered || n.Validator {
		network.t.Errorf("its status is %+v, want the reason and the address %s", n, registered)
	}
	mustContain(network.t, n.Message, registered.String(), loaded.String(), "--key-file", "keeps its first account.pem")
}

func TestAValidatorOfTheGenesisRefusesAnotherAccountKey(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 1, nil)
	file, other := otherAccountKey(t)
	cfg := alone(t, network.dirs[0])
	cfg.Genesis, cfg.KeyFile, cfg.KeyFileFromVariable = network.file, file, true
	mustContain(t, refused(t, cfg), network.genesis.Validators[0].Address.String(), chain.Address(other.Public()).String(),
		file, "POSNET_KEY_FILE", "keeps its first account.pem")

	network.start(0) // with its own key
	network.transfer(0, 1)
}

func TestANodeWhoseGenesisShowsAWrongAccountKeyLaterIsNotReady(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 1, nil)
	file, other := otherAccountKey(t)
	late := filepath.Join(t.TempDir(), "genesis.json")
	network.tune = func(_ int, cfg *node.Config) {
		cfg.KeyFile, cfg.Genesis, cfg.AwaitGenesis = file, late, true
		cfg.Log = telemetry.NewLogging(telemetry.LogOptions{Output: linkOnWaiting{network.file, late}, Service: "test"})
	}
	network.start(0)
	network.wantWrongAccountKey(0, network.genesis.Validators[0].Address, other.Public())
}

// linkOnWaiting is a log that makes a genesis appear once the node waits for it.
type linkOnWaiting struct{ from, to string }

func (l linkOnWaiting) Write(line []byte) (int, error) {
	if strings.Contains(string(line), "waiting for the genesis") {
		return len(line), os.Link(l.from, l.to)
	}
	return len(line), nil
}

func TestANodeThatLearnsOfAWrongAccountKeyFromABlockIsNotReadyAndDoesNotStartAgain(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 1, nil)
	network.start(0)
	id, registration := network.addFollower()
	file, other := otherAccountKey(t)
	var log func() string
	network.tune = func(_ int, cfg *node.Config) { cfg.KeyFile, log = file, logToFile(t, cfg) }
	network.start(1)
	network.eventually("a follower is ready with any account key", func() bool { return network.ready(1).status == http.StatusOK })

	own, _, err := keys.LoadPrivateFile(filepath.Join(network.dirs[1], "account.pem"))
	if err != nil {
		t.Fatal(err)
	}
	network.signAs(0, own, chain.Tx{Kind: chain.TxRegister, Nonce: 1, To: id.Address, Payload: chain.Encode(registration)}, "?wait=final")
	network.wantWrongAccountKey(1, id.Address, other.Public())
	network.eventually("it logs why", func() bool { return strings.Contains(log(), "is registered to "+id.Address.String()) })

	network.stop(1)
	cfg := alone(t, network.dirs[1])
	cfg.KeyFile = file
	mustContain(t, refused(t, cfg), id.Address.String(), chain.Address(other.Public()).String())
}

func TestANodeDoesNotRegisterWithAKeyThatOnlyTheVariableNames(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 1, nil)
	file, _ := otherAccountKey(t)
	byVariable := func(cfg *node.Config) { cfg.Register, cfg.KeyFile, cfg.KeyFileFromVariable = true, file, true }

	fresh := alone(t, t.TempDir())
	fresh.Genesis = network.file
	byVariable(&fresh)
	mustContain(t, refused(t, fresh), "POSNET_KEY_FILE", "unset it", "--key-file")

	// Keys that exist may be registered already, which a node knows only when it has caught up.
	network.start(0)
	network.addFollower()
	var log func() string
	network.tune = func(_ int, cfg *node.Config) {
		byVariable(cfg)
		log = logToFile(t, cfg)
	}
	network.start(1)
	network.eventually("it says why it does not register", func() bool { return strings.Contains(log(), "only POSNET_KEY_FILE names") })
	if strings.Contains(log(), "to register") { // it would have done so before that line
		t.Errorf("it has tried to register:\n%s", log())
	}
}
