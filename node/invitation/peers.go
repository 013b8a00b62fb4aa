package invitation

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/textfile"
)

// MaxPeers is the most peers in an invitation.
const MaxPeers = 32

var (
	peerPattern = regexp.MustCompile(`^/(?:dns|ip)([46]?)/([^/]+)/tcp/(\d+)/p2p/(\w{1,128})$`)
	idPattern   = regexp.MustCompile(`^12D3KooW[1-9A-HJ-NP-Za-km-z]{44}$`) // of an Ed25519 key, the only kind that nodes have
	hostPattern = regexp.MustCompile(`^([\w-]+\.)*[\w-]*[A-Za-z][\w-]*\.?$`)
)

// Peer has the parts of an entry of --peers or of [Invitation.Peers].
type Peer struct {
	Network    string // ip, ip4 or ip6, as for [net.Resolver.LookupNetIP]
	Host, Port string
	ID         string // empty: Port is that of the API, not the one for peers
}

// SplitPeer splits /PROTOCOL/HOST/tcp/PORT/p2p/ID, or whatever [net.SplitHostPort] accepts. It does not check the parts.
func SplitPeer(text string) (Peer, error) {
	if m := peerPattern.FindStringSubmatch(text); m != nil {
		return Peer{Network: "ip" + m[1], Host: m[2], Port: m[3], ID: m[4]}, nil
	}
	if strings.HasPrefix(text, "/") {
		return Peer{}, errors.New("a part is missing or unknown")
	}
	host, port, err := net.SplitHostPort(text)
	return Peer{Network: "ip", Host: host, Port: port}, err
}

// PeerAddress returns the entry of [Invitation.Peers] for the node with a peer ID that announces HOST:PORT.
func PeerAddress(announced, id string) (string, error) {
	host, port, err := net.SplitHostPort(announced)
	if err != nil {
		return "", err
	}
	peer := fmt.Sprintf("/%s/%s/tcp/%s/p2p/%s", protocolOf(host), host, port, id)
	return peer, CheckPeer(peer)
}

// protocolOf returns ip4, ip6 or dns; "" if host is neither an address nor a name.
func protocolOf(host string) string {
	switch ip, err := netip.ParseAddr(host); {
	case ip.Is4():
		return "ip4"
	case err == nil && ip.Zone() == "":
		return "ip6"
	case len(host) <= 253 && hostPattern.MatchString(host):
		return "dns"
	}
	return ""
}

// CheckPeer returns what is wrong with an entry of [Invitation.Peers].
func CheckPeer(peer string) error {
	p, _ := SplitPeer(peer) // after an error it has no port
	protocol := protocolOf(p.Host)
	port, err := strconv.ParseUint(p.Port, 10, 16)
	if err != nil || port == 0 || protocol == "" || p.ID != "" && (!idPattern.MatchString(p.ID) || !strings.HasPrefix(peer, "/"+protocol)) {
		return fmt.Errorf("%s is not a peer: write /dns/HOST/tcp/PORT/p2p/ID, with ip4 or ip6 for an IP address, or HOST:PORT of a node's API", textfile.Quote(peer))
	}
	return nil
}

// parsePeers reads peers between white space; # begins a comment.
func parsePeers(text string) (peers []string, err error) {
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(line, "#")
		for peer := range strings.FieldsSeq(line) {
			if err := CheckPeer(peer); err != nil {
				return nil, err
			}
			if peers = append(peers, peer); len(peers) > MaxPeers {
				return nil, fmt.Errorf("there are more than %d: a few are enough, a node learns the others from them", MaxPeers)
			}
		}
	}
	return peers, nil
}
