package released

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// version3 is a network whose validator set has changed, and whose blocks have every kind of transaction of version 3.
type version3 struct {
	*network
	genesisHash, validator string

	transfer, deal finalTx
	notarised      string // a file with a proof, by the current command line
}

type finalTx struct {
	ID     string
	Height uint64
	Asset  string
}

type status struct {
	GenesisHash string
	TotalStake  string
}

func (n *network) query(t *testing.T, into any, args ...string) {
	t.Helper()
	args = slices.Concat([]string{"query"}, args, []string{"--node", n.url, "-o", "json"})
	must(t, json.Unmarshal([]byte(run(t, "", os.Getenv("POSNET"), args...)), into))
}

func startVersion3(t *testing.T) *version3 {
	t.Helper()
	v := &version3{network: startNetwork(t, "--set-delay", "2")}
	send := func(args ...string) (tx finalTx) {
		t.Helper()
		must(t, json.Unmarshal(v.send(t, append([]string{"tx"}, args...)...), &tx))
		return tx
	}

	var before, after status
	var set struct{ Validators []struct{ Address string } }
	v.query(t, &before, "status")
	v.query(t, &set, "validators")
	v.genesisHash = before.GenesisHash
	v.validator = set.Validators[0].Address

	holder := newAddress(t)
	v.transfer = send("transfer", holder, "1")
	send("stake", v.validator, "10")
	v.asset = send("issue", "EURB", "--control", "freeze").Asset
	v.deal = send("transfer", holder, "7", "--asset", v.asset)
	send("freeze", holder, "--asset", v.asset)
	send("take", holder, "1", "--asset", v.asset)
	send("keys", v.faucet, "--need", "1")

	v.query(t, &after, "status")
	if after.TotalStake == before.TotalStake {
		t.Fatal("the validator set has not changed")
	}

	v.notarised = newFile(t)
	run(t, "", os.Getenv("POSNET"), "notarise", v.notarised, "--key-file", v.faucet, "--node", v.url)
	return v
}

func newFile(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "contract")
	must(t, os.WriteFile(path, []byte(path), 0o600))
	return path
}

// A use is a command line.
type use struct {
	line string
	// refusal is the right answer of a command that has nothing to do.
	refusal string
}

// uses are commands that read from a node or send to it, and then end. They run in this order.
var uses = []use{
	{line: "query status"},
	{line: "query node"},
	{line: "query peers"},
	{line: "query params"},
	{line: "query validators"},
	{line: "query pool"},
	{line: "query blocks --limit 50"},
	{line: "query account FAUCET"},
	{line: "query stake FAUCET"},
	{line: "query history FAUCET"},
	{line: "query tx TRANSFER_ID"},
	{line: "query block TRANSFER_HEIGHT"},
	{line: "query draw TRANSFER_HEIGHT"},
	{line: "query account FAUCET --verify --genesis-hash GENESIS_HASH"},
	{line: "query tx DEAL_ID"},
	{line: "query block DEAL_HEIGHT"},
	{line: "query draw DEAL_HEIGHT"},

	{line: "init --data-dir node"},
	{line: "tx faucet KEY 100 --key-file FAUCET --wait"},
	{line: "tx transfer FAUCET 1 --once order --key-file KEY --wait"},
	{line: "tx resume order --wait"},
	{line: "tx stake VALIDATOR 2 --key-file KEY --wait"},
	{line: "tx collect VALIDATOR --key-file KEY --wait"},
	{line: "tx unstake VALIDATOR all --key-file KEY --wait"},
	{line: "tx register --data-dir node --wait"},
	{line: "tx stake KEY 1 --key-file KEY --wait"},
	{line: "tx enter --key-file KEY --wait"},
	{line: "tx decide minFee=NEW_FEE --key-file VALIDATOR_KEY --wait"},
	{line: "tx cancel order --key-file KEY --wait", refusal: "is paid since block"},
	{line: "notarise NEW_FILE --key-file KEY"},
	{line: "verify NOTARISED PROOF --genesis-hash GENESIS_HASH"},
	{line: "genesis show GENESIS"},
	{line: "genesis hash GENESIS"},

	{line: "query balances FAUCET"},
	{line: "query asset ASSET"},
	{line: "query statement FAUCET"},
	{line: "tx transfer KEY 1 --asset ASSET --key-file FAUCET --wait"},
	{line: "tx freeze KEY --asset ASSET --key-file FAUCET --wait"},
	{line: "tx take KEY 1 --asset ASSET --key-file FAUCET --wait"},
	{line: "tx unfreeze KEY --asset ASSET --key-file FAUCET --wait"},
	{line: "tx issue BOLT --key-file KEY --wait"},
	{line: "tx deal --part KEY,FAUCET,1,POS --part FAUCET,KEY,1,ASSET --once trade --key-file KEY --out trade.json"},
	{line: "tx show trade.json"},
	{line: "tx approve trade.json --once trade --key-file FAUCET --wait"},
	{line: "tx keys KEY --need 1 --key-file KEY --wait"},
}

func TestReleasedCommandsWorkOnANewNetwork(t *testing.T) {
	r := lastRelease(t)
	v := startVersion3(t)

	dir := t.TempDir()
	net := filepath.Dir(v.faucet)
	values := strings.NewReplacer(
		"FAUCET", v.faucet, "KEY", "node/account.pem", "ASSET", v.asset,
		"VALIDATOR_KEY", filepath.Join(net, "n0", "account.pem"), "VALIDATOR", v.validator,
		"TRANSFER_ID", v.transfer.ID, "TRANSFER_HEIGHT", strconv.FormatUint(v.transfer.Height, 10),
		"DEAL_ID", v.deal.ID, "DEAL_HEIGHT", strconv.FormatUint(v.deal.Height, 10),
		"NEW_FEE", "0.0011",
		"NEW_FILE", newFile(t), "NOTARISED", v.notarised, "PROOF", v.notarised+".proof.json",
		"GENESIS_HASH", v.genesisHash, "GENESIS", filepath.Join(net, "genesis.json"),
	)

	for _, u := range uses {
		args := strings.Fields(u.line)
		for i := range args {
			args[i] = values.Replace(args[i])
		}
		command := exec.CommandContext(t.Context(), r.posnet, args...)
		command.Dir = dir
		command.Env = append(os.Environ(), "POSNET_NODE="+v.url, "XDG_STATE_HOME="+dir)
		out, err := command.CombinedOutput()

		isRefused := u.refusal != "" && strings.Contains(string(out), u.refusal)
		if !isRefused && err != nil {
			t.Errorf("%s: %v\n%s", u.line, err, out)
		}
	}
}
