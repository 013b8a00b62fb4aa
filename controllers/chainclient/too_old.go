package chainclient

import (
	"context"
	"net/http"

	"github.com/posnet/posnet/node/httpapi/api"
)

// TooOld reports whether a node lacks what clients need: its successful answer about the chain has no
// [api.HeaderLosses]. Any other answer is an error. The other methods of the client read such a node like any other.
func (c *Client) TooOld(ctx context.Context, host, token string) (bool, error) {
	recorder := &headerRecorder{next: c.http.Transport}
	recording := *c.http
	recording.Transport = recorder

	if _, err := (&Client{http: &recording}).Status(ctx, host, token); err != nil {
		return false, err
	}
	return recorder.last.Get(api.HeaderLosses) == "", nil
}

// headerRecorder keeps the header of the last response. It serves one request at a time.
type headerRecorder struct {
	next http.RoundTripper
	last http.Header
}

// RoundTrip implements http.RoundTripper.
func (r *headerRecorder) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := r.next.RoundTrip(request)
	if err == nil {
		r.last = response.Header.Clone()
	}
	return response, err
}
