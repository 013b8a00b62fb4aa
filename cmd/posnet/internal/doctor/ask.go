package doctor

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

const (
	maxAnswer = 64 << 10        // bytes of a node's answer about itself
	patience  = 3 * time.Second // for one address
)

// direct uses no proxy, since nodes use none to ask their seeds.
var direct = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

// unverified is TLS to a node whose certificate names a public address, and may be of any authority.
var unverified = &http.Transport{
	DisableKeepAlives: true,
	TLSClientConfig:   &tls.Config{InsecureSkipVerify: true}, //nolint:gosec // no token leaves this machine, and plain HTTP would be accepted too
}

// upgrading repeats a request over TLS if the node refuses it without. The request must have no body.
type upgrading struct{}

func (upgrading) RoundTrip(r *http.Request) (*http.Response, error) {
	res, err := direct.Transport.RoundTrip(r)
	if err != nil || res.StatusCode != http.StatusUpgradeRequired {
		return res, err
	}
	_ = res.Body.Close()

	secure := r.Clone(r.Context())
	secure.URL.Scheme = "https"
	return unverified.RoundTrip(secure)
}

// nodeAnswer is what a node reports about itself.
type nodeAnswer struct {
	*api.Node
	client *client.Client // for further questions, without a token
	ahead  time.Duration  // by how much its clock is ahead of this one; negative: behind
}

// askNode asks the API at host:port who it is.
func (s *subject) askNode(address string) (nodeAnswer, error) {
	return s.askAt("http://"+address, upgrading{})
}

// askSelf asks the examined node. Its certificate names a public address, so its key identifies it instead.
func (s *subject) askSelf() (nodeAnswer, error) {
	address := localAddress(s.cfg.IP, s.cfg.APIPort)
	if s.cfg.API.TLSCert == "" {
		return s.askNode(address)
	}
	return s.askAt("https://"+address, unverified)
}

func (s *subject) askAt(base string, transport http.RoundTripper) (nodeAnswer, error) {
	ctx, cancel := context.WithTimeout(s.ctx, patience)
	defer cancel()
	noted := &dateNoter{RoundTripper: transport}
	c, err := client.Options{HTTP: &http.Client{Transport: noted}, Isolated: true}.New(base) // seeds may belong to others
	if err != nil {
		return nodeAnswer{}, err
	}
	c.MaxAnswer = maxAnswer
	began := s.now()
	n, err := c.Node(ctx)
	return nodeAnswer{n, c, clockAhead(noted.date, began, s.now())}, err
}

// dateNoter records the Date header of the first answer, which nodes of every version send. Concurrent checks use it later.
type dateNoter struct {
	http.RoundTripper
	once sync.Once
	date time.Time
}

func (d *dateNoter) RoundTrip(r *http.Request) (*http.Response, error) {
	res, err := d.RoundTripper.RoundTrip(r)
	if err == nil {
		d.once.Do(func() { d.date, _ = http.ParseTime(res.Header.Get("Date")) }) // zero: unknown
	}
	return res, err
}

// isAway reports whether an error means that nothing answered.
func isAway(err error) bool {
	return errors.As(err, new(syscall.Errno)) || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded)
}

// short is the text of a connection error without the address and the request, which the report already has.
func short(err error) string {
	var errno syscall.Errno
	var asked *url.Error
	switch {
	case errors.As(err, &errno):
		return errno.Error()
	case isAway(err):
		return "no answer"
	case errors.As(err, &asked):
		return asked.Err.Error()
	}
	return err.Error()
}

// accepts reports whether something takes connections at host:port.
func accepts(ctx context.Context, address string) error {
	d := net.Dialer{Timeout: patience}
	conn, err := d.DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	return conn.Close()
}

// checkClock compares the clock with the median of the seeds' clocks, so that a single wrong one changes nothing.
func checkClock(s *subject) Finding {
	var gaps []time.Duration
	for _, n := range s.others() {
		gaps = append(gaps, n.ahead)
	}
	if len(gaps) == 0 {
		return ok("no other node to compare it with")
	}
	params := chain.DefaultParams()
	if g := s.genesis().Genesis; g != nil {
		params = g.Params
	}
	return judgeClock(gaps, time.Duration(params.ClockDrift)*time.Millisecond)
}

// judgeClock gets by how much the clock of each other node is ahead, and how much the chain allows.
func judgeClock(gaps []time.Duration, allowed time.Duration) Finding {
	const do = "set the clock of this machine, and synchronise it with NTP (chrony, systemd-timesyncd)"
	slices.Sort(gaps)
	middle := gaps[len(gaps)/2]
	side := "behind"
	if middle < 0 {
		side = "ahead of"
	}
	switch off := middle.Abs(); {
	case off > allowed:
		return fault(do, "%s %s the other nodes; the chain allows %s", off.Round(time.Millisecond), side, allowed)
	case off > allowed/10:
		return warn(do, "%s %s the other nodes", off.Round(time.Millisecond), side)
	}
	if far := max(middle-gaps[0], gaps[len(gaps)-1]-middle); far > allowed {
		return warn("run this command on the other nodes: the clock of one of them is wrong", "agrees with most of the %d other clocks; one differs by %s", len(gaps), far.Round(time.Second))
	}
	return ok("agrees with %s, to the second", cli.Plural(len(gaps), "other node"))
}

// clockAhead is by how much another clock is certainly ahead of this one; negative: behind. Its date has whole seconds, and was taken
// between two times of this clock.
func clockAhead(date, began, ended time.Time) time.Duration {
	if date.IsZero() {
		return 0
	}
	// Round strips the monotonic reading: only wall clocks can be compared.
	least, most := date.Sub(ended.Round(0)), date.Add(time.Second).Sub(began.Round(0))
	return max(least, 0) + min(most, 0)
}
