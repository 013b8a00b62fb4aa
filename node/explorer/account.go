package explorer

import (
	"cmp"
	"context"
	"errors"
	"net/http"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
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
	Main     *holding  // the asset that the page shows first; nil: POS

	ChainID string
	Genesis chain.Hash

	Filter     *filter
	Unit       assets.Unit // of the filter's asset; POS if it has all
	Unfamiliar bool        // that asset is not known to be genuine
	Months     []month     // that the filter offers
	Statement  *shownStatement
	List       *entryList
	TooLong    bool   // List replaces a statement that would take too long
	Missing    string // why there is neither
}

func (e *Explorer) account(c echo.Context) error {
	ctx, ch := c.Request().Context(), e.backend.Chain()
	f, err := pageFilterOf(c)
	if err != nil {
		return err
	}
	genesis, err := e.genesis()
	if err != nil {
		return err
	}

	status := ch.Status()
	body := accountPage{Total: status.TotalStake, Filter: f, ChainID: genesis.ChainID, Genesis: status.GenesisHash}
	body.Months = f.choices(api.TimeOfMillis(genesis.Time).Time, status.BlockTime.Time)
	body.Account, err = ch.Account(ctx, f.account, false)
	if err != nil {
		return err
	}
	body.Staking, err = ch.Stake(ctx, f.account)
	if err != nil {
		return err
	}

	judge := newAssetJudge(ch, e.names(), f.account)
	if err := body.addHoldings(ctx, judge, c.QueryParam("holdings")); err != nil {
		return err
	}
	if err := body.chooseAsset(ctx, judge); err != nil {
		return err
	}

	err = e.addEntries(c, judge, &body)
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

// addHoldings adds the page of holdings at a cursor. The main asset is the same on every page.
func (p *accountPage) addHoldings(ctx context.Context, judge *assetJudge, cursor string) (err error) {
	p.Holdings, err = readHoldings(ctx, judge, p.Filter, "")
	if err != nil {
		return err
	}
	p.Main = p.Holdings.main()

	if cursor != "" {
		p.Holdings, err = readHoldings(ctx, judge, p.Filter, cursor)
	}
	return err
}

// defaultAsset returns the parameter "asset" for a request without one. A period or a position refers to POS, because
// such a link may have been saved, and the main asset can change.
func (p *accountPage) defaultAsset() string {
	f := p.Filter
	hasOnlyOtherAssets := p.Holdings != nil && p.Balance == 0 && p.Nonce == 0
	switch {
	case f.Month != "" || f.from != "" || f.cursor != "":
		return api.AssetPOS
	case p.Main != nil:
		return p.Main.Unit().Asset
	case hasOnlyOtherAssets:
		return allAssets
	}
	return api.AssetPOS
}

// chooseAsset decides whose entries the page shows, unless the request has.
func (p *accountPage) chooseAsset(ctx context.Context, judge *assetJudge) error {
	f := p.Filter
	f.Linked = cmp.Or(f.Linked, p.defaultAsset())
	searchesAll := f.Memo != "" && f.Chosen == ""
	if searchesAll || f.Linked == allAssets {
		f.Asset = api.AllAssets
		p.Unit = assets.POS()
		return nil
	}
	f.Asset = f.Linked

	unit, isFamiliar, err := judge.unit(ctx, f.Asset)
	p.Unit = unit
	p.Unfamiliar = !isFamiliar
	return explainNoAsset(err, f.Asset)
}

// addEntries adds the statement or the list that the page's filter asks for.
func (e *Explorer) addEntries(c echo.Context, judge *assetJudge, body *accountPage) error {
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
		s, err := e.readPage(ctx, f, limit)
		if err == nil {
			body.alignWith(s)
			body.Statement, err = statementPage(s, f, body.Genesis)
			return err
		}
		if !errors.Is(err, statement.ErrTooLong) {
			return err
		}
		body.TooLong = true
	}

	list, err := listEntries(ctx, judge, f, limit)
	body.List = list
	return err
}

// alignWith makes the headline agree with the closing balance, if a block became final between reading the two.
func (p *accountPage) alignWith(s *statement.Statement) {
	switch {
	case !s.Provisional:
	case s.Asset == api.AssetPOS:
		p.Balance = api.Units(s.Closing)
		p.Height = s.Height
	case p.Main != nil && s.Asset == p.Main.Unit().Asset:
		p.Main.Amount = s.Closing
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
