package httpapi

import (
	"bytes"
	_ "embed"
	"encoding/hex"
	"html/template"
	"net/http"
	"sync"

	"github.com/labstack/echo/v4"
	"github.com/swaggest/swgui"
	"github.com/swaggest/swgui/v5emb"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

//go:embed openapi.yaml
var specYAML []byte

// specJSON converts the specification once. All servers of a process share the result, and must not change it.
var specJSON = sync.OnceValues(func() ([]byte, error) { return yaml.YAMLToJSON(specYAML) })

// docsPath is where the interactive documentation is.
const docsPath = BasePath + "/docs/"

// GetOpenAPI serves the specification in JSON.
func (s *Server) GetOpenAPI(c echo.Context) error {
	return s.serveSpec(c, forwardedPrefix(c.Request())+BasePath)
}

// serveSpec serves the specification with the URL of its server.
func (s *Server) serveSpec(c echo.Context, server string) error {
	servers := func(url string) []byte { return []byte(`"servers":[{"url":"` + url + `"}]`) }
	spec := bytes.Replace(s.spec, servers(BasePath), servers(server), 1)

	var genesis chain.Hash
	if genesis.UnmarshalText([]byte(s.backend.Node().GenesisHash)) == nil { // else there is none yet
		spec = withExamples(spec, genesis)
	}
	c.Response().Header().Add(echo.HeaderVary, HeaderForwardedPrefix)
	return c.Blob(http.StatusOK, echo.MIMEApplicationJSON, spec)
}

// serveDocs serves the interactive documentation and its assets. A missing asset gets the API's own error, as every
// unknown path does.
func (s *Server) serveDocs(c echo.Context) error {
	// The page has its own copy of the specification. Its server is relative, and so is right behind any proxy.
	const spec = "openapi.json"
	if c.Param("*") == spec {
		return s.serveSpec(c, "..")
	}

	var back template.HTML
	if s.opts.Site != nil {
		link := `<a href="` + template.HTMLEscapeString(Root(c.Request())) + `/">← Explorer</a>`
		const style = "margin: 0; padding: 1em 20px 0; font-family: sans-serif"
		back = template.HTML(`<p style="` + style + `">` + link + `</p>`) //nolint:gosec // it is escaped
	}
	page := v5emb.NewHandlerWithConfig(swgui.Config{
		Title:            "posnet node API",
		SwaggerJSON:      "./" + spec,
		BasePath:         Root(c.Request()) + docsPath,
		InternalBasePath: docsPath,
		AppendHead:       `<meta name="viewport" content="width=device-width, initial-scale=1">`,
		PrependHTML:      back,
	})
	c.Response().Header().Add(echo.HeaderVary, HeaderForwardedPrefix)
	c.Response().Header().Set(echo.HeaderCacheControl, "no-cache") // a browser may keep the large scripts, and revalidate them
	w := &unlessMissing{ResponseWriter: c.Response()}
	page.ServeHTTP(w, c.Request())
	if w.missing {
		return echo.ErrNotFound
	}
	return nil
}

// unlessMissing drops an answer with status 404.
type unlessMissing struct {
	http.ResponseWriter
	missing bool
}

// WriteHeader implements [http.ResponseWriter].
func (w *unlessMissing) WriteHeader(code int) {
	w.missing = code == http.StatusNotFound
	if !w.missing {
		w.ResponseWriter.WriteHeader(code)
	}
}

// Write implements [http.ResponseWriter].
func (w *unlessMissing) Write(b []byte) (int, error) {
	if w.missing {
		return len(b), nil
	}
	return w.ResponseWriter.Write(b)
}

// exampleKey signs the transfer in the examples of the specification. A signature is valid on one network only, so each node signs them for
// its own. The key is public: it must own nothing but test tokens.
var exampleKey = keys.FromSeed(chain.Sum([]byte("posnet example: sender")))

// ExampleAccount is the sender in the examples of the specification. `posnet devnet` gives it a small balance.
func ExampleAccount() chain.Address { return exampleKey.Public() }

// exampleNetwork is the genesis hash for which openapi.yaml has the examples.
var exampleNetwork = chain.Sum([]byte("posnet example"))

// example is the transfer of the examples, signed for a network: its encoding and its signature.
func example(genesis chain.Hash) (encoded, signature string) {
	tx := chain.Tx{
		Kind: chain.TxTransfer, From: exampleKey.Public(), Nonce: 1, To: keys.FromSeed(chain.Sum([]byte("posnet example: receiver"))).Public(),
		Amount: 1000, Fee: 1000, Memo: []byte("thank you"),
	}
	raw := chain.SignTx(genesis, &tx, exampleKey.Sign)
	return hex.EncodeToString(raw), hex.EncodeToString(raw[len(raw)-keys.SignatureSize:]) // the signature comes last
}

// withExamples is the specification with the examples signed for a network.
func withExamples(spec []byte, genesis chain.Hash) []byte {
	oldTx, oldSig := example(exampleNetwork)
	newTx, newSig := example(genesis)
	return bytes.ReplaceAll(bytes.ReplaceAll(spec, []byte(oldTx), []byte(newTx)), []byte(oldSig), []byte(newSig))
}
