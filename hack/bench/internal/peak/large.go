package peak

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/posnet"
	"github.com/posnet/posnet/hack/bench/internal/proc"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// Large measures what a large state costs. One validator makes accounts that then rest. Three nodes join it by snapshot, and
// get the same stake. Then they take turns with a new network, and restart.
type Large struct {
	Size        // its accounts are ignored
	Resting int // accounts
	Active  []int
}

// Run measures, and fills the sheet.
func (l *Large) Run(ctx context.Context, w *workspace.Workspace, sheet *figure.Sheet) error {
	n, err := posnet.Start(ctx, w, posnet.Spec{Name: "large", Validators: 1})
	if err != nil {
		return err
	}
	defer n.Close()

	state := sheet.Table("state", fmt.Sprintf("a state of %d accounts", l.Resting))
	w.Notef("one validator makes %d accounts", l.Resting)
	if err := l.fill(ctx, n, state); err != nil {
		return err
	}
	w.Note("three nodes join by snapshot")
	if err := join(ctx, n, state); err != nil {
		return err
	}
	if err := shareStake(ctx, n); err != nil {
		return err
	}

	if err := l.compare(ctx, w, n, sheet); err != nil {
		return err
	}
	mib, err := n.NodeMiB()
	if err != nil {
		return err
	}
	state.Add("memoryGiB", "memory of all four nodes, GiB", validators*mib/1024)

	size := l.Size
	size.Accounts = slices.Max(l.Active)
	return measureRestarts(ctx, w, n, size, sheet)
}

func (l *Large) fill(ctx context.Context, n *posnet.Network, table *figure.Table) error {
	load := posnet.Load{Accounts: 5000, IdleAccounts: l.Resting, Warmup: time.Second, Duration: min(l.Duration, 5*time.Second)}
	seconds, err := timed(func() error {
		_, err := n.Load(ctx, load)
		return err
	})
	if err != nil {
		return err
	}
	table.Add("accountsPerSecond", "new accounts a second, preparation included", float64(l.Resting)/seconds)

	disk, err := proc.DiskUsage(n.Nodes[0].Dir)
	table.Add("diskMiB", "disk of a node, MiB", float64(disk)/proc.MiB)
	return err
}

// join lets one node join alone, and then two at once.
func join(ctx context.Context, n *posnet.Network, table *figure.Table) error {
	trusted, err := n.Nodes[0].Status(ctx)
	if err != nil {
		return err
	}
	trust := []string{"--trust-height", strconv.FormatUint(trusted.Height, 10), "--trust-hash", trusted.BlockHash}
	for len(n.Nodes) < validators {
		if _, err := n.AddNode(ctx); err != nil {
			return err
		}
	}

	one, err := timed(func() error { return n.StartReady(ctx, n.Nodes[1:2], trust...) })
	if err != nil {
		return err
	}
	table.Add("joinSeconds", "a join by snapshot, s", one)

	two, err := timed(func() error { return n.StartReady(ctx, n.Nodes[2:], trust...) })
	if err != nil {
		return err
	}
	table.Add("twoJoinsSeconds", "two joins at once, s", two)
	return nil
}

// shareStake makes all nodes validators with the stake of the first.
func shareStake(ctx context.Context, n *posnet.Network) error {
	tx := func(key string, args ...string) []string {
		return append([]string{"tx", "--wait", "--key-file", key}, args...)
	}
	for _, node := range n.Nodes[1:] {
		key := filepath.Join(node.Dir, "account.pem")
		err := n.Run(ctx,
			tx(posnet.Faucet, "transfer", key, "100"), tx(key, "register", "--data-dir", node.Dir), tx(key, "stake", key, "25"))
		if err != nil {
			return err
		}
	}

	// Stake counts some blocks later.
	return n.AwaitWithin(ctx, 5*time.Minute, func() error {
		if _, _, err := n.OneAtATime(ctx, 20, 1); err != nil {
			return workspace.Fatal(err)
		}
		m, err := n.Nodes[0].Metrics(ctx)
		if err == nil && m.Sum("posnet_validators") < validators {
			return errors.New("the new stake does not count yet")
		}
		return err
	})
}

func (l *Large) compare(ctx context.Context, w *workspace.Workspace, large *posnet.Network, sheet *figure.Sheet) error {
	small, err := posnet.Start(ctx, w, posnet.Spec{Name: "small", Validators: validators, Second: true})
	if err != nil {
		return err
	}
	defer small.Close()

	d := duel{w, [2]string{"large state", "small state"}, [2]*posnet.Network{large, small}}
	table := d.table(sheet, "peak", "peak, transfers a second")
	for _, active := range l.Active {
		load := l.peak()
		load.Accounts = active
		rounds, err := d.inTurns(ctx, l.Rounds, load)
		if err != nil {
			return err
		}
		table.Add(strconv.Itoa(active), fmt.Sprintf("%d active accounts", active), compare(rounds, perSecond)...)
	}
	return nil
}
