package bucket

import (
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

const (
	testSecret = "the-secret-key"
	testToken  = "the-session-token"
)

// isolate hides the user's AWS settings, and forbids the instance metadata.
func isolate(t *testing.T) {
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	t.Setenv("AWS_CONFIG_FILE", t.TempDir()+"/missing")
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", t.TempDir()+"/missing")
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
}

// use makes a server the endpoint until the test ends, without credentials.
func use(t *testing.T, server *httptest.Server) {
	t.Cleanup(server.Close)
	isolate(t)
	t.Setenv("AWS_ENDPOINT_URL", server.URL)
	t.Setenv("AWS_REGION", "here")
}

// mock returns a reader's bucket on a server that has one handler.
func mock(t *testing.T, handler http.HandlerFunc) *s3 {
	use(t, httptest.NewServer(handler))
	t.Setenv("AWS_ACCESS_KEY_ID", "key\n")
	t.Setenv("AWS_SECRET_ACCESS_KEY", testSecret+"\n")
	t.Setenv("AWS_SESSION_TOKEN", testToken)
	return mustOpen(t, "s3://books/web", Options{}).(*s3)
}

func writeFile(t *testing.T, content string) string {
	path := filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

func beginObject(w http.ResponseWriter, size string) {
	w.Header().Set("Last-Modified", "Mon, 02 Jan 2006 15:04:05 GMT")
	if size != "" {
		w.Header().Set("Content-Length", size)
	}
}

func writePage(w http.ResponseWriter, next string, keys ...string) {
	w.Header().Set("Content-Type", "application/xml")
	fmt.Fprintf(w, "<ListBucketResult><IsTruncated>%t</IsTruncated><NextContinuationToken>%s</NextContinuationToken>", next != "", next)
	for _, key := range keys {
		fmt.Fprintf(w, "<Contents><Key>%s</Key></Contents>", key)
	}
	fmt.Fprint(w, "</ListBucketResult>")
}

func writeForever(w io.Writer) {
	filler := strings.Repeat("x", 64<<10)
	for {
		if _, err := io.WriteString(w, filler); err != nil {
			return
		}
	}
}

func TestAPutIsOnePlainRequest(t *testing.T) {
	content := strings.Repeat("x", 17<<20) // more than a part of minio-go
	var requests atomic.Int32
	b := mock(t, func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		body, _ := io.ReadAll(r.Body)
		if r.Method != http.MethodPut || r.RequestURI != "/books/web/a/b" || string(body) != content {
			t.Errorf("got %s %s with %d bytes", r.Method, r.RequestURI, len(body))
		}
		headers := strings.ToLower(fmt.Sprint(r.Header))
		for _, word := range []string{"checksum", "trailer", "chunked", "streaming"} {
			if strings.Contains(headers, word) {
				t.Errorf("the headers have %q: %s", word, headers)
			}
		}
		if r.Header.Get("Content-Md5") == "" {
			t.Error("the request has no Content-MD5")
		}
		w.Header().Set("ETag", `"1"`)
	})

	must(t, b.Put(t.Context(), "a/b", []byte(content)))
	if got := requests.Load(); got != 1 {
		t.Errorf("got %d requests, want one", got)
	}
}

func TestAnEndlessObjectIsTooLargeWhateverItsClaimedSize(t *testing.T) {
	for _, size := range []string{"", "1000000000000"} {
		b := mock(t, func(w http.ResponseWriter, _ *http.Request) {
			beginObject(w, size)
			writeForever(w)
		})
		if _, err := b.Get(t.Context(), "a", 100); !errors.Is(err, ErrTooLarge) {
			t.Errorf("size %q: got %v, want that it is too large", size, err)
		}
	}
}

func TestAnObjectThatWasCutOnTheWayIsReadAgain(t *testing.T) {
	var requests atomic.Int32
	b := mock(t, func(w http.ResponseWriter, _ *http.Request) {
		beginObject(w, "5")
		fmt.Fprint(w, "who")
		if requests.Add(1) > 1 {
			fmt.Fprint(w, "le")
		}
	})
	b.answered.Store(true)
	wantObject(t, b, "a", "whole")
}

func TestASilentServerIsReported(t *testing.T) {
	for name, begin := range map[string]func(http.ResponseWriter){
		"before its answer": func(http.ResponseWriter) {},
		"within an object": func(w http.ResponseWriter) {
			beginObject(w, "5")
			fmt.Fprint(w, "who")
			w.(http.Flusher).Flush()
		},
	} {
		t.Run(name, func(t *testing.T) {
			b := mock(t, func(w http.ResponseWriter, r *http.Request) {
				begin(w)
				<-r.Context().Done()
			})
			b.guard.silence = 300 * time.Millisecond
			_, err := b.Get(t.Context(), "a", 100)
			wantError(t, err, errSilent.Error())
		})
	}
}

func TestAListingJoinsItsPages(t *testing.T) {
	b := mock(t, func(w http.ResponseWriter, r *http.Request) {
		switch r.FormValue("continuation-token") {
		case "":
			writePage(w, "empty", "web/a/", "web/a/1", "web/a/b/1")
		case "empty":
			writePage(w, "last")
		case "last":
			writePage(w, "", "web/a/b/2", "web/a/c")
		}
	})
	wantNames(t, b, "a/", "1", "b/", "c")
}

func TestAnInterruptedListingIsNotComplete(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	b := mock(t, func(w http.ResponseWriter, _ *http.Request) { writePage(w, "more", "web/a") })
	if names, err := b.List(ctx, ""); !errors.Is(err, context.Canceled) {
		t.Errorf("got %q (%v), want the error of the context", names, err)
	}
}

func TestAFalseListingIsAnError(t *testing.T) {
	for name, handler := range map[string]http.HandlerFunc{
		"a web page":      func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<html></html>") },
		"another prefix":  func(w http.ResponseWriter, _ *http.Request) { writePage(w, "", "other/a") },
		"an endless page": func(w http.ResponseWriter, _ *http.Request) { writeForever(w) },
	} {
		t.Run(name, func(t *testing.T) {
			_, err := mock(t, handler).List(t.Context(), "")
			wantError(t, err, errNotS3.Error())
		})
	}
}

func TestAnEndlessListingEnds(t *testing.T) {
	key := "web/" + strings.Repeat("x", 4<<20)
	_, err := mock(t, func(w http.ResponseWriter, _ *http.Request) { writePage(w, "more", key) }).List(t.Context(), "")
	wantError(t, err, "longer than that of any archive")
}

func TestAWebServerThatAcceptsEverythingHasStoredNothing(t *testing.T) {
	b := mock(t, func(http.ResponseWriter, *http.Request) {})
	wantError(t, b.Put(t.Context(), "a", []byte("a")), errNotS3.Error())
}

func TestARefusalSaysWhatToDoAndRepeatsNoSecret(t *testing.T) {
	const echo = testSecret + " " + testToken
	document := func(code string) string {
		return "<Error><Code>" + code + "</Code><Message>" + echo + "</Message><Region>there</Region></Error>"
	}
	for _, c := range []struct {
		status     int
		body, want string
	}{
		{http.StatusForbidden, document("AccessDenied"), "from AWS_ACCESS_KEY_ID need the permission s3:GetObject for s3://books/web"},
		{http.StatusNotFound, document("NoSuchBucket"), "create the bucket books"},
		{http.StatusMovedPermanently, document("PermanentRedirect"), `set AWS_REGION to "there"`},
		{http.StatusForbidden, document("RequestTimeTooSkewed"), "correct the clock"},
		{http.StatusBadRequest, echo, "whether it needs https://"},
	} {
		b := mock(t, func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(c.status)
			fmt.Fprint(w, c.body)
		})
		_, err := b.Get(t.Context(), "a", 1)
		wantError(t, err, c.want)
		if text := fmt.Sprint(err); strings.Contains(text, testSecret) || strings.Contains(text, testToken) {
			t.Errorf("the error has a secret: %v", err)
		}
	}
}

func TestAServerWithItsOwnAuthorityNeedsTheBundle(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { writePage(w, "", "a") }))
	use(t, server)
	_, err := mustOpen(t, "s3://books", Options{}).List(t.Context(), "")
	wantError(t, err, "AWS_CA_BUNDLE")

	t.Setenv("AWS_CA_BUNDLE", writeFile(t, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))))
	wantNames(t, mustOpen(t, "s3://books", Options{}), "", "a")
}
