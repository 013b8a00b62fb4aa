package httpapi_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// misshapen is a body that would be expensive to decode, and its refusal.
type misshapen struct{ method, path, body, code, says string }

func misshapenBodies() []misshapen {
	const post, put = http.MethodPost, http.MethodPut
	const create, batch, malformed = "/transaction/create", "/transaction/batch", string(chain.RefusedMalformed)
	approvals := func(n int) string { return `{"tx":{},"approvals":[` + strings.Repeat("{},", n) + "{}]}" }
	var fields strings.Builder
	for i := range 6000 {
		fmt.Fprintf(&fields, `"%d":0,`, i)
	}

	return []misshapen{
		{post, create, approvals(20_000), malformed, "at most 16"},
		{post, create, `{"tx":{"memo":[` + strings.Repeat("0,", 30_000) + "0]}}", malformed, "no other list"},
		{post, create, `{"tx":{"memo":` + strings.Repeat("[", 60_000), api.CodeBadRequest, "more than 8 levels at line 1, column 21"},
		{post, create, `{"tx":{"memo":{` + fields.String() + `"":0}}}`, api.CodeBadRequest, "more than 64 fields"},
		{post, batch, "\n" + approvals(20_000), malformed, "line 2 of the batch: approvals: at most 16"},
		{post, batch, approvals(1_390_000), api.CodeBodyTooLarge, "line 1 of the batch is larger than 65536 bytes"},
		{post, "/node/attest", `{"nonce":[` + strings.Repeat("0,", 30_000) + "0]}", api.CodeBadRequest, "a list"},
		{put, "/transactions", `{"transactions":[` + strings.Repeat(`"",`, 1_000_000) + `""]}`, api.CodeBodyTooLarge, "at most 1000"},
		{put, "/transactions", `{"` + strings.Repeat("\x7f", 4_000_000) + `":0}`, api.CodeBadRequest, "4000000 bytes at line 1, column 2"},
		{put, "/transactions", `{"transactions":[` + strings.Repeat("1", 4_000_000) + "]}", api.CodeBadRequest, "4000000 digits"},
	}
}

func TestAMisshapenBodyIsRefusedWithItsFault(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{Limits: httpapi.Limits{Rate: -1}})
	for _, m := range misshapenBodies() {
		if got := w.ask(m.method, httpapi.BasePath+m.path, m.body, false).fails(m.code); !strings.Contains(got.Message, m.says) {
			t.Errorf("%s %.40s: got %q, want %q", m.path, m.body, got.Message, m.says)
		}
	}
}

func TestAQueryHasAtMostAHundredParameters(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	w.get("/status?a"+strings.Repeat("&a", 99)).is(http.StatusOK, nil)
	w.get("/status?a" + strings.Repeat("&a", 100)).fails(api.CodeBadParameter)
}

func TestNoRouteOrPageRepeatsALongInput(t *testing.T) {
	t.Parallel()
	w := newMeteredWorld(t)
	long := strings.Repeat("Z", 12_000)
	check := func(method, url, body string) {
		t.Helper()
		for _, accept := range []string{"application/json", "text/html"} {
			rec, request := httptest.NewRecorder(), httptest.NewRequest(method, url, strings.NewReader(body))
			request.Header.Set("Accept", accept)
			request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
			w.server.Handler().ServeHTTP(rec, request)
			if got := strings.Count(rec.Body.String(), "ZZZZ") * 4; got > 2048 {
				t.Errorf("%s %.80s %.40s: status %d repeats %d bytes", method, url, body, rec.Code, got)
			}
		}
	}

	valid := strings.NewReplacer(":address", w.Spare.String(), ":id", "1", ":ticket", "1", ":asset", "1", ":name", "A.1.1")
	parameters := "accounts asset cursor from to q memo month row holdings holders since tickets time-zone timeout " + long
	for _, r := range w.server.Routes() {
		check(r.Method, routeParameter.ReplaceAllString(r.Path, long), "")
		for name := range strings.FieldsSeq(parameters) {
			check(r.Method, valid.Replace(r.Path)+"?"+name+"="+long, "")
		}
	}
	for _, path := range []string{"/transaction/create", "/transaction/batch"} {
		check(http.MethodPost, httpapi.BasePath+path, `{"tx":{"kind":"`+long+`"}}`)
		check(http.MethodPost, httpapi.BasePath+path, `{"tx":{"kind":"transfer","from":"`+long+`"}}`)
	}
	check(http.MethodPost, "/faucet", "to="+long[:4000])
}

func TestAShortenedMessageKeepsItsEndsAndIsValidText(t *testing.T) {
	t.Parallel()
	got := httpapi.ShortenMessage("memo:" + strings.Repeat("é", 5000) + " is too long.")
	if len(got) > 1024 || !strings.HasPrefix(got, "memo:é") || !strings.HasSuffix(got, "é is too long.") || !strings.Contains(got, "é…é") {
		t.Errorf("got %d bytes: %q", len(got), got)
	}
}
