package bench

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// accountReader requests accounts over one persistent connection. It speaks HTTP itself, because net/http hands each request
// between goroutines and would use more CPU time than the node that is measured.
type accountReader struct {
	url          *url.URL
	tlsConfig    func() *tls.Config
	token        func() string
	timeout      time.Duration
	ctx          context.Context // closes the connection when it ends
	conn         net.Conn        // nil: the next request connects
	stopWatching func() bool     // of the hook that closes conn when ctx ends
	in           *bufio.Reader
}

func (r *accountReader) dial() error {
	dialer := &net.Dialer{Timeout: r.timeout}
	dial := dialer.DialContext
	if r.url.Scheme == "https" {
		dial = (&tls.Dialer{NetDialer: dialer, Config: r.tlsConfig()}).DialContext
	}
	port := cmp.Or(r.url.Port(), r.url.Scheme) // a scheme is the name of its port
	conn, err := dial(r.ctx, "tcp", net.JoinHostPort(r.url.Hostname(), port))
	if err != nil {
		return fmt.Errorf("connect to %s: %w", r.url.Host, err)
	}
	r.conn, r.in = conn, bufio.NewReader(conn)
	r.stopWatching = context.AfterFunc(r.ctx, func() { _ = conn.Close() })
	return nil
}

// account requests one. It returns the API's error code, "" for success. After an error, the next call connects again.
func (r *accountReader) account(a chain.Address) (code string, err error) {
	if r.conn == nil {
		if err := r.dial(); err != nil {
			return "", err
		}
	}
	keep := false
	defer func() {
		if !keep {
			r.stopWatching()
			_ = r.conn.Close()
			r.conn = nil
		}
	}()
	request := "GET " + r.url.EscapedPath() + "/api/v1/accounts/" + a.String() + " HTTP/1.1\r\nHost: " + r.url.Host +
		"\r\nUser-Agent: posnet-bench\r\n"
	if token := r.token(); token != "" {
		request += "Authorization: Bearer " + token + "\r\n"
	}
	request += "\r\n"
	_ = r.conn.SetDeadline(time.Now().Add(r.timeout)) // fails only on a closed connection, as the write then does
	if _, err := io.WriteString(r.conn, request); err != nil {
		return "", fmt.Errorf("ask %s: %w", r.url.Host, err)
	}
	res, err := http.ReadResponse(r.in, nil)
	if err != nil {
		return "", fmt.Errorf("read the answer of %s: %w", r.url.Host, err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(http.MaxBytesReader(nil, res.Body, maxAccountAnswer))
	if err != nil {
		return "", fmt.Errorf("read the answer of %s: %w", r.url.Host, err)
	}
	keep = !res.Close
	if res.StatusCode == http.StatusOK {
		return "", nil
	}
	var shape api.Error
	if json.Unmarshal(body, &shape) != nil || shape.Error.Code == "" {
		return "http_" + strconv.Itoa(res.StatusCode), nil
	}
	return shape.Error.Code, nil
}

// maxAccountAnswer is the largest answer in bytes; an account without a proof has a few hundred.
const maxAccountAnswer = 64 << 10
