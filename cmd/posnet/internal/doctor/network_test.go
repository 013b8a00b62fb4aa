package doctor

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestPortsAreFreeBeforeARunAndAnsweredDuringOne(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	expect(t, checkNode, m, cfg, OK, "none runs")
	expect(t, checkPorts, m, cfg, OK, "free")

	taken, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(cfg.PeerPort)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = taken.Close() })
	expect(t, checkPorts, m, cfg, Fault, "address already in use")

	_, peer, _ := cfg.KeyFiles()
	serve(t, cfg.APIPort, &fakeNode{PeerID: idOf(t, peer), State: "Running", Height: 7, P2pPort: cfg.PeerPort})
	expect(t, checkNode, m, cfg, OK, "it runs, height 7")
	expect(t, checkPorts, m, cfg, Fault, "metrics at port "+strconv.Itoa(cfg.PrivatePort)+": connection refused")
	cfg.PrivatePort = -1
	expect(t, checkPorts, m, cfg, OK, "answered by the node")
}

func TestAPortOfAnotherNodeIsAFault(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	other := serve(t, cfg.APIPort, &fakeNode{Address: chain.Address{9}})
	expect(t, checkPorts, m, cfg, Fault, other.Address.String())
	expect(t, checkNode, m, cfg, OK, "none runs")
}

func TestANodeThatTakesNoPartSaysWhy(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	_, peer, _ := cfg.KeyFiles()
	n := serve(t, cfg.APIPort, &fakeNode{PeerID: idOf(t, peer), State: "Running", Reason: "DiskFull", Message: "no room"})
	expect(t, checkNode, m, cfg, Warning, "DiskFull: no room")
	n.Reason, n.Warnings = "", api.Warnings{{Reason: "ChainHalted", Message: "block 1 is due since noon"}}
	expect(t, checkNode, m, cfg, Warning, "block 1 is due since noon")
	n.State, n.Reason, n.Message = "Stopped", "DoubleIdentity", "another process has signed"
	expect(t, checkNode, m, cfg, Fault, "another process has signed")
}

func TestARepairNeedsAnotherNodeWithTheChain(t *testing.T) {
	t.Parallel()
	m, cfg, second := newMachine(), newConfig(t), newConfig(t)
	repair := func() error { return newSubject(t.Context(), m.machine(), cfg).repair() }
	if err := repair(); err == nil || !strings.Contains(err.Error(), "nothing to repair") {
		t.Errorf("a node that does not run: %v", err)
	}
	_, peer, _ := cfg.KeyFiles()
	serve(t, cfg.APIPort, &fakeNode{
		PeerID: idOf(t, peer), State: "Starting", Reason: node.ReasonDataDamaged, Message: "db is damaged", GenesisHash: "a",
	})
	expect(t, checkNode, m, cfg, Fault, "db is damaged")
	other := serve(t, second.APIPort, &fakeNode{GenesisHash: "a"})
	cfg.Peers = []string{other.address()}
	if err := repair(); err == nil || !strings.Contains(err.Error(), "nothing was changed") {
		t.Errorf("the other node has no block, too: %v", err)
	}
	other.Height = 7
	if err := repair(); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(filepath.Join(cfg.DataDir, "repair")); err != nil {
		t.Errorf("the node is not told: %v", err)
	}
}

func TestEachFamilyOfAddressesIsTried(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	expect(t, checkAddresses, m, cfg, OK, "only nodes on this machine")
	cfg.IP = "0.0.0.0"
	expect(t, checkAddresses, m, cfg, Warning, "has none")
	m.addresses = []netip.Addr{loopback, netip.IPv6Loopback()}
	expect(t, checkAddresses, m, cfg, OK, "127.0.0.1, ::1")

	_, peer, _ := cfg.KeyFiles()
	n := serve(t, cfg.APIPort, &fakeNode{PeerID: idOf(t, peer)}) // over IPv4 only
	n.ListenPort, n.P2pPort = n.P2pPort, process.Ports(t, 1)     // it announces another port
	expect(t, checkAddresses, m, cfg, Warning, "[::1]:"+strconv.Itoa(cfg.APIPort))
	m.addresses = m.addresses[1:]
	expect(t, checkAddresses, m, cfg, Fault, "[::1]:"+strconv.Itoa(cfg.APIPort))
}

func TestNamesOfSeedsAreLookedUpAndTimed(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	expect(t, checkNames, m, cfg, OK, "no name")
	away := strconv.Itoa(process.Ports(t, 1))
	m.names = map[string]fakeName{
		"quick":  {ips: []netip.Addr{loopback}},
		"slow":   {ips: []netip.Addr{loopback}, after: 3 * time.Second},
		"slow.":  {ips: []netip.Addr{loopback}, after: 3 * time.Second},
		"silent": {err: &net.DNSError{Err: "i/o timeout", IsTimeout: true}, after: 5 * time.Second},
	}
	for _, c := range []struct {
		host, says, do string
		want           Result
	}{
		{"quick", "quick is 127.0.0.1", "", OK},
		{"slow", "slow: found after 3", "end the name with a dot, so that no search domain of /etc/resolv.conf is tried first", Warning},
		{"slow.", "slow.: found after 3", "the DNS server is slow: look at it", Warning},
		{"silent", "silent: not found within 5", "", Fault},
		{"nowhere", "nowhere: no such name", "", Fault},
	} {
		cfg.Peers = []string{c.host + ":" + away}
		expect(t, checkNames, m, cfg, c.want, c.says)
		if got := checkNames(newSubject(t.Context(), m.machine(), cfg)).Do; c.do != "" && got != c.do {
			t.Errorf("%s: %q, want %q", c.host, got, c.do)
		}
	}
}

func TestSeedsAreNodesOfTheSameChain(t *testing.T) {
	t.Parallel()
	m, cfg, second := newMachine(), newConfig(t), newConfig(t)
	g := newGenesis(t, "web", cfg, second)
	expect(t, checkSeeds, m, cfg, OK, "none given")

	_, peer, _ := cfg.KeyFiles()
	self := serve(t, 0, &fakeNode{PeerID: idOf(t, peer), GenesisHash: g.Hash().String()})
	const goodID = "12D3KooWPkpUCLLY465dr2SVGiR3ypFuP5ni88BuEAaGtDvKQSZe"
	good := serve(t, 0, &fakeNode{GenesisHash: g.Hash().String(), PeerID: goodID})
	waits := serve(t, 0, &fakeNode{PeerID: "waits for a genesis"})
	other := serve(t, 0, &fakeNode{GenesisHash: chain.Hash{1}.String(), ChainID: "devnet"})
	walled := serve(t, 0, &fakeNode{GenesisHash: g.Hash().String(), P2pPort: process.Ports(t, 1)})
	noAPI, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = noAPI.Close() })
	go func() {
		for {
			conn, err := noAPI.Accept()
			if err != nil {
				return
			}
			_, _ = conn.Write([]byte("\x13/multistream/1.0.0\n"))
			_ = conn.Close()
		}
	}()
	m.names = map[string]fakeName{"seed": {ips: []netip.Addr{loopback}}}
	shut := process.Ports(t, 1)
	neighbour := serve(t, 0, &fakeNode{PeerID: "neighbour", ListenPort: good.P2pPort, P2pPort: shut})
	mapped := serve(t, 0, &fakeNode{PeerID: "mapped", ListenPort: shut, P2pPort: good.P2pPort})
	byID := func(host string, port int, id string) string { return fmt.Sprintf("/%s/tcp/%d/p2p/%s", host, port, id) }

	for name, c := range map[string]struct {
		peers []string
		says  string
		want  Result
	}{
		"one that answers":                 {[]string{good.address()}, "found 1 other node", OK},
		"one under two addresses":          {[]string{good.address(), "seed:" + strconv.Itoa(good.port)}, "found 1 other node", OK},
		"one that waits for its genesis":   {[]string{waits.address()}, "found 1 other node", OK},
		"only this node":                   {[]string{self.address()}, "only this node", Warning},
		"a dead one":                       {[]string{net.JoinHostPort("127.0.0.1", strconv.Itoa(process.Ports(t, 1)))}, "connection refused", Fault},
		"one of another chain":             {[]string{other.address()}, "is on chain devnet (01000000), this node on web", Fault},
		"one whose port for peers is shut": {[]string{walled.address()}, "peers at port", Fault},
		"the port for peers":               {[]string{noAPI.Addr().String()}, "is not the API of a node", Fault},
		"no address":                       {[]string{"nowhere:8050"}, "nowhere:8050: no address", Fault},
		"one that announces another port":  {[]string{neighbour.address()}, "found 1 other node", OK},
		"one behind a mapped port":         {[]string{mapped.address()}, "found 1 other node", OK},
		"one with its peer ID":             {[]string{byID("dns/seed", good.P2pPort, goodID)}, "found 1 other node", OK},
		"one in both forms":                {[]string{byID("ip4/127.0.0.1", good.P2pPort, goodID), good.address()}, "found 1 other node", OK},
		"a dead one with its peer ID":      {[]string{byID("dns4/seed", shut, goodID)}, "connection refused", Fault},
		"a peer ID without an address":     {[]string{byID("dns/nowhere", shut, goodID)}, "no address", Fault},
		"the peer ID of this node":         {[]string{byID("dns/seed", shut, idOf(t, peer))}, "only this node", Warning},
		"a good one and a bad one":         {[]string{good.address(), other.address()}, "found 1 other node", Warning},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := *cfg
			cfg.Peers = c.peers
			expect(t, checkSeeds, m, &cfg, c.want, c.says)
		})
	}
	cfg.PeerService = good.address()
	expect(t, checkSeeds, m, cfg, OK, "found 1 other node")

	_, peer, _ = second.KeyFiles()
	cfg.LiveDir = t.TempDir()
	if err := os.WriteFile(filepath.Join(cfg.LiveDir, "peers"), []byte(byID("dns/seed", good.P2pPort, idOf(t, peer))+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	expect(t, checkSeeds, m, cfg, OK, "found 2 other nodes")
}

func TestTheClockIsComparedWithThoseOfTheSeeds(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	newGenesis(t, "web", cfg)
	expect(t, checkClock, m, cfg, OK, "no other node")
	n := serve(t, 0, &fakeNode{})
	cfg.Peers, cfg.PeerService = []string{n.address()}, n.address()
	expect(t, checkClock, m, cfg, OK, "agrees with 1 other node, to the second")
	n.clock = time.Hour
	expect(t, checkClock, m, cfg, Fault, "behind the other nodes")
	n.clock = -time.Hour
	expect(t, checkClock, m, cfg, Fault, "ahead of the other nodes")
	m.later.Store(-int64(time.Hour)) // now both are wrong
	expect(t, checkClock, m, cfg, OK, "to the second")
}

func TestOneWrongClockAmongManyIsNotThisOne(t *testing.T) {
	t.Parallel()
	const allowed = 5 * time.Second
	for name, c := range map[string]struct {
		gaps []time.Duration
		want Result
	}{
		"all alike":                {[]time.Duration{0, 0, 0}, OK},
		"one far off":              {[]time.Duration{0, time.Hour, 0}, Warning},
		"this one somewhat behind": {[]time.Duration{time.Second, time.Second, time.Second}, Warning},
		"this one far ahead":       {[]time.Duration{-time.Minute, -time.Minute, 0}, Fault},
	} {
		if got := judgeClock(c.gaps, allowed); got.Result != c.want {
			t.Errorf("%s: %s, %s, want %s", name, got.Result, got.Found, c.want)
		}
	}
}

func TestAGapIsWhatTheMeasurementCannotExplain(t *testing.T) {
	t.Parallel()
	at := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		date, began, ended, want time.Duration
	}{
		{0, 0, 10 * time.Millisecond, 0},
		{0, 900 * time.Millisecond, 950 * time.Millisecond, 0}, // of the same second
		{time.Minute, 0, time.Second, 59 * time.Second},
		{-time.Minute, 0, time.Second, -59 * time.Second},
	} {
		if got := clockAhead(at.Add(c.date), at.Add(c.began), at.Add(c.ended)); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
	if got := clockAhead(time.Time{}, at, at); got != 0 {
		t.Errorf("without a date: %s", got)
	}
}

func TestAnErrorIsShort(t *testing.T) {
	t.Parallel()
	if got := short(accepts(t.Context(), net.JoinHostPort("127.0.0.1", strconv.Itoa(process.Ports(t, 1))))); got != "connection refused" {
		t.Error(got)
	}
	if got := short(errors.New("as it is")); got != "as it is" {
		t.Error(got)
	}
}
