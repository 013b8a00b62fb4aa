package explorer

import (
	"fmt"
	"net/http"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// accountPage is an account, what it has at stake, and its transactions.
type accountPage struct {
	*api.Account
	Staking *api.StakeOfAccount
	Total   api.Units // stake of all validators
	History []accountEntry
	Next    string
	Cursor  string
	First   uint64 // where the node's history begins
}

// accountEntry is a change of an account: a transaction, or what its stake brought.
type accountEntry struct {
	*shownTx      // nil: it is not one
	In       bool // paid to the account
	Time     api.Time
	Payout   *api.Payout // nil: it is a transaction
}

func (e *Explorer) account(c echo.Context) error {
	ctx, ch := c.Request().Context(), e.backend.Chain()
	address, err := chain.ParseAddress(c.Param("address"))
	if err != nil {
		return httpapi.Fail(api.CodeBadParameter, err.Error())
	}
	a, err := ch.Account(ctx, address, false)
	if err != nil {
		return err
	}
	body := accountPage{Account: a, Total: ch.Status().TotalStake, Cursor: c.QueryParam("cursor")}
	if body.Staking, err = ch.Stake(ctx, address); err != nil {
		return err
	}
	history, err := ch.History(ctx, httpapi.HistoryQuery{
		Account: address, Sent: true, Received: true, Staking: true, Descending: true, Cursor: body.Cursor, Limit: pageHistory,
	})
	if err != nil {
		return err
	}
	body.Next, body.First = history.Next, history.FirstHeight
	for i := range history.Entries {
		h := &history.Entries[i]
		for j := range h.Payouts {
			body.History = append(body.History, accountEntry{Time: h.Payouts[j].Time, Payout: &h.Payouts[j]})
		}
		if h.Tx == nil {
			continue
		}
		t, err := shownTxOf(&h.Tx.Tx)
		if err != nil {
			return fmt.Errorf("history of %s: %w", address, err)
		}
		body.History = append(body.History, accountEntry{shownTx: t, In: t.To == address && t.From != address, Time: api.TimeOfMillis(h.Tx.Time)})
	}
	return e.show(c, http.StatusOK, "account.html", page{Title: "Account " + short(address), Live: body.Cursor == "", Height: a.Height, JSON: "/accounts/" + address.String(), Body: &body})
}
