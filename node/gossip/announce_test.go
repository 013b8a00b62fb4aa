package gossip

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"

	ma "github.com/multiformats/go-multiaddr"
)

func TestPeersReceiveTheAddressesOfAnAnnouncedName(t *testing.T) {
	t.Parallel()
	outside, err := net.Listen("tcp", "127.0.0.9:0")
	if err != nil {
		t.Skipf("this machine has no second loopback address: %v", err)
	}
	t.Cleanup(func() { _ = outside.Close() })
	_, port, _ := net.SplitHostPort(outside.Addr().String())
	n := start(t, func(c *Config) {
		c.Live = func() Settings { return Settings{Announce: "node.example:" + port} }
		c.resolve = func(context.Context, string, string) ([]netip.Addr, error) {
			return []netip.Addr{netip.MustParseAddr("::ffff:127.0.0.9")}, nil
		}
	})
	eventually(t, "the name is looked up", func() bool { return len(n.IPs(nil)) == 2 })
	other := connect(t, n)
	waitConnected(t, n, other)
	eventually(t, "a peer knows the announced address", func() bool {
		return slices.ContainsFunc(other.host.Peerstore().Addrs(n.ID()), func(a ma.Multiaddr) bool { return a.String() == "/ip4/127.0.0.9/tcp/"+port })
	})
}

func TestWhatCannotBeAnnouncedIsRefused(t *testing.T) {
	t.Parallel()
	for _, good := range []string{"node.example.org:8010", "192.0.2.7:1", "[2001:db8::7]:65535", "localhost:8010", "my_node:8010", "node.example.org.:8010"} {
		if _, _, err := ParseAnnounced(good); err != nil {
			t.Errorf("%s: %v", good, err)
		}
	}
	for bad, says := range map[string]string{
		"":                         "HOST:PORT",
		"node.example.org":         "HOST:PORT",
		"2001:db8::7":              "HOST:PORT",
		"http://node.example:8010": "HOST:PORT",
		"node.example.org:":        "not a port",
		"node.example.org:0":       "not a port",
		"node.example.org:http":    "not a port",
		":8010":                    "neither",
		"0.0.0.0:8010":             "others cannot connect",
		"[::]:8010":                "others cannot connect",
		"224.0.0.1:8010":           "others cannot connect",
		"300.1.1.1:8010":           "neither",
		"my node:8010":             "neither",
		"a..b:8010":                "neither",
	} {
		if _, _, err := ParseAnnounced(bad); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%q: %v, want %q", bad, err, says)
		}
	}
}
