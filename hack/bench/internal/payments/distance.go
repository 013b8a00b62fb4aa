package payments

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync"
	"time"
)

// roundTrip is the distance between a payer and a distant node.
const roundTrip = 50 * time.Millisecond

// startDistantProxy delays each request by a round trip, and the first of a connection by another for TCP's handshake.
func startDistantProxy(nodeURL string) (*httptest.Server, error) {
	node, err := url.Parse(nodeURL)
	if err != nil {
		return nil, err
	}

	type handshakeKey struct{}
	travel := func() { time.Sleep(roundTrip) }
	forward := httputil.NewSingleHostReverseProxy(node)

	proxy := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Context().Value(handshakeKey{}).(*sync.Once).Do(travel)
		travel()
		forward.ServeHTTP(w, r)
	}))
	proxy.Config.ConnContext = func(ctx context.Context, _ net.Conn) context.Context {
		return context.WithValue(ctx, handshakeKey{}, new(sync.Once))
	}
	proxy.Start()
	return proxy, nil
}
