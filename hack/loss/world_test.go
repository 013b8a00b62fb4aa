//go:build unix

package loss

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

var must = require.NoError

// world is one chain with its files. Only the test's goroutine may use it.
type world struct {
	t       *testing.T
	program string
	dir     string
	random  *rand.Rand
	oracle  *oracle
	env     []string // of every process, beside that of its user

	net                 *process.Network
	validator, follower *process.Node
	oldValidator        *process.Node // has the validator's directory from before the loss
	genesis             string        // its hash
	accounts            map[string]account
	payee               chain.Address // receives every payment
}

// account is that of one payer.
type account struct {
	name    string
	keyFile string
	address chain.Address
}

func newWorld(t *testing.T, program string, seed uint64) *world {
	w := &world{
		t: t, program: program, dir: t.TempDir(), random: rand.New(rand.NewPCG(seed, 0)),
		accounts: map[string]account{},
	}
	w.oracle = &oracle{w: w}
	w.payee = w.newAccount("payee").address

	config := process.Config{Program: program, Dir: w.dir, Validators: 1, GenesisFlags: []string{"--max-idle", "1s"}}
	for _, name := range slices.Concat([]string{"clerk", "script", "desk", "unlucky"}, libraries) {
		w.accounts[name] = w.newAccount(name)
		config.GenesisFlags = append(config.GenesisFlags, "--account", w.accounts[name].keyFile+"=1000")
	}

	w.net = process.NewNetwork(t, config)
	w.genesis = w.net.Genesis.Hash().String()
	w.validator, w.follower = w.net.Nodes[0], w.net.Add("follower")
	w.follower.AddPeers(w.validator)
	w.net.Start(w.validator, w.follower)
	w.until("the follower has a block", func(ctx context.Context) error {
		seen, err := w.follower.Client.Account(ctx, w.payee, false)
		if err == nil && seen.Height == 0 {
			return errors.New("it has none")
		}
		return err
	})
	return w
}

func (w *world) newAccount(name string) account {
	key, err := keys.Generate(nil)
	must(w.t, err)
	a := account{name: name, keyFile: w.path(name + ".pem"), address: key.Public()}
	must(w.t, keys.SavePrivateFile(a.keyFile, key))
	return a
}

func (w *world) path(name string) string { return filepath.Join(w.dir, name) }

// nodes are those of every program. The follower is first.
func (w *world) nodes() []string { return []string{w.follower.URL(), w.validator.URL()} }

func (w *world) until(what string, check func(context.Context) error) {
	w.t.Helper()
	defer w.noteIfSlow("waiting until "+what, time.Now())
	w.net.Until(process.Patience, what, check)
}

// noteIfSlow logs a step that a person would notice. It fails nothing, because the machine may be slow.
func (w *world) noteIfSlow(step string, began time.Time) {
	if took := time.Since(began); took > 3*time.Second {
		w.t.Logf("%s took %s", step, took.Round(time.Second))
	}
}

// awaitHeight waits until a node answers with at least a height, and returns its height.
func (w *world) awaitHeight(n *process.Node, least uint64) (height uint64) {
	w.t.Helper()
	w.until(fmt.Sprintf("%s has block %d", n.Name, least), func(ctx context.Context) error {
		status, err := n.Client.Status(ctx)
		if err != nil {
			return err
		}
		height = status.Height
		if height < least {
			return fmt.Errorf("its height is %d", height)
		}
		return nil
	})
	return height
}

// loseBlocksAbove replaces the validator, and follows "Without Kubernetes" in docs/backup.md. The archive has the lost
// blocks too. The follower misses the recovery, and returns without peers, so that nothing tells it.
func (w *world) loseBlocksAbove(lastKept uint64) {
	recipient := strings.TrimSpace(w.must("owner", "archive", "keygen", "--out", w.path("backup.key")))
	write := []string{"archive", "write", w.path("archive"), "--genesis-hash", w.genesis, "--recipient", recipient, "--once"}
	w.must("owner", append(write, "--node", w.validator.URL())...)
	tip := w.awaitHeight(w.follower, w.awaitHeight(w.validator, 0))
	w.follower.Kill()
	w.validator.Kill()

	w.oldValidator = w.net.Add("old-validator", w.net.NodeFlags...)
	must(w.t, os.Rename(w.validator.Dir, w.oldValidator.Dir))
	w.must("owner", "archive", "restore", w.path("archive"), "--genesis-hash", w.genesis, "--identity", w.path("backup.key"),
		"--until", strconv.FormatUint(lastKept, 10), "--data-dir", w.validator.Dir)
	w.net.Start(w.validator)
	w.awaitHeight(w.validator, lastKept)

	// The margin covers the idle blocks that may have followed tip.
	skip := tip - lastKept + 50 + w.random.Uint64N(50)
	heir := fmt.Sprintf("%s=%s", w.net.Genesis.Validators[0].Address, filepath.Join(w.validator.Dir, "identity.json"))
	w.must("owner", "recovery", "plan", "--node", w.validator.URL(), "--accept-loss", "--skip", strconv.FormatUint(skip, 10),
		"--replace", heir, "--reason", "a test", "--out", w.path("recovery.json"))
	w.validator.Kill()
	w.validator.Flags = append(w.validator.Flags, "--recovery", w.path("recovery.json"))
	w.net.Start(w.validator)
	w.awaitHeight(w.validator, lastKept+skip+2)
	w.must("owner", append(write, "--node", w.validator.URL(), "--recovery", w.path("recovery.json"))...)

	w.follower.Flags = w.follower.Flags[:slices.Index(w.follower.Flags, "--peers")]
	w.net.Start(w.follower)
	w.awaitHeight(w.follower, tip)
}

// command prepares a process of a user, who has its own outbox.
func (w *world) command(ctx context.Context, user string, args ...string) *exec.Cmd {
	cmd := process.Command(ctx, args...)
	cmd.Env = append(slices.Concat(cmd.Env, w.env),
		"XDG_STATE_HOME="+w.path(user), "XDG_CONFIG_HOME="+w.path(user),
		"POSNET_NODE="+strings.Join(w.nodes(), ","), "POSNET_DESK_TOKEN="+deskToken,
		fmt.Sprint("POSNET_TEST_FIRST_TIMEOUT_MS=", process.Patience.Milliseconds()),
	)
	return cmd
}

// run runs posnet, and returns its standard output. The error has all that it has said.
func (w *world) run(user string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(w.t.Context(), process.Patience)
	defer cancel()

	defer w.noteIfSlow(user+": posnet "+strings.Join(args[:2], " "), time.Now())
	var stdout, stderr bytes.Buffer
	cmd := w.command(ctx, user, append([]string{w.program}, args...)...)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		return stdout.String(), fmt.Errorf("%s: posnet %s: %w\n%s%s", user, strings.Join(args, " "), err, &stdout, &stderr)
	}
	return stdout.String(), nil
}

func (w *world) must(user string, args ...string) string {
	w.t.Helper()
	out, err := w.run(user, args...)
	must(w.t, err)
	return out
}

// ask decodes the answer of a command that must succeed.
func (w *world) ask(answer any, user string, args ...string) {
	w.t.Helper()
	must(w.t, json.Unmarshal([]byte(w.must(user, append(args, "-o", "json")...)), answer))
}

// service is a posnet process that runs in the background.
type service struct {
	cmd     *exec.Cmd
	logFile string
	exited  chan struct{}
}

// startService starts a process that ends with the test, which shows its log after a failure.
func (w *world) startService(name string, args ...string) *service {
	log, err := os.CreateTemp(w.dir, name+"-*.log")
	must(w.t, err)
	defer log.Close()

	s := &service{logFile: log.Name(), exited: make(chan struct{})}
	s.cmd = w.command(w.t.Context(), name, append([]string{w.program}, args...)...)
	s.cmd.Stdout, s.cmd.Stderr = log, log
	must(w.t, s.cmd.Start())
	go func() {
		defer close(s.exited)
		_ = s.cmd.Wait() // ProcessState has the result
	}()

	w.t.Cleanup(func() {
		s.kill()
		if log := s.log(); w.t.Failed() {
			w.t.Logf("the log of %s ends with:\n%s", name, log[max(0, len(log)-2000):])
		}
	})
	return s
}

func (s *service) kill() {
	_ = s.cmd.Process.Kill() // fails only if it has exited
	<-s.exited
}

func (s *service) hasExited() bool {
	select {
	case <-s.exited:
		return true
	default:
		return false
	}
}

func (s *service) log() string {
	log, _ := os.ReadFile(s.logFile)
	return string(log)
}
