package bucket

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"

	"github.com/minio/minio-go/v7"

	"github.com/posnet/posnet/node/httpapi/connection"
)

// isTransient reports whether the same request may succeed soon. Some errors mean a wrong setting at first, and an outage
// once the server has answered.
func isTransient(err error, answered bool) bool {
	if refusal, ok := errors.AsType[minio.ErrorResponse](err); ok {
		return isBusy(refusal.StatusCode) || refusal.Code == "RequestTimeout"
	}

	foreign, _ := errors.AsType[foreignAnswer](err)
	switch {
	case isNotS3(err): // a proxy answers while the server restarts
		return answered || isBusy(foreign.status)
	case connection.IsCertificateError(err): // the authority's file may be renewed later than the server
		return answered
	case errors.Is(err, http.ErrSchemeMismatch):
		return false
	}
	_, network := errors.AsType[net.Error](err)
	return network || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, errSilent) || errors.Is(err, errNoCredentials)
}

func isBusy(status int) bool {
	hasFailed := status >= http.StatusInternalServerError && status != http.StatusNotImplemented
	return hasFailed || status == http.StatusTooManyRequests || status == http.StatusRequestTimeout
}

func isNotS3(err error) bool {
	_, malformed := errors.AsType[*xml.SyntaxError](err)
	return malformed || errors.Is(err, errNotS3)
}

// explain turns an error of minio-go into one that says what to do.
func (s *s3) explain(err error, needs permission, record *exchange) error {
	if errors.Is(err, ErrTooLarge) || errors.Is(err, errNoCredentials) {
		return err
	}
	if refusal, ok := errors.AsType[minio.ErrorResponse](err); ok {
		return s.explainRefusal(refusal, needs, record)
	}
	if failed, ok := errors.AsType[*url.Error](err); ok {
		err = failed.Err // the caller names the object
	}

	_, unknownAuthority := errors.AsType[x509.UnknownAuthorityError](err)
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	foreign, _ := errors.AsType[foreignAnswer](err)
	advice := "check AWS_ENDPOINT_URL, and that the server runs and can be reached"
	switch {
	case unknownAuthority:
		advice = "name the file of its certificate authority in AWS_CA_BUNDLE"
	case untrusted:
		advice = "check the server's certificate, and the host in AWS_ENDPOINT_URL"
	case errors.Is(err, http.ErrSchemeMismatch):
		advice = "the server has no TLS, so AWS_ENDPOINT_URL needs http://"
	case foreign.status == http.StatusRequestEntityTooLarge:
		advice = "raise the limit on the size of a request in the proxy in front of the server"
	case isNotS3(err) && s.answered.Load():
		advice = "check that the server runs, and that a proxy in front of it passes requests on"
	case isNotS3(err):
		advice = "check that AWS_ENDPOINT_URL has the host and port of the S3 API, whether it needs https://, " +
			"and that a proxy in front of the server passes requests on"
	case errors.Is(err, context.DeadlineExceeded):
		advice = "the server is too slow, or cannot be reached"
	}
	return fmt.Errorf("%s: %w; %s", record.server, err, advice)
}
