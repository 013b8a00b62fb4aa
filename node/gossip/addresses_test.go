package gossip

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"

	"github.com/posnet/posnet/node/gossip/internal/address"
	"github.com/posnet/posnet/pkg/server/listen"
)

func TestPeersReachANodeOnAllAddressesByBothFamilies(t *testing.T) {
	t.Parallel()
	for _, all := range []string{"0.0.0.0", "::"} {
		for _, at := range []string{"127.0.0.1", "::1"} {
			for name, addr := range map[string]func(netip.Addr, int) ma.Multiaddr{"TCP": address.TCP, "QUIC": address.QUIC} {
				t.Run(fmt.Sprintf("%s by %s at %s", all, name, at), func(t *testing.T) {
					t.Parallel()
					if l, err := listen.TCP(t.Context(), at, 0); err != nil {
						t.Skipf("this machine has no %s: %v", at, err)
					} else {
						_ = l.Close()
					}
					n, other := start(t, func(c *Config) { c.ListenIP = all }), start(t, nil)
					to := peer.AddrInfo{ID: n.ID(), Addrs: []ma.Multiaddr{addr(netip.MustParseAddr(at), n.Port())}}
					if err := other.dial(t.Context(), to); err != nil {
						t.Fatal(err)
					}
				})
			}
		}
	}
}

func TestAPeerIsReportedWithAddressesThatTheAskerCanDial(t *testing.T) {
	t.Parallel()
	n, id := start(t, nil), mustID(t)
	for _, a := range []string{
		"/ip6/::1/udp/1/quic-v1", "/ip6/::1/tcp/1", "/ip6/fd00::7/udp/1/quic-v1", "/ip6/fd00::7/tcp/1", "/ip6/fd00::8/tcp/1",
		"/ip4/127.0.0.1/tcp/1", "/ip4/10.0.0.7/udp/1/quic-v1", "/ip4/10.0.0.7/tcp/1",
	} {
		n.host.Peerstore().AddAddr(id, ma.StringCast(a), time.Hour)
	}
	for asker, first := range map[string][]string{
		"/ip4/10.0.0.9/tcp/2": {"/ip4/10.0.0.7/tcp/1", "/ip4/10.0.0.7/udp/1/quic-v1"},
		"/ip6/fd00::9/tcp/2":  {"/ip6/fd00::7/tcp/1 /ip6/fd00::8/tcp/1", "/ip6/fd00::7/tcp/1 /ip6/fd00::8/tcp/1", "/ip6/fd00::7/udp/1/quic-v1"},
	} {
		info, ok := n.knownTo(ma.StringCast(asker), id).info(false)
		if !ok || len(info.Addrs) != maxKnownAddrs {
			t.Fatalf("%s is told %v", asker, info.Addrs)
		}
		for i, want := range first {
			if got := info.Addrs[i].String(); !slices.Contains(strings.Fields(want), got) {
				t.Errorf("%s is told %v, and address %d should be %s", asker, info.Addrs, i, want)
			}
		}
	}
}
