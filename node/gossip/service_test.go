package gossip

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
)

// balancer is one address behind which another node answers each new connection, as behind a ClusterIP service.
type balancer struct {
	at string

	mu      sync.Mutex
	nodes   []*node
	turn    int
	clients map[net.Conn]int // requests by connection; the kernel may give a later one the same port
}

// connKey is the key of a request's connection in its context.
type connKey struct{}

func newBalancer(t *testing.T) *balancer {
	t.Helper()
	b := &balancer{clients: map[net.Conn]int{}}
	s := httptest.NewUnstartedServer(b)
	s.Config.ConnContext = func(ctx context.Context, c net.Conn) context.Context { return context.WithValue(ctx, connKey{}, c) }
	s.Start()
	t.Cleanup(s.Close)
	b.at = s.Listener.Addr().String()
	return b
}

func (b *balancer) add(n *node) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.nodes = append(b.nodes, n)
}

// ServeHTTP answers for one node after the other, and every second time with an error or without addresses.
func (b *balancer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	conn, _ := r.Context().Value(connKey{}).(net.Conn)
	b.clients[conn]++
	b.turn++
	if b.turn%4 == 0 || len(b.nodes) == 0 {
		http.Error(w, "not yet", http.StatusServiceUnavailable)
		return
	}
	n := b.nodes[b.turn/2%len(b.nodes)]
	addresses := `"addresses":["127.0.0.1"],`
	if b.turn%4 == 2 {
		addresses = ""
	}
	_, _ = fmt.Fprintf(w, `{"genesisHash":%q,"peerID":%q,%s"p2pPort":%d}`, testGenesis, n.ID(), addresses, n.Port())
}

func TestNodesWithoutPeersFindEachOtherThroughAService(t *testing.T) {
	t.Parallel()
	b := newBalancer(t)
	nodes := make([]*node, 5)
	for i := range nodes {
		nodes[i] = start(t, func(c *Config) { c.Service = b.at })
		nodes[i].SetExpectedPeers(len(nodes) - 1)
		b.add(nodes[i])
	}
	for _, n := range nodes {
		others := slices.DeleteFunc(slices.Clone(nodes), func(o *node) bool { return o == n })
		eventually(t, "each node knows all others", func() bool { return n.knows(others...) })
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	for client, questions := range b.clients {
		if questions > 1 {
			t.Errorf("%d questions came on the connection from %s: each needs a new one to meet another node", questions, client.RemoteAddr())
		}
	}
}

func TestAServiceThatLeadsElsewhereIsNotFollowed(t *testing.T) {
	t.Parallel()
	elsewhere := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the node followed") }))
	t.Cleanup(elsewhere.Close)
	s := httptest.NewServer(http.RedirectHandler(elsewhere.URL, http.StatusFound))
	t.Cleanup(s.Close)
	n := start(t, nil)
	n.discovery.service = s.Listener.Addr().String()
	if err := n.discovery.dialService(t.Context()); err == nil || !strings.Contains(err.Error(), "status 302") {
		t.Errorf("want the status as the error, got %v", err)
	}
}

func TestAFullyQualifiedNameIsAskedForAsProxiesKnowIt(t *testing.T) {
	t.Parallel()
	hosts := make(chan string, 1)
	s := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { hosts <- r.Host }))
	t.Cleanup(s.Close)
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, s.Listener.Addr().String())
	}}}
	if _, err := start(t, nil).discovery.identify(t.Context(), client, "demo.svc.cluster.local.:8050"); err == nil {
		t.Error("an empty answer is no identity")
	}
	select {
	case got := <-hosts:
		if got != "demo.svc.cluster.local:8050" {
			t.Errorf("the node asks for host %s", got)
		}
	default:
		t.Error("the node asks nobody")
	}
}

func TestAStartingNodeIsNotDialledOverQUIC(t *testing.T) {
	t.Parallel()
	who, err := readIdentity(fmt.Appendf(nil, `{"genesisHash":%q,"peerID":%q,"p2pPort":8010,"state":"Starting"}`, testGenesis, mustID(t)), testGenesis)
	if got := fmt.Sprint(who.addrsAt(netip.MustParseAddr("10.0.0.7"))); err != nil || got != "[/ip4/10.0.0.7/tcp/8010]" {
		t.Errorf("dials %s, %v", got, err)
	}
}

func TestOnlyUsableAddressesOfAnAnswerAreDialled(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		addresses string
		local     bool
		want      string
	}{
		{`["10.0.0.7"]`, false, "/ip4/10.0.0.7/tcp/8010 /ip4/10.0.0.7/udp/8010/quic-v1"},
		{`["fd00::7"]`, false, "/ip6/fd00::7/tcp/8010 /ip6/fd00::7/udp/8010/quic-v1"},
		{`["::ffff:10.0.0.7"]`, false, "/ip4/10.0.0.7/tcp/8010 /ip4/10.0.0.7/udp/8010/quic-v1"},
		{`["fd00::7%eth0"]`, false, "/ip6/fd00::7/tcp/8010 /ip6/fd00::7/udp/8010/quic-v1"},
		{`["127.0.0.1","::1","0.0.0.0","::","169.254.169.254","fe80::1","224.0.0.1","a.host","10.0.0.7:80",""]`, false, ""},
		{`["127.0.0.1"]`, true, "/ip4/127.0.0.1/tcp/8010 /ip4/127.0.0.1/udp/8010/quic-v1"},
		{`["x","x","x","x","x","x","x","x","10.0.0.7"]`, false, ""}, // no more than maxToldIPs are read
		{`null`, false, ""},
	} {
		who, err := readIdentity(fmt.Appendf(nil, `{"genesisHash":%q,"peerID":%q,"p2pPort":8010,"addresses":%s}`, testGenesis, mustID(t), c.addresses), testGenesis)
		if err != nil {
			t.Errorf("%s: %v", c.addresses, err)
		}
		var got []string
		for _, a := range who.addrs(c.local) {
			got = append(got, a.String())
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: dials %q, want %q", c.addresses, got, c.want)
		}
	}
}

func TestAServiceIsAskedOftenAtFirstAndSeldomInTheEnd(t *testing.T) {
	t.Parallel()
	if serviceBackoff(0) != serviceInterval || serviceBackoff(serviceBurst) != serviceInterval {
		t.Errorf("the first pauses are %s and %s, want %s", serviceBackoff(0), serviceBackoff(serviceBurst), serviceInterval)
	}
	for asked := range 1000 {
		if serviceBackoff(asked) > serviceBackoff(asked+1) || serviceBackoff(asked) > maxBackoff {
			t.Errorf("pause %d is %s, the next %s", asked, serviceBackoff(asked), serviceBackoff(asked+1))
		}
	}
	if serviceBackoff(1_000_000) != maxBackoff {
		t.Errorf("in the end it pauses for %s", serviceBackoff(1_000_000))
	}
}

func TestANodeReportsWhereItListens(t *testing.T) {
	t.Parallel()
	if got := fmt.Sprint(start(t, nil).IPs(nil)); got != "[127.0.0.1]" {
		t.Errorf("on the loopback interface: %s", got)
	}
	for _, ip := range start(t, func(c *Config) { c.ListenIP = "0.0.0.0" }).IPs(nil) {
		if ip.IsLoopback() || ip.IsUnspecified() {
			t.Errorf("on all addresses it says %s", ip)
		}
	}
}
