package query

import (
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Peers implements httpapi.Chain.
func (c *Chain) Peers() []api.Peer {
	set, peers := c.view.Load().Set, c.from.Network.Peers()
	out := make([]api.Peer, len(peers))
	for i, p := range peers {
		out[i] = api.Peer{
			PeerID: p.ID.String(), Address: p.Addr, Direction: "outbound", Height: p.Height,
			ConnectedSince: api.TimeOf(p.Since), LatencyMs: float64(p.Latency.Microseconds()) / 1000, Version: p.Version,
			Owner: p.Owner, Announced: p.Announced, Relayed: p.Relayed,
			Admission: string(p.Admission), GuestOf: peerIDs(p.Hosts), Guests: peerIDs(p.Guests),
			Private: p.Private, NotPrivate: p.Open,
		}
		if p.Inbound {
			out[i].Direction = "inbound"
		}
		if member, ok := set.ByPeer(p.Key); ok {
			out[i].Validator = set.At(member).Address.String()
		}
	}
	return out
}

// peerIDs returns nil for an empty list, which the API omits.
func peerIDs(ids []gossip.PeerID) *[]string {
	if len(ids) == 0 {
		return nil
	}
	texts := make([]string, len(ids))
	for i, id := range ids {
		texts[i] = id.String()
	}
	return &texts
}

// Privacy counts the connected peers by their admission. It returns nil if the node is not private.
func (c *Chain) Privacy() *api.Privacy {
	if !c.from.Private {
		return nil
	}

	count := &api.Privacy{}
	for _, p := range c.from.Network.Peers() {
		switch p.Admission {
		case gossip.Member:
			count.Members++
		case gossip.Guest:
			count.Guests++
		default:
			count.Strangers++
		}
		if p.Open {
			count.NotPrivate++
		}
	}
	return count
}
