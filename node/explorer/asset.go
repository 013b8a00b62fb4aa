package explorer

import (
	"errors"
	"net/http"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// pageAssets is how many assets a page lists.
const pageAssets = 100

// shownAsset is the record of an asset.
type shownAsset struct{ *api.Asset }

// Unit is what its amounts are counted in.
func (a shownAsset) Unit() assets.Unit { return assets.UnitOf(a.Asset) }

// Issued is the height of the block that issued it.
func (a shownAsset) Issued() uint64 { return chain.AssetID(a.Number).Height() }

// Description is the memo of its issue, as it was signed.
func (a shownAsset) Description() []byte {
	if len(a.AboutHex) > 0 {
		return a.AboutHex
	}
	return []byte(a.About)
}

// Terms is what never changes about it.
func (a shownAsset) Terms() *terms {
	return &terms{Unit: a.Unit(), Limit: uint64(a.Limit), Control: a.Control}
}

// terms are the rules of an asset.
type terms struct {
	Unit    assets.Unit
	Limit   uint64 // in base units
	Control api.Control
}

// Powers says what the issuer can do to holdings.
func (t *terms) Powers() string { return assets.Powers(t.Control) }

// assetPage is an asset and a page of its holders.
type assetPage struct {
	shownAsset
	Holders *holders
}

func (e *Explorer) showAsset(c echo.Context) error {
	name, err := chain.ParseAssetName(c.Param("name"))
	if err != nil {
		return httpapi.Fail(api.CodeBadParameter, err.Error())
	}
	if name.ID == chain.POS {
		return redirect(c, "/rules")
	}

	ctx, ch := c.Request().Context(), e.backend.Chain()
	var body assetPage
	err = atOneBlock(ch, func() (err error) {
		if body.Asset, err = ch.Asset(ctx, name.String(), false); err != nil {
			return explainNoAsset(err, name.String())
		}
		body.Holders, err = readHolders(ctx, ch, body.Asset.Asset, c.QueryParam("holders"))
		return err
	})
	if err != nil {
		return err
	}

	asset := body.Asset
	return e.show(c, http.StatusOK, "asset.html", page{
		Title: asset.Asset, Live: true, Height: asset.Height, JSON: "/assets/" + asset.Asset, Body: &body,
	})
}

// explainNoAsset makes a page of the error that there is no asset of a name, and returns other errors as they are.
func explainNoAsset(err error, name string) error {
	if missing, ok := errors.AsType[httpapi.NoAsset](err); ok {
		return httpapi.Fail(api.CodeAssetNotFound, "asset "+name+": "+missing.Error())
	}
	return err
}

// namesakesPage lists the assets with a short name.
type namesakesPage struct {
	Name   string
	Assets []shownAsset // those of named issuers first, and otherwise oldest first
	More   bool
	// Accounts are those whose names contain the name. An asset must not keep a search from finding them.
	Accounts []chain.Address
}

// showNamesakes never redirects, not even to the only asset: the visitor must see that a short name proves nothing.
func (e *Explorer) showNamesakes(c echo.Context, name string, found []api.Asset, accounts []chain.Address) error {
	listed, more := upTo(pageAssets, found)
	body := namesakesPage{Name: name, More: more > 0, Accounts: accounts}
	var unnamed []shownAsset
	for i := range listed {
		if e.names().Of(listed[i].Issuer) == "" {
			unnamed = append(unnamed, shownAsset{&listed[i]})
		} else {
			body.Assets = append(body.Assets, shownAsset{&listed[i]})
		}
	}
	body.Assets = append(body.Assets, unnamed...)

	return e.show(c, http.StatusOK, "namesakes.html", page{Title: "Assets named " + name, Query: name, Body: &body})
}
