package desk_test

import (
	"bytes"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/server"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

const token = "token-of-the-clerk"

func (o *office) handler() http.Handler {
	tokens := server.NewTokens(tokenfile.Token{Secret: token, Name: "clerk"})
	return server.New(server.Config{Desk: o.Desk, Tokens: func() server.Tokens { return tokens }, Log: slog.New(slog.DiscardHandler)})
}

func TestTheClientOfTheCommandLineWorksBelowAPathPrefix(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	web := httptest.NewServer(http.StripPrefix("/acme", o.handler()))
	defer web.Close()
	c, err := deskapi.NewClient(web.URL+"/acme", token)
	o.must(err)

	r := o.wage("invoice")
	for _, other := range []*request.Request{r, o.signed(r, o.Alice), r} {
		_, err := c.Submit(o.ctx, other, nil)
		o.must(err)
	}
	list, err := c.List(o.ctx)
	if err != nil || list.GenesisHash != o.Genesis() || len(list.Requests) != 1 || list.Requests[0].Missing[0].More != 1 {
		t.Fatalf("got %+v, %v", list, err)
	}
	if file, err := c.Fetch(o.ctx, r.ID()); err != nil || !bytes.Equal(file.Marshal(), o.signed(r, o.Alice).Marshal()) {
		t.Errorf("got %v, or a file without the approval", err)
	}

	_, err = c.Submit(o.ctx, o.firstDeal("invoice"), nil)
	o.refused(err, deskapi.CodeNameWaits, c.Link(r.ID()))
	_, err = c.Item(o.ctx, chain.Hash{1})
	o.refused(err, desk.CodeNotFound)

	_, err = c.Reject(o.ctx, r.ID(), "late & damaged")
	o.must(err)
	o.reads(deskapi.PagePath(r.ID()), "Reason late & damaged")
	if item, err := c.Item(o.ctx, r.ID()); err != nil || item.Status != deskapi.Rejected {
		t.Errorf("got %+v, %v", item, err)
	}
}

func TestTheRoutesRefuseBadInputInJSON(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	endless := io.MultiReader(strings.NewReader(strings.Repeat(" ", 2*request.MaxBytes))) // its length is not announced
	for _, c := range []struct {
		method, path string
		body         io.Reader
		status       int
		code         string
	}{
		{"POST", "/api/requests", strings.NewReader("{}"), 422, desk.CodeInvalid},
		{"POST", "/api/requests", endless, 413, desk.CodeTooLarge},
		{"DELETE", "/api/requests", nil, 404, desk.CodeNotFound},
		{"GET", "/api/requests/17", nil, 404, desk.CodeNotFound},
		{"GET", "/requests/..%2Ftokens/file", nil, 404, desk.CodeNotFound},
		{"GET", "/api/requests/" + chain.Hash{1}.String() + "/reject", nil, 404, desk.CodeNotFound},
	} {
		r, answer := httptest.NewRequest(c.method, c.path, c.body), httptest.NewRecorder()
		r.Header.Set("Authorization", "Bearer "+token)
		o.handler().ServeHTTP(answer, r)
		if answer.Code != c.status || !strings.Contains(answer.Body.String(), `"code":"`+c.code+`"`) {
			t.Errorf("%s %s: got %d %s, want %d %s", c.method, c.path, answer.Code, answer.Body, c.status, c.code)
		}
	}
}
