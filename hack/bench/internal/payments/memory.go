package payments

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/posnet"
	"github.com/posnet/posnet/hack/bench/internal/proc"
)

// measureMemory gives four validators of each build as many plain transfers as they take.
func (b *benchmark) measureMemory(ctx context.Context) error {
	table := b.sheet.Table("memory", "four validators, peak of transfers",
		figure.Column("perSecond", "a second"), figure.Column("mib", "highest memory, MiB"))
	for _, s := range b.sides {
		if err := b.reachPeak(ctx, s); err != nil {
			return fmt.Errorf("%s: %w", s.Name, err)
		}
		table.Add(s.key, s.Name, s.peak, s.peakMiB)
		b.w.Notef("  %s: %.0f transfers a second, %.0f MiB", s.Name, s.peak, s.peakMiB)
	}
	return nil
}

func (b *benchmark) reachPeak(ctx context.Context, s *side) error {
	n, err := posnet.Start(ctx, b.w, posnet.Spec{Name: s.key, Exe: s.Exe, Validators: 4, Assets: true})
	if err != nil {
		return err
	}
	defer n.Close()

	duration := max(3*b.Duration, 3*time.Second) // a block at the peak may take a second or more
	r, err := n.Load(ctx, posnet.Load{Accounts: b.Accounts, InFlight: posnet.PeakInFlight, Warmup: b.Duration, Duration: duration})
	if err != nil {
		return err
	}
	s.peak, s.peakMiB = r.TxPerSecond(), r.MemoryMax/proc.MiB
	return nil
}
