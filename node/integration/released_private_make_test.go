package integration

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

const releasedPrivatePort = 28150

// releasedProgram runs the posnet of a release in a directory, which has key files and the data directory n0.
type releasedProgram struct {
	t         *testing.T
	path, dir string
}

// newReleasedProgram returns the program with its data directory, which has keys and tokens.
func newReleasedProgram(t *testing.T, program string) (p releasedProgram, data string) {
	p = releasedProgram{t, program, t.TempDir()}
	data = filepath.Join(p.dir, "n0")
	tokens := releasedToken + "\n" + releasedReadOnlyToken + " auditor read-only\n"
	p.must(os.Mkdir(data, 0o700))
	p.must(os.WriteFile(filepath.Join(data, "api-tokens"), []byte(tokens), 0o600))
	placeReleasedKeys(t, data, true)
	return p, data
}

// makeReleasedPrivate has a release write [releasedPrivateData].
func makeReleasedPrivate(t *testing.T, release string) {
	version, program := readRelease(t, release)
	p, data := newReleasedProgram(t, program)

	paths := []string{"balances", "entries?limit=1000", "params"}
	for _, name := range []string{"faucet", "account", "acme", "mill", "alice", "bob"} {
		p.must(keys.SavePrivateFile(filepath.Join(p.dir, name+".pem"), releasedKey(name)))
		account := "accounts/" + chain.Address(releasedKey(name).Public()).String()
		paths = append(paths, account, account+"/transactions?kinds=all")
	}
	p.run("init --data-dir n0")
	p.run("init --data-dir n1")
	p.run("genesis create --validator n0=1000 --account n0=10 --account n1=10 --account faucet.pem=1000 --max-idle 0")

	stop := p.startNode()
	p.stake()
	asset := p.trade()
	stop()

	stop = p.startNode() // a second run leaves tables and a log
	p.send("transfer mill.pem 1 --once last --ticket --key-file faucet.pem")
	p.record(filepath.Join(data, "recorded.json"), append(paths, "assets/"+asset))
	stop()
	p.must(packReleased(data, releasedPrivateData(version)))
}

// stake sends the kinds of protocol versions 1 and 2.
func (p releasedProgram) stake() {
	p.send("transfer acme.pem 10 --key-file faucet.pem")
	p.send("register --data-dir n1")
	p.send("stake n1/account.pem 5 --key-file faucet.pem")
	p.send("enter --key-file n1/account.pem")
	p.send("unstake n1/account.pem all --key-file faucet.pem")
	p.send("decide minFee=0.002 --key-file account.pem")
}

// trade sends the kinds of protocol version 3, and returns the name of its asset.
func (p releasedProgram) trade() string {
	asset := regexp.MustCompile(`EURB\.\d+\.\d+`).FindString(p.send("issue EURB --control freeze --key-file faucet.pem"))
	p.send("transfer mill.pem 100 --key-file faucet.pem --asset " + asset)

	p.run("tx keys alice.pem bob.pem --need 2 --key-file acme.pem --out keys.json")
	p.run("tx approve keys.json --for acme.pem --key-file alice.pem")
	p.send("approve keys.json --for acme.pem --key-file bob.pem")

	parts := "--part acme.pem,mill.pem,2,POS,invoice-17 --part mill.pem,acme.pem,30," + asset
	p.run("tx deal --once trade --for acme.pem --key-file alice.pem --out trade.json " + parts)
	p.run("tx approve trade.json --for acme.pem --key-file bob.pem")
	p.send("approve trade.json --key-file mill.pem")

	p.send("freeze mill.pem --key-file faucet.pem --asset " + asset)
	p.send("take mill.pem 20 --key-file faucet.pem --asset " + asset)
	return asset
}

// record writes the node's answers for some paths, and for every block, transaction and ticket.
func (p releasedProgram) record(file string, paths []string) {
	answers := map[string]any{}
	ask := func(path string) map[string]any {
		answer := answerOf(p.t, releasedPrivatePort, path, releasedToken).(map[string]any)
		delete(answer, "finalityMs") // only the process that saw the votes knows it
		answers[path] = answer
		return answer
	}
	for _, path := range paths {
		ask(path)
	}

	kinds := map[any]bool{}
	for height := range int(ask("blocks/latest")["height"].(float64)) {
		for _, item := range ask(fmt.Sprint("blocks/", height+1))["txs"].([]any) {
			tx := item.(map[string]any)
			kinds[tx["kind"]] = true
			ask(fmt.Sprint("transactions/", tx["id"]))
			if nonce := uint64(tx["nonce"].(float64)); nonce >= chain.FirstTicket {
				ask(fmt.Sprintf("accounts/%s/tickets/%d", tx["from"], nonce))
			}
		}
	}
	for kind := chain.TxTransfer; kind <= chain.TxTake; kind++ {
		if !kinds[kind.String()] {
			p.t.Fatalf("the chain has no transaction of the kind %s", kind)
		}
	}

	text, err := json.Marshal(answers)
	p.must(err)
	p.must(os.WriteFile(file, text, 0o600))
}

// startNode returns when the node answers.
func (p releasedProgram) startNode(flags ...string) (stop func()) {
	cmd := p.command(fmt.Sprintf("node --data-dir n0 --genesis genesis.json --private-chain --upgrade 3@1 "+
		"--ip 127.0.0.1 --api-port %d --node-port 0 --private-port -1", releasedPrivatePort))
	cmd.Args = append(cmd.Args, flags...)
	p.must(cmd.Start())
	network := testNet{t: p.t}
	network.eventually("the released node answers", func() bool { return p.command("query params").Run() == nil })
	return func() { p.must(errors.Join(cmd.Process.Signal(syscall.SIGTERM), cmd.Wait())) }
}

func (p releasedProgram) send(args string) string { return p.run("tx " + args + " --wait") }

func (p releasedProgram) run(args string) string {
	out, err := p.command(args).CombinedOutput()
	if err != nil {
		p.t.Fatalf("posnet %s: %v\n%s", args, err, out)
	}
	return string(out)
}

func (p releasedProgram) command(args string) *exec.Cmd {
	cmd := exec.CommandContext(p.t.Context(), p.path, strings.Fields(args)...)
	cmd.Dir = p.dir
	cmd.Env = []string{
		"HOME=" + p.dir,
		"POSNET_API_TOKEN_FILE=n0/api-tokens",
		fmt.Sprint("POSNET_NODE=http://127.0.0.1:", releasedPrivatePort),
	}
	return cmd
}

func (p releasedProgram) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}
