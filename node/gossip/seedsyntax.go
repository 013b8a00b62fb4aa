package gossip

import (
	"errors"
	"fmt"
	"net"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/posnet/posnet/node/invitation"
)

// seed is a parsed seed: the host to look up, and its targets without the IP.
type seed struct {
	network, host string // as for [net.Resolver.LookupNetIP]
	target
}

var errSeed = errors.New("is not host:port, the port being the API's (8050), " +
	"nor /dns/HOST/tcp/PORT/p2p/ID with the port for peers (8010)")

// CheckSeed returns what is wrong with a seed. That is either "host:apiPort", where GET /api/v1/node returns the peer
// id and port to dial, or "/dns/HOST/tcp/PORT/p2p/ID" with the port for peers, also with dns4, dns6, ip4 or ip6.
func CheckSeed(text string) error {
	if _, err := parseSeed(text); err != nil {
		return fmt.Errorf("%q %w: %w", text, errSeed, err)
	}
	return nil
}

func parseSeed(text string) (seed, error) {
	p, err := invitation.SplitPeer(text)
	if err != nil {
		return seed{}, err
	}
	s := seed{network: p.Network, host: p.Host, port: p.Port}
	if p.ID == "" {
		return s, nil
	}

	if _, _, err := ParseAnnounced(net.JoinHostPort(p.Host, p.Port)); err != nil {
		return seed{}, err
	}
	s.id, err = peer.Decode(p.ID)
	if err != nil {
		return seed{}, err
	}
	if _, err := KeyOf(s.id); err != nil {
		return seed{}, err
	}
	return s, nil
}
