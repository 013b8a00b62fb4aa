package observe

import (
	"context"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/parallel"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
)

// observePrivacy finds out whether the network is private, and if so, the peer ids of its pods.
func (r *Reader) observePrivacy(ctx context.Context, o *view.Observation) error {
	o.Private = wantsPrivacy(o.Cluster(), o.Invitation) || (r.ReadyToBegin && o.Cluster().BecomesPrivate())
	if !o.Private {
		return nil
	}

	// A pod that is down stays on the list until it returns with other keys, or is scaled away.
	live := &corev1.ConfigMap{}
	if _, err := r.Objects.GetCached(ctx, desired.LiveName(o.Network.Name), live); err != nil {
		return err
	}
	o.PodIDs = desired.PodIDsOf(live)
	maps.DeleteFunc(o.PodIDs, func(ordinal int32, _ string) bool { return ordinal >= o.Cluster().CurrentReplicas() })

	return r.attestNewPods(ctx, o)
}

// wantsPrivacy reports whether the nodes are to be private. If the spec does not say, they follow the invitation or
// stay as they are.
func wantsPrivacy(cl *view.Cluster, inv *invitation.Invitation) bool {
	if declared := cl.Network.Spec.Private; declared != nil {
		return *declared
	}
	invited := inv != nil && inv.Private
	return invited || wasPrivate(cl)
}

// wasPrivate reports whether the network is private already. After a rollback or a restore, only its nodes may know.
func wasPrivate(cl *view.Cluster) bool {
	remembers := func(v *view.Pod) bool { return v.Node.Private && v.Node.GenesisHash == cl.KnownGenesisHash() }
	switch {
	case slices.ContainsFunc(cl.Pods.WithGenesis(), remembers):
		return true
	case cl.StatefulSet != nil:
		return desired.IsPrivate(&cl.StatefulSet.Spec.Template.Spec)
	}
	return cl.Genesis != nil && cl.Genesis.ConfigMap.Annotations[desired.PrivateAnnotation] != ""
}

// attestNewPods has each pod whose node reports a new key prove its identity, and records its peer id.
func (r *Reader) attestNewPods(ctx context.Context, o *view.Observation) error {
	unlisted := lists.Filter(o.Pods, func(v *view.Pod) bool {
		stays := v.Ordinal < o.Cluster().CurrentReplicas()
		return stays && v.Node != nil && o.PodIDs[v.Ordinal] != chainclient.PeerID(v.Node.PeerKey)
	})
	if len(unlisted) == 0 {
		return nil
	}

	stored := &corev1.Secret{}
	if _, err := r.Objects.Get(ctx, desired.CeremonyName(o.Network.Name), stored); err != nil {
		return err
	}
	secret, valid := view.DecodeCeremonySecret(stored)
	if !valid {
		return nil // EnsureCeremonySecret creates or reports it
	}

	type answer struct {
		identity chain.Identity
		err      error
	}
	answers := parallel.Map(unlisted, func(v *view.Pod) answer {
		identity, err := r.Nodes.Attest(ctx, v.Pod.Status.PodIP, secret, desired.NetworkUIDOf(&v.Pod.Spec), v.Ordinal)
		return answer{identity, err}
	})
	for i, v := range unlisted {
		if err := answers[i].err; err != nil {
			recordFailure(o, "the identity of "+v.Pod.Name, err)
			continue
		}
		o.PodIDs[v.Ordinal] = chainclient.PeerID(answers[i].identity.Keys.Peer)
	}
	return nil
}
