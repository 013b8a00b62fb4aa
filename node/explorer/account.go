package explorer

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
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
	Unit       assets.Unit   // of the filter's asset; POS if it has all
	Unfamiliar bool          // that asset is not known to be genuine
	Issuer     chain.Address // of that asset; zero for POS
	Statement  *shownStatement
	List       *entryList
	TooLong    bool   // List replaces a statement that would take too long
	Missing    string // why there is neither

	balances *api.BalancePage // the first page of them, at the block that the page shows
	moment   *client.Moment   // from before they were read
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

	moment := e.moment()
	body := accountPage{Total: moment.TotalStake, Filter: f, ChainID: genesis.ChainID, Genesis: moment.GenesisHash, moment: moment}
	if err := atOneBlock(ch, func() error { return body.read(ctx, ch) }); err != nil {
		return err
	}

	judge := newAssetJudge(ch, e.names(), f.account)
	if err := body.addHoldings(ctx, judge, c.QueryParam("holdings")); err != nil {
		return err
	}
	if err := body.chooseAsset(ctx, judge); err != nil {
		return err
	}

	code := http.StatusBadRequest
	if f.Mistake == nil {
		code, err = http.StatusOK, e.addEntries(c, judge, &body)
	}
	_, unknownPeriod := errors.AsType[*statement.UnknownPeriodError](err)
	_, unseenEnd := errors.AsType[*statement.UnseenEndError](err)
	switch {
	case unseenEnd:
		code, body.Missing = http.StatusServiceUnavailable, err.Error()
	case unknownPeriod:
		body.Missing = err.Error()
	case errors.Is(err, httpapi.ErrNoHistory):
		body.Missing = httpapi.ErrNoHistory.Error()
	case err != nil:
		return err
	}

	return e.show(c, code, "account.html", page{
		Title:  cmp.Or(e.names().Of(f.account), "Account "+short(f.account)),
		Live:   f.isLatest() && f.Mistake == nil,
		Height: body.Height,
		JSON:   "/accounts/" + f.account.String(),
		Body:   &body,
	})
}

// read adds the account, its stake and its balances.
func (p *accountPage) read(ctx context.Context, ch httpapi.Chain) (err error) {
	address := p.Filter.account
	if p.Account, err = ch.Account(ctx, address, false); err != nil {
		return err
	}
	if p.Staking, err = ch.Stake(ctx, address); err != nil {
		return err
	}
	if p.balances, err = readBalances(ctx, ch, address, "", pageAssets); err != nil {
		return err
	}

	p.Height = p.balances.Height // even if the reads have never agreed, all balances and entries do
	if at := slices.IndexFunc(p.balances.Balances, func(b api.Balance) bool { return b.Asset == api.AssetPOS }); at >= 0 {
		p.Balance = api.Units(p.balances.Balances[at].Amount)
	}
	return nil
}

// addHoldings adds the page of holdings at a cursor. The main asset is the same on every page.
func (p *accountPage) addHoldings(ctx context.Context, judge *assetJudge, cursor string) (err error) {
	p.Holdings, err = holdingsOf(ctx, judge, p.Filter, p.balances, true)
	p.Main = p.Holdings.main()
	if err != nil || cursor == "" {
		return err
	}

	later, err := readBalances(ctx, judge.chain, p.Filter.account, cursor, pageAssets)
	if err != nil {
		return err
	}
	p.Holdings, err = holdingsOf(ctx, judge, p.Filter, later, false)
	return err
}

// defaultAsset returns the parameter "asset" for a request without one. A period or a position refers to POS, because
// such a link may have been saved, and the main asset can change.
func (p *accountPage) defaultAsset() string {
	f := p.Filter
	hasOnlyOtherAssets := p.Holdings != nil && p.Balance == 0 && p.Nonce == 0
	switch {
	case f.Period.IsLimited() || f.row != "" || f.cursor != "":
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
	f.Asset, p.Unit = f.Linked, assets.POS()
	if f.Asset == api.AssetPOS {
		return nil
	}

	asset, level, err := judge.judge(ctx, f.Asset)
	if err != nil {
		return explainNoAsset(err, f.Asset)
	}
	p.Unit, p.Issuer, p.Unfamiliar = asset.Unit(), asset.Issuer, level == unfamiliar
	return nil
}

// addEntries adds the statement or the list that the page's filter asks for.
func (e *Explorer) addEntries(c echo.Context, judge *assetJudge, body *accountPage) error {
	ctx, f := c.Request().Context(), body.Filter
	limit := latestEntries
	if !f.isLatest() {
		limit = e.maxEntries
	}

	if f.wantsStatement() {
		var err error
		body.Statement, err = e.readPage(ctx, e.reader(pinnedChain{judge.chain, body.balances}, body.moment, limit), f)
		if !errors.Is(err, statement.ErrTooLong) {
			return err
		}
		body.TooLong = true
	}

	list, err := listEntries(ctx, judge, f, cmp.Or(f.cursor, api.CursorAt(body.Genesis, body.Height+1)), limit)
	body.List = list
	return err
}

// readsManyEntries reports whether a request for an account's page is for more than its latest entries.
func readsManyEntries(c echo.Context) bool {
	f, err := pageFilterOf(c)
	return err == nil && f.Mistake == nil && !f.isLatest()
}
