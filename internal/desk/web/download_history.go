package web

import (
	"cmp"
	"math"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/statement"
)

// maxWorkbookRows bounds the memory of a workbook, which is made whole before it is sent.
const maxWorkbookRows = 50_000

// historyColumns are those of the download, which has a line for each row of a request. The headings of
// times also name their zone.
var historyColumns = []string{
	"time", "payment", "row", "result", "amount", "asset", "payee", "payee address", "memo", "account",
	"entered", "entered by", "approved by", "rejected", "rejected by", "reason",
	"height", "transaction", "request", "superseded by",
}

// historyTypes has the columns that are no text.
var historyTypes = map[string]statement.CellType{
	"time": statement.Time, "entered": statement.Time, "rejected": statement.Time,
	"row": statement.Number, "amount": statement.Number, "height": statement.Number,
}

func (s *site) downloadHistory(format statement.Format) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		q, err := s.searchOf(r)
		if err != nil {
			return err
		}
		gaps, err := s.desk.HistoryGaps(r.Context(), q.Query)
		if err != nil {
			return err
		}
		all, err := s.desk.History(r.Context(), q.Query, 0, math.MaxInt)
		if err != nil {
			return err
		}

		sheet := s.historySheet(q, all)
		if format == statement.Workbook && hasMoreRows(sheet, maxWorkbookRows) {
			const message = "the search has more than 50,000 rows, which is the most for a workbook: choose a shorter period, or CSV"
			return &deskapi.Error{Status: http.StatusUnprocessableEntity, Message: message}
		}

		name := "history-" + q.period.Name()
		if !gaps.IsEmpty() {
			name = "incomplete-" + name
		}
		beginDownload(w, name, format)
		_ = sheet.Write(w, format) // it fails only if the browser has gone
		return nil
	}
}

func hasMoreRows(sheet statement.Sheet, limit int) bool {
	for range sheet.Rows {
		if limit--; limit < 0 {
			return true
		}
	}
	return false
}

// historySheet reads one record at a time, the oldest first.
func (s *site) historySheet(q search, all []history.Found) (sheet statement.Sheet) {
	for _, heading := range historyColumns {
		column := statement.Column{Heading: heading, Type: historyTypes[heading]}
		if column.Type == statement.Time {
			column.Heading += " (" + q.period.Zone.String() + ")"
		}
		sheet.Columns = append(sheet.Columns, column)
	}

	sheet.Rows = func(yield func([]string) bool) {
		for _, found := range slices.Backward(all) {
			lines := []fileLine{{"payment": found.Name, "result": "Damaged record", "request": found.ID.String()}}
			if record, err := s.desk.Index().Load(found.ID); err == nil {
				lines = fileLinesOf(record, found, q)
			}
			for _, line := range lines {
				if !yield(line.cells()) {
					return
				}
			}
		}
	}
	return sheet
}

// fileLine has the texts of some of the [historyColumns].
type fileLine map[string]string

func (l fileLine) cells() []string {
	cells := make([]string, len(historyColumns))
	for i, column := range historyColumns {
		cells[i] = l[column]
	}
	return cells
}

// fileLinesOf returns the rows of a record that a query selects. A request without rows has one line.
func fileLinesOf(record *history.Record, found history.Found, q search) (lines []fileLine) {
	number := 0
	for i, deal := range record.Deals {
		at := record.TimeOf(&deal)
		common := dealLine(record, found, &deal, q.period.Zone)
		common["time"] = timeCell(at, q.period.Zone)
		if found.Rows == 0 && i == len(record.Deals)-1 {
			return []fileLine{common}
		}

		for _, p := range deal.Payments {
			number++
			if !q.Overlaps(at, at) || !q.HasRow(record, p) {
				continue
			}
			line := fileLine{
				"row": strconv.Itoa(number), "amount": record.Unit(p).Unsigned(uint64(p.Amount)), "asset": p.Asset,
				"payee": record.Names[p.To], "payee address": p.To.String(), "memo": p.Memo,
				"account": cmp.Or(p.From, record.Sender).String(),
			}
			for column, text := range common {
				line[column] = cmp.Or(line[column], text)
			}
			lines = append(lines, line)
		}
	}
	return lines
}

// dealLine has what all rows of a deal have in common.
func dealLine(record *history.Record, found history.Found, deal *history.Deal, zone *time.Location) fileLine {
	line := fileLine{
		"payment": titleOf(itemOf(found.Summary)), "result": resultOf(found).Word, "account": record.Sender.String(),
		"entered": timeCell(record.Origin.Time, zone), "entered by": record.Origin.By, "request": record.ID.String(),
	}
	if rejected := record.Rejected; rejected != nil {
		line["rejected"], line["rejected by"], line["reason"] = timeCell(rejected.Time, zone), rejected.By, rejected.Reason
	}
	if !found.Successor.IsZero() {
		line["superseded by"] = found.Successor.String()
	}

	var signers []chain.Signer
	switch {
	case deal.IsPaid() && !found.Unchecked:
		line["result"] = statusTextOf(deskapi.Item{Status: request.Final, Rows: found.Rows}).Word
		line["height"], line["transaction"] = strconv.FormatUint(deal.Height, 10), deal.Transaction.String()
		signers = deal.Approvers
	case deal.Status == request.Final && found.Successor.IsZero() && !found.Unchecked: // an earlier version has paid it
		line["result"] = "Skipped"
	default:
		for _, a := range record.Approvals {
			signers = append(signers, a.Signer)
		}
	}

	var approvers []string
	for _, signer := range signers {
		approvers = append(approvers, cmp.Or(record.Names[signer.Key], signer.Key.String()))
	}
	line["approved by"] = listOf(approvers)
	return line
}

// timeCell has no zone, because spreadsheets take a time with one for text.
func timeCell(t time.Time, zone *time.Location) string { return t.In(zone).Format(time.DateTime) }
