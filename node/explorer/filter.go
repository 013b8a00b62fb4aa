package explorer

import (
	"cmp"
	"errors"
	"maps"
	"net/url"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
)

// filter is the part of an account's entries that a request asks for.
type filter struct {
	// Asset is an ID, which is safe in a file name and in a command, or [api.AllAssets].
	Asset string
	// Chosen is the asset that the request names. If it is "", the account's page chooses Asset, and a file is of POS.
	Chosen string
	// Linked is the parameter "asset" of the page's links and form, so that they keep their meaning when balances change.
	Linked string
	Period statement.Period // of whole days
	Memo   string           // a part of the memos to search for; "": no search

	// Mistake is why the period that was typed is none, or nil. From, To and Zone are the fields of the form.
	Mistake        error
	From, To, Zone string

	account chain.Address
	row     string // the id of the statement's row with which the page begins; "": the newest
	cursor  string // the position before which a list of entries continues; "": none
	only    string // onlyFamiliar or onlyReceived, if only that part of a list continues
}

// The values of the parameter "only".
const (
	onlyFamiliar = "familiar"
	onlyReceived = "received"
)

// allAssets is the value of the parameter "asset" that lists the entries of every asset. A file cannot have it.
const allAssets = "all"

// pageFilterOf is filterOf for an account's page, which can also show all assets.
func pageFilterOf(c echo.Context) (*filter, error) {
	asset := c.QueryParam("asset")
	if asset == allAssets {
		asset = ""
	}
	f, err := filterOf(c, asset)
	if err != nil {
		return nil, err
	}

	f.Linked = cmp.Or(f.Chosen, c.QueryParam("asset"))
	if f.Memo != "" && c.QueryParam("search") == allAssets {
		f.Chosen = ""
	}
	return f, nil
}

// filterOf reads the parameters of a request. chosen is the name of an asset, or "".
func filterOf(c echo.Context, chosen string) (*filter, error) {
	asset, err := chain.ParseAssetName(cmp.Or(chosen, api.AssetPOS))
	if err != nil {
		return nil, httpapi.Fail(api.CodeBadParameter, "asset must be the ID of one asset, such as POS or EURB.812.3")
	}

	f := &filter{
		Asset:  asset.String(),
		Memo:   strings.TrimSpace(c.QueryParam("memo")),
		row:    c.QueryParam("row"),
		cursor: c.QueryParam("cursor"),
		only:   c.QueryParam("only"),
	}
	if chosen != "" {
		f.Chosen = f.Asset
	}
	f.account, err = chain.ParseAddress(c.Param("address"))
	if err != nil {
		return nil, httpapi.Fail(api.CodeBadParameter, err.Error())
	}

	f.setPeriod(c.QueryParams())
	return f, nil
}

// setPeriod reads the fields of the form. After a mistake they stay as they were typed.
func (f *filter) setPeriod(form url.Values) {
	f.Period, f.Mistake = statement.PeriodOf(form)
	if form.Has("since") || form.Has("until") { // the names that the command line has
		f.Mistake = errors.New("name the first and the last day of the period with from and to")
	}

	if f.Mistake != nil {
		f.Period, f.From, f.To, f.Zone = statement.Period{}, form.Get("from"), form.Get("to"), form.Get("time-zone")
		return
	}
	f.From, f.To, f.Zone = f.Period.FirstDay(), f.Period.LastDay(), f.Period.ZoneName()
}

// Title names the period for people. It is "" if there is none.
func (f *filter) Title() string {
	switch m := month(f.Period.Month()); {
	case m != "":
		return m.Title()
	case f.Period.IsLimited():
		return cmp.Or(f.From, "the beginning") + " to " + cmp.Or(f.To, "now")
	}
	return ""
}

// During names the period at the end of a sentence. It is "" if there is none.
func (f *filter) During() string {
	switch {
	case f.Period.Month() != "":
		return "in " + f.Title()
	case f.Period.IsLimited():
		return "from " + f.Title()
	}
	return ""
}

// DaysOf returns the heading of a table whose balances are not those of its month, or else "". The period may cut the
// month, and the first and the last table also cover the months without entries before and after them.
func (f *filter) DaysOf(part shownMonth) string {
	if len(part.Rows) == 0 {
		return ""
	}
	first, last := part.Opening.Time, part.Closing.Time
	if first.IsZero() {
		first = part.Rows[len(part.Rows)-1].At
	}
	if last.IsZero() {
		last = part.Rows[0].At
	}

	whole, period := statement.MonthOf(part.Rows[0].At), f.Period
	isLonger := first.Before(whole.Since) || whole.EndsBy(last)
	isCut := period.Since.After(whole.Since) || period.EndsBy(whole.Until.Add(-time.Millisecond))
	if !isLonger && !isCut {
		return ""
	}
	return first.Format(time.DateOnly) + " to " + last.Format(time.DateOnly)
}

// HasAllAssets reports whether the page lists the entries of every asset.
func (f *filter) HasAllAssets() bool { return f.Asset == api.AllAssets }

// wantsStatement reports whether the page has balances, which a search, a list from a cursor and one of all assets lack.
func (f *filter) wantsStatement() bool { return f.Memo == "" && f.cursor == "" && !f.HasAllAssets() }

// isLatest reports whether the page is the first that a visitor sees, with the latest entries.
func (f *filter) isLatest() bool {
	return f.Memo == "" && f.cursor == "" && !f.Period.IsLimited() && f.row == ""
}

// link returns the path of a page of this account. It keeps the asset and the period, unless parameters replace
// them. Empty parameters are omitted.
func (f *filter) link(below string, parameters map[string]string) string {
	all := map[string]string{"asset": f.Linked, "from": f.Period.FirstDay(), "to": f.Period.LastDay(), "time-zone": f.Period.ZoneName()}
	maps.Copy(all, parameters)
	query := url.Values{}
	for name, value := range all {
		if value != "" {
			query.Set(name, value)
		}
	}

	link := url.URL{Path: "/accounts/" + f.account.String() + below, RawQuery: query.Encode()}
	switch {
	case query.Has("holdings"):
		link.Fragment = "holdings"
	case below == "":
		link.Fragment = "statement" // on a phone, it begins below the first screen
	}
	return link.String()
}

// MonthLink leads to the statement of a month, or to the latest entries if m is empty.
func (f *filter) MonthLink(m month) string {
	return f.link("", map[string]string{"month": string(m), "from": "", "to": ""})
}

// AssetLink leads to the statement of an asset for the same period.
func (f *filter) AssetLink(asset string) string {
	return f.link("", map[string]string{"asset": asset})
}

// WiderSearchLink leads to the same search in all assets.
func (f *filter) WiderSearchLink() string {
	return f.link("", map[string]string{"search": allAssets, "memo": f.Memo})
}

// FileLink leads to the file of the statement.
func (f *filter) FileLink(format statement.Format) string {
	return f.link(filePath(format), map[string]string{"asset": f.Asset})
}

// listLink leads to the entries before a position. only may be "".
func (f *filter) listLink(cursor, only string) string {
	parameters := map[string]string{"memo": f.Memo, "cursor": cursor, "only": only}
	if f.Memo != "" && f.HasAllAssets() {
		parameters["search"] = allAssets
	}
	return f.link("", parameters)
}

// holdingsLink leads to the holdings after a cursor.
func (f *filter) holdingsLink(cursor string) string {
	return f.link("", map[string]string{"holdings": cursor, "from": "", "to": ""})
}

// Command makes the same statement without a limit.
func (f *filter) Command() string {
	command := "posnet query statement " + f.account.String()
	if f.Asset != api.AssetPOS {
		command += " --asset " + f.Asset
	}

	month := f.Period.Month()
	if month != "" {
		command += " --month " + month
	}
	if month == "" && f.From != "" {
		command += " --since " + f.From
	}
	if month == "" && f.To != "" {
		command += " --until " + f.Period.Local(f.Period.Until).Format(time.DateOnly)
	}
	if f.Zone != "" {
		command += " --time-zone " + f.Zone
	}
	return command
}

// monthOf returns the month of a time in the filter's zone.
func (f *filter) monthOf(t time.Time) month {
	return month(f.Period.Local(t).Format(statement.MonthLayout))
}

// month is a valid month in [statement.MonthLayout].
type month string

// Title writes the month in words: March 2026.
func (m month) Title() string {
	p, _ := statement.ParseMonth(string(m)) // it is valid
	return p.Since.Format("January 2006")
}
