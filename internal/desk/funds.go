package desk

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Holding is an asset in an account.
type Holding struct {
	Account chain.Address
	Asset   chain.AssetID
}

// Needs is what requests take from each holding, in base units and without fees.
type Needs map[Holding]uint64

// Add counts payments. A sum that no holding can have stops growing.
func (n Needs) Add(rows []review.Row) {
	const most = 1 << 62
	for _, row := range rows {
		if row.From != row.To {
			holding := Holding{row.From, row.Asset}
			n[holding] = min(n[holding]+min(row.Amount, most), most)
		}
	}
}

// AccountWarnings are those about an open request that take the desk's other requests and accounts to find.
func (d *Desk) AccountWarnings(ctx context.Context, e *Entry) []review.Warning {
	rows := e.Opened.UnpaidRows()
	if !e.IsOpen() || len(rows) == 0 {
		return nil
	}
	catalog := amounts.NewCatalog(d.Nodes())

	// The description of a request covers the keys of the accounts that pay, and a desk can spend from its own accounts.
	others := slices.DeleteFunc(slices.Clone(d.Accounts()), e.Opened.Needs)
	outside := slices.DeleteFunc(slices.Clone(rows), func(row review.Row) bool { return slices.Contains(d.Accounts(), row.To) })
	warnings := review.NewReviewer(d.Nodes(), catalog, audience.Form).SigningKeyWarnings(ctx, others, outside)
	warnings = append(warnings, d.partnerWarnings(e)...)

	if e.Status == request.Pending { // a balance may already include it
		return warnings
	}
	for _, text := range d.fundsWarnings(ctx, catalog, e.ID, rows) {
		warnings = append(warnings, review.Warning{Text: text})
	}
	return warnings
}

// partnerWarnings has one if the desk's accounts pay without a memo in another account's exchange.
func (d *Desk) partnerWarnings(e *Entry) []review.Warning {
	tx := &e.Opened.Request().Files()[0].Tx // an exchange is alone in its request
	payments := tx.Payments()
	ours := slices.DeleteFunc(review.InvoicedByName(tx), func(number int) bool {
		return !slices.Contains(d.Accounts(), payments[number-1].From)
	})
	if len(ours) == 0 || slices.Contains(d.Accounts(), e.Sender) {
		return nil
	}
	return []review.Warning{review.PartnerWarning(ours)}
}

// fundsWarnings warns of each holding that covers a request, but not also the others that wait. A page can do without them.
func (d *Desk) fundsWarnings(ctx context.Context, catalog *amounts.Catalog, id chain.Hash, rows []review.Row) (warnings []string) {
	own, atMost := Needs{}, d.storedNeeds(id)
	own.Add(rows)

	var others Needs // exact; nil until a holding may be short, because it takes requests to the nodes
	for holding, need := range own {
		if atMost[holding] == 0 || !slices.Contains(d.Accounts(), holding.Account) {
			continue
		}
		asset, has, isKnown := d.spendable(ctx, catalog, holding)
		if !isKnown || has < need || has-need >= atMost[holding] {
			continue
		}

		if others == nil {
			others = d.openNeeds(ctx, id)
		}
		if has-need < others[holding] {
			warnings = append(warnings, fmt.Sprintf("the account %s has only %s: this request needs %s, and other waiting requests "+
				"need %s. What is approved last will be held up",
				holding.Account, asset.Format(has), asset.Format(need), asset.Format(others[holding])))
		}
	}
	slices.Sort(warnings)
	return warnings
}

// lackOfFunds says what the unpaid rows of a run lack, or is nil. A node's refusal counts deals and parts, which no page shows.
func (d *Desk) lackOfFunds(ctx context.Context, o *request.Opened) error {
	var unpaid []chain.Part
	for i, parts := range o.Request().Payments() {
		if o.Deals[i].Height == 0 {
			unpaid = append(unpaid, parts...)
		}
	}

	reviewer := review.NewReviewer(d.Nodes(), amounts.NewCatalog(d.Nodes()), audience.Form)
	short := request.FundsWarnings(ctx, reviewer, o.Request().Sender(), unpaid)
	if len(short) == 0 {
		return nil
	}
	return invalid(fmt.Errorf("%s: the desk pays what is unpaid once the money is there", strings.Join(short, "; ")))
}

// spendable returns the balance of a holding. That of an issuer is not known, because it mints what it pays.
func (d *Desk) spendable(ctx context.Context, catalog *amounts.Catalog, h Holding) (_ amounts.Asset, has uint64, isKnown bool) {
	asset, err := catalog.Numbered(ctx, h.Asset)
	if err != nil || asset.Issuer == h.Account {
		return asset, 0, false
	}
	page, err := review.TryBalances(ctx, d.Nodes(), api.BalanceQuery{Accounts: []chain.Address{h.Account}, Assets: []string{asset.Name}})
	if err != nil || len(page.Balances) != 1 {
		return asset, 0, false
	}
	return asset, uint64(max(page.Balances[0].Amount, 0)), true
}

// storedNeeds adds up all rows of the requests that may wait, except one. It asks no node.
func (d *Desk) storedNeeds(except chain.Hash) Needs {
	needs := Needs{}
	records, _, _ := d.cache.records() // the rounds report a failure
	for _, record := range records {
		if record.ID == except || !mayWait(record) {
			continue
		}
		if copies, _ := d.cache.copies(record); len(copies) > 0 {
			for _, file := range copies[0].Files() {
				needs.Add(review.RowsOf(file.Tx.Payments(), 0))
			}
		}
	}
	return needs
}

// openNeeds adds up the unpaid rows of the open requests, except one.
func (d *Desk) openNeeds(ctx context.Context, except chain.Hash) Needs {
	needs := Needs{}
	list, err := d.List(ctx, 0)
	if err != nil {
		return needs
	}
	for _, e := range list.Open {
		if e.ID != except {
			needs.Add(e.Opened.UnpaidRows())
		}
	}
	return needs
}
