package explorer

import (
	"errors"
	"net/http"
	"regexp"
	"strconv"
	"strings"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// pageMatches is how many accounts a search lists.
const pageMatches = 100

var (
	// reference matches [shownEntry.Reference] with a transaction, also with a space for its slash.
	reference = regexp.MustCompile(`^#?([0-9]+)\s*[/ ]\s*([0-9a-f]{8})$`)
	shortID   = regexp.MustCompile(`^[0-9a-fA-F]{8}$`)
)

// searchPage lists the accounts whose names match, if there are any.
type searchPage struct {
	Text     string
	Accounts []chain.Address
	More     int
	Hint     string // why the text is not what it looks like; may be empty
}

// search leads to the page of a height, a hash, an id, an address, or the name of an account or an asset. The names of
// accounts come first, because the node's owner has chosen them, and anyone can name an asset.
func (e *Explorer) search(c echo.Context) error {
	q, ch := strings.TrimSpace(c.QueryParam("q")), e.backend.Chain()
	if match := reference.FindStringSubmatch(strings.ToLower(q)); match != nil {
		return e.searchReference(c, match[1], match[2])
	}

	result := searchPage{Text: q}
	if shortID.MatchString(q) {
		result.Hint = "the beginning of an id needs the height of its block, as in #812/" + q
	}
	digits := strings.NewReplacer(",", "", " ", "", "#", "").Replace(q)
	if height, err := strconv.ParseUint(digits, 10, 64); err == nil && len(q) < 32 {
		if height >= 1 && height <= ch.Tip() {
			return redirect(c, "/blocks/"+strconv.FormatUint(height, 10))
		}
		result.Hint = "there is no such block: the newest is " + count(ch.Tip())
	}

	whole, partly := e.names().find(q)
	if len(whole) == 1 {
		return redirect(c, "/accounts/"+whole[0].String())
	}
	result.Accounts, result.More = upTo(pageMatches, append(whole, partly...))

	if asset, err := chain.ParseAssetName(q); err == nil && len(whole) == 0 {
		if name, err := ch.AssetName(asset.ID); err == nil && strings.EqualFold(name, q) {
			return redirect(c, "/assets/"+name)
		}
		return redirect(c, "/assets/"+asset.String())
	}
	if strings.EqualFold(q, api.AssetPOS) && len(result.Accounts) == 0 {
		return redirect(c, "/assets/"+api.AssetPOS)
	}
	if chain.CheckAssetName(q) == nil && len(whole) == 0 {
		found, err := ch.AssetsNamed(c.Request().Context(), q, pageAssets+1)
		if err != nil {
			return err
		}
		if len(found) > 0 {
			return e.showNamesakes(c, q, found, result.Accounts)
		}
	}

	address, err := chain.ParseAddress(q)
	if err == nil {
		return redirect(c, "/accounts/"+address.String())
	}
	if strings.HasPrefix(strings.ToLower(q), "pos1") {
		result.Hint = err.Error()
	}
	var hash chain.Hash
	if hash.UnmarshalText([]byte(strings.ToLower(q))) == nil {
		return e.searchHash(c, hash)
	}

	status := http.StatusOK
	if len(result.Accounts) == 0 {
		status = http.StatusNotFound
	}
	return e.show(c, status, "search.html", page{Title: "Search", Query: q, Body: &result})
}

// searchReference leads to the transaction of a block whose id has a beginning.
func (e *Explorer) searchReference(c echo.Context, height, beginning string) error {
	b, err := e.findBlock(c.Request().Context(), height)
	if err != nil {
		return err
	}
	var found []chain.Hash
	for _, raw := range b.Block.Txs {
		if id := chain.Sum(chain.BodyOf(raw)); id.Short() == beginning {
			found = append(found, id)
		}
	}

	switch len(found) {
	case 0:
		return httpapi.Fail(api.CodeTxNotFound, "block "+height+" has no transaction whose id begins with "+beginning)
	case 1:
		return redirect(c, "/transactions/"+found[0].String())
	}
	return redirect(c, "/blocks/"+height) // anyone can make an id that begins like another, so the visitor must choose
}

// searchHash leads to the chain's first page, to a block, or else to a transaction.
func (e *Explorer) searchHash(c echo.Context, hash chain.Hash) error {
	if hash.String() == e.backend.Node().GenesisHash {
		return redirect(c, "/")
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
