package explorer

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
)

// maxMonths is how many months the form of an account offers. Older ones can be named in the URL.
const maxMonths = 120

// filter is the part of an account's entries that a request asks for.
type filter struct {
	Asset string // a full name, which is safe in a file name and in a command
	Month month  // "": all months
	Memo  string // a part of the memos to search for; "": no search

	account chain.Address
	period  statement.Period // of Month
	from    string           // the id of the statement's row with which the page begins; "": the newest
	cursor  string           // the position before which a list of entries continues; "": none
}

func filterOf(c echo.Context) (*filter, error) {
	asset, err := chain.ParseAssetName(cmp.Or(c.QueryParam("asset"), api.AssetPOS))
	if err != nil {
		return nil, httpapi.Fail(api.CodeBadParameter, "asset must be the full name of one asset, such as POS or EURB.812.3")
	}

	f := &filter{
		Asset:  asset.String(),
		Month:  month(c.QueryParam("month")),
		Memo:   strings.TrimSpace(c.QueryParam("memo")),
		from:   c.QueryParam("from"),
		cursor: c.QueryParam("cursor"),
	}
	f.account, err = chain.ParseAddress(c.Param("address"))
	if err == nil && f.Month != "" {
		f.period, err = statement.ParseMonth(string(f.Month))
	}
	if err != nil {
		return nil, httpapi.Fail(api.CodeBadParameter, err.Error())
	}
	return f, nil
}

// wantsStatement reports whether the page has balances, which a search and a list from a cursor lack.
func (f *filter) wantsStatement() bool { return f.Memo == "" && f.cursor == "" }

// isLatest reports whether the page is the first that a visitor sees, with the latest entries.
func (f *filter) isLatest() bool { return f.wantsStatement() && f.Month == "" && f.from == "" }

// link returns the path of a page of this account and asset. Empty parameters are omitted.
func (f *filter) link(below string, parameters map[string]string) string {
	query := url.Values{}
	if f.Asset != api.AssetPOS {
		query.Set("asset", f.Asset)
	}
	for name, value := range parameters {
		if value != "" {
			query.Set(name, value)
		}
	}
	link := url.URL{Path: "/accounts/" + f.account.String() + below, RawQuery: query.Encode()}
	if below == "" {
		link.Fragment = "statement" // on a phone, it begins below the first screen
	}
	return link.String()
}

// MonthLink leads to the statement of a month, or to the latest entries if m is empty.
func (f *filter) MonthLink(m month) string { return f.link("", map[string]string{"month": string(m)}) }

// CSVLink leads to the CSV of a month, or of all months if m is empty.
func (f *filter) CSVLink(m month) string {
	return f.link(csvPath, map[string]string{"month": string(m)})
}

// listLink leads to the entries before a position.
func (f *filter) listLink(cursor string) string {
	return f.link("", map[string]string{"month": string(f.Month), "memo": f.Memo, "cursor": cursor})
}

// Command makes the same statement without a limit.
func (f *filter) Command() string {
	command := "posnet query statement " + f.account.String()
	if f.Asset != api.AssetPOS {
		command += " --asset " + f.Asset
	}
	if f.Month != "" {
		command += " --month " + string(f.Month)
	}
	return command
}

// choices returns the months between two times and the chosen one, newest first.
func (f *filter) choices(first, last time.Time) []month {
	var months []month
	for p := statement.MonthOf(last); !p.EndsBy(first) && len(months) < maxMonths; {
		months = append(months, monthOf(p.Since))
		p = statement.MonthOf(p.Since.AddDate(0, -1, 0))
	}
	if f.Month != "" && !slices.Contains(months, f.Month) {
		months = append(months, f.Month)
	}

	slices.Sort(months)
	slices.Reverse(months)
	return months
}

// month is a valid month in [statement.MonthLayout].
type month string

func monthOf(t time.Time) month { return month(t.UTC().Format(statement.MonthLayout)) }

func (m month) period() statement.Period {
	p, _ := statement.ParseMonth(string(m)) // it is valid
	return p
}

// Title writes the month in words: March 2026.
func (m month) Title() string { return m.period().Since.Format("January 2006") }
