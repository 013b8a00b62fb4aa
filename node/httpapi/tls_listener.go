package httpapi

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"time"
)

const (
	// handshakeRecord is the first byte of every TLS connection. No HTTP request begins with it.
	handshakeRecord = 0x16
	// handshakeTimeout is how long a client may take to send its first byte and complete the handshake.
	handshakeTimeout = 5 * time.Second
)

// tlsListener accepts TLS and plain HTTP on one port. Each connection waits for its first byte and its handshake in a
// goroutine of its own, so a silent one delays no other.
type tlsListener struct {
	net.Listener
	config     *tls.Config
	takesPlain func() bool
	failed     func(client net.Addr, err error)

	results chan accepted
	closed  context.Context
	close   context.CancelFunc
}

// accepted is a result of Accept.
type accepted struct {
	conn net.Conn
	err  error
}

func (s *Server) listenTLS(inner net.Listener) *tlsListener {
	l := &tlsListener{
		Listener: inner,
		config: &tls.Config{
			MinVersion:     tls.VersionTLS12,
			NextProtos:     []string{"http/1.1"}, // the limit on connections assumes one request at a time
			GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return s.opts.Certificate(), nil },
		},
		takesPlain: func() bool { return s.plainHTTP() != PlainHTTPNone },
		failed:     s.handshakeFailed,
		results:    make(chan accepted),
	}
	l.closed, l.close = context.WithCancel(context.Background())
	go l.acceptAll()
	return l
}

// Accept implements net.Listener.
func (l *tlsListener) Accept() (net.Conn, error) {
	select {
	case result := <-l.results:
		return result.conn, result.err
	case <-l.closed.Done():
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener. It also closes the connections that Accept has not returned.
func (l *tlsListener) Close() error {
	l.close()
	return l.Listener.Close()
}

func (l *tlsListener) acceptAll() {
	for l.closed.Err() == nil {
		conn, err := l.Listener.Accept()
		if err != nil {
			l.deliver(accepted{err: err}) // the server pauses before it takes the next error, or closes the listener
			continue
		}
		go l.admit(conn)
	}
}

func (l *tlsListener) admit(raw net.Conn) {
	stop := context.AfterFunc(l.closed, func() { _ = raw.Close() })
	conn, err := l.negotiate(raw)
	stop()
	if err != nil {
		_ = raw.Close() // it has sent nothing, like a TCP probe
		return
	}
	l.deliver(accepted{conn: conn})
}

// negotiate returns the connection for the server. After a failed handshake, that is the TLS connection: the server
// finds the error there, logs it, and answers a plain request with status 400.
func (l *tlsListener) negotiate(raw net.Conn) (net.Conn, error) {
	if err := raw.SetDeadline(time.Now().Add(handshakeTimeout)); err != nil {
		return nil, err
	}
	first := make([]byte, 1)
	if _, err := io.ReadFull(raw, first); err != nil {
		return nil, err
	}

	var conn net.Conn = &peekedConn{Conn: raw, unread: first}
	if first[0] == handshakeRecord || !l.takesPlain() {
		secure := tls.Server(conn, l.config)
		if err := secure.HandshakeContext(l.closed); err != nil {
			l.failed(raw.RemoteAddr(), err)
		}
		conn = secure
	}
	return conn, raw.SetDeadline(time.Time{})
}

func (l *tlsListener) deliver(result accepted) {
	select {
	case l.results <- result:
	case <-l.closed.Done():
		if result.conn != nil {
			_ = result.conn.Close()
		}
	}
}

// peekedConn is a connection whose first bytes were read already.
type peekedConn struct {
	net.Conn
	unread []byte
}

// NetConn returns the underlying connection, for listen.WatchConnection.
func (c *peekedConn) NetConn() net.Conn { return c.Conn }

// Read implements net.Conn.
func (c *peekedConn) Read(into []byte) (int, error) {
	if len(c.unread) == 0 {
		return c.Conn.Read(into)
	}
	n := copy(into, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}
