package peak

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/posnet"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// networksRate is the transfers a second of each network while both have a load.
const networksRate = 1500

// Networks compares two builds, each with a network of its own. Both get a fixed rate at the same time, which shows latency
// and cost. Then they reach their peaks in turns.
type Networks struct {
	Size
	Other string
}

// Run measures, and fills the sheet.
func (c *Networks) Run(ctx context.Context, w *workspace.Workspace, sheet *figure.Sheet) error {
	other, err := w.Other(ctx, c.Other)
	if err != nil {
		return err
	}

	d := duel{w: w, names: [2]string{w.This().Name, other.Name}}
	for i, spec := range []posnet.Spec{
		{Name: "this", Validators: validators},
		{Name: "other", Validators: validators, Exe: other.Exe, Second: true},
	} {
		if d.networks[i], err = posnet.Start(ctx, w, spec); err != nil {
			return err
		}
		defer d.networks[i].Close()
	}

	// The peaks come last, because a network is busy for some seconds after one.
	paced, err := d.atOnce(ctx, c.Rounds, c.paced(networksRate))
	if err != nil {
		return err
	}
	table := d.table(sheet, "paced", fmt.Sprintf("both at %d transfers a second", networksRate))
	table.Add("p50Ms", "latency, p50 ms", compare(paced, func(r posnet.Result) float64 { return r.P50 })...)
	table.Add("p99Ms", "latency, p99 ms", compare(paced, func(r posnet.Result) float64 { return r.P99 })...)
	table.Add("micros", "CPU time of a node for a transfer, µs", compare(paced, nodeMicros)...)

	peaks, err := d.inTurns(ctx, c.Rounds, c.peak())
	if err != nil {
		return err
	}
	table = d.table(sheet, "peak", "in turns at the peak")
	table.Add("perSecond", "transfers a second", compare(peaks, perSecond)...)
	table.Add("mib", "memory of a node afterwards, MiB", compare(peaks, func(r posnet.Result) float64 { return r.NodeMiB })...)
	return nil
}
