package controllers

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/policy"
)

const (
	// admissionTimeout is how long the pods of a private network may take to connect to another owner.
	admissionTimeout = 15 * time.Second
	// maxNamedPods is how many peer ids fit into a message.
	maxNamedPods = 10
)

// diagnoseAdmission reports a private network that no other owner admits, with what that owner needs to know.
func (r *Reconciler) diagnoseAdmission(ctx context.Context, o *observation) (found problems, err error) {
	if !o.private || !o.awaitsAdmission(r.Now()) {
		return nil, nil
	}
	accounts, err := r.storedAccounts(ctx, o.net)
	if err != nil {
		return nil, err
	}

	var ids []string
	for _, ordinal := range slices.Sorted(maps.Keys(o.podIDs)) {
		ids = append(ids, o.podIDs[ordinal])
	}
	request := "list these peer ids as guests: " + strings.Join(ids, " ")
	if len(ids) > maxNamedPods {
		request = "list the peer ids in status.validators as guests"
	}
	if !accounts.Treasury.IsZero() {
		request += fmt.Sprintf(", and to send the stake to the treasury %s", accounts.Treasury)
	}

	found.add(v1alpha1.ReasonNotAdmitted,
		"no pod is connected to another owner of this private chain: ask an owner to %s; "+
			"if the pods are listed already, check that they can reach the other owners", request)
	return found, nil
}

// awaitsAdmission reports whether the pods of a shared chain need to be guests, and have had time to connect in vain.
func (o *observation) awaitsAdmission(now time.Time) bool {
	hearsQuorum := o.chain != nil && o.chain.hearsQuorum()
	member := slices.ContainsFunc(o.withGenesis(), func(v *podView) bool { return v.node.Validator })
	if !o.shared() || o.genesis == nil || len(o.podIDs) == 0 || hearsQuorum || member {
		return false
	}

	connected := func(v *podView) bool {
		downloads := v.joinsBySnapshot() && v.peers == nil && !v.seeksSnapshot()
		return downloads || len(o.foreignPeers(v)) > 0
	}
	triedInVain := func(v *podView) bool {
		age := min(now.Sub(v.pod.CreationTimestamp.Time), now.Sub(o.genesis.configMap.CreationTimestamp.Time))
		return age >= admissionTimeout && (v.peers != nil || v.seeksSnapshot())
	}
	return !slices.ContainsFunc(o.pods, connected) && slices.ContainsFunc(o.pods, triedInVain)
}

// foreignPeers are the known peers of a pod, apart from the other pods of the network.
func (o *observation) foreignPeers(v *podView) []chainclient.Peer {
	if v.peers == nil {
		return nil
	}
	own := slices.Collect(maps.Values(o.podIDs))
	return filter(*v.peers, func(p chainclient.Peer) bool { return !slices.Contains(own, p.ID) })
}

// diagnoseOpenPeers reports the admitted peers that serve the chain to any peer. The network's own pods are left out:
// the rollout makes them private.
func diagnoseOpenPeers(o *observation) (found problems) {
	if !o.private {
		return nil
	}

	open := map[string]string{} // descriptions, by peer id
	for _, v := range o.pods {
		for _, p := range filter(o.foreignPeers(v), func(p chainclient.Peer) bool { return p.Open }) {
			open[p.ID] = p.ID
			if p.Owner != "" {
				open[p.ID] += " of " + p.Owner
			}
		}
	}

	if len(open) > 0 {
		found.add(v1alpha1.ReasonPeerNotPrivate,
			"anyone can read the chain through peers that are not private (%s): "+
				"ask their owners to set spec.private or --private-chain",
			policy.FirstOf(slices.Sorted(maps.Values(open)), 3, ", ", "%s"))
	}
	return found
}
