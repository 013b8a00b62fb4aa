package bucket

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"time"
)

const (
	connectTimeout = 5 * time.Second
	// idleConnections is more than the requests that a reader makes at once, so that none needs a new handshake.
	idleConnections = 160
	// maxAnswerBytes limits an answer that is no object, such as a page of a listing.
	maxAnswerBytes = 8 << 20
)

var errSilent = errors.New("the server has stopped answering")

func newTransport(config *tls.Config) *http.Transport {
	return &http.Transport{
		Proxy:               http.ProxyFromEnvironment,
		DialContext:         (&net.Dialer{Timeout: connectTimeout}).DialContext,
		TLSClientConfig:     config,
		TLSHandshakeTimeout: connectTimeout,
		MaxIdleConnsPerHost: idleConnections,
		IdleConnTimeout:     time.Minute,
		DisableCompression:  true,
	}
}

// exchange is what an attempt and the guard tell each other. It passes through minio-go in the request's context.
type exchange struct {
	limit   int    // the size of the largest object that the call accepts
	server  string // the scheme and host of the last request, which on Amazon S3 differ from the endpoint's
	details string // Google's reason for the last refusal, which minio-go drops
}

// exchangeKey is the key of a context's *exchange.
type exchangeKey struct{}

// guard ends a request that makes no progress, however large it is. It also limits and checks each answer, which minio-go
// does not.
type guard struct {
	next    http.RoundTripper
	silence time.Duration
}

func (g *guard) RoundTrip(req *http.Request) (*http.Response, error) {
	record, ok := req.Context().Value(exchangeKey{}).(*exchange)
	if !ok {
		record = &exchange{}
	}
	record.server = req.URL.Scheme + "://" + req.URL.Host
	record.details = ""

	ctx, cancel := context.WithCancelCause(req.Context())
	timer := time.AfterFunc(g.silence, func() { cancel(errSilent) })
	extend := func() { timer.Reset(g.silence) }
	finish := func() {
		timer.Stop()
		cancel(nil)
	}

	req = req.WithContext(ctx)
	if req.Body != nil {
		req.Body = &watchedBody{body: req.Body, left: req.ContentLength, onRead: extend, onClose: func() {}}
	}
	resp, err := g.next.RoundTrip(req)
	if err != nil {
		finish()
		return nil, err
	}

	resp.Body = &watchedBody{body: resp.Body, left: int64(max(record.limit, maxAnswerBytes)), onRead: extend, onClose: finish}
	if err := checkAnswer(req, resp, record); err != nil {
		_ = resp.Body.Close()
		return nil, err
	}
	return resp, nil
}

// watchedBody reports its progress, and fails once it has delivered more than its limit.
type watchedBody struct {
	body            io.ReadCloser
	left            int64
	onRead, onClose func()
}

func (w *watchedBody) Read(p []byte) (int, error) {
	if w.left < 0 {
		return 0, errNotS3
	}
	n, err := w.body.Read(p)
	w.left -= int64(n)
	w.onRead()
	return n, err
}

func (w *watchedBody) Close() error {
	defer w.onClose()
	return w.body.Close()
}
