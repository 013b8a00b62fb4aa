package comet

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/round"
)

// Outage is a network whose validators can be made to fail. They count from 0, and the first takes the load.
type Outage struct {
	loader
	variant Variant

	// RandomArrivals gives a load with a rate random intervals instead of equal ones.
	RandomArrivals bool
}

// StartOutage starts a healthy network of a variant, with posnet's timeouts.
func StartOutage(ctx context.Context, s round.Setup, v Variant) (*Outage, error) {
	v = v.forOutage()
	n, err := start(ctx, s, v)
	if err != nil {
		return nil, fmt.Errorf("start a network of CometBFT: %w", err)
	}
	return &Outage{loader: loader{net: n, setup: s, txs: newTransactions(), batch: v.batch}, variant: v}, nil
}

// AddTimeouts adds a row for each consensus timeout of an [Outage], in milliseconds.
func AddTimeouts(table *figure.Table) {
	for _, s := range Tuned.forOutage().settings {
		d, err := time.ParseDuration(strings.Trim(s.value, `"`))
		if err == nil && strings.HasPrefix(s.key, "timeout_") {
			table.Add(s.key, s.key, figure.Milliseconds(d))
		}
	}
}

// Close kills all validators.
func (o *Outage) Close() {
	for _, node := range o.net.nodes {
		node.Kill()
	}
}

// Kill ends a validator with SIGKILL.
func (o *Outage) Kill(i int) { o.net.nodes[i].Kill() }

// Freeze suspends a validator, whose connections stay open.
func (o *Outage) Freeze(i int) error { return syscall.Kill(o.net.nodes[i].PID(), syscall.SIGSTOP) }

// Stop shuts a validator down.
func (o *Outage) Stop(i int) error { return o.net.nodes[i].Stop() }

// Start starts the validator that is down, and waits until it has caught up.
func (o *Outage) Start(ctx context.Context, i int) error {
	// With adaptive sync, a node votes while it catches up, so only its height shows that it is back.
	first, err := o.net.nodes[0].rpc.status(ctx)
	if err != nil {
		return err
	}
	p, err := startNode(o.setup, o.variant, i)
	if err != nil {
		return err
	}
	o.net.nodes[i].Process = p
	return o.net.ready(ctx, first.SyncInfo.Height)
}

// Load sends transactions until meanwhile returns: rate in a second, or with a rate of 0, one after the other for each
// caller. Like a payer, it then waits for the rest, and counts all of them.
func (o *Outage) Load(
	ctx context.Context, rate, callers int, meanwhile func(context.Context) error,
) (figure.Load, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	rpc, win := o.net.nodes[0].rpc, newWindow(callers)
	heard := &hearing{win: win}
	unsubscribe, err := rpc.subscribe(ctx, heard.hear, fail)
	if err != nil {
		return figure.Load{}, err
	}
	defer unsubscribe()

	sending, stop := context.WithCancel(context.WithoutCancel(ctx))
	go func() {
		defer stop()
		if err := meanwhile(ctx); err != nil {
			fail(err)
		}
	}()
	s := &sender{rpc: rpc, txs: o.txs, next: &o.next, win: win, batch: o.batch, full: new(atomic.Uint64)}
	began := time.Now()
	switch {
	case rate > 0 && o.RandomArrivals:
		err = s.paceAtRandom(sending, began, float64(rate))
	case rate > 0:
		err = s.pace(sending, began, float64(rate))
	default:
		s.batch = min(s.batch, callers)
		err = s.flood(sending)
	}
	if err != nil {
		fail(err)
	}
	<-sending.Done() // meanwhile has returned

	if err := cmp.Or(context.Cause(ctx), o.settle(ctx, win)); err != nil {
		return figure.Load{}, err
	}
	if left := win.underWay(); left > 0 {
		return figure.Load{}, fmt.Errorf("%d transactions are in no block after %s", left, drain)
	}
	unsubscribe()
	blocks, err := o.read(ctx, heard.all)

	ended := began
	for _, b := range blocks {
		if len(b.txs) > 0 {
			ended = b.at
		}
	}
	return analyse(blocks, s.taken, began, ended), err
}
