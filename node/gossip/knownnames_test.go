package gossip

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip/internal/address"
)

func resolvesToLoopback(context.Context, string, string) ([]netip.Addr, error) {
	return []netip.Addr{loopback}, nil
}

// savedName returns the name that a node would save of a peer.
func savedName(n, peer *node) string {
	file, _ := n.discovery.encodeKnown()
	if k := must(readKnown(file))[peer.key.Public()]; k != nil {
		return k.Name
	}
	return ""
}

func TestTheNameOfAPeerIsSaved(t *testing.T) {
	t.Parallel()
	announcing := start(t, func(c *Config) {
		c.Live = func() Settings { return Settings{Announce: "announced.example:8010"} }
		c.resolve = func(context.Context, string, string) ([]netip.Addr, error) { return nil, errors.New("no such host") }
	})
	seed := start(t, nil)
	n := start(t, func(c *Config) {
		c.Seeds = []string{announcing.seed(), fmt.Sprintf("/dns/seed.example/tcp/%d/p2p/%s", seed.Port(), seed.ID())}
		c.resolve = resolvesToLoopback
	})

	eventually(t, "it has the announced name", func() bool { return savedName(n, announcing) == "announced.example:8010" })
	eventually(t, "it has the seed's name", func() bool { return savedName(n, seed) == fmt.Sprint("seed.example:", seed.Port()) })
}

func TestAKnownPeerIsFoundByItsNameOrByItsAddress(t *testing.T) {
	t.Parallel()
	for name, moved := range map[string]bool{"its address has changed": true, "the name server does not answer": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			other := start(t, nil)
			port, resolve := refusingPort(t), resolvesToLoopback
			if !moved {
				port = other.Port()
				resolve = func(ctx context.Context, _, _ string) ([]netip.Addr, error) {
					<-ctx.Done()
					return nil, ctx.Err()
				}
			}

			file := fmt.Sprintf(`{"version":1,"peers":{"%s":{"addresses":["127.0.0.1:%d"],"name":"node.example:%d"}}}`,
				must(chain.PublicKey(other.key.Public()).MarshalText()), port, other.Port())
			n := start(t, func(c *Config) {
				c.KnownPeers = []byte(file)
				c.resolve = resolve
			})
			waitConnected(t, n, other)
		})
	}
}

func TestTheNameOfARemotePeerDoesNotLeadToLoopback(t *testing.T) {
	t.Parallel()
	cfg := idleConfig(t)
	cfg.resolve = resolvesToLoopback
	if found := must(New(cfg)).discovery.resolveName(t.Context(), "node.example:8010", false); len(found) > 0 {
		t.Errorf("it would dial %v", found)
	}
}

func TestTheLargestFileOfKnownPeersCanBeReadAgain(t *testing.T) {
	t.Parallel()
	label := strings.Repeat("a", 62) + "."
	k := &knownPeer{Owner: strings.Repeat("a", 32), Name: strings.Repeat(label, 4) + "a:65535"}
	for range maxKnownAddrs {
		ip := netip.MustParseAddr("2001:ffff:ffff:ffff:ffff:ffff:ffff:ffff")
		k.Addresses = append(k.Addresses, address.TCPEndpoint(address.TCP(ip, 65535)))
	}
	peers := map[chain.PublicKey]*knownPeer{}
	for i := range maxKnownPeers {
		peers[chain.PublicKey{byte(i)}] = k
	}

	file := must(json.Marshal(knownFile{knownVersion, peers}))
	if _, err := readKnown(file); err != nil || len(file) > MaxKnownPeersBytes {
		t.Errorf("it has %d bytes: %v", len(file), err)
	}
}
