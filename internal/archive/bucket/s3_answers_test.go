package bucket

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// inProcess is a transport that opens no connection, whatever the host.
type inProcess http.HandlerFunc

func (serve inProcess) RoundTrip(r *http.Request) (*http.Response, error) {
	recorder := httptest.NewRecorder()
	serve(recorder, r)
	return recorder.Result(), nil
}

// openInProcess returns a reader's bucket whose requests all go to a handler. settings has words of the form NAME=VALUE.
func openInProcess(t *testing.T, location, settings string, handler http.HandlerFunc) *s3 {
	isolate(t)
	for setting := range strings.FieldsSeq("AWS_ACCESS_KEY_ID=key AWS_SECRET_ACCESS_KEY=" + testSecret + " " + settings) {
		name, value, _ := strings.Cut(setting, "=")
		t.Setenv(name, value)
	}
	b := mustOpen(t, location, Options{}).(*s3)
	b.guard.next = inProcess(handler)
	return b
}

// serveOneObject answers as a server whose bucket has the object web/a.
func serveOneObject(w http.ResponseWriter, r *http.Request) {
	switch query := r.URL.Query(); {
	case query.Has("location"):
		fmt.Fprint(w, "<LocationConstraint/>")
	case query.Has("list-type"):
		writePage(w, "", "web/a")
	case r.Method == http.MethodPut:
		w.Header().Set("Content-Type", "text/html; charset=UTF-8") // as Google does
		w.Header().Set("ETag", `"1"`)
	case strings.HasSuffix(r.URL.Path, "/web/a"):
		beginObject(w, "1")
		fmt.Fprint(w, "a")
	default:
		refuse(w, http.StatusNotFound, "NoSuchKey", "")
	}
}

func refuse(w http.ResponseWriter, status int, code, rest string) {
	w.WriteHeader(status)
	fmt.Fprintf(w, "<Error><Code>%s</Code>%s</Error>", code, rest)
}

// calls fail unless they get the answers of serveOneObject.
var calls = map[permission]func(context.Context, Bucket) error{
	mayPut: func(ctx context.Context, b Bucket) error { return b.Put(ctx, "a", []byte("a")) },
	mayGet: func(ctx context.Context, b Bucket) error {
		content, err := b.Get(ctx, "a", 1000)
		if err == nil && string(content) != "a" {
			return fmt.Errorf("the object has %q", content)
		}
		return err
	},
	mayList: func(ctx context.Context, b Bucket) error {
		names, err := b.List(ctx, "")
		if err == nil && len(names) != 1 {
			return fmt.Errorf("the listing has %q", names)
		}
		return err
	},
}

// proxyAnswer has the headers of a static file, unless it has no type.
type proxyAnswer struct {
	status     int
	kind, body string
}

func (a proxyAnswer) write(w http.ResponseWriter) {
	if a.kind != "" {
		beginObject(w, "")
		w.Header().Set("Content-Type", a.kind)
		w.Header().Set("ETag", `"page"`)
	}
	w.Header().Set("Location", "https://login.invalid/?token="+testToken)
	w.WriteHeader(a.status)
	fmt.Fprint(w, a.body)
}

var proxyAnswers = map[string]proxyAnswer{
	"a plain 404":        {http.StatusNotFound, "text/plain", "404 page not found"},
	"an empty 404":       {http.StatusNotFound, "", ""},
	"a 404 in XML":       {http.StatusNotFound, "application/xml", "<Error>no route</Error>"},
	"a 403":              {http.StatusForbidden, "text/html", "<html>Forbidden</html>"},
	"a redirect":         {http.StatusFound, "", ""},
	"a permanent one":    {http.StatusMovedPermanently, "text/html", "<html>Moved</html>"},
	"a page":             {http.StatusOK, "text/html", "<!DOCTYPE html><html>Back soon</html>"},
	"a page of no type":  {http.StatusOK, "", "<h1>Back soon</h1>"},
	"an empty success":   {http.StatusOK, "", ""},
	"a success of a PUT": {http.StatusNoContent, "text/plain", ""},
}

func TestAProxysAnswerAtTheStartIsAnErrorAboutTheEndpoint(t *testing.T) {
	for name, answer := range proxyAnswers {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { // a call that wrongly waits takes no time
				for _, region := range []string{"", "here"} { // without one, the proxy answers the question for it
					b := openInProcess(t, "s3://books/web", "AWS_ENDPOINT_URL=http://proxy.invalid AWS_REGION="+region,
						func(w http.ResponseWriter, _ *http.Request) { answer.write(w) })
					for _, call := range calls {
						err := call(t.Context(), b)
						wantError(t, err, "http://proxy.invalid: "+errNotS3.Error())
						wantError(t, err, "check that AWS_ENDPOINT_URL")
						if errors.Is(err, ErrNotFound) || strings.Contains(fmt.Sprint(err), testToken) {
							t.Errorf("got %v, want neither a missing object nor a secret", err)
						}
					}
				}
			})
		})
	}
}

func TestAReaderOutlastsAProxysAnswersOnceTheServerHasAnswered(t *testing.T) {
	for name, answer := range proxyAnswers {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var back time.Time
				b := openInProcess(t, "s3://books/web", "AWS_ENDPOINT_URL=http://proxy.invalid", func(w http.ResponseWriter, r *http.Request) {
					if time.Now().Before(back) {
						answer.write(w)
						return
					}
					serveOneObject(w, r)
				})
				if _, err := b.Get(t.Context(), "missing", 1); !errors.Is(err, ErrNotFound) {
					t.Fatalf("got %v, want that it is missing", err)
				}

				for _, call := range calls {
					back = time.Now().Add(time.Minute)
					must(t, call(t.Context(), b))
				}

				back = time.Now().Add(time.Hour)
				wantError(t, calls[mayGet](t.Context(), b), "a proxy in front of it")
			})
		})
	}
}

func TestAProxyMayForbidTheQuestionForTheRegion(t *testing.T) {
	b := openInProcess(t, "s3://books/web", "AWS_ENDPOINT_URL=http://proxy.invalid", func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("location") {
			http.Error(w, "forbidden", http.StatusForbidden)
			return
		}
		serveOneObject(w, r)
	})
	wantObject(t, b, "a", "a")
}

func TestAProxysLimitOnRequestsIsNamed(t *testing.T) {
	b := openInProcess(t, "s3://books/web", "AWS_ENDPOINT_URL=http://proxy.invalid AWS_REGION=here",
		func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusRequestEntityTooLarge) })
	wantError(t, calls[mayPut](t.Context(), b), "raise the limit on the size of a request")
}
