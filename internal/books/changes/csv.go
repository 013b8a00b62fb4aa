package changes

import (
	"encoding/csv"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/statement"
)

// WriteCSV writes the list as comma-separated values: times in the zone of its period, amounts in POS. With a book, a
// last column has the names of the other accounts.
func (l *List) WriteCSV(to io.Writer, book *addressbook.Book) error {
	w := csv.NewWriter(to) // it keeps its first error
	write := func(fields []string, name string) {
		if book != nil {
			fields = append(fields, statement.TextCell(name))
		}
		_ = w.Write(fields)
	}

	write([]string{"time", "height", "kind", "change", "fee", "balance", "with", "transaction", "memo"}, "name")
	for i := range l.Incomplete {
		line := &l.Incomplete[i]
		write(l.fields(line, ""), book.Name(line.With))
	}
	write(l.openingFields(), "")
	for i := range l.Lines {
		line := &l.Lines[i]
		write(l.fields(line, assets.POS().Number(line.Balance)), book.Name(line.With))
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
		since = l.timeField(l.Gap.End.Time)
	case !l.Period.Since.IsZero():
		since, height = l.timeField(l.Period.Since), ""
	}
	return []string{since, height, "balance brought forward", "", "", assets.POS().Number(l.Opening), "", "", ""}
}

func (l *List) fields(line *Line, balance string) []string {
	id, fee, memo := "", "", line.Memo
	if line.Tx != nil {
		id = line.Tx.String()
	}
	if line.Fee > 0 {
		fee = assets.POS().Number(line.Fee)
	}
	if line.Blocks > 0 {
		memo = fmt.Sprintf("blocks: %d", line.Blocks)
	}

	return []string{
		l.timeField(line.Time), strconv.FormatUint(line.Height, 10), statement.TextCell(line.Kind),
		assets.POS().Number(line.Change), fee, balance, line.With.String(), id, statement.TextCell(memo),
	}
}

func (l *List) timeField(t time.Time) string { return l.Period.Local(t).Format(statement.OffsetLayout) }
