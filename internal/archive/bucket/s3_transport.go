package bucket

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"time"
)

const (
	connectTimeout = 5 * time.Second
	// idleConnections is more than the requests that a reader makes at once, so that none needs a new handshake.
	idleConnections = 80
	// maxAnswerBytes limits an answer that is no object, such as a page of a listing.
	maxAnswerBytes = 8 << 20
)

var (
	errSilent = errors.New("the server has stopped answering")
	errNotS3  = errors.New("the answer is not that of an S3 server")
)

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

// objectLimit is the key of a context's value: the size of the largest object that the call accepts.
type objectLimit struct{}

// guard ends a request that makes no progress, however large it is, and limits each answer, which minio-go does not.
type guard struct {
	next    http.RoundTripper
	silence time.Duration
}

func (g *guard) RoundTrip(req *http.Request) (*http.Response, error) {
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

	limit, _ := ctx.Value(objectLimit{}).(int)
	resp.Body = &watchedBody{body: resp.Body, left: int64(max(limit, maxAnswerBytes)), onRead: extend, onClose: finish}

	// minio-go would take a web page, such as that of a server's console, for an empty listing.
	isPage := resp.StatusCode == http.StatusOK && strings.HasPrefix(resp.Header.Get("Content-Type"), "text/html")
	if isPage && req.URL.RawQuery != "" {
		_ = resp.Body.Close()
		return nil, errNotS3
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
