package explorer

import (
	"context"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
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

// entryList is a page of an account's entries without balances. Unlike a statement, it costs the same at any age.
type entryList struct {
	Rows  []shownEntry // newest first
	Older string       // the link to the next page; "": there is none
	First uint64       // the node's first block with entries
}

// listEntries returns the entries of a filter. It stops after about limit entries, whether or not they match.
func listEntries(ctx context.Context, ch httpapi.Chain, f *filter, limit int) (*entryList, error) {
	q := api.EntryQuery{
		Accounts:   []chain.Address{f.account},
		Assets:     []string{f.Asset},
		Since:      f.period.Since,
		Until:      f.period.Until,
		Descending: true,
		Cursor:     f.cursor,
		Limit:      min(listStep, limit),
	}
	wanted := strings.ToLower(memo([]byte(f.Memo))) // as it is shown, so that a no-break space matches too

	list := &entryList{}
	for asked := 0; asked < limit && len(list.Rows) < listRows; asked += q.Limit {
		page, err := ch.Entries(ctx, q)
		if err != nil {
			return nil, err
		}
		list.First = page.FirstHeight

		for _, entry := range page.Entries {
			if strings.Contains(strings.ToLower(memo(entry.MemoBytes())), wanted) {
				list.Rows = append(list.Rows, shownEntry{Row: &statement.Row{Entry: entry}})
			}
		}
		if !page.More {
			return list, nil
		}
		q = q.After(page)
	}

	list.Older = f.listLink(q.Cursor)
	return list, nil
}
