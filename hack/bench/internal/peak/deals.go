package peak

import (
	"context"

	"github.com/dustin/go-humanize"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/posnet"
	"github.com/posnet/posnet/hack/bench/internal/proc"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// Deals measures the peak in payments a second, as transfers of POS and as deals in an asset. The loads take turns, each on a
// new network with protocol version 3.
type Deals struct {
	Size
	Tickets bool // each deal has one, as those of the clients do
}

// Run measures, and fills the sheet.
func (d *Deals) Run(ctx context.Context, w *workspace.Workspace, sheet *figure.Sheet) error {
	kinds := []struct {
		key, title      string
		parts, inFlight int
	}{
		{"transfers", "transfers", 0, posnet.PeakInFlight},
		{"deals1", "deals of 1 part", 1, posnet.PeakInFlight},
		{"deals100", "deals of 100 parts", 100, dealsInFlight},
	}

	rates := make([][]float64, len(kinds))
	for round := 1; round <= d.Rounds; round++ {
		for i, kind := range kinds {
			l := d.peak()
			l.Parts, l.InFlight, l.Tickets = kind.parts, kind.inFlight, d.Tickets && kind.parts > 0
			r, err := loadNewNetwork(ctx, w, l)
			if err != nil {
				return err
			}

			payments := r.TxPerSecond() * float64(max(kind.parts, 1))
			rates[i] = append(rates[i], payments)
			w.Notef("round %d of %d, %s: %.0f payments a second, p50 %.0f ms, %s a node",
				round, d.Rounds, kind.title, payments, r.P50, humanize.IBytes(uint64(r.NodeMiB*proc.MiB)))
		}
	}

	table := sheet.Table("deals", "load", figure.Column("perSecond", "payments a second"), figure.Column("times", "times transfers"))
	for i, kind := range kinds {
		rate := figure.MedianOf(rates[i])
		table.Add(kind.key, kind.title, rate, figure.Ratio(rate, figure.MedianOf(rates[0])))
	}
	return nil
}

func loadNewNetwork(ctx context.Context, w *workspace.Workspace, l posnet.Load) (posnet.Result, error) {
	n, err := posnet.Start(ctx, w, posnet.Spec{Name: "deals", Validators: validators})
	if err != nil {
		return posnet.Result{}, err
	}
	defer n.Close()
	return n.Load(ctx, l)
}
