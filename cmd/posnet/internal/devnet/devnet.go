// Package devnet is 'posnet devnet': a network on this machine, each node a process.
package devnet

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/genesis"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// devnet is a network on loopback: one process of this binary for each node.
type devnet struct {
	nodes                                     int
	data, ip                                  string
	stake                                     uint64
	upgrade                                   string
	rules                                     chain.Params
	seedRoles, logs                           bool
	apiPort, peerPort, privatePort, debugPort int
	demo                                      bool
	deskPort                                  int
	out                                       io.Writer
	flags                                     *pflag.FlagSet

	dir     string      // data, or a temporary directory
	scene   *scene      // nil without --demo
	outMu   sync.Mutex  // held while a line of a node is written to out
	restart atomic.Bool // set once the network was ready

	visitorToken string // for the desk of --demo
}

const (
	maxDevnet    = 64
	readyTimeout = time.Minute // for the nodes, and again for the desk
)

// NewCommand returns posnet devnet.
func NewCommand() *cobra.Command {
	d := &devnet{rules: chain.DefaultParams(), stake: 25 * chain.UnitsPerPOS}
	d.rules.EvidenceMaxAge, d.rules.Staking.Unbonding = 10, 60_000 // so that one can see stake leave within minutes
	cmd := &cobra.Command{
		Use:   "devnet",
		Short: "Run a whole network on this machine",
		Long: `Run a whole network on this machine: each node is a process of this binary on loopback, with its API on port 8050, 8051, …
and its peers' port on 8010, 8011, …. Keys, genesis and data are new, and deleted when it ends (Ctrl-C), unless --data names
a directory to keep; with the same directory again the network continues from where it stopped. A node that exits, or that you
kill, is restarted after 2 seconds; the others keep running.

--demo adds four companies that pay each other in euros, and a desk at which an invoice waits for your approval. It keeps
its keys and data in the directory demo, unless --data names another. Once the invoice is paid, the next start proposes a new one.

Next to the data are prometheus.yml with the alerts, and grafana/ with the dashboards, to look at this network with both; see
docs/monitoring.md.

--seed-roles runs three nodes: a validator with stake, a validator with almost none, and a node with a fresh key. They
make a block when two transactions wait, and never an empty one. 'posnet sample' then makes three blocks.`,
		Example: `  posnet devnet --demo
  posnet devnet
  posnet devnet --nodes 7 --max-idle 2s --logs
  posnet devnet --data ./net        # keep it; run again to continue
  posnet devnet --seed-roles        # and in another terminal: posnet sample --faucet-key …`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			d.out = cmd.OutOrStdout()
			if !d.exists() {
				genesis.WarnOfProtocolFlag(cmd)
			}
			if d.seedRoles {
				d.setSeedRoles()
			}
			if d.demo {
				if err := d.useDemoDir(); err != nil {
					return err
				}
			}
			return d.run(cmd.Context())
		},
	}
	f := cmd.Flags()
	d.flags = f
	f.BoolVar(&d.demo, "demo", false, "begin with companies, euros, payments and a desk")
	f.IntVarP(&d.nodes, "nodes", "n", 4, "how many nodes")
	cli.PathVar(f, &d.data, "data", "", "`directory` to keep the network in")
	f.Var((*cli.AmountFlag)(&d.stake), "stake", "`POS` each validator begins with at stake")
	f.BoolVar(&d.seedRoles, "seed-roles", false, "run the three nodes and the rules that 'posnet sample' is written for")
	f.BoolVar(&d.logs, "logs", false, "show the nodes' log lines, each with its node's name")
	f.StringVar(&d.upgrade, "upgrade", "",
		"`VERSION@HEIGHT`, such as 4@1000: move a chain that is kept to the next version of the protocol from that height on")
	cli.IPVar(f, &d.ip, "ip", "127.0.0.1",
		"`address` to listen on: 127.0.0.1, or 0.0.0.0 in a container, which exposes all ports and the faucet")
	f.IntVar(&d.apiPort, "api-port", 8050, "first `port` of the APIs")
	f.IntVar(&d.peerPort, "node-port", 8010, "first `port` for peers")
	f.IntVar(&d.privatePort, "private-port", 9464, "first `port` of metrics and health")
	f.IntVar(&d.deskPort, "desk-port", 8060, "`port` of the desk of --demo")
	f.IntVar(&d.debugPort, "debug-port", 0, "first `port` of profiles (/debug/pprof/); 0: none")
	genesis.AddParamFlags(f, &d.rules)
	cmd.AddCommand(newSceneCommand())
	return cmd
}

// setSeedRoles gives flags that are not on the command line the values of --seed-roles. They do not count as given.
func (d *devnet) setSeedRoles() {
	for name, value := range map[string]string{
		"nodes": "3", "min-txs": "2", "max-txs": "2", "max-idle": "0s", "set-delay": "2",
		"min-stake": "0.000001",
	} {
		if f := d.flags.Lookup(name); !f.Changed {
			_ = f.Value.Set(value) // these values are valid
		}
	}
}

func (d *devnet) run(ctx context.Context) (err error) {
	began := time.Now()
	if err := d.check(); err != nil {
		return err
	}
	if d.demo {
		if err := d.checkDeskPort(ctx); err != nil {
			return err
		}
	}
	// The reader of a pipe may end first, as with Ctrl-C. Without this, writing to the pipe would kill this process.
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGPIPE)
	defer stop()
	if d.data == "" {
		defer func() { err = errors.Join(err, os.RemoveAll(d.dir)) }()
	}
	if err := d.open(); err != nil {
		return err
	}
	if d.demo {
		if err := d.prepareDemo(); err != nil {
			return fmt.Errorf("write the files of the demo: %w", err)
		}
	}

	ctx, cancel := context.WithCancelCause(ctx)
	var children sync.WaitGroup
	defer func() {
		cancel(nil)
		children.Wait()
	}()
	spawn := func(c child) { children.Go(func() { d.supervise(ctx, cancel, c) }) }
	if err := d.start(ctx, spawn, began); err != nil && ctx.Err() == nil {
		return err
	}

	<-ctx.Done()
	if cause := context.Cause(ctx); !errors.Is(cause, context.Canceled) {
		return cause
	}
	fmt.Fprintln(d.out, "\nstopping")
	return nil
}

// start spawns the nodes and any desk, waits until they are ready, and prints the summary.
func (d *devnet) start(ctx context.Context, spawn func(child), began time.Time) error {
	for i := range d.nodes {
		spawn(d.nodeChild(i))
	}
	running, err := d.ready(ctx)
	if err != nil {
		return err
	}
	if d.demo {
		spawn(d.desk())
		if err := d.playDemo(ctx); err != nil {
			return err
		}
	}

	d.restart.Store(true)
	if err := d.writeMonitoring(); err != nil { // the network runs without it
		_ = cli.Printf(d.out, "continuing without monitoring: %v", err)
	}
	if d.demo {
		d.printDemo(time.Since(began))
	} else {
		d.printSummary(running, time.Since(began))
	}
	return nil
}

func (d *devnet) node(i int) string { return filepath.Join(d.dir, "n"+strconv.Itoa(i)) }

func (d *devnet) genesis() string { return filepath.Join(d.dir, "genesis.json") }

func (d *devnet) faucet() string { return filepath.Join(d.dir, "faucet.pem") }

func (d *devnet) url(i int) string { return fmt.Sprintf("http://127.0.0.1:%d", d.apiPort+i) }

// nodeFlag is what a suggested command needs to reach the first node.
func (d *devnet) nodeFlag() []string {
	if d.apiPort == 8050 {
		return nil
	}
	return []string{"--node", d.url(0)}
}

// open creates the network's directory, or continues with an existing one.
func (d *devnet) open() error {
	if err := d.makeDir(); err != nil {
		return fmt.Errorf("make the network's directory: %w", err)
	}
	if _, err := os.Stat(d.genesis()); err == nil {
		d.nodes = countNodes(d.dir)
		if d.nodes == 0 {
			return fmt.Errorf("%s has a genesis but no nodes", d.dir)
		}
		_ = cli.Printf(d.out, "continuing with the %s of %s; its rules are in its genesis", cli.Plural(d.nodes, "node"), d.dir)
		return nil
	}
	ids := make([]*chain.Identity, d.nodes)
	errs := make([]error, d.nodes)
	var wg sync.WaitGroup
	for i := range ids {
		wg.Go(func() { // in parallel, since each syncs to the disk
			cfg := node.DefaultConfig()
			cfg.DataDir, cfg.Ordinal = d.node(i), uint64(i)
			ids[i], errs[i] = genesis.InitNode(cfg)
		})
	}
	wg.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	if err := d.recordProtocol(); err != nil {
		return fmt.Errorf("record the protocol version: %w", err)
	}
	return d.makeGenesis(ids)
}

// makeDir sets d.dir to the directory of --data or to a temporary one, and creates it.
func (d *devnet) makeDir() (err error) {
	if d.data == "" {
		d.dir, err = os.MkdirTemp("", "posnet-devnet-")
		return err
	}
	d.dir, err = filepath.Abs(d.data)
	if err != nil {
		return err
	}
	return os.MkdirAll(d.dir, 0o700)
}

func (d *devnet) makeGenesis(ids []*chain.Identity) error {
	g := &chain.Genesis{ChainID: "devnet", Time: uint64(time.Now().UnixMilli()), Params: d.rules}
	for i, id := range ids {
		if d.seedRoles && i == 2 {
			break // the third node's key is not in the genesis
		}
		g.Validators = append(g.Validators, chain.GenesisValidator{Address: id.Address, Keys: id.Keys})

		stake := d.stake
		if d.seedRoles && i == 1 {
			// The sample stakes on this one. If it were not in the set yet, its node would then send a transaction to enter,
			// which would make a fourth block with the one that is to stay waiting.
			stake = d.rules.Staking.MinStake
		}
		g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: id.Address, Validator: id.Address, Amount: stake})
	}
	for _, file := range []string{d.faucet(), filepath.Join(d.dir, "treasury.pem")} {
		key, err := keys.Generate(nil)
		if err != nil {
			return err
		}
		if err := keys.SavePrivateFile(file, key); err != nil {
			return err
		}
		g.Accounts = append(g.Accounts, chain.GenesisAccount{Address: key.Public(), Balance: devnetBalance})
		g.Params.Authority = key.Public() // the last, which is the treasury
	}
	g.Accounts = append(g.Accounts, chain.GenesisAccount{Address: httpapi.ExampleAccount(), Balance: chain.UnitsPerPOS})
	if !d.flags.Changed("min-stake") {
		g.AdmitAll()
	}
	return genesis.Write(io.Discard, g, d.genesis())
}

// ready waits until every node runs and is connected to every other, and returns what each reports about itself. It checks the genesis
// hash, because another network may answer on a port that was taken.
func (d *devnet) ready(ctx context.Context) ([]*api.Node, error) {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	g, err := genesis.Read(d.genesis())
	if err != nil {
		return nil, err
	}
	needsBlock := beganWithAssets(d.dir) && g.Params.MaxIdle > 0 // nodes accept the new kinds only after block 1
	own, nodes := g.Hash(), make([]*api.Node, d.nodes)
	for i := range nodes {
		c, err := client.Options{Isolated: true}.New(d.url(i))
		if err != nil {
			return nil, err
		}
		err = cli.WaitFor(ctx, func() error {
			s, err := c.Status(ctx)
			switch {
			case err != nil:
				return err
			case s.GenesisHash != own:
				return fmt.Errorf("a node of another network, %s, answers at %s: choose another --api-port", s.ChainID, d.url(i))
			case s.Peers < d.nodes-1:
				return fmt.Errorf("it has found %d of %d peers", s.Peers, d.nodes-1)
			case needsBlock && s.Height == 0:
				return errors.New("it has no block yet")
			}
			nodes[i], err = c.Node(ctx)
			return err
		})
		c.Close()
		if err != nil {
			return nil, fmt.Errorf("node n%d is not ready: %w", i, err)
		}
	}
	return nodes, nil
}

// printSummary lists the nodes and files, and commands to try.
func (d *devnet) printSummary(nodes []*api.Node, took time.Duration) {
	w := tabwriter.NewWriter(d.out, 0, 8, 2, ' ', 0)
	fmt.Fprintf(w, "%s ready in %.1f s\n\n", cli.Plural(d.nodes, "node"), took.Seconds())
	cli.Row(w, "NODE", "API", "METRICS", "STAKE", "ADDRESS")
	var urls []string
	for i, n := range nodes {
		urls = append(urls, d.url(i))
		cli.Row(w, fmt.Sprintf("n%d", i), d.url(i), fmt.Sprintf("http://127.0.0.1:%d/metrics", d.privatePort+i), cli.POS(n.Stake), n.Address)
	}
	_ = w.Flush()
	var try strings.Builder
	add := func(at []string, args ...string) { // quoted, to be pasted into a shell
		fmt.Fprintf(&try, "  %s\n", terminal.Command(slices.Concat([]string{os.Args[0]}, args, at)...))
	}
	at := d.nodeFlag()
	add(at, "query", "status")
	inPairs := d.rules.MinTxs == 2 && d.rules.MaxTxs == 2 && d.rules.MaxIdle == 0
	if inPairs {
		add(nil, "sample", "--faucet-key", d.faucet(), "--node", strings.Join(urls, ","))
	} else {
		add(at, "tx", "faucet", terminal.Path(filepath.Join(d.dir, "n0", "account.pem")), "100", "--key-file", d.faucet(), "--wait")
		add(at, "notarise", "FILE", "--key-file", d.faucet())
	}
	add(at, "query", "draw", "1")
	if !inPairs { // it sends one transfer at a time, and a block needs two
		add(nil, "bench", "--key-file", d.faucet(), "--target", strings.Join(urls, ","))
	}
	if beganWithAssets(d.dir) && !inPairs {
		add(at, "desk", "--accounts", d.faucet())
	}
	dir := terminal.Line(d.dir)
	fmt.Fprintf(d.out, `
data        %s
logs        %s/n*.log
prometheus  %s/prometheus.yml
faucet key  %s

Try:
%s
Look at it: %s, and at its API: %[6]s/api/v1/docs/
For a network with companies and euros, run 'posnet devnet --demo'.

Ctrl-C stops the network.
`, dir, dir, dir, terminal.Line(d.faucet()), &try, d.url(0))
}
