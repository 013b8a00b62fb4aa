package web

import (
	"context"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/request"
)

// warning is one on the page of a request.
type warning struct {
	history.Caution
	Number int // from 1; the rows that it is about show this number
	// MarkedRows counts these rows, and FirstRow is the number of the first. Both are 0 if the page has no table.
	MarkedRows, FirstRow int
}

// addWarnings adds the present warnings of an open request, or those that the record of a closed one has kept.
func (s *site) addWarnings(
	ctx context.Context, p *requestPage, e *desk.Entry, record *history.Record, described *request.Description,
) error {
	cautions, err := s.desk.Warnings(ctx, e, described)
	if err != nil {
		return err
	}
	if record != nil {
		kept := record.Warnings
		if len(kept) == 0 { // nobody has approved it here, or an earlier release has written the record
			kept = e.FileWarnings()
		}
		for _, each := range kept {
			cautions = append(cautions, history.Caution{Warning: each})
		}
	}
	for _, caution := range cautions {
		p.addWarning(caution)
	}

	first := s.desk.FirstPayments(e)
	p.FirstPayments, p.NotCompared = first.Text, s.desk.NotCompared(e)
	for _, number := range first.Rows.Numbers(len(p.Rows)) {
		p.Rows[number-1].IsFirst = true
	}
	p.Notes = slices.DeleteFunc(slices.Clone(e.Record.Origin.Notes), func(note string) bool {
		return strings.HasPrefix(note, payroll.WarningPrefix)
	})
	return nil
}

func (p *requestPage) addWarning(caution history.Caution) {
	w := warning{Caution: caution, Number: len(p.Warnings) + 1}
	numbers := caution.Rows.Numbers(len(p.Rows))
	if len(numbers) > 0 && p.Only() == nil {
		w.MarkedRows, w.FirstRow = len(numbers), numbers[0]
	}
	for _, number := range numbers {
		p.Rows[number-1].Warnings = append(p.Rows[number-1].Warnings, w.Number)
	}
	p.Warnings = append(p.Warnings, w)
}
