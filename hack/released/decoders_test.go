package released

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/notary"
)

// crossing is a chain that switches to protocol version 4 while programs of the release read it.
type crossing struct {
	*world
	t                 *testing.T
	released, current string
	keyFile           string
	payee             chain.Address
	named             *api.Transaction // is set by cross
}

func startCrossing(t *testing.T) *crossing {
	t.Helper()
	t.Parallel()
	r := lastRelease(t)
	c := &crossing{world: r.startUpdated(t, 1), t: t, released: r.posnet, current: os.Getenv("POSNET")}
	c.keyFile = filepath.Join(c.Dir, "payer.pem")
	must(t, os.WriteFile(c.keyFile, keys.MarshalPrivatePEM(c.payers[0]), 0o600))

	var err error
	c.payee, err = chain.ParseAddress(newAddress(t))
	must(t, err)
	before := c.bill("before-the-switch")
	before.Nonce = chain.FirstTicket
	c.commit(t, c.payers[0], before)
	return c
}

func (c *crossing) bill(memo string) chain.Tx {
	return chain.Tx{Kind: chain.TxTransfer, To: c.payee, Amount: 1000, Memo: []byte(memo)}
}

// cross switches the chain, and pays the invoice INV-7 under a name.
func (c *crossing) cross() {
	c.switchToVersion4(c.t)
	c.named = c.commit(c.t, c.payers[0], c.name("order-7").Single(c.bill("INV-7")))
}

// command prepares a command of a program that knows the validator. Each word of the line is an argument.
func (c *crossing) command(ctx context.Context, program, line string, args ...string) *exec.Cmd {
	cmd := process.Command(ctx, slices.Concat([]string{program}, strings.Fields(line), args)...)
	cmd.Env = append(cmd.Env, "POSNET_NODE="+c.validator.URL(), "XDG_STATE_HOME="+c.Dir, patientWithNodes)
	return cmd
}

// works runs a command that has to succeed, and returns what it has printed.
func (c *crossing) works(program, line string, args ...string) string {
	c.t.Helper()
	out, err := c.command(c.t.Context(), program, line, args...).CombinedOutput()
	if err != nil {
		c.t.Fatalf("%s: %v\n%s", line, err, out)
	}
	return string(out)
}

// isTooOld runs a command of the release that has to fail, and to say why.
func (c *crossing) isTooOld(says, line string, args ...string) {
	c.t.Helper()
	out, err := c.command(c.t.Context(), c.released, line, args...).CombinedOutput()
	c.t.Logf("%s: %v: %s", line, err, out)
	if err == nil || !strings.Contains(string(out), says) {
		c.t.Errorf("%s: want a failure that says %q", line, says)
	}
}

// start runs a command in the background. It returns a function that reads its output, and one that kills it.
func (c *crossing) start(cmd *exec.Cmd) (output func() string, stop func()) {
	log, err := os.CreateTemp(c.Dir, "output")
	must(c.t, err)
	cmd.Stdout, cmd.Stderr = log, log
	must(c.t, cmd.Start())

	stop = sync.OnceFunc(func() {
		_ = cmd.Cancel() // it fails if the command has ended
		_ = cmd.Wait()
		must(c.t, log.Close())
	})
	c.t.Cleanup(stop)
	return func() string {
		text, err := os.ReadFile(log.Name())
		must(c.t, err)
		return string(text)
	}, stop
}

// await waits until some output has a text.
func (c *crossing) await(text string, output func() string) {
	c.t.Helper()
	c.Until(process.Patience, "the output has "+text, func(context.Context) error {
		if got := output(); !strings.Contains(got, text) {
			return fmt.Errorf("it is %q", got)
		}
		return nil
	})
}

// wantRecords checks that a node has the name and the invoice of cross.
func (c *crossing) wantRecords(n *process.Node) {
	c.t.Helper()
	c.reach(n, c.named.Height)
	payer, name := c.payers[0].Public(), c.name("order-7").Tag()

	ticket, err := n.Client.TicketOfName(c.t.Context(), payer, name.Ticket(), name, false)
	must(c.t, err)
	if by := ticket.UsedBy; by == nil || by.Id != c.named.Id || by.Tag != name.String() || by.Content == "" {
		c.t.Errorf("the record of the name is %+v", by)
	}

	invoice := chain.InvoiceOf(payer, c.payee, chain.POS, chain.Reference([]byte("INV-7")))
	read, err := n.Client.Invoices(c.t.Context(), []chain.Hash{invoice}, payer, name)
	must(c.t, err)
	if want := (api.Invoice{Invoice: invoice, PaidAt: c.named.Height, Owned: true}); read.Invoices[0] != want {
		c.t.Errorf("the invoice is %+v, want %+v", read.Invoices[0], want)
	}
}

func TestAReleasedNodeStopsAtTheSwitchAndContinuesAfterItsUpdate(t *testing.T) {
	c := startCrossing(t)
	c.Program = filepath.Join(c.Dir, "posnet")
	install(t, c.Program, c.released)
	follower := c.Add("follower")
	follower.AddPeers(c.validator)
	c.Start(follower)
	c.reach(follower, 1)

	c.cross()
	const says = "this release is too old for the chain: update the node, and it continues"
	must(t, process.Poll(t.Context(), process.Patience, func(context.Context) error {
		if log := follower.Log(); !strings.Contains(log, says) {
			return fmt.Errorf("the log is %s", log)
		}
		return nil
	}))

	follower.Kill()
	install(t, c.Program, c.current)
	c.Start(follower)
	c.wantRecords(follower)
}

func TestAnArchiveOfTheReleaseIsContinuedAcrossTheSwitchAndRestored(t *testing.T) {
	c := startCrossing(t)
	archive := []string{filepath.Join(c.Dir, "archive"), "--genesis-hash", c.genesis.String()}
	must(t, os.Mkdir(archive[0], 0o700))
	c.works(c.released, "archive write --once", archive...)

	c.cross()
	const says = "has version 4 of the protocol, which needs a newer release"
	c.isTooOld(says, "archive write --once", archive...)
	c.works(c.released, "archive verify", archive...)

	c.works(c.current, "archive write --once", archive...)
	complete := append(archive, "--min-height", fmt.Sprint(c.named.Height))
	c.works(c.current, "archive verify", complete...)
	c.isTooOld(says, "archive verify", complete...)
	list := c.works(c.current, fmt.Sprint("archive balances --before ", c.named.Height+1), archive...)
	if !strings.Contains(list, c.payee.String()+",POS,0.002") {
		t.Errorf("the closing list lacks the payee's two payments:\n%s", list)
	}

	restored := c.Add("restored")
	into := append(complete, "--data-dir", restored.Dir)
	c.isTooOld(says, "archive restore", into...)
	c.works(c.current, "archive restore", into...)
	c.Start(restored)
	c.wantRecords(restored)
}

func TestAnArchiveRestoresNamesAndInvoicesFromASnapshot(t *testing.T) {
	c := startCrossing(t)
	c.cross()
	archive := []string{filepath.Join(c.Dir, "archive"), "--genesis-hash", c.genesis.String()}
	must(t, os.Mkdir(archive[0], 0o700))
	c.works(c.current, "archive write --once", archive...)

	restored := c.Add("restored")
	out := c.works(c.current, "archive restore --since latest", append(archive, "--data-dir", restored.Dir)...)
	if !regexp.MustCompile(`transactions +0\n`).MatchString(out) {
		t.Fatalf("the records do not come from the snapshot:\n%s", out)
	}
	c.Start(restored)
	c.wantRecords(restored)
}

func TestTheReleasedFollowerKeepsWorkingAcrossTheSwitch(t *testing.T) {
	c := startCrossing(t)
	output, _ := c.start(c.command(t.Context(), c.released, "follow --from 1 -o json"))
	c.await("before-the-switch", output)
	c.cross()
	c.await("INV-7", output)
}

func TestTheReleasedExportKeepsWorkingAcrossTheSwitch(t *testing.T) {
	c := startCrossing(t)
	database := pgtest.NewDatabase(t)
	export := func(program string) (stop func()) {
		cmd := c.command(t.Context(), program, "export --genesis-hash "+c.genesis.String())
		cmd.Env = append(cmd.Env, "POSNET_EXPORT_TO="+database.URL())
		_, stop = c.start(cmd)
		return stop
	}
	memos := func() string {
		rows, err := database.Query(t.Context(), "SELECT memo FROM posnet.entries WHERE account = '"+c.payee.String()+"' ORDER BY height")
		return fmt.Sprint(rows, err)
	}

	stop := export(c.released)
	c.await("[before-the-switch]", memos)
	c.cross()
	c.await("[before-the-switch INV-7]", memos)

	stop()
	export(c.current)
	c.commit(t, c.payers[0], c.name("order-8").Single(c.bill("INV-8")))
	c.await("[before-the-switch INV-7 INV-8]", memos)
}

func TestProofsVerifyAcrossTheSwitch(t *testing.T) {
	c := startCrossing(t)
	withProof := func(file string) []string {
		return []string{file, file + ".proof.json", "--genesis-hash", c.genesis.String()}
	}
	before, after, named := newFile(t), newFile(t), newFile(t)
	c.works(c.released, "notarise", before, "--key-file", c.keyFile)
	c.cross()
	c.works(c.released, "notarise", after, "--key-file", c.keyFile)
	for _, program := range []string{c.released, c.current} {
		c.works(program, "verify", withProof(before)...)
		c.works(program, "verify", withProof(after)...)
	}

	c.notariseWithName(named)
	c.works(c.current, "verify", withProof(named)...)
	c.isTooOld("this is no proof that this program can read", "verify", withProof(named)...)
}

// notariseWithName writes the proof of a file, with a transaction that has a name.
func (c *crossing) notariseWithName(file string) {
	content, err := os.ReadFile(file)
	must(c.t, err)
	tx := c.commit(c.t, c.payers[0], c.name("contract").Single(c.bill(notary.Memo(chain.Sum(content)))))

	var proof json.RawMessage
	must(c.t, c.ask(c.validator, http.MethodGet, "/transactions/"+tx.Id.String()+"/proof", nil, &proof))
	must(c.t, os.WriteFile(file+".proof.json", proof, 0o600))
}

func TestAGoProgramThatDecodesBlocksStopsUntilItIsRecompiled(t *testing.T) {
	c := startCrossing(t)
	c.cross()
	source, err := filepath.Abs("testdata/blocks/main.go")
	must(t, err)
	args := []string{"run", source, c.validator.URL(), fmt.Sprint(c.named.Height)}

	old := exec.CommandContext(t.Context(), "go", args...)
	old.Dir = lastRelease(t).tree
	out, err := old.CombinedOutput()
	t.Logf("%v: %s", err, out)
	if err == nil || !strings.Contains(string(out), "version 4, this release knows those up to 3") {
		t.Error("the program does not say that it is too old")
	}
	if got := run(t, "", "go", args...); got != c.named.Id.String() {
		t.Errorf("recompiled, it prints %q, want %s", got, c.named.Id)
	}
}

func TestTheReleasedCommandLineReadsATransactionWithAName(t *testing.T) {
	c := startCrossing(t)
	c.cross()
	for _, line := range []string{
		"query tx " + c.named.Id.String(), fmt.Sprint("query block ", c.named.Height),
		"query history " + c.payee.String(), "query statement " + c.payee.String(),
	} {
		if out := c.works(c.released, line); !strings.Contains(out, "0.001") {
			t.Errorf("%s lacks the payment:\n%s", line, out)
		}
	}
	c.works(c.released, "query account --verify", c.payee.String(), "--genesis-hash", c.genesis.String())
}

func TestTheReleasedDeskKeepsWorkingAcrossTheSwitch(t *testing.T) {
	c := startCrossing(t)
	const token = "the-token-of-this-test"
	tokens, address := filepath.Join(c.Dir, "tokens"), process.Loopback(process.Ports(t, 1))
	must(t, os.WriteFile(tokens, []byte(token), 0o600))
	desk := c.command(t.Context(), c.released, "desk --listen "+address, "--accounts", c.keyFile, "--token-file", tokens)
	output, _ := c.start(desk)
	c.await(address, output)

	pay := func(memo string) error {
		line := fmt.Sprintf("tx transfer %s 0.001 --asset POS --wait --once %s --memo %[2]s --desk http://%s", c.payee, memo, address)
		cmd := c.command(t.Context(), c.released, line, "--key-file", c.keyFile)
		cmd.Env = append(cmd.Env, "POSNET_DESK_TOKEN="+token)
		out, err := cmd.CombinedOutput()
		if err != nil {
			return fmt.Errorf("%s: %w: %s", memo, err, out)
		}
		return nil
	}
	must(t, pay("INV-6"))
	c.cross()
	must(t, pay("INV-8"))
	if err := pay("INV-7"); err == nil || !strings.Contains(err.Error(), "the invoice was already paid") {
		t.Errorf("an invoice that a name owns: got %v, want it refused as paid", err)
	}

	if got := c.account(t, c.payee).Balance; got != 4000 {
		t.Errorf("the payee has %d, want four payments of 1000", got)
	}
}
