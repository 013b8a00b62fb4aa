package chainclient

import (
	"errors"
	"net"
	"net/url"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// TokenRefused reports whether a request has failed for lack of a valid token.
func TokenRefused(err error) bool { return client.Code(err) == api.CodeUnauthorized }

// Cause describes why a request has failed, without what differs between two failures of the same kind, such as the
// local port. A message in the status of a network must not change with each attempt.
func Cause(err error) string {
	if failure, ok := errors.AsType[net.Error](err); ok && failure.Timeout() {
		return "no answer in time"
	}
	if failure, ok := errors.AsType[*net.OpError](err); ok {
		return failure.Err.Error()
	}
	if failure, ok := errors.AsType[*url.Error](err); ok {
		return clip(failure.Err.Error(), 200)
	}
	return clip(err.Error(), 200)
}
