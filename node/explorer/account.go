package explorer

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
)

// accountPage is an account, its assets, what it has at stake, and either its statement or a list of its entries.
type accountPage struct {
	*api.Account
	Staking *api.StakeOfAccount
	Total   api.Units // stake of all validators

	Holdings *holdings // nil: it has only POS

	Filter    *filter
	Unit      assets.Unit // of the filter's asset
	Months    []month     // that the filter offers
	Statement *shownStatement
	List      *entryList
	TooLong   bool   // List replaces a statement that would take too long
	Missing   string // why there is neither
}

func (e *Explorer) account(c echo.Context) error {
	ctx, ch := c.Request().Context(), e.backend.Chain()
	f, err := filterOf(c)
	if err != nil {
		return err
	}
	genesis, err := e.genesis()
	if err != nil {
		return err
	}

	status := ch.Status()
	body := accountPage{Total: status.TotalStake, Filter: f}
	body.Months = f.choices(api.TimeOfMillis(genesis.Time).Time, status.BlockTime.Time)
	body.Account, err = ch.Account(ctx, f.account, false)
	if err != nil {
		return err
	}
	body.Staking, err = ch.Stake(ctx, f.account)
	if err != nil {
		return err
	}

	body.Unit, err = assets.NewCatalog(ch).Unit(ctx, f.Asset)
	if err != nil {
		return explainNoAsset(err, f.Asset)
	}
	body.Holdings, err = readHoldings(ctx, ch, f.account, c.QueryParam("holdings"))
	if err != nil {
		return err
	}

	err = e.addEntries(c, &body)
	_, unknownPeriod := errors.AsType[*statement.UnknownPeriodError](err)
	switch {
	case unknownPeriod:
		body.Missing = err.Error()
	case errors.Is(err, httpapi.ErrNoHistory):
		body.Missing = httpapi.ErrNoHistory.Error()
	case err != nil:
		return err
	}

	return e.show(c, http.StatusOK, "account.html", page{
		Title:  cmp.Or(e.names().Of(f.account), "Account "+short(f.account)),
		Live:   f.isLatest(),
		Height: body.Height,
		JSON:   "/accounts/" + f.account.String(),
		Body:   &body,
	})
}

// addEntries adds the statement or the list that the page's filter asks for.
func (e *Explorer) addEntries(c echo.Context, body *accountPage) error {
	ctx, f := c.Request().Context(), body.Filter
	limit := latestEntries
	if !f.isLatest() {
		release, err := e.beginLongRead(c)
		if err != nil {
			return err
		}
		defer release()
		limit = e.maxEntries
	}

	if f.wantsStatement() {
		s, err := e.readStatement(ctx, f, limit)
		if err == nil {
			body.alignWith(s)
			body.Statement, err = statementPage(s, f, e.backend.Chain().Status().GenesisHash)
			return err
		}
		if !errors.Is(err, statement.ErrTooLong) {
			return err
		}
		body.TooLong = true
	}

	list, err := listEntries(ctx, e.backend.Chain(), f, limit)
	body.List = list
	return err
}

// alignWith makes the headline agree with the closing balance, if a block became final between reading the two.
func (p *accountPage) alignWith(s *statement.Statement) {
	if s.Provisional && s.Asset == api.AssetPOS {
		p.Balance = api.Units(s.Closing)
		p.Height = s.Height
	}
}

// beginLongRead limits how many requests read many entries at the same time.
func (e *Explorer) beginLongRead(c echo.Context) (release func(), err error) {
	client := clientOf(c)
	if !e.longReads.TryAcquire(client) {
		return nil, httpapi.Fail(api.CodeUnavailable, "the node is reading other statements: try again in a moment")
	}
	return func() { e.longReads.Release(client) }, nil
}
