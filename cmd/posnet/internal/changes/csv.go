package changes

import (
	"encoding/csv"
	"fmt"
	"io"
	"strconv"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
)

// WriteCSV writes the list as comma-separated values: times in UTC, amounts in POS.
func (l *List) WriteCSV(to io.Writer) error {
	w := csv.NewWriter(to) // it keeps its first error
	_ = w.Write([]string{"time", "height", "kind", "change", "fee", "balance", "with", "transaction", "memo"})
	for i := range l.Incomplete {
		_ = w.Write(l.Incomplete[i].fields(""))
	}
	_ = w.Write(l.openingFields())
	for i := range l.Lines {
		_ = w.Write(l.Lines[i].fields(assets.POS().Number(l.Lines[i].Balance)))
	}

	w.Flush()
	if err := w.Error(); err != nil {
		return fmt.Errorf("write the history: %w", err)
	}
	return nil
}

func (l *List) openingFields() []string {
	since, height := "", strconv.FormatUint(l.From, 10)
	switch {
	case l.Gap != nil:
		since = l.Gap.End.String()
	case !l.Since.IsZero():
		since, height = api.TimeOf(l.Since).String(), ""
	}
	return []string{since, height, "balance brought forward", "", "", assets.POS().Number(l.Opening), "", "", ""}
}

func (l *Line) fields(balance string) []string {
	id, fee, memo := "", "", l.Memo
	if l.Tx != nil {
		id = l.Tx.String()
	}
	if l.Fee > 0 {
		fee = assets.POS().Number(l.Fee)
	}
	if l.Blocks > 0 {
		memo = fmt.Sprintf("blocks: %d", l.Blocks)
	}

	return []string{
		api.TimeOf(l.Time).String(), strconv.FormatUint(l.Height, 10), statement.TextCell(l.Kind),
		assets.POS().Number(l.Change), fee, balance, l.With.String(), id, statement.TextCell(memo),
	}
}
