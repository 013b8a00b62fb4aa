package explorer

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/httpapi/api"
)

// peersPage has the connected peers of this node and, if it is private, why it admits each.
type peersPage struct {
	Self       peerName
	Private    bool
	Peers      []shownPeer
	Hosts      []shownPeer // the peers that list guests
	NotPrivate int         // the admitted peers that serve any peer
}

// shownPeer is a row of [peersPage].
type shownPeer struct {
	api.Peer
	Name     peerName
	ListedBy []peerName // the nodes that admit it as a guest
	Lists    []peerName // its own guests
}

// peerName is how a page refers to a node.
type peerName struct {
	ID    string
	Owner string // that it claims; empty if it claims none or is not connected
	Self  bool   // it is the node that serves the page
}

// Short keeps the end of the id, because all ids begin alike.
func (n peerName) Short() string {
	const kept = 8
	return "…" + n.ID[max(0, len(n.ID)-kept):]
}

func (e *Explorer) peers(c echo.Context) error {
	ch := e.backend.Chain()
	body := peersPageOf(e.backend.Node(), ch.Peers())
	return e.show(c, http.StatusOK, "peers.html", page{Title: "Peers", Live: true, Height: ch.Tip(), JSON: "/peers", Body: body})
}

func peersPageOf(self api.Node, peers []api.Peer) *peersPage {
	owners := map[string]string{self.PeerID: self.Owner} // by peer id
	for _, p := range peers {
		owners[p.PeerID] = p.Owner
	}
	name := func(id string) peerName { return peerName{ID: id, Owner: owners[id], Self: id == self.PeerID} }
	names := func(ids *[]string) (all []peerName) {
		if ids == nil {
			return nil
		}
		for _, id := range *ids {
			all = append(all, name(id))
		}
		return all
	}

	body := &peersPage{Self: name(self.PeerID), Private: self.Private}
	for _, p := range slices.SortedFunc(slices.Values(peers), comparePeers) {
		shown := shownPeer{Peer: p, Name: name(p.PeerID), ListedBy: names(p.GuestOf), Lists: names(p.Guests)}
		body.Peers = append(body.Peers, shown)
		if len(shown.Lists) > 0 {
			body.Hosts = append(body.Hosts, shown)
		}
		if p.NotPrivate {
			body.NotPrivate++
		}
	}
	return body
}

// comparePeers orders peers by admission, and keeps those of one owner together.
func comparePeers(a, b api.Peer) int {
	admissions := []string{api.AdmissionMember, api.AdmissionGuest, api.AdmissionStranger}
	return cmp.Or(
		cmp.Compare(slices.Index(admissions, a.Admission), slices.Index(admissions, b.Admission)),
		cmp.Compare(a.Owner, b.Owner),
		cmp.Compare(a.PeerID, b.PeerID),
	)
}
