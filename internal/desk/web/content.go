package web

import (
	"slices"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// content is what an approval agrees to. It only rearranges a [request.Description].
type content struct {
	Sender     party
	Fee        amount
	ValidUntil uint64
	IsExchange bool
	HasBook    bool

	Totals                     []total
	Assets                     []issued
	Rows                       []row
	UnknownPayees, OtherPayees []*payee

	NewKeys *newKeys // nil unless the request changes keys
	Effect  []line   // of any other request without payments, except a cancellation
	Signed  []line   // all fields of a single transaction
}

// total is all that an account pays in an asset.
type total struct {
	Account      party
	Minted       bool
	Shown        amount // what an approval would pay, or else the whole
	Partly       bool   // some of it is paid, and some is not
	Paid, Unpaid amount
}

// issued is an asset other than POS.
type issued struct {
	Name, Powers string
	Issuer       party
}

type row struct {
	Number   int
	From, To party
	Amount   amount
	Memo     string
	Unused   string // what the other columns of its file say
	Paid     bool
	Again    bool  // it is paid even if its invoice is
	ByName   bool  // it has no memo, and pays the invoice that the request's name spells
	Warnings []int // the numbers of those that are about it
	IsFirst  bool  // the desk has never paid its address
}

// payee is all that one account receives.
type payee struct {
	Party party
	Rows  int
	sums  assets.Totals
}

type newKeys struct {
	Account party
	Needed  string
	Before  string // the present thresholds; "" once the account has had the change
	// Staying has all new keys if Before is "".
	Joining, Leaving, Staying []party
}

// line is a row of the table that 'posnet tx show' prints.
type line struct {
	Label  string
	Values []string
}

// commonLabels are those of the lines that say nothing about the effect of a transaction.
var commonLabels = []string{"transaction", "kind", "fee", "valid until"}

func contentOf(d *request.Description, book *addressbook.Book) *content {
	c := &content{
		Sender: partyOf(book, d.From), Fee: amountOf(amounts.POS, d.Fee), ValidUntil: d.ValidUntil, HasBook: book != nil,
	}
	c.addTotals(d, book)
	c.addRows(d, book)

	t := d.Transaction
	if t == nil {
		return c
	}
	c.Signed = linesOf(t)
	if t.Keys != nil {
		c.NewKeys = newKeysOf(t.Keys, book)
	} else if d.Rows == 0 && !d.Cancellation {
		c.Effect = slices.DeleteFunc(linesOf(t), func(l line) bool { return slices.Contains(commonLabels, l.Label) })
	}
	return c
}

func (c *content) addTotals(d *request.Description, book *addressbook.Book) {
	for _, t := range d.Totals {
		shown := t.Amount
		if d.Status == request.Incomplete {
			shown = t.Unpaid
		}
		c.Totals = append(c.Totals, total{
			Account: partyOf(book, t.Account), Minted: t.Issuer == t.Account, Shown: amountOf(t.Asset, shown),
			Partly: t.Unpaid > 0 && t.Unpaid < t.Amount, Paid: amountOf(t.Asset, t.Amount-t.Unpaid), Unpaid: amountOf(t.Asset, t.Unpaid),
		})
		c.IsExchange = c.IsExchange || t.Account != d.From

		asset := issued{Name: t.Name, Powers: assets.Powers(t.Control), Issuer: partyOf(book, t.Issuer)}
		if t.Asset != amounts.POS && !slices.Contains(c.Assets, asset) {
			c.Assets = append(c.Assets, asset)
		}
	}
}

func (c *content) addRows(d *request.Description, book *addressbook.Book) {
	byName := map[string]amounts.Asset{}
	for _, t := range d.Totals {
		byName[t.Name] = t.Asset
	}

	payees := map[chain.Address]*payee{}
	for _, p := range d.Payments {
		asset := byName[p.Asset]
		to := partyOf(book, p.To)
		to.Unknown = d.IsUnknown(p.From, p.To)
		c.Rows = append(c.Rows, row{
			Number: p.Number, From: partyOf(book, p.From), To: to, Amount: amountOf(asset, p.Amount),
			Memo: terminal.Line(p.Text), Paid: p.Paid && d.Status != request.Final, Again: p.Again,
			ByName: d.Transaction != nil && slices.Contains(d.Transaction.InvoicedByName, p.Number),
		})

		if payees[p.To] == nil {
			payees[p.To] = c.addPayee(to)
		}
		payees[p.To].add(asset, p.Amount)
	}
}

func (c *content) addPayee(to party) *payee {
	p := &payee{Party: to}
	if to.Unknown {
		c.UnknownPayees = append(c.UnknownPayees, p)
	} else {
		c.OtherPayees = append(c.OtherPayees, p)
	}
	return p
}

// Only returns the row of a single payment by the sender, or nil.
func (c *content) Only() *row {
	if len(c.Rows) != 1 || c.IsExchange {
		return nil
	}
	return &c.Rows[0]
}

// Tables divides the rows, so that a browser lays out only those in view.
func (c *content) Tables() [][]row {
	const rowsInTable = 100
	return slices.Collect(slices.Chunk(c.Rows, rowsInTable))
}

func (p *payee) add(asset amounts.Asset, units api.Units) {
	p.Rows++
	p.sums.Add(unitOf(asset), uint64(units))
}

// Totals returns what the payee receives of each asset.
func (p *payee) Totals() []amount { return amountsOf(p.sums) }

func newKeysOf(change *review.Keys, book *addressbook.Book) *newKeys {
	k := &newKeys{Account: partyOf(book, change.Account), Needed: assets.Thresholds(change.Keys)}
	if change.Present != nil {
		k.Before = assets.Thresholds(change.Present)
	}

	joining, leaving := change.Changes()
	for _, key := range leaving {
		k.Leaving = append(k.Leaving, partyOf(book, key))
	}
	for _, key := range change.Keys.Keys {
		if slices.Contains(joining, key) {
			k.Joining = append(k.Joining, recipientOf(book, key))
		} else {
			k.Staying = append(k.Staying, recipientOf(book, key))
		}
	}
	return k
}

// linesOf has the terminal's words, so that the page leaves out no field of any kind of transaction.
func linesOf(t *review.Transaction) (lines []line) {
	for _, field := range t.Fields() {
		escaped := line{Label: field.Label}
		for _, value := range field.Values {
			escaped.Values = append(escaped.Values, desk.WithSeparators(terminal.Line(value)))
		}
		lines = append(lines, escaped)
	}
	return lines
}
