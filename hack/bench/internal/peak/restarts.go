package peak

import (
	"cmp"
	"context"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/posnet"
	"github.com/posnet/posnet/hack/bench/internal/proc"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

const (
	// beforeCrash is how long the nodes run at their peak until one is killed, so that they have unwritten changes.
	beforeCrash = 18 * time.Second
	// betweenCrashes is the time from the recovery of that node until all are killed.
	betweenCrashes = 5 * time.Second
	// signedPerSecond is how many transfers are signed ahead for each second of the load.
	signedPerSecond = 20_000
)

// restarts times the starts of a network's nodes.
type restarts struct {
	*posnet.Network
	table *figure.Table
}

// measureRestarts restarts all nodes after a shutdown. Then it kills them at the peak: first one, and then all.
func measureRestarts(ctx context.Context, w *workspace.Workspace, n *posnet.Network, size Size, sheet *figure.Sheet) error {
	r := restarts{n, sheet.Table("restarts", "restart, s")}
	startAll := func() error { return n.StartAll(ctx) }

	w.Note("the nodes shut down, and start again")
	if err := r.measure("stop", "shutdown of all four", n.Stop); err != nil {
		return err
	}
	if err := r.measure("start", "all four after a shutdown, until they are ready", startAll); err != nil {
		return err
	}

	w.Note("the nodes are killed at the peak, and start again")
	if err := r.crashUnderLoad(ctx, size); err != nil {
		return err
	}
	alone := func() error { return r.startAlone(ctx) }
	if err := r.measure("crashAlone", "one alone after kill -9, until it reports its height", alone); err != nil {
		return err
	}
	n.Kill()
	return r.measure("crashAll", "all four after kill -9, until they are ready", startAll)
}

func (r restarts) measure(key, title string, do func() error) error {
	seconds, err := timed(do)
	if err == nil {
		r.table.Add(key, title, seconds)
	}
	return err
}

// crashUnderLoad kills and restarts the last node while the others take a load. Then it kills all.
func (r restarts) crashUnderLoad(ctx context.Context, size Size) error {
	before, between := min(beforeCrash, size.Duration), min(betweenCrashes, size.Duration)
	load := size.peak()
	load.Entries, load.Duration = validators-1, 5*time.Minute
	load.SignedAhead = signedPerSecond * int((before + between).Seconds())

	idle, err := r.Usage(ctx)
	if err != nil {
		return err
	}
	generator, err := r.StartLoad(load)
	if err != nil {
		return err
	}
	defer generator.Kill()

	if err := r.awaitFinal(ctx, generator, idle.Final+float64(size.Accounts)+1); err != nil { // more than the funding
		return err
	}
	if err := workspace.Pause(ctx, before); err != nil {
		return err
	}

	last := r.Nodes[validators-1]
	last.Kill()
	rejoin := func() error { return r.rejoin(ctx, last) }
	if err := r.measure("crashOne", "one after kill -9, while the others are under load, until it has caught up", rejoin); err != nil {
		return err
	}
	if err := workspace.Pause(ctx, between); err != nil {
		return err
	}
	r.Kill()
	return nil
}

// awaitFinal waits until so many transactions are final on the first node.
func (r restarts) awaitFinal(ctx context.Context, generator *proc.Process, count float64) error {
	for generator.Running() {
		now, err := r.Usage(ctx)
		if err != nil || now.Final >= count {
			return err
		}
		if err := workspace.Pause(ctx, 200*time.Millisecond); err != nil {
			return err
		}
	}
	return generator.Failure()
}

// rejoin starts a node, and waits until it has the others' blocks. Before it hears of them, it calls itself ready too.
func (r restarts) rejoin(ctx context.Context, node *posnet.Node) error {
	if err := r.StartReady(ctx, []*posnet.Node{node}); err != nil {
		return err
	}
	top, err := r.Nodes[0].Status(ctx)
	if err != nil {
		return err
	}
	return r.Await(ctx, func() error { return cmp.Or(node.Reached(ctx, top.Height), node.Ready(ctx)) })
}

// startAlone starts the first node. Without a quorum it never becomes ready.
func (r restarts) startAlone(ctx context.Context) error {
	if err := r.StartNode(r.Nodes[0]); err != nil {
		return err
	}
	return r.Await(ctx, func() error { return r.Nodes[0].Reached(ctx, 1) })
}
