package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/pause"
)

type reads struct {
	*targets
	rate        float64
	warmup      time.Duration
	duration    time.Duration
	connections int
	accounts    int
	grace       time.Duration // how long to wait for answers after the end

	began, from time.Time     // of the warm-up, of the counting
	next        atomic.Uint64 // index of the next read

	mu    sync.Mutex
	times []time.Duration
	codes map[string]uint64
	done  uint64 // including the warm-up
}

// Limits of one run: the time of each read is kept.
const (
	maxReads       = 20_000_000
	unlimitedReads = 50_000 // a second, as an estimate for --rate 0
	maxConnections = 4096
)

func newReadsCommand(t *targets) *cobra.Command {
	o := &reads{targets: t, grace: 3 * time.Second}
	cmd := &cobra.Command{
		Use:   "reads",
		Short: "Measure account reads per second",
		Long: `Request accounts from the nodes of a running network, --rate a second over persistent connections, and report the response times.
Run it alone, or together with 'posnet bench load --rate …' to see how they affect each other.

The accounts are those of the genesis and of the newest blocks. The time of a read is from when it is due, or with --rate 0 sent, to
the end of the response, so that a slow node does not hide its latency. Requests without a response 3 s after the end count as
not_answered.

A node answers 2000 requests a second of one address (posnet node --help): for more, name several nodes.`,
		Example: `  posnet bench reads --target http://127.0.0.1:8050,http://127.0.0.1:8051,http://127.0.0.1:8052,http://127.0.0.1:8053
  posnet bench reads --target http://127.0.0.1:8050 --rate 1000 --duration 30s --output json`,
		Args: cobra.NoArgs,
	}
	f := cmd.Flags()
	f.Float64Var(&o.rate, "rate", defaultReads, "`reads/s` of all nodes together; 0: as many as the connections take. Without it no node is asked for more than 1500, below its limit for one address")
	f.DurationVar(&o.warmup, "warmup", 2*time.Second, "how long to read before counting")
	f.DurationVar(&o.duration, "duration", time.Minute, "how long to count")
	f.IntVar(&o.connections, "connections", 16, "how many connections, over all nodes")
	f.IntVar(&o.accounts, "accounts", 10_000, "of how many accounts to read, if the chain shows so many")
	cmd.RunE = t.runE(o.check, o.run)
	return cmd
}

type readsResult struct {
	Nodes       []string          `json:"nodes"`
	Rate        float64           `json:"rate"` // target; 0: as many as were answered
	Connections int               `json:"connections"`
	Accounts    int               `json:"accounts"`
	Began       time.Time         `json:"began"`
	Ended       time.Time         `json:"ended"`
	Seconds     float64           `json:"seconds"`
	Reads       uint64            `json:"reads"` // successful
	PerSecond   float64           `json:"readsPerSecond"`
	Unsent      uint64            `json:"unsent"` // were due while every connection waited for an answer
	Errors      uint64            `json:"errors"`
	ErrorCodes  map[string]uint64 `json:"errorsByCode"`
	Latency     spread            `json:"latencyMs"` // of successful reads
	cpuUse
	Interrupted bool `json:"interrupted,omitempty"` // ended early; the figures are valid until then
}

func showReads(w io.Writer, r *readsResult) {
	asked := "as many as are answered"
	if r.Rate > 0 {
		asked = fmt.Sprintf("%.0f a second", r.Rate)
	}
	cli.Row(w, "asked for", asked+fmt.Sprintf(", %s, over %s to %s", cli.Plural(r.Accounts, "account"), cli.Plural(r.Connections, "connection"), cli.Plural(len(r.Nodes), "node")))
	cli.Row(w, "answered", fmt.Sprintf("%d in %.1f s: %.0f a second", r.Reads, r.Seconds, r.PerSecond))
	cli.Row(w, "errors", fmt.Sprintf("%d%s", r.Errors, byCode(r.ErrorCodes)))
	if r.Unsent > 0 {
		cli.Row(w, "not sent", fmt.Sprintf("%d that were due: all connections waited for answers. The nodes are slower than --rate, or --connections are too few", r.Unsent))
	}
	cli.Row(w, "time to answer", fmt.Sprintf("p50 %.2f ms, p90 %.2f ms, p99 %.2f ms, max %.1f ms", r.Latency.P50, r.Latency.P90, r.Latency.P99, r.Latency.Max))
	r.cpuUse.show(w)
	showInterrupted(w, r.Interrupted)
}

// byCode is " (12 pool_full, 3 nonce_gap)", the most frequent first.
func byCode(codes map[string]uint64) string {
	names := slices.SortedFunc(maps.Keys(codes), func(a, b string) int {
		return cmp.Or(cmp.Compare(codes[b], codes[a]), cmp.Compare(a, b))
	})
	if len(names) == 0 {
		return ""
	}
	for i, name := range names {
		names[i] = fmt.Sprintf("%d %s", codes[name], name)
	}
	return " (" + strings.Join(names, ", ") + ")"
}

// defaultReads is the default rate a second, with at most maxReadsPerNode for each node: nodes limit one address to 2,000.
const (
	defaultReads    = 5000
	maxReadsPerNode = 1500
)

func (o *reads) check(*cobra.Command) error {
	err := cmp.Or(
		checkRate("rate", o.rate), checkPause("warmup", o.warmup), checkDuration("duration", o.duration),
		checkCount("connections", o.connections, 1, maxConnections), checkCount("accounts", o.accounts, 1, maxLoadAccounts),
	)
	if err == nil && cmp.Or(o.rate, unlimitedReads)*o.duration.Seconds() > maxReads {
		err = fmt.Errorf("--rate %.0f for --duration %s: at most %d reads can be measured", o.rate, o.duration, maxReads)
	}
	return err
}

func (o *reads) run(cmd *cobra.Command) error {
	if !cmd.Flags().Changed("rate") {
		o.rate = min(defaultReads, float64(maxReadsPerNode*len(o.clients)))
	}
	all, err := o.findAccounts(cmd.Context(), o.accounts)
	if err != nil {
		return err
	}
	result := &readsResult{Nodes: o.Nodes, Rate: o.rate, Connections: o.connections, Accounts: len(all)}
	err = o.measure(cmd.Context(), all, result)
	if result.Reads+result.Errors == 0 && err != nil {
		return err
	}
	return render(cmd, o.targets, result, showReads, err)
}

// findAccounts returns accounts of the newest blocks and of the genesis.
func (t *targets) findAccounts(ctx context.Context, most int) ([]chain.Address, error) {
	ctx, cancel := t.withTimeout(ctx)
	defer cancel()
	c := t.clients[0]
	g, _, err := c.Genesis(ctx)
	if err != nil {
		return nil, err
	}
	all := map[chain.Address]bool{}
	add := func(a chain.Address) {
		if len(all) < most {
			all[a] = true
		}
	}
	for h := t.status.Height; h > 0 && h+100 > t.status.Height && len(all) < most; h-- {
		raw, err := c.RawBlock(ctx, h, 0)
		if err != nil {
			break // pruned, or the node is busy: fewer accounts do
		}
		block, err := chain.DecodeBlock(raw, chain.MaxBlockBytes)
		if err != nil {
			return nil, fmt.Errorf("block %d: %w", h, err)
		}
		for _, raw := range block.Txs {
			if tx, err := chain.DecodeTx(raw); err == nil {
				add(tx.Tx.From)
				add(tx.Tx.To)
			}
		}
	}
	for _, a := range g.Accounts {
		add(a.Address)
	}
	for _, v := range g.Validators {
		add(v.Address)
	}
	if len(all) == 0 {
		return nil, errors.New("the chain shows no account yet: read when it has a block")
	}
	return slices.Collect(maps.Keys(all)), nil
}

func (o *reads) measure(ctx context.Context, accounts []chain.Address, into *readsResult) error {
	o.began, o.codes = time.Now(), map[string]uint64{}
	o.from = o.began.Add(o.warmup)
	end := o.from.Add(o.duration)
	group, reading := errgroup.WithContext(ctx)
	sending, stop := context.WithDeadline(reading, end)
	defer stop()
	waiting, hangUp := context.WithCancel(reading)
	defer hangUp()
	for i := range o.connections {
		node := o.clients[i%len(o.clients)]
		conn := &accountReader{
			url: urlOf(node), tlsConfig: o.transport.TLSConfig, token: node.CurrentToken,
			timeout: o.Timeout, ctx: waiting,
		}
		group.Go(func() error { return o.read(sending, conn, accounts) })
	}
	warmup, warm := context.WithDeadline(sending, o.from)
	o.report(warmup)
	warm()
	if sending.Err() == nil {
		cpu := ownCPU()
		o.report(sending)
		into.cpuUse = cpuSince(o.from, cpu)
	}
	defer time.AfterFunc(o.grace, hangUp).Stop()
	err := cmp.Or(group.Wait(), context.Cause(ctx))
	if now := time.Now(); now.Before(end) { // interrupted
		end, into.Interrupted = now, true
	}
	into.Began, into.Ended, into.Seconds = utcMillis(o.from), utcMillis(end), max(end.Sub(o.from).Seconds(), 0)
	into.Reads, into.Errors, into.ErrorCodes = uint64(len(o.times)), total(o.codes), o.codes
	if into.Seconds > 0 {
		into.PerSecond = float64(into.Reads) / into.Seconds
	}
	if due := uint64(o.rate * into.Seconds); due > into.Reads+into.Errors+uint64(o.connections) { // those in flight at the end are not missing
		into.Unsent = due - into.Reads - into.Errors
	}
	if len(o.times) == 0 {
		return cmp.Or(err, fmt.Errorf("no read was answered while it was counted, nor within %s after: choose a longer --duration or a lower --rate, or see whether the node hangs (posnet query status)", o.grace))
	}
	into.Latency = spreadOf(o.times)
	return err
}

func (o *reads) report(ctx context.Context) {
	for last := uint64(0); ctx.Err() == nil; {
		pause.For(ctx, time.Second)
		o.mu.Lock()
		done, failed := o.done, total(o.codes)
		recent := slices.Clone(o.times[max(0, len(o.times)-10_000):])
		o.mu.Unlock()
		o.progress.Show(fmt.Sprintf("%3.0f s  %d reads in the last second  %d errors%s", time.Since(o.began).Seconds(), done-last, failed, spreadOf(recent).inProgress()))
		last = done
	}
}

// read sends requests over one connection until ctx ends. It fails after too many connection errors in a row.
func (o *reads) read(ctx context.Context, conn *accountReader, accounts []chain.Address) error {
	for failures := 0; ; {
		due := time.Now()
		if o.rate > 0 {
			due = o.began.Add(time.Duration(float64(o.next.Add(1)-1) / o.rate * float64(time.Second)))
			pause.For(ctx, time.Until(due))
		}
		if ctx.Err() != nil {
			return nil //nolint:nilerr // the run is over
		}
		code, err := conn.account(accounts[rand.IntN(len(accounts))])
		now := time.Now()
		switch {
		case err == nil:
			failures = 0
		case errors.Is(ctx.Err(), context.DeadlineExceeded):
			code = "not_answered"
		case ctx.Err() != nil:
			return nil //nolint:nilerr // the run was interrupted
		case failures == maxFailures:
			return err
		default:
			code, failures = "connection", failures+1
			pause.For(ctx, 50*time.Millisecond)
		}
		o.mu.Lock()
		o.done++
		switch {
		case now.Before(o.from): // warm-up; later answers count from when they were due
		case code == "":
			o.times = append(o.times, now.Sub(due))
		default:
			o.codes[code]++
		}
		o.mu.Unlock()
	}
}

// maxFailures is how many connection errors in a row mean that the node is gone.
const maxFailures = 20
