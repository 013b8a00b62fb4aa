package explorer_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// peerID returns an id of the usual length that ends with a name of eight letters.
func peerID(name string) string { return httpapitest.PeerID[:len(httpapitest.PeerID)-len(name)] + name }

// MakePrivate makes the node private, with a peer of each kind.
func (w *world) MakePrivate() {
	acme, globex, follower := peerID("AcmeNode"), peerID("GlobexN1"), peerID("Follower")
	validator := w.Set.At(0).Address.String()
	w.peers = []api.Peer{
		{PeerID: peerID("Stranger"), Admission: api.AdmissionStranger, Direction: "outbound"},
		{
			PeerID: follower, Admission: api.AdmissionGuest, Owner: "initech", Private: true, Direction: "inbound",
			GuestOf: &[]string{httpapitest.PeerID, acme}, Guests: &[]string{peerID("Unwanted")}, Relayed: true, Height: 29,
		},
		{
			PeerID: globex, Admission: api.AdmissionMember, Owner: "globex", NotPrivate: true, Direction: "outbound",
			Validator: w.Spare.String(), Height: 30,
		},
		{
			PeerID: acme, Admission: api.AdmissionMember, Owner: "acme", Private: true, Direction: "inbound",
			Validator: validator, Guests: &[]string{follower, peerID("Newcomer")}, Height: 30,
		},
	}
}

// Peers implements [httpapi.Chain].
func (w *world) Peers() []api.Peer {
	if w.peers == nil {
		return w.Solo.Peers()
	}
	return w.peers
}

func (w *world) privacy() *api.Privacy {
	if w.peers == nil {
		return nil
	}

	var privacy api.Privacy
	for _, p := range w.peers {
		if p.NotPrivate {
			privacy.NotPrivate++
		}
	}
	return &privacy
}

var (
	tableRow = regexp.MustCompile(`<tr[^>]*><td>(.*)</td></tr>`)
	cellEdge = regexp.MustCompile(`</td><td[^>]*>`)
	anyTag   = regexp.MustCompile(`<[^>]+>`)
)

// rowsOf returns the text in the bodies of a page's tables, with | between cells.
func rowsOf(page string) (rows []string) {
	for _, row := range tableRow.FindAllStringSubmatch(page, -1) {
		text := strings.ReplaceAll(cellEdge.ReplaceAllString(row[1], " | "), "<div", " <div")
		rows = append(rows, strings.Join(strings.Fields(anyTag.ReplaceAllString(text, "")), " "))
	}
	return rows
}

func TestAPrivateNodeShowsWhoIsConnectedWhoAdmittedThemAndWhoIsNotPrivate(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.MakePrivate()
	h := w.Serve(t, httpapi.Options{}).Handler()

	shows(t, h, "/", 200, "1 peer is not private", `<a href="./peers">Peers</a>`)
	shows(t, h, "/peers", 200, "4 peers connected", "1 peer is not private", "<strong>no</strong>")
	want := []string{
		"…AcmeNode acme | member validator | yes | direct, inbound | 30",
		"…GlobexN1 globex | member validator | no | direct, outbound | 30",
		"…Follower initech | guest of this node and …AcmeNode acme | yes | relayed, inbound | 29",
		"…Stranger | stranger | not known | direct, outbound | 0",
		"…AcmeNode acme | " + peerID("Follower") + " initech " + peerID("Newcomer"),
		"…Follower initech not a member | " + peerID("Unwanted"),
	}
	if got := rowsOf(view(h, "/peers").Body.String()); !slices.Equal(got, want) {
		t.Errorf("the rows are\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}

	w.peers = []api.Peer{}
	shows(t, h, "/peers", 200, "0 peers connected")
	if page := view(h, "/").Body.String(); strings.Contains(page, "not private") {
		t.Errorf("the warning stays after its peer has left:\n%s", page)
	}
}

func TestAnOpenNodeShowsNoAdmission(t *testing.T) {
	t.Parallel()
	h := newWorld(t, 25).Serve(t, httpapi.Options{}).Handler()

	shows(t, h, "/peers", 200, "it serves the chain to any peer")
	if page := view(h, "/peers").Body.String(); strings.Contains(page, "Admission") || strings.Contains(page, ">Peers</a>") {
		t.Errorf("the page is that of a private node:\n%s", page)
	}
}
