package listen

import (
	"net"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/net/netutil"
)

// Connections limits the open connections of an HTTP server, in total and for each client. An idle one stays open for
// [IdleTimeout], but is closed when a new one needs its place. For that, the server must call [WatchConnection].
type Connections struct {
	net.Listener // blocks while all places are taken
	slots        *Slots

	mu   sync.Mutex
	open map[*connection]struct{}
}

type connection struct {
	net.Conn
	of     *Connections
	client netip.Prefix
	idle   atomic.Int64 // since when it is idle, in Unix nanoseconds; 0: it has a request
	used   atomic.Bool  // it has had a request
	once   sync.Once

	stuckReports int // how many reports in a row of a stuck node it has outlasted; guarded by of.mu
}

// Limit keeps at most so many connections of l open, and [MaxPerClient] of them for one client.
func Limit(l net.Listener, most int) *Connections {
	return &Connections{
		Listener: netutil.LimitListener(fewUnsent{l}, most),
		slots:    NewSlots(most, MaxPerClient(most)),
		open:     map[*connection]struct{}{},
	}
}

// fewUnsent applies [limitUnsent] to each connection. They do not always inherit the option from their listener.
type fewUnsent struct{ net.Listener }

// Accept implements net.Listener.
func (l fewUnsent) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err == nil {
		limitUnsent(c)
	}
	return c, err
}

// Accept implements net.Listener.
func (l *Connections) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		client := ClientOf(c.RemoteAddr().String())
		if !l.slots.TryAcquire(client) {
			l.closeIdle(&client)
			if !l.slots.TryAcquire(client) {
				_ = c.Close() // this client has enough
				continue
			}
		}
		admitted := &connection{Conn: c, of: l, client: client}
		l.mu.Lock()
		l.open[admitted] = struct{}{}
		l.mu.Unlock()
		if l.slots.Full() {
			l.closeIdle(nil) // makes room for the next
		}
		return admitted, nil
	}
}

// closeIdle closes the connection that has been idle for longest, of one client or of all.
func (l *Connections) closeIdle(client *netip.Prefix) {
	var oldest *connection
	l.mu.Lock()
	for c := range l.open {
		since := c.idle.Load()
		if since != 0 && (client == nil || c.client == *client) && (oldest == nil || since < oldest.idle.Load()) {
			oldest = c
		}
	}
	l.mu.Unlock()
	if oldest != nil {
		_ = oldest.Close()
	}
}

// CloseUnused closes the connections that have had no request yet, such as a client's spare ones. Register it with
// [http.Server.RegisterOnShutdown]: the server would wait five seconds for each, although it serves no new request.
func (l *Connections) CloseUnused() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for c := range l.open {
		if !c.used.Load() {
			_ = c.Conn.Close() // the server notices that, and releases its slot
		}
	}
}

// blockedReports is at which report of a stuck node a request counts as blocked. Those that only wait end at the first.
const blockedReports = 3

// CloseBlocked counts a report, and disconnects the clients whose requests hang with the node.
func (l *Connections) CloseBlocked(isStuck bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for c := range l.open {
		if !isStuck {
			c.stuckReports = 0
			continue
		}
		c.stuckReports++
		if c.stuckReports == blockedReports {
			_ = c.Conn.Close() // it keeps its slot until the handler returns, which bounds the handlers that hang
		}
	}
}

// Close implements net.Conn.
func (c *connection) Close() error {
	c.once.Do(func() {
		c.of.mu.Lock()
		delete(c.of.open, c)
		c.of.mu.Unlock()
		c.of.slots.Release(c.client)
	})
	return c.Conn.Close()
}

// WatchConnection is the [http.Server.ConnState] callback.
func WatchConnection(conn net.Conn, state http.ConnState) {
	for {
		wrapper, ok := conn.(interface{ NetConn() net.Conn }) // such as a TLS connection
		if !ok {
			break
		}
		conn = wrapper.NetConn()
	}

	c, ok := conn.(*connection)
	switch {
	case !ok, state == http.StateNew:
	case state == http.StateIdle:
		c.idle.Store(time.Now().UnixNano())
		if c.of.slots.Full() {
			_ = c.Close() // makes room for waiting connections
		}
	default:
		c.used.Store(true)
		c.idle.Store(0)
	}
}
