package node

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/httpapi"
)

// parsePlainHTTP reads the value of --api-plain-http, or of the live setting plain-http.
func parsePlainHTTP(value string) (*httpapi.PlainHTTP, error) {
	switch value {
	case "none":
		return new(httpapi.PlainHTTPNone), nil
	case "local":
		return new(httpapi.PlainHTTPLocal), nil
	case "all":
		return new(httpapi.PlainHTTPAll), nil
	}
	return nil, fmt.Errorf("%q is not none, local or all", value)
}

// plainHTTP returns who may use the API without TLS.
func (s *APISettings) plainHTTP() (*httpapi.PlainHTTP, error) {
	plain, err := parsePlainHTTP(cmp.Or(s.PlainHTTP, "none"))
	if err != nil {
		return nil, fmt.Errorf("--api-plain-http %w", err)
	}
	if *plain == httpapi.PlainHTTPLocal && s.TLSCert == "" {
		return nil, errors.New("--api-plain-http local needs --api-tls-cert: without a certificate, every client gets plain HTTP")
	}
	return plain, nil
}
