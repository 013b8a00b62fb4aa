package httpapi

import (
	"errors"
	"net/http"
	"strconv"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/httpapi/api"
)

// GetAsset serves an asset, with a proof on request.
func (s *Server) GetAsset(c echo.Context, p api.GetAssetParams) error {
	name := pathParam(c, "asset")
	_, notNumber := strconv.ParseUint(name, 10, 64)
	switch {
	case name == api.AssetPOS || name == "0":
		return fail(api.CodeBadParameter, "asset: POS has no issuer and no record; it has 6 decimals, and /params has its supply")
	case notNumber != nil && !isAssetName(name):
		return fail(api.CodeBadParameter, "asset: write its ID, such as EURB.812.3, or its number")
	}

	asset, err := s.backend.Chain().Asset(c.Request().Context(), name, p.Proof != nil && *p.Proof)
	if missing, ok := errors.AsType[NoAsset](err); ok {
		return fail(api.CodeAssetNotFound, name+": "+missing.Error())
	}
	if err != nil {
		return err
	}
	return c.JSON(http.StatusOK, asset)
}
