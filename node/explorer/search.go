package explorer

import (
	"errors"
	"strconv"
	"strings"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// search leads to the page of a height, a hash, an id, an address, or the name of an account or an asset. The names of
// accounts come first, because the node's owner has chosen them, and anyone can name an asset.
func (e *Explorer) search(c echo.Context) error {
	q := strings.TrimSpace(c.QueryParam("q"))
	digits := strings.NewReplacer(",", "", " ", "", "#", "").Replace(q)
	if height, err := strconv.ParseUint(digits, 10, 64); err == nil && len(q) < 32 {
		return redirect(c, "/blocks/"+strconv.FormatUint(height, 10))
	}

	switch named := e.names().accountsNamed(q); {
	case len(named) == 1:
		return redirect(c, "/accounts/"+named[0].String())
	case len(named) > 1:
		return httpapi.Fail(api.CodeBadParameter, "several accounts have this name: search for the address")
	}

	if asset, err := chain.ParseAssetName(q); err == nil {
		return redirect(c, "/assets/"+asset.String())
	}
	if chain.CheckAssetName(q) == nil {
		found, err := e.backend.Chain().AssetsNamed(c.Request().Context(), q, pageAssets+1)
		if err != nil {
			return err
		}
		if len(found) > 0 {
			return e.showNamesakes(c, q, found)
		}
	}

	address, err := chain.ParseAddress(q)
	if err == nil {
		return redirect(c, "/accounts/"+address.String())
	}
	if strings.HasPrefix(strings.ToLower(q), "pos1") {
		return httpapi.Fail(api.CodeBadParameter, err.Error())
	}
	return e.searchHash(c, q)
}

// searchHash leads to a block, or else to a transaction.
func (e *Explorer) searchHash(c echo.Context, q string) error {
	var hash chain.Hash
	if hash.UnmarshalText([]byte(strings.ToLower(q))) != nil {
		return httpapi.Fail(api.CodeBadParameter, "search for the height or the hash of a block, the id of a transaction, "+
			"the name of an asset, or the name or address of an account; a memo is found on its account's page")
	}

	_, err := e.backend.Chain().BlockByHash(c.Request().Context(), hash)
	switch {
	case err == nil:
		return redirect(c, "/blocks/"+hash.String())
	case errors.Is(err, httpapi.ErrNotFound):
		return redirect(c, "/transactions/"+hash.String())
	}
	return err
}
