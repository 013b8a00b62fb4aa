package gossip

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
)

// written is a log that can be read while it is written.
type written struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (w *written) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.text.Write(b)
}

func (w *written) count(part string) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return strings.Count(w.text.String(), part)
}

// hourlyReports returns a function that reports the errors of n's seeds, an hour later with each call. Whenever a dial fails, its grace
// period is over two calls later.
func hourlyReports(n *node) func() []string {
	now := time.Now()
	return func() []string {
		now = now.Add(time.Hour)
		n.discovery.reportSeeds(now)
		return n.SeedErrors()
	}
}

func TestTheReasonOfAFailingSeedIsLoggedOnce(t *testing.T) {
	t.Parallel()
	elsewhere := start(t, func(c *Config) { c.Genesis = chain.Sum([]byte("another network")) })
	page := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(page.Close)
	answer := fmt.Appendf(nil, `{"genesisHash":%q,"peerID":%q,"p2pPort":%d,"state":"Starting"}`, testGenesis, mustID(t), refusingPort(t))
	starting := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(answer) }))
	t.Cleanup(starting.Close)
	want := map[string]string{
		elsewhere.api(t): fmt.Sprintf("is on chain %.8s, this is %.8s", elsewhere.cfg.Genesis, testGenesis),
		fmt.Sprintf("127.0.0.1:%d", elsewhere.Port()): "not the one for peers",
		fmt.Sprintf("127.0.0.1:%d", refusingPort(t)):  "refuses connections",
		page.Listener.Addr().String():                 "status 404",
		starting.Listener.Addr().String():             "is still starting",
		"nobody.example:8050":                         "DNS does not know",
	}
	log := &written{}
	n := start(t, func(c *Config) {
		for seed := range want {
			c.Seeds = append(c.Seeds, seed)
		}
		c.Log = slog.New(slog.NewTextHandler(log, nil))
		c.resolve = func(_ context.Context, _, host string) ([]netip.Addr, error) {
			if ip, err := netip.ParseAddr(host); err == nil {
				return []netip.Addr{ip}, nil
			}
			return nil, &net.DNSError{Err: "no such host", IsNotFound: true}
		}
	})
	report := hourlyReports(n)
	eventually(t, "it reports a reason for each seed", func() bool { return len(report()) == len(want) })
	report()
	for seed, reason := range want {
		if !slices.ContainsFunc(n.SeedErrors(), func(s string) bool { return strings.HasPrefix(s, seed+" ") && strings.Contains(s, reason) }) {
			t.Errorf("of %s it does not say %q: %q", seed, reason, n.SeedErrors())
		}
		if got := log.count(seed + " "); got != 1 {
			t.Errorf("the log names %s %d times, want once", seed, got)
		}
	}
	if warnings := log.count("level=WARN"); warnings != len(want) {
		t.Errorf("%d warnings, want one for each of %d seeds", warnings, len(want))
	}
	waitConnected(t, connect(t, n), n)
	if got := n.SeedErrors(); len(got) > 0 {
		t.Errorf("with a peer, no seed is missed: %q", got)
	}
}

func TestASeedIsNoErrorOnceItsNodeHasDialledThisOne(t *testing.T) {
	t.Parallel()
	other := start(t, nil)
	answer := fmt.Sprintf(`{"genesisHash":%q,"peerID":%q,"p2pPort":%d,"state":"Starting"}`, testGenesis, other.ID(), refusingPort(t))
	var isSilent atomic.Bool
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if !isSilent.Load() {
			_, _ = fmt.Fprint(w, answer)
		}
	}))
	t.Cleanup(s.Close)
	seed := s.Listener.Addr().String()
	n := start(t, func(c *Config) { c.Seeds = []string{seed} })
	reason := func() string {
		text, _ := n.discovery.errorOf(seed, false)
		return text
	}
	eventually(t, "the dial has failed", func() bool { return reason() == "is still starting" })

	isSilent.Store(true) // so that no later attempt succeeds
	eventually(t, "the seed's node has dialled", func() bool { return other.dial(t.Context(), n.host.Peerstore().PeerInfo(n.ID())) == nil })
	eventually(t, "the seed is no error", func() bool { return reason() == "" })
}

func TestASeedMayTakeAMomentAndFailAgain(t *testing.T) {
	t.Parallel()
	log := &written{}
	all := seedErrors{log: slog.New(slog.NewTextHandler(log, nil)), of: map[string]*seedError{}}
	began := time.Now()
	for _, step := range []struct {
		after  time.Duration
		reason string
		logged int
	}{
		{0, "is away", 0}, {seedGrace - 1, "is away", 0}, {seedGrace, "is away", 1}, {time.Minute, "is away", 1},
		{time.Minute, "is another", 2}, {time.Minute, "is away", 2},
		{time.Hour, "", 2}, {time.Hour, "is away", 2}, {time.Hour + seedGrace, "is away", 3},
	} {
		all.note(began.Add(step.after), "seed:1", step.reason, true)
		if got := log.count("seed:1"); got != step.logged {
			t.Errorf("%s after the start, with the reason %q: %d lines, want %d", step.after, step.reason, got, step.logged)
		}
	}
	for i := range 100 {
		all.note(began.Add(2*time.Hour), "seed:1", fmt.Sprint("is strange in way ", i), true)
	}
	if got := log.count("strange"); got > maxReasons {
		t.Errorf("%d reasons of one seed were logged", got)
	}
}

func TestANodeReportsThatItsSeedsLeadOnlyToItself(t *testing.T) {
	t.Parallel()
	var n *node
	ready := make(chan struct{})
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		<-ready
		_, _ = fmt.Fprintf(w, `{"genesisHash":%q,"peerID":%q,"p2pPort":%d}`, testGenesis, n.ID(), n.Port())
	}))
	t.Cleanup(s.Close)
	n = start(t, func(c *Config) { c.Seeds = []string{s.Listener.Addr().String()} })
	close(ready)
	eventually(t, "it knows itself", func() bool { return len(n.discovery.seedAddresses()) == 0 })
	report := hourlyReports(n)
	report()
	if got := report(); len(got) > 0 {
		t.Errorf("the only node of a network complains: %q", got)
	}
	n.SetExpectedPeers(3)
	eventually(t, "it reports that it is alone", func() bool { return strings.Contains(strings.Join(report(), ""), "only to this node") })
}
