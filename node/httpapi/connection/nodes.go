package connection

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"
)

const (
	// connectTimeout limits a dial, and a TLS handshake. Both continue after their request has ended.
	connectTimeout = 15 * time.Second
	// pingInterval is for how long a connection with HTTP/2 may be silent before a ping, and after it. Unlike one with
	// HTTP/1, it would be used again after a request has timed out.
	pingInterval = 10 * time.Second
)

// DefaultTransport is the [BuildTransport] of clients without special needs.
func DefaultTransport(config *tls.Config) *http.Transport {
	return &http.Transport{
		Proxy:               NodeProxy,
		DialContext:         (&net.Dialer{Timeout: connectTimeout}).DialContext,
		TLSClientConfig:     config,
		TLSHandshakeTimeout: connectTimeout,
		ForceAttemptHTTP2:   true,
		HTTP2:               &http.HTTP2Config{SendPingTimeout: pingInterval, PingTimeout: pingInterval},
		MaxIdleConnsPerHost: 1024, // as many requests as may wait at a node
		IdleConnTimeout:     30 * time.Second,
	}
}

// NodeTransport is a [Transport] for requests to nodes. Its certificate errors say what to set.
type NodeTransport struct{ *Transport }

// Transport returns a transport with the authorities and the server name of the connection directory.
func (s *Settings) Transport(build BuildTransport) (*NodeTransport, error) {
	file := ""
	if s.Dir != "" {
		file = s.path(caFile)
	}

	t := newTransport(file, build)
	t.serverName = s.serverName
	if _, err := t.readAuthorities(0); err != nil && !isUnset(err) {
		return nil, fmt.Errorf("connection directory: %w", err)
	}
	return &NodeTransport{t}, nil
}

// TLSConfig returns the present settings, for a program that makes its own connections.
func (t *NodeTransport) TLSConfig() *tls.Config {
	t.transport(maxAge)

	t.mu.Lock()
	defer t.mu.Unlock()
	return t.tlsConfig()
}

// RoundTrip implements [http.RoundTripper].
func (t *NodeTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	res, err := t.Transport.RoundTrip(req)
	if IsCertificateError(err) {
		return nil, fmt.Errorf("%w; %s", err, t.advise(err))
	}
	return res, err
}

func (t *NodeTransport) advise(err error) string {
	_, wrongName := errors.AsType[x509.HostnameError](err)
	invalid, isInvalid := errors.AsType[x509.CertificateInvalidError](err)
	switch {
	case wrongName:
		return "use a name of the certificate as the host of the URL, or write one to the file server-name of " + DirVariable
	case isInvalid && invalid.Reason == x509.Expired:
		return "renew the node's certificate, or correct the clock of this machine"
	case t.file != nil:
		return "add the certificate of its authority to " + t.file.path
	}
	return "save the certificate of its authority as ca.crt, and set " + DirVariable + " to the directory of that file"
}
