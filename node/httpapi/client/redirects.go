package client

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
)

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
