package explorer

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
)

const (
	// listStep is how many entries a list asks for at a time.
	listStep = 250
	// listRows is the number of rows after which a list asks for no more.
	listRows = 50
)

// shownEntry is a row of a statement, or of a list without balances.
type shownEntry struct {
	*statement.Row
	At        time.Time // in the zone of the page
	Unit      assets.Unit
	HidesMemo bool // the row next to it shows the same memo
}

// entryWords has what a page says before the counterparty of an entry.
var entryWords = map[string]string{
	api.EntrySent:     "To",
	api.EntryReceived: "From",
	api.EntryStaked:   "Staked with",
	api.EntryFee:      "Fee",
	api.EntryEarned:   "Earned by stake with",
	api.EntryReturned: "Stake back from",
	api.EntryForged:   "Forged",
	api.EntryKeys:     "Keys changed",
	api.EntryFrozen:   "Frozen by",
	api.EntryUnfrozen: "Unfrozen by",
}

// Words describes the kind of the entry. An unknown kind is shown as it is.
func (e shownEntry) Words() string {
	switch {
	case e.Kind == api.EntryTaken && e.Amount < 0:
		return "Taken by"
	case e.Kind == api.EntryTaken:
		return "Taken from"
	case e.Kind == api.EntryKeys && e.Counterparty != nil:
		return "Keys changed, fee paid by"
	}

	if words, known := entryWords[e.Kind]; known {
		return words
	}
	return e.Kind
}

// Reference is what paper shows instead of a link. [Explorer.search] finds it.
func (e shownEntry) Reference() string {
	if e.Transaction == nil {
		return fmt.Sprintf("#%d", e.Height)
	}
	return fmt.Sprintf("#%d/%s", e.Height, e.Transaction.Short())
}

// IsPayment reports whether the entry is a transfer or a part of a deal.
func (e shownEntry) IsPayment() bool { return e.Kind == api.EntrySent || e.Kind == api.EntryReceived }

// entryList is a page of an account's entries without balances. Unlike a statement, it costs the same at any age.
//
// A list of all assets has the unfamiliar ones in a part of their own, so that they cannot displace the others.
type entryList struct {
	Familiar, Received listPart
	First              uint64 // the node's first block with entries
}

// listPart is a table of a list.
type listPart struct {
	Rows  []shownEntry // newest first
	Older string       // the link to the next page; "": there is none

	closed bool // it takes no more rows
}

// IsPOS reports whether all rows are of POS.
func (p *listPart) IsPOS() bool {
	return !slices.ContainsFunc(p.Rows, func(e shownEntry) bool { return !e.Unit.IsPOS() })
}

// listEntries returns the entries of a filter before a position. It stops after about limit entries, whether or not they match.
func listEntries(ctx context.Context, j *assetJudge, f *filter, cursor string, limit int) (*entryList, error) {
	q := api.EntryQuery{
		Accounts:   []chain.Address{f.account},
		Assets:     []string{f.Asset},
		Since:      f.Period.Since,
		Until:      f.Period.Until,
		Descending: true,
		Cursor:     cursor,
		Limit:      min(listStep, limit),
	}
	list := &entryList{}
	list.Familiar.closed = f.only == onlyReceived
	list.Received.closed = f.only == onlyFamiliar
	only := f.only // of the next page

	for asked := 0; asked < limit && !list.isFull(); asked += q.Limit {
		if !list.Received.closed && len(list.Received.Rows) >= listRows {
			list.Received.closed = true
			list.Received.Older = f.listLink(q.Cursor, onlyReceived)
			only = onlyFamiliar
		}

		page, err := j.chain.Entries(ctx, q)
		if err != nil {
			return nil, err
		}
		list.First = page.FirstHeight
		if err := list.add(ctx, j, f, page.Entries); err != nil {
			return nil, err
		}

		if !page.More {
			return list, nil
		}
		q = q.After(page)
	}

	list.Familiar.Older = f.listLink(q.Cursor, only)
	return list, nil
}

// isFull reports whether the first part that the page shows has enough rows.
func (l *entryList) isFull() bool {
	if l.Familiar.closed {
		return len(l.Received.Rows) >= listRows
	}
	return len(l.Familiar.Rows) >= listRows
}

// add adds the entries whose memos match.
func (l *entryList) add(ctx context.Context, j *assetJudge, f *filter, entries []api.Entry) error {
	wanted := strings.ToLower(memo([]byte(f.Memo))) // as it is shown, so that a no-break space matches too
	for _, entry := range entries {
		if !strings.Contains(strings.ToLower(memo(entry.MemoBytes())), wanted) {
			continue
		}
		unit, isFamiliar, err := j.unit(ctx, entry.Asset)
		if err != nil {
			return err
		}

		part := &l.Familiar
		if f.HasAllAssets() && !isFamiliar {
			part = &l.Received
		}
		if !part.closed {
			row := &statement.Row{Entry: entry}
			part.Rows = append(part.Rows, shownEntry{Row: row, At: f.Period.Local(entry.Time.Time), Unit: unit})
		}
	}
	return nil
}
