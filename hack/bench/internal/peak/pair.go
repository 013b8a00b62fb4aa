package peak

import (
	"context"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/posnet"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// Pair compares the CPU time that two builds take for a transaction. Both run in one network, with two validators each. Then
// they change places, because the first node also serves its blocks to the generator.
//
// What a build costs its peers, by more messages or other blocks, both builds pay. [Networks] sees that.
type Pair struct {
	Size
	Other string
	Parts int // of each deal; 0: transfers
}

// spent adds up what the nodes of one build have used.
type spent struct {
	posnet.Usage
	mib []float64
}

// Run measures, and fills the sheet.
func (p *Pair) Run(ctx context.Context, w *workspace.Workspace, sheet *figure.Sheet) error {
	other, err := w.Other(ctx, p.Other)
	if err != nil {
		return err
	}
	builds := [2]workspace.Build{w.This(), other}

	var sums [2]spent
	for turn := range 2 * p.Rounds {
		if err := p.turn(ctx, w, builds, turn, &sums); err != nil {
			return err
		}
		w.Notef("turn %d of %d: so far %+.1f %% CPU time against %s", turn+1, 2*p.Rounds,
			figure.PercentMore(sums[0].MicrosPerTransaction(), sums[1].MicrosPerTransaction()), other.Name)
	}

	table := comparisonTable(sheet, "pair", "one node", [2]string{builds[0].Name, builds[1].Name})
	add := func(key, title string, this, other float64) {
		table.Add(key, title, this, other, figure.PercentMore(this, other))
	}
	add("micros", "CPU time for a transaction, µs", sums[0].MicrosPerTransaction(), sums[1].MicrosPerTransaction())
	add("mib", "memory at the end, MiB", figure.MedianOf(sums[0].mib), figure.MedianOf(sums[1].mib))
	return nil
}

// turn loads a new network in which the builds alternate. Funding the accounts counts for both.
func (p *Pair) turn(ctx context.Context, w *workspace.Workspace, builds [2]workspace.Build, turn int, sums *[2]spent) error {
	// The other build makes the genesis, because it may not support this one's version of the protocol.
	n, err := posnet.Create(ctx, w, posnet.Spec{Name: "pair", Exe: builds[1].Exe, Validators: validators})
	if err != nil {
		return err
	}
	defer n.Close()

	sideOf := func(node int) int { return (node + turn) % 2 }
	for i, node := range n.Nodes {
		node.Exe = builds[sideOf(i)].Exe
	}
	if err := n.StartAll(ctx); err != nil {
		return err
	}

	before := make([]posnet.Usage, len(n.Nodes))
	for i, node := range n.Nodes {
		if before[i], err = node.Usage(ctx); err != nil {
			return err
		}
	}
	l := p.peak()
	if p.Parts > 0 {
		l.Parts, l.InFlight = p.Parts, dealsInFlight
	}
	if _, err := n.Load(ctx, l); err != nil {
		return err
	}

	for i, node := range n.Nodes {
		if err := sums[sideOf(i)].add(ctx, node, before[i]); err != nil {
			return err
		}
	}
	return nil
}

func (s *spent) add(ctx context.Context, node *posnet.Node, before posnet.Usage) error {
	after, err := node.Usage(ctx)
	if err != nil {
		return err
	}
	mib, err := node.MiB()

	used := after.Since(before)
	s.CPU += used.CPU
	s.Final += used.Final
	s.mib = append(s.mib, mib)
	return err
}
