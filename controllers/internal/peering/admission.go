package peering

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
)

// DiagnoseAdmission reports a private network that no other owner admits, with what that owner needs to know.
func (s *Syncer) DiagnoseAdmission(ctx context.Context, in *Input) (found problem.List, err error) {
	if !in.Private || !in.Peers.AwaitsAdmission(s.Now()) {
		return nil, nil
	}
	stored, err := s.Objects.Secret(ctx, desired.TreasuryName(in.Network.Name))
	if err != nil {
		return nil, err
	}

	var ids []string
	for _, ordinal := range slices.Sorted(maps.Keys(in.PodIDs)) {
		ids = append(ids, in.PodIDs[ordinal])
	}
	request := "list these peer ids as guests: " + strings.Join(ids, " ")
	if len(ids) > view.MaxNamedPods {
		request = "list the peer ids in status.validators as guests"
	}
	if treasury, _ := kube.NamedAccount(stored); !treasury.IsZero() {
		request += fmt.Sprintf(", and to send the stake to the treasury %s", treasury)
	}

	found.Add(v1alpha1.ReasonNotAdmitted,
		"no pod is connected to another owner of this private chain: ask an owner to %s; "+
			"if the pods are listed already, check that they can reach the other owners", request)
	return found, nil
}

// DiagnoseOpenPeers reports the admitted peers that serve the chain to any peer. The network's own pods are left out:
// the rollout makes them private.
func (in *Input) DiagnoseOpenPeers() (found problem.List) {
	if !in.Private {
		return nil
	}

	open := map[string]string{} // descriptions, by peer id
	for _, v := range in.Pods {
		for _, p := range lists.Filter(in.Peers.ForeignPeers(v), func(p chainclient.Peer) bool { return p.Open }) {
			open[p.ID] = p.ID
			if p.Owner != "" {
				open[p.ID] += " of " + p.Owner
			}
		}
	}

	if len(open) > 0 {
		found.Add(v1alpha1.ReasonPeerNotPrivate,
			"anyone can read the chain through peers that are not private (%s): "+
				"ask their owners to set spec.private or --private-chain",
			policy.FirstOf(slices.Sorted(maps.Values(open)), 3, ", ", "%s"))
	}
	return found
}
