package invitation

import (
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
	// peerPattern has the ID of an Ed25519 key, the only kind that nodes have.
	peerPattern = regexp.MustCompile(`^/(dns[46]?|ip[46])/([^/]+)/tcp/(\d+)/p2p/12D3KooW[1-9A-HJ-NP-Za-km-z]{44}$`)
	hostPattern = regexp.MustCompile(`^([\w-]+\.)*[\w-]*[A-Za-z][\w-]*\.?$`)
)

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
	protocol := ""
	host, port, _ := net.SplitHostPort(peer)
	if m := peerPattern.FindStringSubmatch(peer); m != nil {
		protocol, host, port = m[1][:3], m[2], m[3]
	}
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 || protocolOf(host) == "" || protocol != "" && protocol != protocolOf(host) {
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
