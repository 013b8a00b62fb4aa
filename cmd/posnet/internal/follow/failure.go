package follow

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"time"
)

// rejection is a response whose status is not 2xx.
type rejection struct {
	status     int
	retryAfter time.Duration // 0 or less if the receiver names no delay
}

func (r *rejection) Error() string {
	text := fmt.Sprintf("the response is %d %s", r.status, http.StatusText(r.status))
	if r.status/100 == 3 {
		return text + ", and redirects are not followed: give the final URL to --post"
	}
	return text
}

// retryAfter returns the delay that a response asks for, in seconds or as a date. A date is by the receiver's clock.
func retryAfter(header http.Header) time.Duration {
	value := header.Get("Retry-After")
	date, err := http.ParseTime(value)
	if err != nil {
		seconds, _ := strconv.ParseUint(value, 10, 32) // 0 if it is no number, and the maximum if it is too large
		return time.Duration(seconds) * time.Second
	}

	now, err := http.ParseTime(header.Get("Date"))
	if err != nil {
		now = time.Now()
	}
	return date.Sub(now).Round(time.Second)
}

// adviceFor returns the end of the warning about a failed request. Only a request that has reached the receiver can have
// failed because of its entry.
func adviceFor(err error, id string) string {
	if _, ok := errors.AsType[x509.UnknownAuthorityError](err); ok {
		return "; --post-ca-file names the authority of the receiver's certificate"
	}
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return ""
	}
	if e, ok := errors.AsType[*net.OpError](err); ok && (e.Op == "dial" || e.Op == "proxyconnect") {
		return ""
	}
	return "; if the receiver can never accept this entry, pass it with --skip " + id
}

// quotation matches what package http quotes from a malformed response, which may repeat the URL.
var quotation = regexp.MustCompile(`"(\\.|[^"\\])*"`)

// requestError is an error of package http, without the receiver's URL.
type requestError struct{ cause error }

func (e requestError) Error() string { return quotation.ReplaceAllString(e.cause.Error(), `"…"`) }

func (e requestError) Unwrap() error { return e.cause }

// withoutURL removes the URL that package http adds to its errors.
func withoutURL(err error) error {
	if e, ok := errors.AsType[*url.Error](err); ok {
		err = e.Err
	}
	return requestError{err}
}
