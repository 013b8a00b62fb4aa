package httpapi

import (
	"encoding/hex"
	"errors"
	"net/http"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/telemetry"
)

// Ping reports that the API answers.
func (s *Server) Ping(c echo.Context) error {
	return c.JSON(http.StatusOK, api.Pong{Success: "pong!"})
}

// GetNode serves the node's identity and state.
func (s *Server) GetNode(c echo.Context) error { return c.JSON(http.StatusOK, s.backend.Node()) }

// Attest proves the node's identity to the genesis ceremony.
func (s *Server) Attest(c echo.Context) error {
	body, err := s.readSingleBody(c)
	if err != nil {
		return err
	}
	var req api.AttestRequest
	if err := decodeJSON(body, &req, noLists); err != nil {
		return err
	}
	nonce, err := hex.DecodeString(req.Nonce)
	if err != nil || len(nonce) != chain.NonceBytes {
		return fail(api.CodeBadRequest, "nonce: send 32 fresh random bytes as 64 hexadecimal digits")
	}
	a, err := s.backend.Attest(nonce)
	if errors.Is(err, ErrNoCeremony) {
		return fail(api.CodeNoCeremony, "this node has no ceremony secret: it was not started for a ceremony")
	}
	return respond(c, a, err)
}

// GetGenesis serves the genesis file.
func (s *Server) GetGenesis(c echo.Context, p api.GetGenesisParams) error {
	g := s.backend.Genesis()
	if g == nil {
		return fail(api.CodeNoGenesis, "this node has no genesis yet")
	}
	switch text(p.Amounts) {
	case "", "number":
	case "string":
		g = chain.QuoteAmounts(g, 0)
	default:
		return fail(api.CodeBadParameter, "amounts: it must be number or string")
	}
	return c.Blob(http.StatusOK, echo.MIMEApplicationJSON, g)
}

// GetStatus serves the state of the chain.
func (s *Server) GetStatus(c echo.Context) error {
	out := s.backend.Chain().Status()
	out.Version, out.Owners = telemetry.Build().Version, s.backend.Chain().Owners()
	return c.JSON(http.StatusOK, out)
}

// ListPeers lists the connected nodes.
func (s *Server) ListPeers(c echo.Context) error {
	return c.JSON(http.StatusOK, api.Peers{Peers: s.backend.Chain().Peers()})
}

// GetRecovery serves what a recovery is planned from.
func (s *Server) GetRecovery(c echo.Context, p api.GetRecoveryParams) error {
	if s.opts.Recovery == nil {
		return fail(api.CodeUnavailable, "this node has no report for a recovery")
	}
	report, err := s.opts.Recovery(c.Request().Context(), p.Stakers != nil && *p.Stakers)
	return respond(c, report, err)
}
