package follower

import (
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"time"

	"github.com/posnet/posnet/internal/service/delivery"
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

// isRejection reports whether the receiver has answered a failed request. Only then can its entry be the cause.
func isRejection(err error) bool {
	_, ok := errors.AsType[*rejection](err)
	return ok
}

// problemCode classifies a failure for the status. It is empty for nil.
func problemCode(err error) string {
	r, rejected := errors.AsType[*rejection](err)
	_, ofReceiver := errors.AsType[requestError](err) // a node has a certificate too
	_, untrusted := errors.AsType[x509.UnknownAuthorityError](err)

	switch {
	case err == nil:
		return ""
	case rejected && (r.status == http.StatusUnauthorized || r.status == http.StatusForbidden):
		return delivery.ProblemUnauthorized
	case ofReceiver && untrusted:
		return delivery.ProblemUnknownAuthority
	}
	return delivery.ProblemOther
}

// adviceFor returns the end of the warning about a failed request. The id of a notice is empty.
func adviceFor(err error, id string) string {
	switch problemCode(err) {
	case delivery.ProblemUnknownAuthority:
		return "; --post-ca-file names the authority of the receiver's certificate"
	case delivery.ProblemUnauthorized:
		return "; check that the receiver has the secret of --secret-file, and admits this sender"
	}
	if isRejection(err) && id != "" {
		return "; if the receiver can never accept this entry, pass it with --skip " + id
	}
	return ""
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
