//go:build unix

package conformance

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

const apiPath = "/api/v1"

// request is what a client has sent to a gateway.
type request struct {
	ctx     context.Context // ends when the client disconnects
	method  string
	path    string // below apiPath
	query   url.Values
	header  http.Header
	body    []byte
	tx      *chain.SignedTx   // nil unless the request submits one alone
	batch   []*chain.SignedTx // nil unless it is PUT /transactions
	journal *journal
}

// transactions are those that a request submits, in either form.
func (r *request) transactions() []*chain.SignedTx {
	if r.tx != nil {
		return []*chain.SignedTx{r.tx}
	}
	return r.batch
}

// answer is a response on its way to a client. A nil answer closes the connection.
type answer struct {
	status int
	header http.Header
	body   []byte
}

// verdict is the status of an outcome, or the code of an error.
func (a *answer) verdict() string {
	if a == nil {
		return ""
	}
	var body struct {
		Status string
		Error  struct{ Code string }
	}
	_ = json.Unmarshal(a.body, &body) // other bodies have no verdict
	return cmp.Or(body.Status, body.Error.Code)
}

// verdicts has a verdict for each of the transactions of a request.
func (a *answer) verdicts(count int) []string {
	var batch struct{ Outcomes []struct{ Status string } }
	if a == nil || a.decode(&batch) != nil || len(batch.Outcomes) != count {
		return slices.Repeat([]string{a.verdict()}, count)
	}

	var verdicts []string
	for _, outcome := range batch.Outcomes {
		verdicts = append(verdicts, outcome.Status)
	}
	return verdicts
}

// behaviour is how a gateway answers. The method serve of a node is the honest one.
type behaviour func(*request) *answer

// serve forwards a request to the node.
func (n *node) serve(r *request) *answer {
	uri := apiPath + r.path + "?" + r.query.Encode()
	a, err := n.exchange(r.ctx, r.method, uri, r.header, r.body)
	if err != nil {
		a = nil
	}
	if !n.foreign {
		r.journal.delivered(r, a)
	}
	return a
}

// gateway is one of the URLs that a client is given.
type gateway struct {
	url     string
	journal *journal

	mu      sync.Mutex
	current behaviour
}

// gateway opens a URL that lasts until the end of the test.
func (s *scene) gateway(b behaviour) *gateway {
	l, err := listen()
	s.must(err)
	g := &gateway{url: "http://" + l.Addr().String(), journal: s.journal, current: b}

	server := &http.Server{Handler: g}
	go server.Serve(l)
	s.t.Cleanup(func() { server.Close() })
	return g
}

// down is a URL that refuses connections.
func (s *scene) down() *gateway {
	port, release, err := closedPort()
	s.must(err)
	s.t.Cleanup(release)
	return &gateway{url: "http://" + process.Loopback(port)}
}

// become changes the answers to all later requests.
func (g *gateway) become(b behaviour) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.current = b
}

func (g *gateway) behaviour() behaviour {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.current
}

func (g *gateway) ServeHTTP(w http.ResponseWriter, incoming *http.Request) {
	body, err := io.ReadAll(incoming.Body)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	r := &request{
		ctx:     incoming.Context(),
		method:  incoming.Method,
		path:    strings.TrimPrefix(incoming.URL.Path, apiPath),
		query:   incoming.URL.Query(),
		header:  incoming.Header.Clone(),
		body:    body,
		tx:      submitted(body),
		batch:   submittedBatch(body),
		journal: g.journal,
	}
	r.header.Del("Accept-Encoding") // behaviours read the bodies
	g.journal.received(r)

	a := g.behaviour()(r)
	g.journal.answered(g, incoming, r, a)
	if a == nil {
		panic(http.ErrAbortHandler)
	}

	maps.Copy(w.Header(), a.header)
	w.Header().Del("Content-Length")
	w.WriteHeader(a.status)
	w.Write(a.body)
}

// submittedBatch decodes the transactions of PUT /transactions. It returns nil unless it can read them all.
func submittedBatch(body []byte) (batch []*chain.SignedTx) {
	var form struct{ Transactions []api.Bytes }
	if json.Unmarshal(body, &form) != nil {
		return nil
	}

	for _, raw := range form.Transactions {
		tx, err := chain.DecodeTx(raw)
		if err != nil {
			return nil
		}
		batch = append(batch, tx)
	}
	return batch
}

// submitted decodes a transaction in either form that the API takes, or returns nil.
func submitted(body []byte) *chain.SignedTx {
	var form struct {
		Transaction api.Bytes
		Tx          *struct {
			Kind                           chain.TxKind
			From, To                       chain.Address
			Nonce, Amount, Fee, ValidUntil json.Number
			Memo                           string
			MemoHex, Payload, Name         api.Bytes
		}
		Signature chain.Signature
		Approvals []chain.Approval
	}
	if json.Unmarshal(body, &form) != nil {
		return nil
	}
	if form.Tx == nil {
		tx, _ := chain.DecodeTx(form.Transaction)
		return tx
	}

	number := func(n json.Number) uint64 {
		value, _ := strconv.ParseUint(n.String(), 10, 64) // an absent field is 0
		return value
	}
	f := form.Tx
	return &chain.SignedTx{Signature: form.Signature, Approvals: form.Approvals, Tx: chain.Tx{
		Kind: f.Kind, From: f.From, Nonce: number(f.Nonce), To: f.To, Amount: number(f.Amount), Fee: number(f.Fee),
		ValidUntil: number(f.ValidUntil), Memo: append([]byte(f.Memo), f.MemoHex...), Payload: f.Payload, Name: f.Name,
	}}
}
