package client

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/posnet/posnet/node/httpapi/connection"
)

// keepingMethod returns a copy of h that refuses a redirect which changes the HTTP method. After a 301, 302 or 303,
// net/http repeats a PUT or POST as a GET without the body. A submission would so become a read, which could wait for a
// transaction that was never sent. The copy also drops the credentials at a redirect from https to http.
func keepingMethod(h *http.Client) *http.Client {
	guarded := *h
	guarded.CheckRedirect = func(next *http.Request, via []*http.Request) error {
		if connection.LeavesTLS(next, via) {
			next.Header.Del("Authorization")
			next.URL.User = nil
		}
		switch {
		case next.Method != via[0].Method:
			return errors.New("the redirect changes the method")
		case h.CheckRedirect != nil:
			return h.CheckRedirect(next, via)
		case len(via) >= connection.MaxRedirects:
			return errors.New("too many redirects")
		}
		return nil
	}
	return &guarded
}

// unusableRedirect is the error of a request that cannot follow a redirect, or would lose its body. req may be nil.
func unusableRedirect(address string, req *http.Request, location string) error {
	target, err := url.Parse(location)
	if err != nil {
		return &unexpectedResponse{address: address, code: http.StatusMovedPermanently, text: "with an invalid redirect"}
	}
	if req != nil {
		target = req.URL.ResolveReference(target)
	}

	text := fmt.Sprintf("with a redirect to %s, which loses the request: use that address", nodeAddress(target))
	return &unexpectedResponse{address: address, code: http.StatusMovedPermanently, text: text}
}

// lostCredentials explains a 401 after a redirect that has dropped the credentials. It is empty for other responses.
func lostCredentials(res *http.Response) string {
	req := res.Request
	wasRedirected := req != nil && req.Response != nil
	if res.StatusCode != http.StatusUnauthorized || !wasRedirected || req.Header.Get("Authorization") != "" {
		return ""
	}
	return fmt.Sprintf(" after a redirect to %s, which gets no credentials: use that address", nodeAddress(req.URL))
}

// nodeAddress returns a URL without its credentials, its query and the path of the API.
func nodeAddress(u *url.URL) string {
	prefix, _, _ := strings.Cut(u.EscapedPath(), "/api/v1")
	return u.Scheme + "://" + u.Host + prefix
}
