package httpapi

import (
	"errors"
	"net/http"
	"strconv"
	"strings"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// addressLength is the length of every address: pos1 and 58 characters.
const addressLength = 62

// GetAccount serves an account, with a proof on request.
func (s *Server) GetAccount(c echo.Context, p api.GetAccountParams) error {
	addr, err := addressParam(c)
	if err != nil {
		return err
	}
	proof := p.Proof != nil && *p.Proof
	if p.Asset != nil && *p.Asset != api.AssetPOS {
		return s.accountWithAsset(c, addr, *p.Asset, proof)
	}

	a, err := s.backend.Chain().Account(c.Request().Context(), addr, proof)
	if err != nil {
		return s.blockError(1, err) // only a proof can be missing: before the first block there is none
	}
	if a.Proof != nil || a.Keys != nil && a.Keys.Serial > 0 {
		return c.JSON(http.StatusOK, a)
	}
	text := strings.ToLower(pathParam(c, "address"))
	if len(text) != addressLength { // it was pasted with white space
		text = a.Address.String()
	}
	return c.Blob(http.StatusOK, echo.MIMEApplicationJSON, accountJSON(text, a))
}

func (s *Server) accountWithAsset(c echo.Context, addr chain.Address, asset string, proof bool) error {
	if !isAssetName(asset) {
		return fail(api.CodeBadParameter, "asset: write its ID, such as EURB.812.3")
	}
	a, err := s.backend.Chain().AccountWithAsset(c.Request().Context(), addr, asset, proof)
	if missing, ok := errors.AsType[NoAsset](err); ok {
		return fail(api.CodeAssetNotFound, asset+": "+missing.Error())
	}
	return respond(c, a, err)
}

// accountJSON is an [api.Account] without a proof or changed keys, byte for byte as encoding/json writes it. It is written by
// hand because this is the most frequent request. address is the text of a.Address, which takes long to make.
func accountJSON(address string, a *api.Account) []byte {
	b := append(make([]byte, 0, 512), `{"address":"`...)
	b = append(b, address...)
	b = strconv.AppendUint(append(b, `","balance":"`...), uint64(a.Balance), 10)
	b = append(append(b, `","blockTime":"`...), a.BlockTime.String()...)
	b = strconv.AppendUint(append(b, `","height":`...), a.Height, 10)
	if a.Keys != nil {
		b = append(append(b, `,"keys":{"admin":1,"keys":["`...), address...)
		b = append(b, `"],"pay":1,"serial":0}`...)
	}
	b = strconv.AppendUint(append(b, `,"minFee":"`...), uint64(*a.MinFee), 10)
	b = strconv.AppendUint(append(b, `","nextNonce":`...), a.NextNonce, 10)
	b = strconv.AppendUint(append(b, `,"nonce":`...), a.Nonce, 10)
	b = strconv.AppendUint(append(b, `,"protocol":`...), a.Protocol, 10)
	b = strconv.AppendUint(append(b, `,"stake":{"bonded":"`...), uint64(a.Stake.Bonded), 10)
	if a.Stake.Earned > 0 {
		b = strconv.AppendUint(append(b, `","earned":"`...), uint64(a.Stake.Earned), 10)
	}
	if a.Stake.Leaving > 0 {
		b = strconv.AppendUint(append(b, `","leaving":"`...), uint64(a.Stake.Leaving), 10)
	}
	return append(b, "\"}}\n"...)
}

// ListValidators serves the set of a height, and the registered validators outside of it.
func (s *Server) ListValidators(c echo.Context, p api.ListValidatorsParams) error {
	height := uint64(0)
	if p.Height != nil {
		if *p.Height < 1 {
			return fail(api.CodeBadParameter, "height: heights begin at 1")
		}
		height = uint64(*p.Height)
	}
	v, err := s.backend.Chain().Validators(c.Request().Context(), height)
	return respond(c, v, s.blockError(height, err))
}

// ListStake serves a page of bonds.
func (s *Server) ListStake(c echo.Context, p api.ListStakeParams) error {
	limit, err := pageSize(p.Limit, defaultPage, maxPage)
	if err != nil {
		return err
	}
	page, err := s.backend.Chain().Bonds(c.Request().Context(), text(p.Cursor), limit)
	return respond(c, page, err)
}

// GetAccountStake serves the stake of an account with each validator.
func (s *Server) GetAccountStake(c echo.Context) error {
	addr, err := addressParam(c)
	if err != nil {
		return err
	}
	a, err := s.backend.Chain().Stake(c.Request().Context(), addr)
	return respond(c, a, err)
}

// GetParams serves the current rules of the chain and the open votes.
func (s *Server) GetParams(c echo.Context) error {
	r, err := s.backend.Chain().Rules(c.Request().Context())
	return respond(c, r, err)
}
