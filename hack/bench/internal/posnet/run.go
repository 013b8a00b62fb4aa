package posnet

import (
	"context"
	"fmt"
	"runtime"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/proc"
	"github.com/posnet/posnet/hack/bench/internal/round"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// accounts is between how many accounts the transfers go.
const accounts = 100_000

// Run measures one round of the comparison with CometBFT, on a new devnet.
func Run(ctx context.Context, w *workspace.Workspace, system string, s round.Setup) (r figure.Run, err error) {
	r = figure.Run{System: system, Validators: s.Validators, Cores: runtime.NumCPU(), IdleCount: s.Idle}
	s.Tell("starting")
	n, err := StartDevnet(ctx, w, Spec{Name: system, Exe: s.Exe, Validators: s.Validators})
	if err != nil {
		return r, fmt.Errorf("start a devnet: %w", err)
	}
	defer n.Close()

	if s.Idle > 0 {
		if r.IdleP50, r.IdleP99, err = n.OneAtATime(ctx, s.Idle, 0); err != nil {
			return r, err
		}
	}
	if r.Peak, err = n.phase(ctx, peakOf(s)); err != nil {
		return r, fmt.Errorf("at the peak: %w", err)
	}

	paced := Load{Accounts: accounts, Rate: r.Peak.TxPerSecond() / 2, Warmup: s.Warmup, Duration: s.Duration}
	if r.Paced, err = n.phase(ctx, paced); err != nil {
		return r, fmt.Errorf("at half of the peak: %w", err)
	}
	return r, nil
}

func peakOf(s round.Setup) Load {
	l := Load{Accounts: accounts, Rate: float64(s.Rate), Warmup: s.Warmup, Duration: s.Duration}
	if s.Rate == 0 { // a paced load is offered whatever is under way
		l.InFlight = s.InFlight
	}
	return l
}

// phase is [Network.Load], and also measures what the load adds to the disk.
func (n *Network) phase(ctx context.Context, l Load) (figure.Load, error) {
	var dirs []string // the rest of a devnet's directory is logs
	for _, node := range n.Nodes {
		dirs = append(dirs, node.Dir)
	}
	before, err := proc.DiskUsage(dirs...)
	if err != nil {
		return figure.Load{}, err
	}
	first, err := n.Nodes[0].Status(ctx)
	if err != nil {
		return figure.Load{}, err
	}

	r, err := n.Load(ctx, l)
	if err != nil {
		return figure.Load{}, err
	}
	if err := n.Settle(ctx); err != nil {
		return figure.Load{}, err
	}

	after, err := proc.DiskUsage(dirs...)
	if err != nil {
		return figure.Load{}, err
	}
	r.DiskBytes = float64(after - before)
	r.DiskTxs, err = n.Nodes[0].api.transactions(ctx, first.Height)
	return r.Load, err
}
