package genesis

import "github.com/posnet/posnet/node/invitation"

const defaultPeerPort = "8010"

const peerPortWarning = "%s has the default port for peers, but a newcomer asks the API at HOST:PORT. " +
	"Give the port of the API (8050), or write /dns/HOST/tcp/PORT/p2p/ID"

// hasPeerPortWithoutID reports whether a peer is written as the address of an API, with a port that is probably not the API's.
func hasPeerPortWithoutID(text string) bool {
	peer, err := invitation.SplitPeer(text)
	return err == nil && peer.ID == "" && peer.Port == defaultPeerPort
}
