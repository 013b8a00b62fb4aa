package client_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/httpapi/client"
)

func TestASubmissionFollowsNoRedirectThatMakesItARead(t *testing.T) {
	t.Parallel()
	target := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("the target has got %s %s", r.Method, r.URL)
	}))
	defer target.Close()

	for _, status := range []int{http.StatusMovedPermanently, http.StatusFound, http.StatusSeeOther} {
		front := httptest.NewServer(http.RedirectHandler(target.URL, status))
		node, err := client.New(front.URL, front.Client())
		if err != nil {
			t.Fatal(err)
		}

		_, err = node.Submit(t.Context(), []byte("a transaction"))
		if err == nil || !strings.Contains(err.Error(), "a redirect to "+target.URL) {
			t.Errorf("after a %d: got %v, want an error that names the target", status, err)
		}
		front.Close()
	}
}
