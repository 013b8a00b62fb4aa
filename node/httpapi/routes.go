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

// endpoint declares a route of the API.
type endpoint struct {
	method, path string // in Echo's form; [normalizeRequest] removes trailing slashes
	// cost is how many requests a call counts for at the rate limit, or bySize. A test fails if it is missing.
	cost int
	// lane chooses the budget in which the answer counts. Nil: ordinary for a GET, and otherwise essential.
	lane func(echo.Context) lane
	// onlyReads lets read-only tokens use a route whose method is not GET.
	onlyReads bool
	serve     echo.HandlerFunc
}

// bySize is the cost of a route whose work grows with the size of its request or its answer. A call counts as one
// request, and the handler adds more: with [Server.checkRate] before the work, or with [Server.charge] after it.
const bySize = -1

// endpoints lists the operations of openapi.yaml, and the pages that show it. "Adding a route" in docs/architecture.md
// says what else a new one needs.
func (s *Server) endpoints() []endpoint {
	const v1 = BasePath
	return []endpoint{
		{method: http.MethodGet, path: "/ping", cost: 1, lane: always(essential), serve: s.Ping},
		{method: http.MethodGet, path: v1 + "/ping", cost: 1, lane: always(essential), serve: s.Ping},
		{method: http.MethodGet, path: v1 + "/openapi.json", cost: 1, lane: always(documentation), serve: s.GetOpenAPI},
		{method: http.MethodGet, path: v1 + "/node", cost: 1, lane: always(essential), serve: s.GetNode},
		{method: http.MethodPost, path: v1 + "/node/attest", cost: 1, serve: s.Attest},
		{method: http.MethodGet, path: v1 + "/genesis", cost: 1, lane: always(records), serve: withQuery(s.GetGenesis)},
		{method: http.MethodGet, path: v1 + "/status", cost: 1, lane: always(essential), serve: s.GetStatus},
		{method: http.MethodGet, path: v1 + "/peers", cost: 1, serve: s.ListPeers},
		{
			method: http.MethodGet, path: v1 + "/recovery", cost: 1,
			lane: ifGiven("stakers", large, ordinary), serve: withQuery(s.GetRecovery),
		},
		{method: http.MethodGet, path: v1 + "/blockchain", cost: 1, serve: withQuery(s.ListBlocks)},
		{method: http.MethodGet, path: v1 + "/blocks/:id", cost: 1, lane: always(large), serve: withQuery(s.GetBlock)},
		{method: http.MethodGet, path: v1 + "/blocks/:id/raw", cost: 1, lane: always(byHandler), serve: withQuery(s.GetRawBlock)},
		{method: http.MethodGet, path: v1 + "/blocks/:id/draw", cost: 1, serve: withQuery(s.GetDraw)},
		{method: http.MethodGet, path: v1 + "/blocks/:id/proof", cost: 1, lane: always(large), serve: s.GetBlockProof},
		{method: http.MethodGet, path: v1 + "/raw/blocks", cost: 1, lane: always(large), serve: withQuery(s.GetRawBlocks)},
		{method: http.MethodGet, path: v1 + "/raw/state", cost: 1, lane: always(large), serve: withQuery(s.GetRawState)},
		{method: http.MethodGet, path: v1 + "/events", cost: 1, lane: always(byHandler), serve: withQuery(s.ListEvents)},
		{
			method: http.MethodGet, path: v1 + "/accounts/:address", cost: 1,
			lane: always(essential), serve: withQuery(s.GetAccount),
		},
		{method: http.MethodGet, path: v1 + "/accounts/:address/stake", cost: 1, serve: s.GetAccountStake},
		{
			method: http.MethodGet, path: v1 + "/accounts/:address/transactions", cost: bySize,
			lane: ifGiven("kinds", large, ordinary), serve: withQuery(s.ListAccountTransactions),
		},
		{
			method: http.MethodGet, path: v1 + "/accounts/:address/tickets", cost: bySize,
			lane: ifGiven("records", records, essential), serve: withQuery(s.GetTickets),
		},
		{
			method: http.MethodGet, path: v1 + "/accounts/:address/tickets/:ticket", cost: 1,
			lane: always(essential), serve: withQuery(s.GetTicket),
		},
		{method: http.MethodPost, path: v1 + "/invoices/read", cost: bySize, onlyReads: true, serve: s.ReadInvoices},
		{method: http.MethodGet, path: v1 + "/invoices/:invoice/payment", cost: 1, lane: always(large), serve: s.GetInvoicePayment},
		{method: http.MethodGet, path: v1 + "/assets/:asset", cost: 1, lane: always(essential), serve: withQuery(s.GetAsset)},
		{method: http.MethodGet, path: v1 + "/entries", cost: bySize, lane: always(byHandler), serve: withQuery(s.ListEntries)},
		{method: http.MethodGet, path: v1 + "/balances", cost: bySize, serve: withQuery(s.ListBalances)},
		{method: http.MethodGet, path: v1 + "/validators", cost: 1, serve: withQuery(s.ListValidators)},
		{method: http.MethodGet, path: v1 + "/stake", cost: 1, serve: withQuery(s.ListStake)},
		{method: http.MethodGet, path: v1 + "/params", cost: 1, lane: always(essential), serve: s.GetParams},
		{method: http.MethodPost, path: v1 + "/transaction/create", cost: 1, serve: withQuery(s.CreateTransaction)},
		{
			method: http.MethodPost, path: v1 + "/transaction/batch", cost: bySize,
			lane: always(batchResults), serve: s.CreateTransactions,
		},
		{
			method: http.MethodGet, path: v1 + "/transaction/transaction_pool", cost: 1,
			lane: always(large), serve: withQuery(s.ListPool),
		},
		{method: http.MethodPut, path: v1 + "/transactions", cost: bySize, serve: withQuery(s.PutTransactions)},
		{
			method: http.MethodGet, path: v1 + "/transactions/:id", cost: 1,
			lane: always(essential), serve: withQuery(s.GetTransaction),
		},
		{method: http.MethodPut, path: v1 + "/transactions/:id", cost: 1, serve: withQuery(s.PutTransaction)},
		{method: http.MethodGet, path: v1 + "/transactions/:id/proof", cost: 1, lane: always(large), serve: s.GetTransactionProof},
		{method: http.MethodGet, path: v1 + "/docs", cost: 1, lane: always(documentation), serve: s.serveDocs},
		{method: http.MethodGet, path: v1 + "/docs/*", cost: 1, lane: always(documentation), serve: s.serveDocs},
	}
}

// addRoutes adds the endpoints, and the pages for people.
func (s *Server) addRoutes() {
	onlyReads := map[route]bool{}
	for _, e := range s.endpoints() {
		onlyReads[route{e.method, e.path}] = e.onlyReads
		s.echo.Add(e.method, e.path, s.withCost(e.cost, s.withLane(e.method, e.lane, e.serve)))
	}
	s.addSite()
	for _, r := range s.echo.Routes() {
		added := route{r.Method, r.Path}
		s.routes[added] = true
		s.submitting[added] = r.Method != http.MethodGet && !onlyReads[added] && !s.pageOnlyReads(r.Method, r.Path)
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
