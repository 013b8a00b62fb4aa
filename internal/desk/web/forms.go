package web

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
)

// maxHoldings is how many assets of each account a form offers.
const maxHoldings = 100

var formTitles = map[string]string{
	"pay": "Enter a payment", "upload": "Upload", "columns": "Check the columns", "statement": "Statement",
}

// formPage has the choices of the forms for clerks.
type formPage struct {
	Accounts []party
	Assets   []assetChoice
	Payees   []addressbook.Entry
	HasBook  bool
	From, To string        // the days that a statement has by default
	File     *uploadedFile // only on the page of columns

	MaxRows, MaxMemoBytes int
}

type assetChoice struct{ Name, Label string }

var errReadOnly = &deskapi.Error{
	Status:  http.StatusForbidden,
	Message: "this token is read-only, so it cannot enter or approve payments: ask the desk's administrator for another",
}

// forWriters withholds a form from a read-only token, whose holder would otherwise learn that only after filling it in.
func forWriters(form handler) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		if desk.CallerOf(r.Context()).ReadOnly {
			return errReadOnly
		}
		return form(w, r)
	}
}

// blank returns the handler that shows a form.
func (s *site) blank(name string) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		form, err := s.correctionOf(r, name)
		if err != nil {
			return err
		}
		r.Form = form // a link must not fill in a payment of its own

		body, err := s.choices(r.Context(), name)
		if err != nil {
			return s.desk.Explain(r.Context(), err)
		}
		return s.page(r, formTitles[name], body).write(w, name)
	}
}

// retrying returns a handler that shows a form again, as it was filled in, if submitting it fails.
func (s *site) retrying(name string, submit handler) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		err := submit(w, r)
		if err == nil {
			return nil
		}
		p, _ := s.filledIn(r, name, err)
		return p.write(w, name)
	}
}

// filledIn returns a form with what was submitted, and with its error unless that is nil. It needs no node.
func (s *site) filledIn(r *http.Request, name string, failure error) (*page, *formPage) {
	body := s.submittedChoices(r)
	if failure == nil || desk.ErrorOf(failure).Code != desk.CodeUnavailable { // or else the person would wait twice
		if all, err := s.choices(r.Context(), name); err == nil {
			body = all
		}
	}
	p := s.pageAfter(r, failure, formTitles[name], body)
	if failure == nil {
		return p, body
	}

	refusal := desk.ErrorOf(failure)
	if refusal.Code == desk.CodeInternal && !errors.Is(failure, context.Canceled) {
		s.log.Error("page failed with an internal error", "path", r.URL.Path, "error", failure)
	}
	book, _ := bookOf(r.Context())
	p.explain(r, refusal, book)
	if refusal.Status >= http.StatusInternalServerError && (name == "pay" || name == "columns") {
		p.Problems = append(p.Problems, "what you entered is kept below, and it is safe to submit it again: a name is paid only once")
	}
	return p, body
}

// submittedChoices has only the assets that a form was submitted with, because the others are known to the nodes.
func (s *site) submittedChoices(r *http.Request) *formPage {
	body := s.newFormPage(r.Context())
	for _, name := range slices.Concat(r.Form["asset"], r.Form["currency-asset"]) {
		choice := assetChoice{name, name}
		if name != "" && len(body.Assets) < maxHoldings && !slices.Contains(body.Assets, choice) {
			body.Assets = append(body.Assets, choice)
		}
	}
	return body
}

func (s *site) newFormPage(ctx context.Context) *formPage {
	book, _ := bookOf(ctx)
	body := &formPage{MaxRows: request.MaxRows, MaxMemoBytes: chain.MaxPartMemoBytes, HasBook: book != nil}
	for _, account := range s.desk.Accounts() {
		body.Accounts = append(body.Accounts, partyOf(book, account))
	}
	return body
}

// choices asks the nodes for what a form offers.
func (s *site) choices(ctx context.Context, name string) (body *formPage, err error) {
	book, _ := bookOf(ctx)
	body = s.newFormPage(ctx)
	if body.Assets, err = s.assetChoices(ctx, book); err != nil {
		return nil, err
	}

	switch name {
	case "pay":
		body.Payees, err = s.payeeChoices(ctx, book)
	case "statement":
		body.From, body.To, err = s.defaultDays(ctx)
	}
	return body, err
}

// payeeChoices leaves out the keys that sign for the desk's accounts: a passkey's owner cannot spend from its address.
func (s *site) payeeChoices(ctx context.Context, book *addressbook.Book) ([]addressbook.Entry, error) {
	ours := s.desk.Accounts()
	var keys []chain.Address
	for _, address := range ours {
		account, err := s.desk.Nodes().Account(ctx, address, false)
		if err != nil {
			return nil, err
		}
		keys = append(keys, account.CurrentKeys().Keys...)
	}

	isOnlyKey := func(e addressbook.Entry) bool {
		return slices.Contains(keys, e.Address) && !slices.Contains(ours, e.Address)
	}
	return slices.DeleteFunc(slices.Clone(book.Entries()), isOnlyKey), nil
}

// defaultDays are the first and the last of the last month, unless the chain began after it.
func (s *site) defaultDays(ctx context.Context) (from, to string, err error) {
	genesis, _, err := s.desk.Nodes().Genesis(ctx)
	if err != nil {
		return "", "", err
	}

	month := statement.MonthOf(time.Now().UTC()).Since
	if time.UnixMilli(int64(genesis.Time)).Before(month) {
		month = month.AddDate(0, -1, 0)
	}
	days := statement.MonthOf(month)
	return days.FirstDay(), days.LastDay(), nil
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
