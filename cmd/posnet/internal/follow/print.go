package follow

import (
	"context"
	"encoding/json"
	"io"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/terminal"
)

// noticePrinter returns a function that writes a notice as one line, in the format that --output names.
func noticePrinter(w io.Writer, output string) func(context.Context, *notice) error {
	return func(_ context.Context, n *notice) error {
		if output == "json" {
			return json.NewEncoder(w).Encode(n)
		}
		return cli.Printf(w, "%s: the entries of the heights %d to %d are undone  %s",
			describe(n.FirstHeight), n.FirstHeight, n.LastHeight, n.ID)
	}
}

// printer returns a function that writes an entry as one line, in the format that --output names.
func (f *follower) printer(w io.Writer, output string) func(context.Context, *api.Entry) error {
	if output == "json" {
		lines := json.NewEncoder(terminal.Filter(w, terminal.JSON))
		return func(_ context.Context, e *api.Entry) error { return lines.Encode(e) }
	}

	return func(ctx context.Context, e *api.Entry) error {
		unit, err := f.unitOf(ctx, e.Asset)
		if err != nil {
			return err
		}

		var counterparty chain.Address
		if e.Counterparty != nil {
			counterparty = *e.Counterparty
		}
		return cli.Printf(w, "%s  %s  %-8s  %18s  %-14s  %s  %q",
			cli.Time(e.Time.Time), cli.Short(e.Account), e.Kind, unit.Change(e.Amount),
			cli.Short(counterparty), e.ID, e.MemoBytes())
	}
}
