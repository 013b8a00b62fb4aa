package web

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
)

// maxHoldings is how many assets of each account a form offers.
const maxHoldings = 100

var formTitles = map[string]string{"pay": "Enter a payment", "upload": "Upload", "statement": "Statement"}

// formPage has the choices of the forms for clerks.
type formPage struct {
	Accounts []party
	Assets   []assetChoice
	Payees   []addressbook.Entry
	MaxRows  int
	Month    string // the default of a statement
}

type assetChoice struct{ Name, Label string }

// blank returns the handler that shows a form.
func (s *site) blank(name string) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		r.Form = nil // a link must not fill in a payment
		p, err := s.form(r, name)
		if err != nil {
			return err
		}
		return p.write(w, name)
	}
}

// retrying returns a handler that shows a form again, as it was filled in, if submitting it fails.
func (s *site) retrying(name string, submit handler) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		err := submit(w, r)
		if err == nil {
			return nil
		}
		refusal := desk.ErrorOf(err)
		if refusal.Status >= http.StatusInternalServerError {
			return err
		}

		p, err := s.form(r, name)
		if err != nil {
			return err
		}
		book, _ := s.desk.Book()
		p.explain(refusal, book)
		return p.write(w, name)
	}
}

func (s *site) form(r *http.Request, name string) (*page, error) {
	book, _ := s.desk.Book()
	choices, err := s.assetChoices(r.Context(), book)
	if err != nil {
		return nil, s.desk.Explain(r.Context(), err)
	}

	body := &formPage{Assets: choices, Payees: book.Entries(), MaxRows: request.MaxRows}
	if name == "statement" {
		if body.Month, err = s.defaultMonth(r.Context()); err != nil {
			return nil, s.desk.Explain(r.Context(), err)
		}
	}
	for _, account := range s.desk.Accounts() {
		body.Accounts = append(body.Accounts, partyOf(book, account))
	}
	return s.page(r, formTitles[name], body), nil
}

// defaultMonth is the last month, unless the chain began after it.
func (s *site) defaultMonth(ctx context.Context) (string, error) {
	genesis, _, err := s.desk.Nodes().Genesis(ctx)
	if err != nil {
		return "", err
	}

	month := statement.MonthOf(time.Now().UTC()).Since
	if time.UnixMilli(int64(genesis.Time)).Before(month) {
		month = month.AddDate(0, -1, 0)
	}
	return month.Format(statement.MonthLayout), nil
}

// assetChoices lists what the accounts hold. Anyone can send them a lookalike, so assets of unnamed issuers come last.
func (s *site) assetChoices(ctx context.Context, book *addressbook.Book) ([]assetChoice, error) {
	var names []string
	for _, account := range s.desk.Accounts() {
		query := api.BalanceQuery{Accounts: []chain.Address{account}, Assets: []string{api.AllAssets}, Limit: maxHoldings}
		held, err := s.desk.Nodes().Balances(ctx, query)
		if err != nil {
			return nil, err
		}
		for _, b := range held.Balances {
			if b.Asset != api.AssetPOS && !slices.Contains(names, b.Asset) {
				names = append(names, b.Asset)
			}
		}
	}

	var named, others []assetChoice
	catalog := amounts.NewCatalog(s.desk.Nodes())
	for _, name := range names {
		asset, err := catalog.Named(ctx, name)
		if err != nil {
			return nil, err
		}
		if issuer := book.Name(asset.Issuer); issuer != "" {
			named = append(named, assetChoice{name, name + ", issued by " + issuer})
		} else {
			others = append(others, assetChoice{name, name + ", unnamed issuer " + addressbook.Short(asset.Issuer)})
		}
	}
	return slices.Concat(named, []assetChoice{{api.AssetPOS, api.AssetPOS}}, others), nil
}
