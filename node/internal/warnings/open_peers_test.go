package warnings

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/gossip"
)

func TestOnlyAdmittedPeersThatAreOpenAreNamed(t *testing.T) {
	t.Parallel()
	quiet := []gossip.Peer{{Admission: gossip.Stranger}, {Admission: gossip.Member, Private: true}}
	if text := openPeers(quiet); text != "" {
		t.Errorf("without an open peer, the warning is: %s", text)
	}

	open := gossip.Peer{ID: "peer", Admission: gossip.Guest, Owner: "acme", Open: true}
	text := openPeers(slices.Concat(quiet, slices.Repeat([]gossip.Peer{open}, namedPeers+2)))
	for _, want := range []string{open.ID.String() + " (guest, owner acme)", "and 2 more", "--private-chain"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in: %s", want, text)
		}
	}
}
