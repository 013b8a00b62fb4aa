package posnet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/proc"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// PeakInFlight is how many transfers are under way at the peak of four validators.
const PeakInFlight = 10_000

// drain is how long the rest of a load may take to come into blocks.
const drain = time.Minute

// Load has the flags of 'posnet bench load'. Other than the two times, a zero leaves the flag out.
type Load struct {
	Warmup, Duration time.Duration

	Accounts, IdleAccounts int
	Rate                   float64
	InFlight               int
	Transfers              int
	SignedAhead            int
	Parts                  int
	Tickets                bool

	// Entries is to how many nodes it is sent at most; 0: all that run.
	Entries int
}

func (l Load) args() []string {
	args := []string{"bench", "load", "--warmup", l.Warmup.String(), "--duration", l.Duration.String()}
	add := func(flag string, value float64) {
		if value != 0 {
			args = append(args, flag, strconv.FormatFloat(value, 'f', -1, 64))
		}
	}
	add("--accounts", float64(l.Accounts))
	add("--idle-accounts", float64(l.IdleAccounts))
	add("--rate", l.Rate)
	add("--in-flight", float64(l.InFlight))
	add("--transfers", float64(l.Transfers))
	add("--signed-ahead", float64(l.SignedAhead))
	add("--parts", float64(l.Parts))
	if l.Tickets {
		args = append(args, "--tickets")
	}
	return args
}

// Result is what a load has measured after its warm-up.
type Result struct {
	figure.Load
	Minutes []Minute
	// NodeMicros is the mean CPU time of a node for a transaction. It includes the warm-up and the funding of accounts.
	NodeMicros float64
	// NodeMiB is the mean resident memory of a node afterwards.
	NodeMiB float64
}

// Load runs a load to its end. The generator is always that of the workspace's program.
func (n *Network) Load(ctx context.Context, l Load) (Result, error) {
	before, err := n.Usage(ctx)
	if err != nil {
		return Result{}, err
	}

	var pids []int
	for _, node := range n.running() {
		pids = append(pids, node.pid)
	}
	sampler := proc.Sample(ctx, pids...)
	out, err := n.generate(ctx, l.Entries, l.args())
	samples := sampler.Stop()
	if err != nil {
		return Result{}, err
	}

	measured, win, err := parseLoad(out)
	if err != nil {
		return Result{}, err
	}
	r := Result{Load: measured}
	r.NodeCPU = samples.CPU(win.from, win.to)
	r.MemoryMax, r.MemoryMean = samples.Memory(win.from, win.to)
	if r.Minutes, err = parseMinutes(out); err != nil {
		return Result{}, err
	}

	after, err := n.Usage(ctx)
	if err != nil {
		return Result{}, err
	}
	r.NodeMicros = after.Since(before).MicrosPerTransaction() / float64(len(pids))
	r.NodeMiB, err = n.NodeMiB()
	return r, err
}

// StartLoad starts a load in the background, for which nodes may be killed. Its result is not read.
func (n *Network) StartLoad(l Load) (*proc.Process, error) {
	return n.generator(l.Entries, l.args()).Start(n.w.Records)
}

// OneAtATime sends each transfer when the one before is final, and returns their latency in milliseconds.
func (n *Network) OneAtATime(ctx context.Context, count, entries int) (p50, p99 float64, err error) {
	out, err := n.generate(ctx, entries, []string{"bench", "--count", strconv.Itoa(count)})
	if err != nil {
		return 0, 0, fmt.Errorf("one transfer at a time: %w", err)
	}
	return parseIdle(out)
}

func (n *Network) generator(entries int, args []string) proc.Command {
	var urls []string
	for _, node := range n.running() {
		if entries == 0 || len(urls) < entries {
			urls = append(urls, node.URL())
		}
	}
	args = append(args, "--target", strings.Join(urls, ","), "--key-file", filepath.Join(n.Dir, Faucet), "--output", "json")
	return proc.Command{Name: n.spec.Name + "-load", Exe: n.w.Posnet, Args: args, Unset: UserSettings}
}

// generate runs the generator, and shows progress meanwhile.
func (n *Network) generate(ctx context.Context, entries int, args []string) ([]byte, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	var watching sync.WaitGroup
	watching.Go(func() { cancel(n.watch(ctx)) })

	out, err := n.generator(entries, args).Output(ctx, n.w.Records)
	cancel(nil)
	watching.Wait()
	return out, cmp.Or(n.Failure(), err)
}

// watch shows the state of the first node each second. It returns when ctx or a node ends.
func (n *Network) watch(ctx context.Context) error {
	began := time.Now()
	for {
		if err := cmp.Or(workspace.Pause(ctx, time.Second), n.Failure()); err != nil {
			return err
		}
		if s, err := n.Nodes[0].Status(ctx); err == nil {
			n.w.Tell(fmt.Sprintf("%s: %.0f s of a load, accounts and signing included; height %d, %d waiting",
				n.spec.Name, time.Since(began).Seconds(), s.Height, s.Mempool.Transactions))
		}
	}
}

// Settle waits until all pools are empty, for a minute at most: a transfer behind a refused one may stay.
func (n *Network) Settle(ctx context.Context) error {
	deadline := time.Now().Add(drain)
	for _, node := range n.running() {
		err := n.Await(ctx, func() error {
			s, err := node.Status(ctx)
			if err != nil {
				return workspace.Fatal(err)
			}
			if s.Mempool.Transactions > 0 && time.Now().Before(deadline) {
				return errors.New("transactions are waiting")
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// Usage is that of the first node, with the CPU time of all that run.
func (n *Network) Usage(ctx context.Context) (Usage, error) {
	u, err := n.Nodes[0].Usage(ctx)
	if err != nil {
		return Usage{}, err
	}
	u.CPU, err = n.sum((*Node).CPU)
	return u, err
}

// NodeMiB is the mean resident memory of the nodes that run.
func (n *Network) NodeMiB() (float64, error) {
	all, err := n.sum((*Node).MiB)
	return all / float64(len(n.running())), err
}

func (n *Network) sum(read func(*Node) (float64, error)) (float64, error) {
	sum := 0.0
	for _, node := range n.running() {
		value, err := read(node)
		if err != nil {
			return 0, err
		}
		sum += value
	}
	return sum, nil
}

func (n *Network) running() []*Node {
	return slices.DeleteFunc(slices.Clone(n.Nodes), func(node *Node) bool { return node.pid == 0 })
}
