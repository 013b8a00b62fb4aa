package withnode_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/httpapi"
)

// inProcess passes requests to a handler, without a connection.
type inProcess struct{ http.Handler }

func (p inProcess) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Body == nil { // a server never has none
		r = r.Clone(r.Context())
		r.Body = http.NoBody
	}

	recorder := httptest.NewRecorder()
	p.ServeHTTP(recorder, r)
	return recorder.Result(), nil
}

func TestAllRequestsPassThroughTheProgramsHTTPClient(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	node := must(httpapi.New(eager{o.solo}, httpapi.Options{})).Handler()
	opts := client.Options{Nodes: []string{"http://127.0.0.1:0"}, HTTP: &http.Client{Transport: inProcess{node}}}
	o.net = must(client.ConnectWith(t.Context(), opts))

	must(o.pay("wage", nil))
	o.expectPaid(wage.Amount)
}
