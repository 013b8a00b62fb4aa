package review

import (
	"fmt"
	"io"
	"strconv"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
)

// Show writes rows of a table with two columns. Addresses are complete, because a lookalike of a short form is easy to make.
func (e *Effect) Show(w io.Writer, parties Parties) {
	if len(e.Parts) > 1 {
		e.showSummary(w)
	}
	e.showParts(w, parties)
	if e.Issue != nil {
		e.Issue.show(w)
	}
	if e.Keys != nil {
		e.Keys.show(w, parties)
	}
	if e.Holding != nil {
		e.showHolding(w, parties)
	}
}

// showSummary writes what the parts add up to.
func (e *Effect) showSummary(w io.Writer) {
	var totals []string
	for _, total := range e.AssetTotals {
		totals = append(totals, e.asset(total.Asset).Format(uint64(total.Amount)))
	}
	cli.Row(w, "payments", len(e.Parts))
	cli.Rows(w, "total", totals...)
}

func (e *Effect) showParts(w io.Writer, parties Parties) {
	for i, p := range e.Parts {
		amount := e.asset(p.Asset).Format(uint64(p.Amount))
		lines := []string{amount, "from " + parties.Label(p.From), "to   " + parties.Payee(p.From, p.To)}
		if p.Text != "" {
			lines = append(lines, "memo "+strconv.Quote(p.Text))
		}
		cli.Rows(w, fmt.Sprintf("part %d", i+1), lines...)
	}

	var totals []string
	for _, total := range e.Totals {
		asset := e.asset(total.Asset)
		verb := "gives"
		if asset.Issuer == total.Account {
			verb = "mints"
		}
		totals = append(totals, fmt.Sprintf("%s %s %s", parties.Label(total.Account), verb, asset.Format(uint64(total.Amount))))
	}
	cli.Rows(w, "by account", totals...)
}

func (i *Issue) show(w io.Writer) {
	cli.Row(w, "name", i.Name)
	cli.Row(w, "decimals", i.Decimals)
	cli.Row(w, "limit", chain.FormatAmount(uint64(i.Limit), i.Decimals))
	cli.Row(w, "control", fmt.Sprintf("%s: %s", i.Control, assets.Powers(i.Control.String())))
}

func (k *Keys) show(w io.Writer, parties Parties) {
	var keys []string
	for _, key := range k.Keys.Keys {
		keys = append(keys, parties.Label(key))
	}

	cli.Row(w, "account", parties.Label(k.Account))
	cli.Rows(w, "new keys", keys...)
	cli.Row(w, "needed", assets.Thresholds(k.Keys))
	cli.Row(w, "serial", k.Serial)
}

func (e *Effect) showHolding(w io.Writer, parties Parties) {
	h := e.Holding
	switch {
	case h.Frozen == nil:
		cli.Row(w, "takes", e.asset(h.Asset).Format(uint64(h.Taken)))
	case *h.Frozen:
		cli.Row(w, "freezes", h.Asset)
	default:
		cli.Row(w, "unfreezes", h.Asset)
	}
	cli.Row(w, "holder", parties.Label(h.Account))
}

func (e *Effect) showAssets(w io.Writer, parties Parties) {
	for _, asset := range e.Assets {
		lines := []string{asset.Name, "issued by " + parties.Label(asset.Issuer), assets.Powers(asset.Control)}
		if asset.About != "" {
			lines = append(lines, "its issuer says "+strconv.Quote(asset.About))
		}
		cli.Rows(w, "asset", lines...)
	}
}
