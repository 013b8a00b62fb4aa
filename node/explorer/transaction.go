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

// txPage is a transaction. While it waits, Missing are the nonces that its sender has to use first.
type txPage struct {
	shownTx
	Missing []uint64
	Made    time.Time // its block; zero while it waits
}

func (e *Explorer) transaction(c echo.Context) error {
	ctx, ch := c.Request().Context(), e.backend.Chain()
	var id chain.Hash
	if id.UnmarshalText([]byte(c.Param("id"))) != nil {
		return httpapi.Fail(api.CodeBadParameter, "a transaction is named by its id of 64 hexadecimal digits")
	}

	height := ch.Tip()
	tx, err := ch.Tx(ctx, id)
	if errors.Is(err, httpapi.ErrNotFound) {
		return httpapi.Fail(api.CodeTxNotFound,
			"this node knows no transaction with this id: it may not have arrived yet, was refused, or is older than what the node keeps")
	}
	if err != nil {
		return err
	}
	body, err := txPageOf(ctx, ch, tx)
	if err != nil {
		return fmt.Errorf("transaction %s: %w", id, err)
	}

	return e.show(c, http.StatusOK, "transaction.html", page{
		Title: "Transaction " + id.Short(), Live: !tx.Final, Height: height, JSON: "/transactions/" + id.String(), Body: body,
	})
}

func txPageOf(ctx context.Context, ch httpapi.Chain, tx *httpapi.Tx) (*txPage, error) {
	t, err := shownTxOf(ctx, assets.NewCatalog(ch), tx, chain.MaxParts)
	if err != nil {
		return nil, err
	}
	if !t.Final {
		return &txPage{shownTx: *t, Missing: ch.MissingNonces(t.ID)}, nil
	}

	head, err := ch.HeadAt(ctx, t.Height)
	if err != nil {
		return nil, err
	}
	return &txPage{shownTx: *t, Made: time.UnixMilli(int64(head.Header.Time))}, nil
}
