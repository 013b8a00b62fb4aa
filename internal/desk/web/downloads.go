package web

import (
	"cmp"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/statement"
)

func beginDownload(w http.ResponseWriter, name string) {
	w.Header().Set("Content-Type", statement.CSVType)
	w.Header().Set("Content-Disposition", fmt.Sprintf("attachment; filename=%q", name+".csv"))
}

func (s *site) downloadStatement(w http.ResponseWriter, r *http.Request) error {
	account, err := accountOf(r)
	if err != nil {
		return err
	}
	if err := expandMonth(r.Form); err != nil {
		return err
	}
	period, err := periodOf(r.Form)
	if err != nil {
		return err
	}

	read, err := s.desk.Statement(r.Context(), account, r.Form.Get("asset"), period)
	if err != nil {
		return err
	}
	name := fmt.Sprintf("%s-%s-%s", periodName(period), read.Asset, account)
	if read.Gap != nil {
		name = "incomplete-" + name
	}
	if read.Provisional {
		name += "-provisional"
	}

	book, _ := s.desk.Book()
	names := statementNames{index: s.desk.Index(), book: book}
	beginDownload(w, name)
	_ = read.WriteExtendedCSV(w, []string{"name", "payment", "approved by"}, names.of) // it fails only if the browser has gone
	return nil
}

// statementNames finds the names for the rows of a statement.
type statementNames struct {
	index *history.Index
	book  *addressbook.Book
	last  *history.Record // that was read; the rows of a request follow each other
}

// of returns the names of the counterparty, the payment and the approvers. Those of a record precede today's.
func (n *statementNames) of(row *statement.Row) []string {
	var payment, counterparty string
	nameOf := n.book.Name
	if row.Transaction != nil {
		if owner := n.index.Owner(*row.Transaction); owner != nil {
			payment = titleOf(itemOf(owner))
			recorded := n.namesIn(owner.ID)
			nameOf = func(address chain.Address) string { return cmp.Or(recorded[address], n.book.Name(address)) }
		}
	}
	if row.Counterparty != nil {
		counterparty = nameOf(*row.Counterparty)
	}

	var approvers []string
	for _, key := range row.ApprovedBy {
		approvers = append(approvers, cmp.Or(nameOf(key), key.String()))
	}
	return []string{counterparty, payment, listOf(approvers)}
}

func (n *statementNames) namesIn(id chain.Hash) map[chain.Address]string {
	if n.last == nil || n.last.ID != id {
		var err error
		if n.last, err = n.index.Load(id); err != nil { // the request is open, or its record is damaged
			return nil
		}
	}
	return n.last.Names
}

func listOf(names []string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), ", ")
}

// historyColumns are those of the download, which has a line for each row of a request. The headings of
// the [timeColumns] also name their zone.
var historyColumns = []string{
	"time", "payment", "row", "result", "amount", "asset", "payee", "payee address", "memo", "account",
	"entered", "entered by", "approved by", "rejected", "rejected by", "reason",
	"height", "transaction", "request", "superseded by",
}

var timeColumns = []string{"time", "entered", "rejected"}

func historyHeadings(zone *time.Location) []string {
	headings := slices.Clone(historyColumns)
	for i, column := range headings {
		if slices.Contains(timeColumns, column) {
			headings[i] += " (" + zone.String() + ")"
		}
	}
	return headings
}

func (s *site) downloadHistory(w http.ResponseWriter, r *http.Request) error {
	q, err := s.searchOf(r)
	if err != nil {
		return err
	}
	gaps, err := s.desk.HistoryGaps(r.Context())
	if err != nil {
		return err
	}
	all, err := s.desk.History(r.Context(), q.Query, 0, math.MaxInt)
	if err != nil {
		return err
	}

	name := "history"
	if !gaps.IsEmpty() {
		name = "incomplete-" + name
	}
	beginDownload(w, name)
	s.writeHistory(w, q, all)
	return nil
}

// writeHistory reads one record at a time, the oldest first. It stops if the browser has gone.
func (s *site) writeHistory(w http.ResponseWriter, q search, all []history.Found) {
	file, err := statement.BeginCSV(w)
	if err != nil {
		return
	}
	defer file.Flush()
	_ = file.Write(historyHeadings(q.zone)) // the next write returns the error too

	for _, found := range slices.Backward(all) {
		lines := []csvLine{{"payment": found.Name, "result": "Damaged record", "request": found.ID.String()}}
		if record, err := s.desk.Index().Load(found.ID); err == nil {
			lines = csvLinesOf(record, found, q)
		}
		for _, line := range lines {
			if file.Write(line.cells()) != nil {
				return
			}
		}
	}
}

// csvLine has the texts of some of the [historyColumns].
type csvLine map[string]string

func (l csvLine) cells() []string {
	cells := make([]string, len(historyColumns))
	for i, column := range historyColumns {
		cells[i] = statement.TextCell(l[column])
	}
	return cells
}

// csvLinesOf returns the rows of a record that a query selects. A request without rows has one line.
func csvLinesOf(record *history.Record, found history.Found, q search) (lines []csvLine) {
	number := 0
	for i, deal := range record.Deals {
		at := record.TimeOf(&deal)
		common := dealLine(record, found, &deal, q.zone)
		common["time"] = timeCell(at, q.zone)
		if found.Rows == 0 && i == len(record.Deals)-1 {
			return []csvLine{common}
		}

		for _, p := range deal.Payments {
			number++
			if !q.Overlaps(at, at) || !q.HasRow(record, p) {
				continue
			}
			line := csvLine{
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
func dealLine(record *history.Record, found history.Found, deal *history.Deal, zone *time.Location) csvLine {
	line := csvLine{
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
