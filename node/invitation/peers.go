package invitation

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"strconv"
	"strings"

	ma "github.com/multiformats/go-multiaddr"

	"github.com/posnet/posnet/pkg/files/textfile"
)

// MaxPeers is the most peers in an invitation.
const MaxPeers = 32

// ed25519IDPattern matches the peer IDs of nodes, which have no other kind of key.
var ed25519IDPattern = regexp.MustCompile(`^12D3KooW[1-9A-HJ-NP-Za-km-z]{44}$`)

// lookupNetworks has the [Peer.Network] for each protocol that an entry may begin with.
var lookupNetworks = map[int]string{
	ma.P_DNS: "ip", ma.P_DNS4: "ip4", ma.P_DNS6: "ip6",
	ma.P_IP4: "ip4", ma.P_IP6: "ip6",
}

var errPeerParts = errors.New("a part is missing or unknown")

// Peer has the parts of an entry of --peers or of [Invitation.Peers].
type Peer struct {
	Network    string // ip, ip4 or ip6, as for [net.Resolver.LookupNetIP]
	Host, Port string
	ID         string // empty: Port is that of the API, not the one for peers
}

// SplitPeer splits /PROTOCOL/HOST/tcp/PORT/p2p/ID, or whatever [net.SplitHostPort] accepts. See [CheckPeer] for more checks.
func SplitPeer(text string) (Peer, error) {
	if strings.HasPrefix(text, "/") {
		return splitMultiaddr(text)
	}
	host, port, err := net.SplitHostPort(text)
	return Peer{Network: "ip", Host: host, Port: port}, err
}

func splitMultiaddr(text string) (Peer, error) {
	parts, err := ma.NewMultiaddr(text)
	if err != nil {
		return Peer{}, err
	}
	if len(parts) != 3 || parts[1].Code() != ma.P_TCP || parts[2].Code() != ma.P_P2P {
		return Peer{}, errPeerParts
	}

	// The ID stays as it is written: --peers accepts it as a CID too, but an invitation does not.
	id := text[strings.LastIndex(text, "/")+1:]
	p := Peer{Network: lookupNetworks[parts[0].Code()], Host: parts[0].Value(), Port: parts[1].Value(), ID: id}

	// The library also reads other spellings, such as /ipfs/ or a final slash, which released nodes refuse.
	usualSpelling := strings.HasSuffix(text, "/p2p/"+id)
	if p.Network == "" || !usualSpelling {
		return Peer{}, errPeerParts
	}
	return p, nil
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
	case IsHostName(host) && hasLetter(lastLabel(host)):
		return "dns"
	}
	return ""
}

// CheckPeer returns what is wrong with an entry of [Invitation.Peers].
func CheckPeer(peer string) error {
	p, _ := SplitPeer(peer) // after an error it has no port
	protocol := protocolOf(p.Host)
	port, err := strconv.ParseUint(p.Port, 10, 16)

	validEndpoint := protocol != "" && err == nil && port != 0
	isAPI := p.ID == ""
	validMultiaddr := strings.HasPrefix(peer, "/"+protocol) && ed25519IDPattern.MatchString(p.ID)
	if validEndpoint && (isAPI || validMultiaddr) {
		return nil
	}
	return fmt.Errorf("%s is not a peer: write /dns/HOST/tcp/PORT/p2p/ID, with ip4 or ip6 for an IP address, "+
		"or HOST:PORT of a node's API", textfile.Quote(peer))
}

// parsePeers reads peers between white space; # begins a comment.
func parsePeers(text string) (peers []string, err error) {
	for peer := range textfile.Words(text) {
		if err := CheckPeer(peer); err != nil {
			return nil, err
		}
		peers = append(peers, peer)
		if len(peers) > MaxPeers {
			return nil, fmt.Errorf("there are more than %d: a few are enough, a node learns the others from them", MaxPeers)
		}
	}
	return peers, nil
}
