package deskapi

import (
	"encoding/json"
	"fmt"
	"net/url"

	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/review"
)

// ProposalParameter in the query of a submission says that its body is a [Proposal].
const ProposalParameter = "proposal"

// Proposal is a request with what its approvers are told about its file. That may be private, and proxies log URLs.
type Proposal struct {
	Request       json.RawMessage  `json:"request"`
	ControlTotal  string           `json:"controlTotal,omitempty"`
	Warnings      []review.Warning `json:"warnings,omitempty"`
	UnusedColumns []string         `json:"unusedColumns,omitempty"` // see [payroll.Report.Groups]
}

// Report returns what a proposal says about its file.
func (p *Proposal) Report() payroll.Report {
	report := payroll.Report{ControlTotal: p.ControlTotal, Groups: p.UnusedColumns}
	for _, warning := range p.Warnings {
		report.Warn(warning)
	}
	return report
}

// maxQueryBytes is well below the 8 KiB that proxies accept in a URL.
const maxQueryBytes = 6000

// queryOf is for desks up to release 0.9.0. It has as much of a report's outline as fits, the warnings first,
// and a warning about what does not.
func queryOf(report payroll.Report) string {
	report = report.Outline()
	query, leftOut := url.Values{}, 0
	add := func(name, value string) bool {
		fits := len(query.Encode())+len(url.QueryEscape(value)) <= maxQueryBytes
		if fits {
			query.Add(name, value)
		}
		return fits
	}

	if report.ControlTotal != "" {
		add("control-total", report.ControlTotal)
	}
	var rows []review.RowRanges
	for _, warning := range report.Shortened().Warnings() {
		if add("warning", warning.Text) {
			rows = append(rows, warning.Rows)
		} else {
			leftOut++
		}
	}
	for _, group := range report.Groups {
		if !add("group", group) {
			leftOut++
		}
	}
	for _, ranges := range rows {
		if !add("rows", string(ranges)) {
			query.Add("rows", "")
		}
	}

	if leftOut > 0 {
		query.Add("warning", fmt.Sprintf("only its author has seen %d of the warnings and unused columns: ask for them", leftOut))
	}
	if len(query) == 0 {
		return ""
	}
	return "?" + query.Encode()
}

// ReportOf returns what the query of a new request says about its file. Commands up to release 0.9.0 send it there.
func ReportOf(query url.Values) payroll.Report {
	report := payroll.Report{ControlTotal: query.Get("control-total"), Groups: query["group"]}
	for i, text := range query["warning"] {
		warning := review.Warning{Text: text}
		if i < len(query["rows"]) {
			warning.Rows = review.RowRanges(query["rows"][i])
		}
		report.Warn(warning)
	}
	return report
}
