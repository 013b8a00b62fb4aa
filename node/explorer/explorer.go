package explorer

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"fmt"
	"html/template"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"github.com/labstack/echo/v4"
	"golang.org/x/time/rate"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/statement"
	"github.com/posnet/posnet/pkg/server/listen"
)

//go:embed templates/*.html
var templateFiles embed.FS

//go:embed assets
var staticFiles embed.FS

// policy restricts a page to this node.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
	"form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

// Explorer is a [httpapi.Site]. Make it with [New].
type Explorer struct {
	backend  httpapi.Backend
	names    func() *Names
	adopted  func() *recovery.List
	now      func() time.Time
	pages    map[string]*template.Template
	files    map[string]staticFile
	recent   recent
	home     homeCache
	presence presence
	seen     seenTxs
	genesis  func() (*chain.Genesis, error)
	faucet   *faucet       // nil: none
	proofs   *listen.Slots // for checking proofs at the same time

	maxEntries int // that a statement or a search reads
	periodRows int // that the page of a period has
}

var _ httpapi.Site = (*Explorer)(nil)

// staticFile is a file that pages load. Its name has its hash, so that browsers cache it permanently.
type staticFile struct {
	kind string
	data []byte
}

// fileKinds has the media type of each file in the directory assets.
var fileKinds = map[string]string{
	"style.css":  "text/css; charset=utf-8",
	"live.js":    "text/javascript; charset=utf-8",
	"notices.js": "text/javascript; charset=utf-8",
	"copy.js":    "text/javascript; charset=utf-8",
	"faucet.js":  "text/javascript; charset=utf-8",
	"proofs.js":  "text/javascript; charset=utf-8",
	"icon.svg":   "image/svg+xml",
}

// Asset returns a file of the directory assets and its media type, so that other pages can look like the explorer.
func Asset(name string) (data []byte, mediaType string) {
	data, _ = staticFiles.ReadFile("assets/" + name) // it is embedded
	return data, fileKinds[name]
}

// Options are the optional parts of an explorer.
type Options struct {
	// FaucetKey is the key of an account of a test network whose POS the explorer gives away to every visitor. Zero: it
	// has no faucet.
	FaucetKey keys.PrivateKey
	// Names returns the current names of accounts. It must be cheap. Nil: no account has a name.
	Names func() *Names
	// Recoveries returns those that the node has adopted, with which it checks proofs. Nil: none.
	Recoveries func() *recovery.List
}

// New returns the explorer of a node.
func New(backend httpapi.Backend, o Options) *Explorer {
	e := &Explorer{
		backend:    backend,
		names:      o.Names,
		adopted:    o.Recoveries,
		now:        time.Now,
		pages:      map[string]*template.Template{},
		files:      map[string]staticFile{},
		proofs:     listen.NewSlots(4, 2),
		genesis:    sync.OnceValues(func() (*chain.Genesis, error) { return chain.ParseGenesis(backend.Genesis()) }),
		maxEntries: maxEntries,
		periodRows: periodRows,
	}
	if e.names == nil {
		e.names = func() *Names { return nil }
	}
	if !o.FaucetKey.IsZero() {
		e.faucet = &faucet{key: o.FaucetKey, backend: backend, gifts: rate.NewLimiter(faucetRate, faucetBurst)}
	}

	links := map[string]string{}
	for name := range fileKinds {
		data, kind := Asset(name)
		sum := sha256.Sum256(data)
		at := hex.EncodeToString(sum[:4]) + "-" + name
		e.files[at] = staticFile{kind, data}
		links[name] = httpapi.AssetsPath + "/" + at
	}

	shared := template.New("").Funcs(functions).Funcs(e.markupFunctions()).Funcs(template.FuncMap{
		"file": func(name string) string { return links[name] },
		"name": func(a chain.Address) string { return e.names().Of(a) },
		"when": func(t time.Time) string { return when(t, e.now()) },
	})
	template.Must(shared.ParseFS(templateFiles, "templates/layout.html", "templates/parts.html"))
	for _, name := range []string{
		"home", "blocks", "block", "transaction", "unknown_tx", "account", "asset", "namesakes", "search", "faucet",
		"validators", "peers", "rules", "proofs", "error",
	} {
		file := name + ".html"
		e.pages[file] = template.Must(template.Must(shared.Clone()).ParseFS(templateFiles, "templates/"+file))
	}
	return e
}

// Pages implements [httpapi.Site].
func (e *Explorer) Pages() []httpapi.Page {
	pages := []httpapi.Page{
		{Method: http.MethodGet, Path: "/", Costs: 1, Serve: e.showHome},
		{Method: http.MethodGet, Path: "/blocks", Costs: pageBlocks, Serve: e.blocks},
		{Method: http.MethodGet, Path: "/blocks/:id", Costs: 4, Serve: e.block},
		{Method: http.MethodGet, Path: "/transactions/:id", Costs: 1, Serve: e.transaction},
		{Method: http.MethodGet, Path: "/accounts/:address", Costs: 16, IsLongRead: readsManyEntries, Serve: e.account},
		e.downloadPage(statement.CSV),
		e.downloadPage(statement.Workbook),
		{Method: http.MethodGet, Path: "/assets/:name", Costs: 16, Serve: e.showAsset},
		{Method: http.MethodGet, Path: "/validators", Costs: 4, Serve: e.validators},
		{Method: http.MethodGet, Path: "/peers", Costs: 4, Serve: e.peers},
		{Method: http.MethodGet, Path: "/rules", Costs: 4, Serve: e.rules},
		{Method: http.MethodGet, Path: "/search", Costs: 4, Serve: e.search},
		{Method: http.MethodGet, Path: "/notices", Costs: 1, Serve: e.showNotices},
		{Method: http.MethodGet, Path: "/proofs", Costs: 1, Serve: e.askForProof},
		{Method: http.MethodPost, Path: "/proofs", Costs: 16, OnlyReads: true, Serve: e.checkProof}, // it verifies signatures
		{Method: http.MethodGet, Path: httpapi.AssetsPath + "/*", Costs: 1, Serve: e.serveFile},
	}
	if e.faucet != nil {
		pages = append(pages, httpapi.Page{Method: http.MethodPost, Path: "/faucet", Costs: 4, Serve: e.useFaucet})
	}
	return pages
}

// page is what every template gets.
type page struct {
	Title   string
	ChainID string
	Version string
	Private bool   // the node is private
	Query   string // in the search field
	Live    bool   // the page may change with the next block
	Height  uint64 // that it shows, if Live
	JSON    string // path of the same data in the API
	Gift    uint64 // what the faucet gives; 0: there is none
	Notices []Notice
	Body    any
}

func (e *Explorer) show(c echo.Context, status int, name string, p page) error {
	p.Notices = e.notices(c)
	html, err := e.render(name, "layout", p)
	if err != nil {
		return err
	}
	return answer(c, status, html)
}

// render executes one template of a page's file.
func (e *Explorer) render(name, part string, p page) ([]byte, error) {
	n := e.backend.Node()
	p.ChainID, p.Version = n.ChainID, n.Version
	p.Private = n.Private
	if e.faucet != nil {
		p.Gift = faucetAmount
	}
	var out bytes.Buffer
	if err := e.pages[name].ExecuteTemplate(&out, part, &p); err != nil {
		return nil, fmt.Errorf("render %s: %w", name, err)
	}
	return out.Bytes(), nil
}

func answer(c echo.Context, status int, html []byte) error {
	h := c.Response().Header()
	h.Set("Content-Security-Policy", policy)
	h.Set("Referrer-Policy", "no-referrer")
	h.Set(echo.HeaderCacheControl, "no-cache")
	h.Add(echo.HeaderVary, httpapi.HeaderForwardedPrefix)
	return c.HTMLBlob(status, rebase(html, httpapi.Root(c.Request())))
}

// clientOf identifies the sender of a request for [listen.Slots].
func clientOf(c echo.Context) netip.Prefix {
	address, _ := netip.ParseAddr(c.RealIP())
	return listen.Client(address)
}

// ShowError implements [httpapi.Site].
func (e *Explorer) ShowError(c echo.Context, status int, message string) error {
	if wait := c.Response().Header().Get("Retry-After"); wait != "" && c.Request().Method == http.MethodGet {
		c.Response().Header().Set("Refresh", wait) // so the page recovers when the node does
	}
	return e.show(c, status, "error.html", page{Title: http.StatusText(status), Query: c.QueryParam("q"), Body: message})
}

func (e *Explorer) serveFile(c echo.Context) error {
	a, ok := e.files[c.Param("*")]
	if !ok {
		return httpapi.Fail(api.CodeNotFound, "there is no such file")
	}
	c.Response().Header().Set(echo.HeaderCacheControl, "public, max-age=31536000, immutable")
	return c.Blob(http.StatusOK, a.kind, a.data)
}
