package follow

import (
	"encoding/json"
	"io"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/books/follower"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// newPrinter returns the printer of the format that --output names. Each writes an entry or a notice as one line.
func newPrinter(w io.Writer, output string) follower.Printer {
	if output == "json" {
		return jsonPrinter{json.NewEncoder(terminal.Filter(w, terminal.JSON))}
	}
	return textPrinter{w}
}

type jsonPrinter struct{ lines *json.Encoder }

func (p jsonPrinter) Entry(e *api.Entry, _ func() (assets.Unit, error)) error {
	return p.lines.Encode(e)
}

func (p jsonPrinter) Notice(n *follower.Notice) error { return p.lines.Encode(n) }

type textPrinter struct{ w io.Writer }

func (p textPrinter) Entry(e *api.Entry, findUnit func() (assets.Unit, error)) error {
	unit, err := findUnit()
	if err != nil {
		return err
	}

	var counterparty chain.Address
	if e.Counterparty != nil {
		counterparty = *e.Counterparty
	}
	return cli.Printf(p.w, "%s  %s  %-8s  %18s  %-14s  %s  %q",
		cli.Time(e.Time.Time), cli.Short(e.Account), e.Kind, unit.Change(e.Amount),
		cli.Short(counterparty), e.ID, e.MemoBytes())
}

func (p textPrinter) Notice(n *follower.Notice) error {
	return cli.Printf(p.w, "%s: the entries of the heights %d to %d are undone  %s",
		follower.DescribeLoss(n.FirstHeight), n.FirstHeight, n.LastHeight, n.ID)
}
