package quorum

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestBarringTheOnlyReachableOwnerIsNoticed(t *testing.T) {
	t.Parallel()
	barred, other := chain.Address{1}, chain.Address{2}.String()
	self := &api.Node{PeerID: "self", Address: chain.Address{3}, Validator: true}
	hidden := api.Peer{PeerID: "barred", Validator: barred.String(), Owner: "acme"}
	announced := hidden
	announced.Announced = "acme.example:8010"
	relayed := api.Peer{PeerID: "b", Validator: other, Address: "/ip4/192.0.2.1/tcp/1/p2p/barred/p2p-circuit"}

	for name, c := range map[string]struct {
		peers []api.Peer
		want  bool
	}{
		"only it announces an address": {[]api.Peer{announced}, true},
		"it relays":                    {[]api.Peer{hidden, relayed}, true},
		"only its sibling announces":   {[]api.Peer{hidden, {PeerID: "b", Validator: other, Owner: "acme", Announced: "b:1"}}, true},
		"a follower announces too":     {[]api.Peer{announced, {PeerID: "b", Announced: "b:1"}}, true},
		"another owner announces too":  {[]api.Peer{announced, {PeerID: "b", Validator: other, Announced: "b:1"}}, false},
		"all are in one network":       {[]api.Peer{hidden}, false},
		"it is offline":                {nil, false},
	} {
		if got := isLastReachable(barred, self, c.peers); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
