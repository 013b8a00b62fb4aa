package httpapi

import (
	"cmp"
	"maps"
	"net/netip"
	"sync"
	"time"

	"github.com/labstack/echo/v4"
	"golang.org/x/time/rate"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/server/listen"
)

// Limits bounds what clients may use. A zero field takes its default; the
// defaults suit a node without a proxy. One client address gets at most three
// quarters of each limit on concurrent things.
type Limits struct {
	// Body is the most bytes of a request body. Default 64 KiB: the largest
	// transaction takes about half of that.
	Body int64
	// Batch is the most bytes of a batch of transactions. Default 4 MiB, some 20 000 transfers.
	Batch int64
	// Batches is how many batches are handled at once, from before their bodies are read until their answers are
	// built; the next is refused with Retry-After. Each takes up to four times Batch in memory. A small PUT counts as
	// a part of a batch. Default 8.
	Batches int
	// BatchTime is how long the body of a batch may take to arrive. Default 10 s.
	BatchTime time.Duration
	// Unsent is how many bytes of large answers may wait for their clients. The next request waits until some are
	// written, and is refused with Retry-After if none are. The other lanes have as many, or fewer: see newLanes.
	// Default 32 MiB.
	Unsent int
	// Wait is the longest `wait=final`. Default and maximum 60 s.
	Wait time.Duration
	// Waiters is how many requests may wait at once; the next is refused with
	// Retry-After. Each costs a goroutine and a connection. Default 1024, or half
	// of Connections if that is less.
	Waiters int
	// WaitingTxs is how many transactions all waiting batches may have together; the next batch is refused with
	// Retry-After. Each takes up to 500 bytes. Default 65,536.
	WaitingTxs int
	// Streams is how many streams of events may be open at once, and ClientStreams how many of them one client address may have.
	// Default 256 and 16.
	Streams, ClientStreams int
	// Request is how long a request that does not wait may take. Default 15 s.
	Request time.Duration
	// Rate is how many requests a second one client address may make in the
	// long run, Burst how many at once. Behind a proxy all clients share its
	// address. A batch counts for one more for each 8 KiB of its body or each 32
	// transactions, whichever is more, and for each wrong signature in it.
	// Default 2000 and 4000; a negative Rate turns the limit off.
	Rate  float64
	Burst int
	// Connections is how many may be open at once; the next takes the place of
	// an idle one, or waits in the kernel's queue. Default [MaxConnections].
	Connections int
}

// MaxConnections is the default of [Limits].Connections.
const MaxConnections = 4096

// maxLongBodies is how many bodies above smallBytes are read at once, other than batches. The next waits.
const maxLongBodies = 256

// Page sizes. They are part of the specification.
const (
	defaultPage    = 20
	maxPage        = 100
	defaultTxsPage = 100
	maxTxsPage     = 1000
)

const (
	maxWait     = 60 * time.Second
	defaultWait = 20 * time.Second
)

func (l Limits) withDefaults() Limits {
	l.Body = positiveOr(l.Body, 64<<10)
	l.Batch = positiveOr(l.Batch, 4<<20)
	l.Batches = positiveOr(l.Batches, 8)
	l.BatchTime = positiveOr(l.BatchTime, 10*time.Second)
	l.Unsent = positiveOr(l.Unsent, 32<<20)
	l.Wait = min(positiveOr(l.Wait, maxWait), maxWait)
	l.Connections = positiveOr(l.Connections, MaxConnections)
	l.Waiters = positiveOr(l.Waiters, min(1024, (l.Connections+1)/2))
	l.WaitingTxs = positiveOr(l.WaitingTxs, 1<<16)
	l.Streams = positiveOr(l.Streams, 256)
	l.ClientStreams = positiveOr(l.ClientStreams, 16)
	l.Request = positiveOr(l.Request, 15*time.Second)
	l.Rate = cmp.Or(l.Rate, 2000)
	l.Burst = positiveOr(l.Burst, 4000)
	return l
}

func positiveOr[T int | int64 | time.Duration](v, otherwise T) T {
	if v > 0 {
		return v
	}
	return otherwise
}

func newSlots(n int) *listen.Slots { return listen.NewSlots(n, listen.MaxPerClient(n)) }

// acquire takes a slot until release is called, or fails at once with the message full: clients retry instead of queueing.
func acquire(c echo.Context, slots *listen.Slots, full string) (release func(), err error) {
	client := clientOf(c)
	if !slots.TryAcquire(client) {
		return nil, fail(api.CodeTooManyWaiters, full)
	}
	return func() { slots.Release(client) }, nil
}

// clientOf is the client of a request: the other end of the connection, or the client of a trusted proxy.
func clientOf(c echo.Context) netip.Prefix {
	a, _ := netip.ParseAddr(c.RealIP()) // without an address, the zero value
	return listen.Client(a)
}

// maxClients bounds the memory of the rate limit. Above it idle clients are
// forgotten, and begin with a full bucket again.
const maxClients = 8192

// clients holds a token bucket for each client address.
type clients struct {
	rate  rate.Limit
	burst int

	mu      sync.Mutex
	buckets map[netip.Prefix]*rate.Limiter
}

// bucket returns the bucket of a client, a full one if it is new.
func (l *clients) bucket(client netip.Prefix) *rate.Limiter {
	l.mu.Lock()
	defer l.mu.Unlock()
	b := l.buckets[client]
	if b == nil {
		if len(l.buckets) >= maxClients {
			l.evictIdle()
		}
		b = rate.NewLimiter(l.rate, l.burst)
		l.buckets[client] = b
	}
	return b
}

// evictIdle forgets clients whose bucket is full again, and if there are none, all.
func (l *clients) evictIdle() {
	maps.DeleteFunc(l.buckets, func(_ netip.Prefix, b *rate.Limiter) bool { return b.Tokens() >= float64(l.burst) })
	if len(l.buckets) >= maxClients {
		clear(l.buckets)
	}
}

// limitRate refuses clients that exceed the rate.
func (s *Server) limitRate(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		if err := s.checkRate(c, 1); err != nil {
			return err
		}
		return next(c)
	}
}

// withCost makes each call of a handler count for cost requests. [Server.limitRate] has already counted the first.
func (s *Server) withCost(cost int, serve echo.HandlerFunc) echo.HandlerFunc {
	if cost <= 1 {
		return serve
	}
	return func(c echo.Context) error {
		s.charge(c, cost-1)
		return serve(c)
	}
}

// checkRate counts n requests of the client, or refuses them.
func (s *Server) checkRate(c echo.Context, n int) error {
	if n > 0 && s.clients.rate > 0 && !s.clients.bucket(clientOf(c)).AllowN(time.Now(), n) {
		return fail(api.CodeRateLimited, "too many requests from this address: slow down")
	}
	return nil
}

// charge counts n requests after the fact, at most a full bucket: the client's next ones are refused until it has tokens again.
func (s *Server) charge(c echo.Context, n int) {
	if n > 0 && s.clients.rate > 0 {
		s.clients.bucket(clientOf(c)).ReserveN(time.Now(), min(n, s.clients.burst))
	}
}
