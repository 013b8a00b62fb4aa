package desk

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// The methods in this file and in upload.go store unsigned requests. They can be repeated: if the same payments wait under the name, or
// are final, that request is returned. Their errors are for a person who has filled in a form.

// Payment is a single payment as a person writes it.
type Payment struct {
	From   chain.Address // one of the desk's accounts
	Name   string
	To     string // an address, or a name in the address book
	Amount string
	Asset  string // an ID, or POS
	Memo   string
	Again  bool // it is made even if its invoice is paid
}

// ProposePayment stores the request for a payment.
func (d *Desk) ProposePayment(ctx context.Context, p Payment) (*Entry, error) {
	if strings.TrimSpace(p.Asset) == "" {
		return nil, invalid(errors.New("the asset is missing: choose one"))
	}
	asset, err := amounts.NewCatalog(d.Nodes()).Named(ctx, strings.TrimSpace(p.Asset))
	if err != nil {
		return nil, d.Explain(ctx, err)
	}

	book, _ := d.Book()
	name, nameErr := checkName(p.Name)
	to, toErr := book.Resolve(strings.TrimSpace(p.To))
	amount, amountErr := parseAmount(asset, p.Amount)
	memo, memoErr := chain.TextMemo(p.Memo)
	if len(memo) > chain.MaxPartMemoBytes {
		memoErr = fmt.Errorf("the memo has %d bytes, and may have %d: shorten it", len(memo), chain.MaxPartMemoBytes)
	}
	if err := errors.Join(d.checkAccount(p.From), nameErr, toErr, amountErr, memoErr); err != nil {
		return nil, invalid(err)
	}

	part := chain.Part{From: p.From, To: to, Asset: asset.ID, Amount: amount, Memo: memo}
	if err := part.Check(); err != nil {
		return nil, invalid(err)
	}
	tx := chain.Tx{From: p.From}
	payer.SetPayments(&tx, []chain.Part{part})

	order := payer.Order{Name: name, Tx: tx, Audience: audience.Form}
	if p.Again {
		order.Again = []byte{0}
	}

	r, err := request.Propose(ctx, d.config.Engine, order)
	if err != nil {
		return nil, d.explainName(ctx, err, p.From, name)
	}
	return d.propose(ctx, r, payroll.Report{})
}

// parseAmount reads an amount by the rule for files.
func parseAmount(asset amounts.Asset, written string) (uint64, error) {
	plain, err := payroll.PlainAmount(strings.TrimSpace(written), "remove it")
	if err != nil {
		return 0, err
	}
	return asset.Parse(plain)
}

// propose is [Desk.submit] for a request that may have been made anew, and so have another expiry and another ID than the
// one that waits with the same payments. It returns that one.
func (d *Desk) propose(ctx context.Context, r *request.Request, report payroll.Report) (*Entry, error) {
	e, err := d.submit(ctx, r, report)
	waits, isRefused := errors.AsType[*nameWaitsError](err)
	if !isRefused || !waits.rival.Opened.Request().SamePayments(r) {
		return e, err
	}

	if hasMissingApproval(r, waits.rival) { // it signs another transaction, so a success would hide that it does not count
		refusal := refuse(http.StatusConflict, deskapi.CodeNameWaits,
			"these payments wait already with another expiry or fee, "+
				"for which the approvals in this file do not count: approve that request")
		refusal.Link = waits.rival.Link
		return nil, refusal
	}

	if waits.rival.Name == "" { // it has lost the name, and its ticket shows that this is the right one
		named, err := request.New(r.Name(), waits.rival.Opened.Request().Files()...)
		if err != nil {
			return nil, invalid(err)
		}
		return d.submit(ctx, named, report)
	}
	waits.rival.Repeated = true
	return d.keep(ctx, waits.rival, false)
}

// hasMissingApproval reports whether a request is approved by a key for which another one waits.
func hasMissingApproval(r *request.Request, waiting *Entry) bool {
	for _, file := range r.Files() {
		for _, a := range file.Approvals {
			by := a.Signer()
			waitsForKey := func(m chain.Missing) bool { return m.Account == by.Account && slices.Contains(m.Keys, by.Key) }
			if slices.ContainsFunc(waiting.Missing, waitsForKey) {
				return true
			}
		}
	}
	return false
}

// checkName returns a name without what a person cannot see in a form.
func checkName(written string) (string, error) {
	name := settlement.VisibleName(written)
	switch {
	case name == "":
		return "", errors.New("the name is missing: give one such as mill-invoice-17, which the chain then pays only once")
	case len(name) > approval.MaxNameBytes:
		return "", fmt.Errorf("the name has more than %d bytes", approval.MaxNameBytes)
	}
	return name, nil
}

func (d *Desk) checkAccount(account chain.Address) error {
	if !slices.Contains(d.config.Accounts, account) {
		return fmt.Errorf("%s is not an account of this desk", account)
	}
	return nil
}
