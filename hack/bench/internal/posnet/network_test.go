package posnet

import (
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/proc"
)

func TestALoadLeavesOutTheFlagsThatItDoesNotSet(t *testing.T) {
	t.Parallel()
	l := Load{Duration: time.Minute, Accounts: 10_000_000, Rate: 1500.5, Parts: 1, Tickets: true}
	const want = "bench load --warmup 0s --duration 1m0s --accounts 10000000 --rate 1500.5 --parts 1 --tickets"
	if got := strings.Join(l.args(), " "); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMetricsAreAddedUpByNameAndByLabel(t *testing.T) {
	t.Parallel()
	m, err := parseMetrics(`# HELP requests Requests.
requests{code="200",route="GET /a"} 3
requests{code="200",route="PUT /b"} 1e+03
requests{code="429",route="GET /a"} 5
requests_other 7
`)
	if got := m.Sum("requests"); err != nil || got != 1008 {
		t.Errorf("the sum is %v (%v), want 1008", got, err)
	}
	if got, want := m.By("code", "requests", "GET"), map[string]float64{"200": 3, "429": 5}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestBalancesAreReadFromAllPages(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Query().Get("asset") + " " + r.URL.Query().Get("cursor") {
		case "EUR.1.0 ":
			fmt.Fprint(w, `{"balances":[{"account":"issuer","amount":"-7"}],"next":"2"}`)
		case "EUR.1.0 2":
			fmt.Fprint(w, `{"balances":[{"account":"holder","amount":"7"}]}`)
		}
	}))
	t.Cleanup(server.Close)

	got, err := newAPI(server.URL).balances(t.Context(), "EUR.1.0")
	if want := map[string]int{"issuer": -7, "holder": 7}; err != nil || !maps.Equal(got, want) {
		t.Errorf("got %v (%v), want %v", got, err, want)
	}
}

func TestAPortInUseIsRefused(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", loopback+":0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()

	node := &Node{port: l.Addr().(*net.TCPAddr).Port}
	if err := node.checkPorts(); err == nil || !strings.Contains(err.Error(), "--port") {
		t.Errorf("got %v, want advice to choose another --port", err)
	}
}

func TestAWaitEndsWithTheLastLineOfANodeThatHasEnded(t *testing.T) {
	t.Parallel()
	p, err := proc.Start(t.TempDir(), "n0", "sh", "-c", "echo the disk is full; exit 1")
	if err != nil {
		t.Fatal(err)
	}

	n := &Network{Nodes: []*Node{{process: p}}}
	err = n.Await(t.Context(), func() error { return net.ErrClosed })
	if err == nil || !strings.HasSuffix(err.Error(), "the disk is full") {
		t.Errorf("got %v", err)
	}
}
