package explorer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// txPage is a transaction, as an account sees it if the request names one.
type txPage struct {
	shownTx
	txStatus
	Made time.Time // its block; zero unless it is final

	Account chain.Address // that the request names; zero: none
	Own     []shownPart   // the parts of a deal that Account pays or receives
}

// Part returns the only payment of a deal that concerns the visitor, or nil. It is shown like a transfer.
func (p *txPage) Part() *shownPart {
	switch {
	case len(p.Deal) == 1:
		return &p.Deal[0]
	case len(p.Own) == 1:
		return &p.Own[0]
	}
	return nil
}

// HasOthersParts reports whether the deal has parts of the account, and others too.
func (p *txPage) HasOthersParts() bool { return len(p.Own) > 0 && len(p.Own) < len(p.Deal) }

// Marks reports whether a part stands out in the table of all parts.
func (p *txPage) Marks(part shownPart) bool { return p.HasOthersParts() && p.isOwn(part) }

func (p *txPage) isOwn(part shownPart) bool { return part.To == p.Account || part.From == p.Account }

func (e *Explorer) transaction(c echo.Context) error {
	ctx, ch := c.Request().Context(), e.backend.Chain()
	var id chain.Hash
	if id.UnmarshalText([]byte(c.Param("id"))) != nil {
		return httpapi.Fail(api.CodeBadParameter, "a transaction is named by its id of 64 hexadecimal digits")
	}
	var account chain.Address
	if given := c.QueryParam("account"); given != "" {
		var err error
		if account, err = chain.ParseAddress(given); err != nil {
			return httpapi.Fail(api.CodeBadParameter, "account: "+err.Error())
		}
	}

	p := page{Title: "Transaction " + id.Short(), Height: ch.Tip()}
	tx, status, err := e.findTx(ctx, id)
	if errors.Is(err, httpapi.ErrNotFound) {
		p.Live, p.Body = true, id // it may still arrive
		return e.show(c, http.StatusNotFound, "unknown_tx.html", p)
	}
	if err != nil {
		return err
	}
	if p.Body, err = txPageOf(ctx, ch, tx, status, account); err != nil {
		return fmt.Errorf("transaction %s: %w", id, err)
	}

	p.Live = !tx.Final && !status.IsDead()
	if tx.Final || status.State == stateWaits { // the API knows no other
		p.JSON = "/transactions/" + id.String()
	}
	return e.show(c, http.StatusOK, "transaction.html", p)
}

func txPageOf(ctx context.Context, ch httpapi.Chain, tx *httpapi.Tx, status txStatus, account chain.Address) (*txPage, error) {
	t, err := shownTxOf(ctx, assets.NewCatalog(ch), tx, chain.MaxParts)
	if err != nil {
		return nil, err
	}
	p := &txPage{shownTx: *t, txStatus: status, Account: account}
	for _, part := range t.Deal {
		if p.isOwn(part) {
			p.Own = append(p.Own, part)
		}
	}
	if !t.Final {
		return p, nil
	}

	head, err := ch.HeadAt(ctx, t.Height)
	if err != nil {
		return nil, err
	}
	p.Made = time.UnixMilli(int64(head.Header.Time))
	return p, nil
}
