package connection

import (
	"errors"
	"net/http"
	"slices"
)

// MaxRedirects is the default limit of net/http.
const MaxRedirects = 10

// LeavesTLS reports whether redirects have led from https to http. net/http would pass credentials on, because it compares
// only the names of the hosts. The arguments are those of [http.Client].CheckRedirect.
func LeavesTLS(next *http.Request, via []*http.Request) bool {
	isSecure := func(r *http.Request) bool { return r.URL.Scheme == "https" }
	return !isSecure(next) && slices.ContainsFunc(via, isSecure)
}

// KeepTLS is the CheckRedirect of a client whose requests are pointless without their credentials.
func KeepTLS(next *http.Request, via []*http.Request) error {
	switch {
	case LeavesTLS(next, via):
		return errors.New("a redirect leads from https to http")
	case len(via) >= MaxRedirects:
		return errors.New("too many redirects")
	}
	return nil
}
