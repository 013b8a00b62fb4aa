package controllers

import (
	"context"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/parallel"
)

// observePrivacy finds out whether the network is private, and if so, the peer ids of its pods.
func (r *Reconciler) observePrivacy(ctx context.Context, o *observation) error {
	o.private = o.wantsPrivacy()
	if !o.private {
		return nil
	}

	// A pod that is down stays on the list until it returns with other keys, or is scaled away.
	live := &corev1.ConfigMap{}
	if _, err := read(ctx, r.Client, o.net, desired.LiveName(o.net.Name), live); err != nil {
		return err
	}
	o.podIDs = desired.PodIDsOf(live)
	maps.DeleteFunc(o.podIDs, func(ordinal int32, _ string) bool { return ordinal >= o.currentReplicas() })

	return r.attestNewPods(ctx, o)
}

// wantsPrivacy reports whether the nodes are to be private. If the spec does not say, they follow the invitation or
// stay as they are.
func (o *observation) wantsPrivacy() bool {
	if declared := o.net.Spec.Private; declared != nil {
		return *declared
	}
	invited := o.invitation != nil && o.invitation.Private
	return invited || o.wasPrivate()
}

// wasPrivate reports whether the network is private already. After a rollback or a restore, only its nodes may know.
func (o *observation) wasPrivate() bool {
	remembers := func(v *podView) bool { return v.node.Private && v.node.GenesisHash == o.knownGenesisHash() }
	switch {
	case slices.ContainsFunc(o.withGenesis(), remembers):
		return true
	case o.set != nil:
		return desired.IsPrivate(&o.set.Spec.Template.Spec)
	}
	return o.genesis != nil && o.genesis.configMap.Annotations[desired.PrivateAnnotation] != ""
}

// recordPrivacy notes in the metadata of the genesis whether the network is private.
func recordPrivacy(private bool, m *metav1.ObjectMeta) {
	if private {
		metav1.SetMetaDataAnnotation(m, desired.PrivateAnnotation, "true")
	} else {
		delete(m.Annotations, desired.PrivateAnnotation)
	}
}

// waitsForPrivatePods is what the genesis waits for while [observation.wouldStartOpen].
const waitsForPrivatePods = "the pods restart to become private"

// wouldStartOpen reports whether a private network has pods that would serve a new genesis and its blocks to any peer.
func (o *observation) wouldStartOpen() bool {
	openTemplate := o.set != nil && !desired.IsPrivate(&o.set.Spec.Template.Spec)
	openPod := slices.ContainsFunc(o.pods, func(v *podView) bool { return !desired.IsPrivate(&v.pod.Spec) })
	return o.private && (openTemplate || openPod)
}

// attestNewPods has each pod whose node reports a new key prove its identity, and records its peer id.
func (r *Reconciler) attestNewPods(ctx context.Context, o *observation) error {
	unlisted := filter(o.pods, func(v *podView) bool {
		stays := v.ordinal < o.currentReplicas()
		return stays && v.node != nil && o.podIDs[v.ordinal] != chainclient.PeerID(v.node.PeerKey)
	})
	if len(unlisted) == 0 {
		return nil
	}

	stored := &corev1.Secret{}
	if _, err := read(ctx, r.Reader, o.net, desired.CeremonyName(o.net.Name), stored); err != nil {
		return err
	}
	secret, valid := decodeCeremonySecret(stored)
	if !valid {
		return nil // ensureCeremonySecret creates or reports it
	}

	answers := parallel.Map(unlisted, func(v *podView) attestation {
		identity, err := r.Nodes.Attest(ctx, v.pod.Status.PodIP, secret, desired.NetworkUIDOf(&v.pod.Spec), v.ordinal)
		return attestation{identity, err}
	})
	for i, v := range unlisted {
		if err := answers[i].err; err != nil {
			o.recordFailure("the identity of "+v.pod.Name, err)
			continue
		}
		o.podIDs[v.ordinal] = chainclient.PeerID(answers[i].identity.Keys.Peer)
	}
	return nil
}
