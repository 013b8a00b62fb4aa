package devnet

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// scene gives a chain the companies and payments of the demo, by running the commands that a person would type. Every
// transaction has a name, so playing the scene again repeats none.
type scene struct {
	dir    string // has the keys and files
	node   string // URL
	faucet string // the key file that pays the companies' POS; an absolute path

	validators []string // the key files of the nodes' accounts, if they are on this machine

	deskURL, deskToken string // both are empty without a desk

	euros   string // the ID of the asset, once [scene.play] has issued it
	invoice string // the name of the payment that waits, once [scene.proposeInvoice] has succeeded
}

var (
	companies = []string{"Bank", "Acme", "Mill", "Carrier"}
	approvers = []string{"Ann", "Ben", "Cleo"} // of Carrier
)

// payment is in euros. Its memo is the payee's invoice.
type payment struct{ from, to, amount, memo string }

// paidInvoice is the payment that the visitor is invited to repeat.
var paidInvoice = payment{"Acme", "Mill", "1250.00", "Steel sheets"}

var payments = []payment{
	{"Bank", "Acme", "20000.00", "Deposit"},
	{"Bank", "Carrier", "50000.00", "Deposit"},
	paidInvoice,
	{"Mill", "Carrier", "380.00", "Freight to Acme"},
	{"Acme", "Carrier", "95.20", "Express delivery"},
}

// Carrier pays the invoices of Mill one after the other.
const (
	firstInvoice  = 17
	invoiceAmount = "420.50"
)

// play makes the payments, and gives Carrier its keys. It needs the files of [scene.prepare].
func (s *scene) play(ctx context.Context) error {
	if err := s.fund(ctx); err != nil {
		return err
	}

	// The example in docs/getting-started.md has the same two issues, and so finds these assets.
	issued, err := s.run(ctx, "tx issue EURB --limit 1000000 --once euros --key-file bank.pem --wait")
	if err != nil {
		return err
	}
	s.euros = issued.Asset
	if err := os.WriteFile(filepath.Join(s.dir, eurosFile), []byte(s.euros+"\n"), 0o600); err != nil {
		return err
	}
	if _, err := s.run(ctx, "tx issue BOLT --decimals 0 --limit 5000 --once bolts --key-file mill.pem --wait"); err != nil {
		return err
	}

	for i, p := range payments {
		_, err := s.run(ctx, "tx transfer --wait", keyFile(p.to), p.amount, "--asset", s.euros, "--memo", p.memo,
			"--once", "demo-"+strconv.Itoa(i+1), "--key-file", keyFile(p.from))
		if err != nil {
			return err
		}
	}
	return s.shareCarrier(ctx)
}

// fund gives each company POS for its fees.
func (s *scene) fund(ctx context.Context) error {
	bank, err := s.address("Bank")
	if err != nil {
		return err
	}
	faucet, err := addressOf(s.faucet)
	if err != nil {
		return err
	}

	args := []string{"--key-file", s.faucet, "--once", "demo-" + bank.String()} // the faucet may have funded other keys
	for _, name := range companies {
		args = append(args, "--part", fmt.Sprintf("%s,%s,100,POS", faucet, keyFile(name)))
	}
	_, err = s.run(ctx, "tx deal --wait", args...)
	return err
}

// shareCarrier makes Carrier's payments need two of its three approvers.
func (s *scene) shareCarrier(ctx context.Context) error {
	if done, err := s.carrierHasUsed(ctx, "demo-keys"); done || err != nil {
		return err
	}

	file := filepath.Join(s.dir, "keys.json")
	_ = os.Remove(file) // it is left if an earlier run was interrupted
	for _, command := range []string{
		"tx keys ann.pem ben.pem cleo.pem --need 2 --once demo-keys --key-file carrier.pem --out keys.json",
		"tx approve keys.json --for carrier.pem --key-file ann.pem",
		"tx approve keys.json --for carrier.pem --key-file cleo.pem --wait",
	} {
		if _, err := s.run(ctx, command); err != nil {
			return err
		}
	}
	return os.Remove(file)
}

// proposeInvoice has Ann approve the first invoice that is neither paid nor cancelled. It then waits in [invoiceFile],
// and at the desk if there is one.
func (s *scene) proposeInvoice(ctx context.Context) error {
	number, err := s.nextInvoice(ctx)
	if err != nil {
		return err
	}

	_ = os.Remove(filepath.Join(s.dir, invoiceFile)) // it may be of an earlier invoice, or of another chain
	name, place := invoiceName(number), "--out="+invoiceFile
	if s.deskURL != "" {
		place = "--desk=" + s.deskURL
	}
	proposed, err := s.run(ctx, "tx transfer mill.pem --for carrier.pem --key-file ann.pem", invoiceAmount,
		"--asset", s.euros, "--once", name, "--memo", fmt.Sprintf("Invoice %d: axles", number), place)
	if err != nil {
		return err
	}
	if s.deskURL != "" {
		if err := s.download(ctx, proposed.Link); err != nil {
			return err
		}
	}

	s.invoice = name
	return nil
}

func invoiceName(number int) string { return "invoice-" + strconv.Itoa(number) }

func (s *scene) nextInvoice(ctx context.Context) (int, error) {
	for number := firstInvoice; ; number++ {
		if used, err := s.carrierHasUsed(ctx, invoiceName(number)); !used || err != nil {
			return number, err
		}
	}
}

// download writes the desk's request to [invoiceFile], so that both have the same transaction.
func (s *scene) download(ctx context.Context, link string) error {
	url, id, err := deskapi.SplitLink(link)
	if err != nil {
		return err
	}
	desk, err := deskapi.NewClient(url, s.deskToken)
	if err != nil {
		return err
	}
	request, err := desk.Fetch(ctx, id)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(s.dir, invoiceFile), request.Marshal(), 0o600)
}

func (s *scene) carrierHasUsed(ctx context.Context, name string) (bool, error) {
	found, err := s.run(ctx, "query payment carrier.pem", name)
	return found.Status == payer.NamePaid || found.Status == payer.NameCancelled, err
}

// answer is what the scene reads of the JSON of its commands.
type answer struct {
	Asset, Link string
	Status      payer.NameState
}

// run runs this program in the scene's directory, with the words of command and then args. It ignores the user's
// settings, and leaves nothing in the user's state directory.
func (s *scene) run(ctx context.Context, command string, args ...string) (a answer, err error) {
	self, err := os.Executable()
	if err != nil {
		return a, fmt.Errorf("find this program: %w", err)
	}
	dir, err := filepath.Abs(s.dir)
	if err != nil {
		return a, err
	}

	args = append(strings.Fields(command), args...)
	cmd := exec.CommandContext(ctx, self, append(args, "--output", "json")...)
	cmd.Dir, cmd.SysProcAttr = dir, ChildAttributes()
	cmd.Env = append(NodeEnvironment(os.Environ()),
		"XDG_STATE_HOME="+filepath.Join(dir, "state"), "POSNET_NODE="+s.node, "POSNET_DESK_TOKEN="+s.deskToken)
	var said bytes.Buffer
	cmd.Stderr = &said

	out, err := cmd.Output()
	if err != nil {
		return a, fmt.Errorf("posnet %s: %w\n%s", terminal.Command(args...), err, bytes.TrimSpace(said.Bytes()))
	}
	err = json.Unmarshal(out, &a)
	return a, err
}

// tell says who has paid whom, and what waits.
func (s *scene) tell(out io.Writer) {
	fmt.Fprintf(out, "Bank has issued euros, as %s. These payments are final:\n\n", s.euros)
	w := tabwriter.NewWriter(out, 0, 8, 2, ' ', 0)
	for _, p := range payments {
		cli.Row(w, fmt.Sprintf("  %s paid %s", p.from, p.to), fmt.Sprintf("%8s EURB", p.amount), p.memo)
	}
	_ = w.Flush()

	if s.invoice != "" {
		fmt.Fprintf(out, "\nCarrier wants to pay Mill %s EURB for %s. Two of Ann, Ben and Cleo must approve, and Ann has. You are Ben.\n",
			invoiceAmount, s.invoice)
	}
}

// approveCommand is what Ben types in the working directory. more are further flags.
func (s *scene) approveCommand(more ...string) string {
	return terminal.Command(append([]string{
		os.Args[0], "tx", "approve", s.path(invoiceFile), "--for", "Carrier", "--key-file", s.path(keyFile("Ben")),
		"--address-book", s.path(bookFile), "--wait",
	}, more...)...)
}

// payTwiceCommand pays [paidInvoice] under a new name, which the chain refuses. more are further flags.
func (s *scene) payTwiceCommand(more ...string) string {
	p := paidInvoice
	return terminal.Command(append([]string{
		os.Args[0], "tx", "transfer", s.path(keyFile(p.to)), p.amount, "--asset", s.euros, "--memo", p.memo,
		"--once", "second-try", "--key-file", s.path(keyFile(p.from)),
	}, more...)...)
}

// path is that of a file of the scene, as an argument of a suggested command.
func (s *scene) path(name string) string { return terminal.Path(filepath.Join(s.dir, name)) }
