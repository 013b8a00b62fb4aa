package withnode_test

import (
	"context"
	"errors"
	"net/http/httptest"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/httpapi"
)

func TestNodeReportsADeadNodeAtOnceUnlessItIsToldToRetry(t *testing.T) {
	t.Parallel()
	server, err := httpapi.New(httpapitest.New(t), httpapi.Options{})
	if err != nil {
		t.Fatal(err)
	}
	web := httptest.NewServer(server.Handler())
	net, err := client.Connect(t.Context(), web.URL)
	web.Close()
	if err != nil {
		t.Fatal(err)
	}

	if _, err := net.Node().Status(t.Context()); err == nil {
		t.Error("a dead node has answered")
	}

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	net.Node().Retrying = func(error) { cancel() }
	if _, err := net.Node().Status(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("with Retrying, Node did not retry: %v", err)
	}
	ctx, cancel = context.WithCancel(t.Context())
	defer cancel()
	if _, err := net.Position(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("the calls of Network do not report to Retrying: %v", err)
	}
}
