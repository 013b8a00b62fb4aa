package httpapi

import (
	"bytes"
	_ "embed"
	"encoding/hex"
	"net/http"

	"github.com/labstack/echo/v4"
	"github.com/swaggest/swgui/v5emb"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

//go:embed openapi.yaml
var specYAML []byte

// GetOpenAPI serves the specification in JSON.
func (s *Server) GetOpenAPI(c echo.Context) error {
	spec := s.spec
	var genesis chain.Hash
	if genesis.UnmarshalText([]byte(s.backend.Node().GenesisHash)) == nil { // else there is none yet
		spec = withExamples(spec, genesis)
	}
	return c.Blob(http.StatusOK, echo.MIMEApplicationJSON, spec)
}

// docsPage serves the interactive documentation and its assets. A missing asset gets the API's own error, as every unknown path does.
func docsPage() echo.HandlerFunc {
	page := v5emb.New("posnet node API", BasePath+"/openapi.json", BasePath+"/docs/")
	return func(c echo.Context) error {
		w := &unlessMissing{ResponseWriter: c.Response()}
		page.ServeHTTP(w, c.Request())
		if w.missing {
			return echo.ErrNotFound
		}
		return nil
	}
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
