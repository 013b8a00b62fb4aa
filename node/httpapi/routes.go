package httpapi

import (
	"net/http"
	"net/url"
	"reflect"
	"strings"

	"github.com/labstack/echo/v4"
	"github.com/oapi-codegen/runtime"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// route is a method and a pattern that this server answers.
type route struct{ method, pattern string }

// addRoutes adds the operations of openapi.yaml, with which a test compares them, and the pages for people. [normalizeRequest] removes
// trailing slashes.
func (s *Server) addRoutes() {
	s.echo.GET("/ping", s.Ping)
	v1 := s.echo.Group(BasePath)
	v1.GET("/ping", s.Ping)
	v1.GET("/openapi.json", s.GetOpenAPI)
	v1.GET("/node", s.GetNode)
	v1.POST("/node/attest", s.Attest)
	v1.GET("/genesis", withQuery(s.GetGenesis))
	v1.GET("/status", s.GetStatus)
	v1.GET("/peers", s.ListPeers)
	v1.GET("/recovery", withQuery(s.GetRecovery))
	v1.GET("/blockchain", withQuery(s.ListBlocks))
	v1.GET("/blocks/:id", withQuery(s.GetBlock))
	v1.GET("/blocks/:id/raw", withQuery(s.GetRawBlock))
	v1.GET("/blocks/:id/draw", withQuery(s.GetDraw))
	v1.GET("/blocks/:id/proof", s.GetBlockProof)
	v1.GET("/raw/blocks", withQuery(s.GetRawBlocks))
	v1.GET("/raw/state", withQuery(s.GetRawState))
	v1.GET("/events", withQuery(s.ListEvents))
	v1.GET("/accounts/:address", withQuery(s.GetAccount))
	v1.GET("/accounts/:address/stake", s.GetAccountStake)
	v1.GET("/accounts/:address/transactions", withQuery(s.ListAccountTransactions))
	v1.GET("/accounts/:address/tickets", withQuery(s.GetTickets))
	v1.GET("/accounts/:address/tickets/:ticket", withQuery(s.GetTicket))
	v1.GET("/assets/:asset", withQuery(s.GetAsset))
	v1.GET("/entries", withQuery(s.ListEntries))
	v1.GET("/balances", withQuery(s.ListBalances))
	v1.GET("/validators", withQuery(s.ListValidators))
	v1.GET("/stake", withQuery(s.ListStake))
	v1.GET("/params", s.GetParams)
	v1.POST("/transaction/create", withQuery(s.CreateTransaction))
	v1.POST("/transaction/batch", s.CreateTransactions)
	v1.GET("/transaction/transaction_pool", withQuery(s.ListPool))
	v1.PUT("/transactions", withQuery(s.PutTransactions))
	v1.GET("/transactions/:id", withQuery(s.GetTransaction))
	v1.PUT("/transactions/:id", withQuery(s.PutTransaction))
	v1.GET("/transactions/:id/proof", s.GetTransactionProof)
	v1.GET("/docs", s.serveDocs)
	v1.GET("/docs/*", s.serveDocs)
	s.addSite()
	for _, r := range s.echo.Routes() {
		s.routes[route{r.Method, r.Path}] = true
		s.submitting[route{r.Method, r.Path}] = r.Method != http.MethodGet && !s.pageOnlyReads(r.Method, r.Path)
		s.opts.Metrics.Answers(r.Method, r.Path, http.StatusInternalServerError) // from zero on, so that a rate sees the first failure
	}
}

// withQuery passes the query parameters to a handler, in the structure that is generated for them.
func withQuery[P any](handle func(echo.Context, P) error) echo.HandlerFunc {
	t := reflect.TypeFor[P]()
	names := make([]string, t.NumField())
	for i := range names {
		names[i], _, _ = strings.Cut(t.Field(i).Tag.Get("form"), ",")
	}
	return func(c echo.Context) error {
		var params P
		fields := reflect.ValueOf(&params).Elem()
		for i, name := range names {
			into := fields.Field(i).Addr().Interface()
			if err := runtime.BindQueryParameterWithOptions("form", true, false, name, c.QueryParams(), into, runtime.BindQueryParameterOptions{}); err != nil {
				return fail(api.CodeBadParameter, name+": it cannot be read; the form it must have is at "+BasePath+"/docs/") // err is about Go types
			}
		}
		return handle(c, params)
	}
}

// respond answers with a value as JSON, unless there is an error.
func respond(c echo.Context, value any, err error) error {
	if err != nil {
		return err
	}
	return c.JSON(http.StatusOK, value)
}

// pathParam returns a parameter of the path. Echo leaves it escaped if the path has an unusual encoding.
func pathParam(c echo.Context, name string) string {
	value := c.Param(name)
	if c.Request().URL.RawPath != "" {
		value, _ = url.PathUnescape(value) // net/http has refused what cannot be unescaped
	}
	return value
}

// addressParam returns the address in the path.
func addressParam(c echo.Context) (chain.Address, error) {
	a, err := chain.ParseAddress(pathParam(c, "address"))
	if err != nil {
		return a, fail(api.CodeBadParameter, err.Error())
	}
	return a, nil
}

// txIDParam returns the id of a transaction in the path.
func txIDParam(c echo.Context) (id chain.Hash, err error) {
	if err := id.UnmarshalText([]byte(pathParam(c, "id"))); err != nil {
		return id, fail(api.CodeBadParameter, "id: a transaction's id is 64 hexadecimal digits")
	}
	return id, nil
}
