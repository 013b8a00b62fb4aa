package closing

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/posnet/posnet/node/statement"
	"github.com/posnet/posnet/node/store"
)

// WriteCSV writes the list for a spreadsheet. The state must be that at the end of the period, whose last second dates
// the rows, as it dates a statement's closing balance. If the period has no end, the time of the state's block does.
//
// The row of the supply is the last, so a list without it is incomplete.
func WriteCSV(ctx context.Context, to io.Writer, state *store.View, period statement.Period) error {
	if err := writeCSV(ctx, to, state, period); err != nil {
		return fmt.Errorf("write the closing list: %w", err)
	}
	return nil
}

func writeCSV(ctx context.Context, to io.Writer, state *store.View, period statement.Period) error {
	l, err := newList(state)
	if err != nil {
		return err
	}
	end := time.UnixMilli(int64(l.system.Time))
	if !period.Until.IsZero() {
		end = period.Until.Add(-time.Nanosecond)
	}
	timeCell, heightCell := period.Local(end).Format(time.DateTime), strconv.FormatUint(l.system.Height, 10)

	w, err := statement.BeginCSV(to) // it keeps its first error
	if err != nil {
		return err
	}
	_ = w.Write([]string{
		"time (" + cmp.Or(period.ZoneName(), "UTC") + ")", "height",
		"kind", "account", "asset", "balance", "bonded", "unbonding", "earned", "frozen",
	})
	err = l.read(ctx, func(r row) error { return w.Write(append([]string{timeCell, heightCell}, r.cells()...)) })
	if err != nil {
		return err
	}

	w.Flush()
	return w.Error()
}

// cells are those from the kind on. One that does not apply is empty.
func (r *row) cells() []string {
	var account, bonded, unbonding, earned, frozen string
	if r.account != nil {
		account = r.account.String()
	}
	if r.unit.IsPOS() && r.kind != kindSupply {
		bonded, unbonding, earned = r.unit.Number(r.bonded), r.unit.Number(r.unbonding), r.unit.Number(r.earned)
	}
	if r.frozen {
		frozen = "yes"
	}
	return []string{r.kind, account, statement.TextCell(r.unit.Asset), r.unit.Number(r.balance), bonded, unbonding, earned, frozen}
}
