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
	"strings"

	"github.com/minio/minio-go/v7"
)

const checkEndpoint = "check that AWS_ENDPOINT_URL has the port of the S3 API, and whether it needs https://"

// isTransient reports whether the same request may succeed soon.
func isTransient(err error) bool {
	if refusal, ok := errors.AsType[minio.ErrorResponse](err); ok {
		status := refusal.StatusCode
		busy := status == http.StatusTooManyRequests || status == http.StatusRequestTimeout || refusal.Code == "RequestTimeout"
		return busy || (status >= http.StatusInternalServerError && status != http.StatusNotImplemented)
	}

	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	if untrusted || errors.Is(err, http.ErrSchemeMismatch) || errors.Is(err, errNotS3) {
		return false
	}
	_, network := errors.AsType[net.Error](err)
	return network || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, errSilent) || errors.Is(err, errNoCredentials)
}

// explain turns an error of minio-go into one that says what to do. right is the permission that the call needs.
func (s *s3) explain(err error, right string) error {
	if errors.Is(err, ErrTooLarge) || errors.Is(err, errNoCredentials) {
		return err
	}
	if refusal, ok := errors.AsType[minio.ErrorResponse](err); ok {
		return s.explainRefusal(refusal, right)
	}
	if request, ok := errors.AsType[*url.Error](err); ok {
		err = request.Err // the caller names the object
	}

	_, unknownAuthority := errors.AsType[x509.UnknownAuthorityError](err)
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	_, malformed := errors.AsType[*xml.SyntaxError](err)
	advice := "check AWS_ENDPOINT_URL, and that the server runs and can be reached"
	switch {
	case unknownAuthority:
		advice = "name the file of its certificate authority in AWS_CA_BUNDLE"
	case untrusted:
		advice = "check the server's certificate, and the host in AWS_ENDPOINT_URL"
	case errors.Is(err, http.ErrSchemeMismatch):
		advice = "the server has no TLS, so AWS_ENDPOINT_URL needs http://"
	case malformed || errors.Is(err, errNotS3):
		advice = checkEndpoint
	case errors.Is(err, context.DeadlineExceeded):
		advice = "the server is too slow, or cannot be reached"
	}
	return fmt.Errorf("%s: %w; %s", s.endpoint, err, advice)
}

func (s *s3) explainRefusal(refusal minio.ErrorResponse, right string) error {
	if refusal.Code == minio.NoSuchKey {
		return ErrNotFound
	}

	// Without an error document, minio-go gives the status line as the code, and the body as the message.
	if strings.Contains(refusal.Code, " ") {
		return fmt.Errorf("%s answered with HTTP status %d; %s", s.endpoint, refusal.StatusCode, checkEndpoint)
	}

	answer := strings.TrimSuffix(s.keys.redact(refusal.Code+": "+refusal.Message), ".")
	return fmt.Errorf("%s answered %.200s; %s", s.endpoint, answer, s.adviseOnRefusal(refusal, right))
}

func (s *s3) adviseOnRefusal(refusal minio.ErrorResponse, right string) string {
	origin := s.keys.origin()
	switch refusal.Code {
	case minio.NoSuchBucket:
		return fmt.Sprintf("create the bucket %s, or correct the URL", s.bucket)
	case "InvalidAccessKeyId":
		return "check the access key (AWS_ACCESS_KEY_ID) from " + origin
	case "SignatureDoesNotMatch":
		return "check the secret key (AWS_SECRET_ACCESS_KEY) from " + origin
	case "ExpiredToken", "InvalidToken", "InvalidTokenId":
		return "renew the session token (AWS_SESSION_TOKEN) from " + origin
	case "RequestTimeTooSkewed":
		return "correct the clock of this machine or of the server"
	case "InvalidObjectState":
		return "restore the object from its cold storage class first"
	case "PermanentRedirect", "AuthorizationHeaderMalformed", "InvalidRegion", "IllegalLocationConstraintException":
		if refusal.Region != "" {
			return fmt.Sprintf("set AWS_REGION to %.40q", refusal.Region)
		}
		return "set AWS_REGION to the bucket's region"
	}

	switch {
	case refusal.StatusCode == http.StatusForbidden && origin == "":
		return "no credentials were found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use a profile or a workload identity"
	case refusal.StatusCode == http.StatusForbidden:
		return fmt.Sprintf("the credentials from %s need the permission %s for %s", origin, right, s)
	}
	return "check the server's health, free space and log"
}
