package devnet

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/durable"
	"github.com/posnet/posnet/pkg/files/tokenfile"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// demoDir is the default of --data for --demo. The README names its files, and a browser must be able to open a key.
const demoDir = "demo"

// deskTokensFile has the tokens of the demo's desk: Ben's for the visitor, and Ann's, who enters the invoice.
const deskTokensFile = "desk-tokens"

// useDemoDir refuses a directory that belongs to something else, whose keys the demo would use, and whose files it would replace.
func (d *devnet) useDemoDir() error {
	d.data = cmp.Or(d.data, demoDir)
	if files, _ := os.ReadDir(d.data); len(files) > 0 && countNodes(d.data) == 0 {
		return fmt.Errorf("the directory %s has other files than a demo's: name a new one with --data", d.data)
	}
	return nil
}

// checkDemo refuses a chain without assets, or one on which a single payment does not become final at once.
func (d *devnet) checkDemo(p *chain.Params, hasAssets bool) error {
	if d.demo && (!hasAssets || p.MinTxs != 1 || p.MaxIdle == 0) {
		return errors.New("--demo needs a network with protocol version 3 or later, --min-txs 1 and a --max-idle above 0: " +
			"leave out the flags that change these, or name another --data")
	}
	return nil
}

// prepareDemo writes the files that the nodes and the desk read at their start.
func (d *devnet) prepareDemo() error {
	d.scene = &scene{dir: d.data, node: d.url(0), faucet: d.faucet(), deskURL: "http://" + d.deskHost()}
	for i := range d.nodes {
		d.scene.validators = append(d.scene.validators, filepath.Join(d.node(i), "account.pem"))
	}
	if err := d.scene.prepare(); err != nil {
		return err
	}

	var err error
	if d.visitorToken, err = d.deskTokenOf("Ben"); err != nil {
		return err
	}
	d.scene.deskToken, err = d.deskTokenOf("Ann")
	return err
}

// deskTokenOf returns a person's token, which it adds to the file if that has none. A crash leaves the old file or the new one.
func (d *devnet) deskTokenOf(name string) (string, error) {
	path := filepath.Join(d.dir, deskTokensFile)
	file, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	tokens, _ := tokenfile.Parse(file) // the desk reports invalid lines
	for _, token := range tokens {
		if token.Name == name {
			return token.Secret, nil
		}
	}

	if len(file) > 0 && file[len(file)-1] != '\n' {
		file = append(file, '\n')
	}
	secret := rand.Text()
	return secret, durable.Replace(path, fmt.Appendln(file, secret, name))
}

// checkDeskPort stops a second start before it takes the nodes of the first one for its own.
func (d *devnet) checkDeskPort(ctx context.Context) error {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", d.deskAddress())
	if err != nil {
		return fmt.Errorf("the demo already runs at http://%s, or that port is not available: "+
			"stop the demo, or choose another --desk-port (%w)", d.deskHost(), err)
	}
	return listener.Close()
}

func (d *devnet) deskAddress() string { return net.JoinHostPort(d.ip, strconv.Itoa(d.deskPort)) }

// deskHost is no IP address, because passkeys refuse those.
func (d *devnet) deskHost() string { return "localhost:" + strconv.Itoa(d.deskPort) }

// desk is Carrier's.
func (d *devnet) desk() child {
	at := func(name string) string { return filepath.Join(d.dir, name) }
	return child{name: "desk", title: "the desk", colour: d.nodes, args: []string{
		"desk", "--node", d.url(0), "--listen", d.deskAddress(), "--data-dir", at("desk"),
		"--accounts", at(keyFile("Carrier")), "--token-file", at(deskTokensFile), "--address-book", at(bookFile),
		"--log-format", d.logFormat(), "--demo-key-file", at(keyFile("Ben")),
	}}
}

// playDemo needs nodes that are ready, and a desk that was started.
func (d *devnet) playDemo(ctx context.Context) error {
	if err := d.scene.play(ctx); err != nil {
		return fmt.Errorf("make the payments of the demo: %w", err)
	}
	if err := d.awaitDesk(ctx); err != nil {
		return fmt.Errorf("the desk is not ready: %w", err)
	}

	// An earlier visitor may have replaced Ann's key, or have corrected the invoice.
	if err := d.scene.proposeInvoice(ctx); err != nil && ctx.Err() == nil {
		_ = cli.Printf(d.out, "continuing without a new invoice: %v", err)
	}
	return errors.Join(ctx.Err(), d.writeEnv())
}

func (d *devnet) awaitDesk(ctx context.Context) error {
	desk, err := deskapi.NewClient(d.scene.deskURL, d.scene.deskToken)
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	return cli.WaitFor(ctx, func() error {
		_, err := desk.List(ctx)
		return err
	})
}

// writeEnv writes the file that prepares a shell for the demo.
func (d *devnet) writeEnv() error {
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find this program: %w", err)
	}

	file := fmt.Appendf(nil, "# Written by each start of posnet devnet --demo.\nexport PATH=%s:\"$PATH\"\n",
		terminal.Command(filepath.Dir(self)))
	for _, v := range [][2]string{
		{"POSNET_NODE", d.url(0)},
		{"POSNET_ADDRESS_BOOK", filepath.Join(d.dir, bookFile)},
		{"POSNET_FAUCET_KEY", d.faucet()},
		{"POSNET_DESKS", d.scene.deskURL},
		{"POSNET_DESK_TOKEN", d.visitorToken},
		{"EUR", d.scene.euros},
	} {
		file = fmt.Appendf(file, "export %s=%s\n", v[0], terminal.Command(v[1]))
	}
	return os.WriteFile(filepath.Join(d.dir, "env"), file, 0o600)
}

// printDemo says what has happened, and what the visitor can do.
func (d *devnet) printDemo(took time.Duration) {
	s := d.scene
	fmt.Fprintf(d.out, "%s and a desk ready in %.1f s\n\n", cli.Plural(d.nodes, "node"), took.Seconds())
	s.tell(d.out)
	if s.invoice != "" {
		fmt.Fprintf(d.out, `Approve in another terminal, in this directory:

  %s

Or open the request at the desk, choose "Approve with a key file", and pick %s.
`, s.approveCommand(d.nodeFlag()...), terminal.Line(filepath.Join(d.dir, keyFile("Ben"))))
	}

	if initialProtocol(d.dir) < chain.Version4 {
		fmt.Fprint(d.out, "\nThis demo began before the chain recorded invoices. For one that refuses a duplicate, delete its directory.\n")
	} else {
		fmt.Fprintf(d.out, `
%s has paid %s's invoice %q. Try to pay it again, and the chain refuses:

  %s
`, paidInvoice.from, paidInvoice.to, paidInvoice.memo, s.payTwiceCommand(d.nodeFlag()...))
	}

	fmt.Fprintf(d.out, `
desk      http://Ben:%s@%s
explorer  %s
API docs  %[3]s/api/v1/docs/
a shell   %s && . ./env

Ctrl-C stops the network. It continues at the next start, unless you delete the directory %s.
`, d.visitorToken, d.deskHost(), d.url(0), terminal.Command("cd", terminal.Path(d.data)), terminal.Line(d.data))
}
