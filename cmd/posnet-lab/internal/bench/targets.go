package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/httpapi/connection"
)

// targets are the nodes that are measured.
type targets struct {
	*cli.Remote
	quiet bool

	clients   []*client.Client
	transport *connection.NodeTransport // for requests that the clients do not make
	status    *api.Status               // of the first, before the measurement
	progress  *cli.Progress
}

// addTargetFlags adds the flags of all measurements: --target, of which --node is an alias, and --quiet.
func addTargetFlags(cmd *cobra.Command) *targets {
	t := &targets{Remote: cli.AddRemoteFlags(cmd)}
	f := cmd.PersistentFlags()
	node := f.Lookup("node")
	f.StringSliceVar(&t.Nodes, "target", t.Nodes, "`URL` of a node of the network to measure, or several with commas; "+cli.NodeDefaultUsage)
	f.Lookup("target").DefValue = node.DefValue
	node.Usage = "the same as --target: the `URL`s of nodes"
	node.DefValue = "" // which help does not show
	f.Lookup("timeout").Usage = "how long one transfer may take at most"
	f.BoolVar(&t.quiet, "quiet", false, "no progress")
	return t
}

// runE is what runs a measurement. It checks the flags and all targets before anything is signed or paid.
func (t *targets) runE(check, measure func(*cobra.Command) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, _ []string) (err error) {
		if f := cmd.Flags(); f.Changed("target") && f.Changed("node") {
			return errors.New("--target and --node are two names of the same: give all URLs to one of them, like --target URL,URL")
		}
		if err := cmp.Or(checkDuration("timeout", t.Timeout), check(cmd)); err != nil {
			return err
		}
		if t.transport, err = cli.NodeTransport(connection.DefaultTransport); err != nil {
			return err
		}
		defer t.transport.CloseIdleConnections()
		if t.clients, err = clientsOf(cmd.Context(), t.Nodes); err != nil {
			return err
		}
		if err := t.identify(cmd.Context()); err != nil {
			return err
		}
		t.progress = cli.NewProgress(cmd.ErrOrStderr(), t.quiet)
		defer t.progress.Clear()
		return measure(cmd)
	}
}

// render writes a result, and returns the error that has ended its measurement early, if any.
func render[T any](cmd *cobra.Command, t *targets, result T, show func(io.Writer, T), err error) error {
	t.progress.Clear()
	return errors.Join(cli.Render(cmd.OutOrStdout(), t.Output, result, show), err)
}

// network is the beginning of a JSON output: what was measured.
type network struct {
	Nodes       []string   `json:"nodes"`
	ChainID     string     `json:"chainID"`
	GenesisHash chain.Hash `json:"genesisHash"`
}

func (t *targets) network() network {
	var shown []string
	for _, node := range t.Nodes {
		shown = append(shown, client.Redact(node))
	}
	return network{shown, t.status.ChainID, t.status.GenesisHash}
}

// withTimeout limits requests to --timeout.
func (t *targets) withTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, t.Timeout, fmt.Errorf("no answer within --timeout %s", t.Timeout))
}

// clientsOf makes a client for each URL, which is closed when ctx ends. It refuses two URLs of one node.
func clientsOf(ctx context.Context, urls []string) (all []*client.Client, err error) {
	if len(urls) == 0 || slices.ContainsFunc(urls, func(url string) bool { return strings.TrimSpace(url) == "" }) {
		return nil, cli.NoNode("target")
	}
	named := map[string]string{}
	for _, address := range urls {
		c, err := client.New(address, nil)
		if err != nil {
			return nil, fmt.Errorf("--target: %w", err)
		}
		context.AfterFunc(ctx, c.Close)
		key := canonical(urlOf(c))
		if before, twice := named[key]; twice {
			return nil, fmt.Errorf("--target names one node twice, as %q and as %q: name each once, or its figures count double", before, address)
		}
		all, named[key] = append(all, c), address
	}
	return all, nil
}

func urlOf(c *client.Client) *url.URL {
	u, _ := url.Parse(c.Address()) // the client has parsed it
	return u
}

// canonical is equal for equivalent addresses.
func canonical(u *url.URL) string {
	host, port := strings.ToLower(u.Hostname()), cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme])
	if host == "localhost" {
		host = "127.0.0.1"
	}
	return u.Scheme + "://" + net.JoinHostPort(host, port) + u.Path
}

// identifyTimeout is how long a node may take to answer before a measurement.
const identifyTimeout = 10 * time.Second

// identify refuses targets that do not answer, are not nodes, or belong to different networks.
func (t *targets) identify(ctx context.Context) error {
	clients, within := t.clients, min(identifyTimeout, t.Timeout)
	ctx, cancel := context.WithTimeoutCause(ctx, within, fmt.Errorf("no answer within %s", within))
	defer cancel()
	found, errs := make([]*api.Status, len(clients)), make([]error, len(clients))
	var all sync.WaitGroup
	for i, c := range clients {
		all.Go(func() {
			s, err := c.Status(ctx)
			if err == nil && s.GenesisHash.IsZero() {
				err = errors.New("it answered with other JSON than expected; is it a posnet node?")
			}
			found[i] = s
			if err != nil {
				errs[i] = fmt.Errorf("--target %s: %w", c.Address(), cmp.Or(context.Cause(ctx), err))
			}
		})
	}
	all.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	t.status = found[0]
	for i, s := range found {
		if first := t.status; s.GenesisHash != first.GenesisHash {
			return fmt.Errorf("--target %s is of network %s (genesis %s) and %s of %s (genesis %s): name nodes of one network", clients[0].Address(),
				first.ChainID, first.GenesisHash, clients[i].Address(), s.ChainID, s.GenesisHash)
		}
	}
	return cli.CheckChain(clients[0].Address(), t.status.GenesisHash)
}

// Rates a second: less is no load, and no network accepts more.
const (
	minRate = 0.01
	maxRate = 1_000_000
)

// checkRate accepts 0, which stands for as many as are accepted.
func checkRate(flag string, v float64) error {
	if v != 0 && !(v >= minRate && v <= maxRate) { // also for NaN
		return fmt.Errorf("--%s %.6g must be from %v to %d: write it like 3000; 0 is as many as are taken", flag, v, minRate, maxRate)
	}
	return nil
}

func checkPause(flag string, v time.Duration) error {
	if v < 0 {
		return fmt.Errorf("--%s %s must not be negative: write it like 10s, or 0", flag, v)
	}
	return nil
}

func checkDuration(flag string, v time.Duration) error {
	if v <= 0 {
		return fmt.Errorf("--%s %s must be more than nothing: write it like 30s", flag, v)
	}
	return nil
}

func checkCount(flag string, v, least, most int) error {
	if v < least || v > most {
		return fmt.Errorf("--%s %d: from %d to %d", flag, v, least, most)
	}
	return nil
}
