package httpapi_test

import (
	"context"
	"fmt"
	"net/http"
	"testing"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// echoFeed answers with what it was asked. It has pinned only the state of height 7.
type echoFeed struct{}

func (echoFeed) Blocks(from uint64) ([]byte, error) { return fmt.Append(nil, "blocks ", from), nil }

func (echoFeed) State(_ context.Context, height uint64) ([]byte, error) {
	if height != 0 && height != 7 {
		return nil, httpapi.ErrNotFound
	}
	return fmt.Append(nil, "state ", height), nil
}

func (echoFeed) Chunk(height, index uint64) ([]byte, error) {
	return fmt.Append(nil, "chunk ", height, index), nil
}

func withEchoFeed() httpapi.Options {
	return httpapi.Options{Feed: func() httpapi.Feed { return echoFeed{} }}
}

func TestTheRawRoutesPassTheirParametersToTheFeed(t *testing.T) {
	t.Parallel()
	w := newWorld(t, withEchoFeed())
	for path, want := range map[string]string{
		"/raw/blocks?from=3":                   "blocks 3",
		"/raw/blocks?from=9223372036854775807": "blocks 9223372036854775807",
		"/raw/state":                           "state 0",
		"/raw/state?height=7":                  "state 7",
		"/raw/state?height=7&chunk=0":          "chunk 7 0",
	} {
		if a := w.ask(http.MethodGet, httpapi.BasePath+path, "", false); a.code != http.StatusOK || string(a.body) != want {
			t.Errorf("%s: got %d %q, want %q", path, a.code, a.body, want)
		}
	}

	w.get("/raw/state?height=8").fails(api.CodeBlockNotFound)
	for _, query := range []string{"blocks", "blocks?from=0", "blocks?from=x", "state?height=0", "state?chunk=0", "state?height=7&chunk=-1"} {
		w.ask(http.MethodGet, httpapi.BasePath+"/raw/"+query, "", false).fails(api.CodeBadParameter)
	}
}

func TestAReadOnlyTokenReadsTheRawRoutesOfAnUnreadyNode(t *testing.T) {
	t.Parallel()
	opts := withEchoFeed()
	opts.Ready = func(context.Context) bool { return false }
	w, _ := newPrivateWorld(t, opts)
	w.State, w.CutOff = api.StateStopped, true

	for _, path := range []string{"/raw/blocks?from=1", "/raw/state"} {
		if got := w.plain(http.MethodGet, httpapi.BasePath+path, "Authorization", bearer(auditorToken)).Code; got != http.StatusOK {
			t.Errorf("%s with a read-only token: %d", path, got)
		}
		if got := w.plain(http.MethodGet, httpapi.BasePath+path).Code; got != http.StatusUnauthorized {
			t.Errorf("%s without a token: %d", path, got)
		}
	}
}
