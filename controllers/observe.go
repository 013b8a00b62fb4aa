package controllers

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
)

// observe reads everything that decisions need. Objects come from caches, except the genesis, the invitation, Secrets
// and events. With an error it returns what it has read before.
func (r *Reconciler) observe(ctx context.Context, n *v1alpha1.PoSNetwork) (*observation, error) {
	o := &observation{net: n, history: historyInStatus(n), check: lastChainCheck(&n.Status)}
	for _, observePart := range []func(context.Context, *observation) error{
		r.observeStatefulSet,
		r.observeTLS,
		r.observeServiceAccount,
		r.observeTemplateEdit,
		r.observePullFailures,
		r.observePodRefusal,
		r.observeClaims,
		r.observeRemovedClaims,
		r.observeVolumes,
		r.observeLostMachines,
		r.observePeering,
		r.observeGenesis,
		r.queryNodes,
		r.observeBegun,
		r.observeArchived,
		r.observeDownMachines,
		r.observeHistory,
		r.observeInvitation,
		r.observeRecovery,
		r.observePrivacy,
		r.observeTokens,
		r.queryChain,
		r.abbreviateMessages,
		r.queryTreasury,
		r.queryPeers,
		r.observeZones,
		r.observeRestore,
		r.observeContinuity,
		r.observeTransactions,
		r.observeResume,
		r.observeScheduledUpgrade,
	} {
		if err := observePart(ctx, o); err != nil {
			return o, err
		}
	}
	return o, nil
}

// observeStatefulSet reads the network's StatefulSet and its pods.
func (r *Reconciler) observeStatefulSet(ctx context.Context, o *observation) error {
	n := o.net
	set := &appsv1.StatefulSet{}
	found, err := read(ctx, r.Client, n, n.Name, set)
	if err != nil || !found || !owns(n, set) {
		return err
	}
	o.set = set
	o.templates = desired.TemplatesOf(set)

	m, now := r.memoryOf(n), r.Now()
	if *set.Spec.Replicas == 0 { // the pods of the next start do not count as replacements
		clear(m.pods)
	}

	var pods corev1.PodList
	selector := client.MatchingLabels(desired.SelectorLabels(n.Name))
	if err := r.Client.List(ctx, &pods, client.InNamespace(n.Namespace), selector); err != nil {
		return fmt.Errorf("list pods: %w", err)
	}
	for _, pod := range pods.Items {
		// Labels can be copied; the controller reference is set by UID.
		ordinal, ok := desired.Ordinal(n.Name, pod.Name)
		if ok && !pod.DeletionTimestamp.IsZero() {
			o.terminating = append(o.terminating, &pod)
		}
		if !ok || !metav1.IsControlledBy(&pod, set) {
			continue
		}
		revision := pod.Labels[appsv1.ControllerRevisionHashLabelKey]
		previous := m.recordPod(ordinal, pod.UID, revision, now)
		o.pods = append(o.pods, &podView{ordinal: ordinal, pod: &pod, revision: revision, previous: previous})
	}
	slices.SortFunc(o.terminating, func(a, b *corev1.Pod) int { return strings.Compare(a.Name, b.Name) })
	slices.SortFunc(o.pods, func(a, b *podView) int { return int(a.ordinal - b.ordinal) })
	return nil
}

// observePullFailures looks for the reason why images cannot be pulled.
func (r *Reconciler) observePullFailures(ctx context.Context, o *observation) error {
	for _, v := range filter(o.pods, (*podView).cannotPullImage) {
		why, _, err := r.lastWarning(ctx, o.net.Namespace, v.pod.UID, failedPull)
		if err != nil {
			return err
		}
		v.pullFailure = why
	}
	return nil
}

// observePodRefusal looks up why pods are not created, once they have been missing for creationTimeout.
func (r *Reconciler) observePodRefusal(ctx context.Context, o *observation) error {
	m, now := r.memoryOf(o.net), r.Now()
	switch {
	case o.set == nil || len(o.pods) >= int(*o.set.Spec.Replicas):
		m.missingSince = time.Time{}
	case m.missingSince.IsZero():
		m.missingSince = now
	case now.Sub(m.missingSince) >= creationTimeout:
		why, at, err := r.lastWarning(ctx, o.net.Namespace, o.set.UID, failedCreate)
		if err != nil {
			return err
		}
		earliest := m.missingSince.Add(-creationTimeout) // a refusal may precede the reconcile that first misses the pod
		o.refusal = podRefusal{why: why, current: at.After(earliest)}
	}
	return nil
}

// observeClaims lists the volume claims of all validators, including those that were scaled away.
func (r *Reconciler) observeClaims(ctx context.Context, o *observation) error {
	var from client.Reader = r.Client
	if o.mayEndPods() {
		from = r.Reader // the cache may not show yet that a claim is deleted
	}

	var claims corev1.PersistentVolumeClaimList
	mine := client.MatchingLabels{desired.NetworkLabel: o.net.Name}
	if err := from.List(ctx, &claims, client.InNamespace(o.net.Namespace), mine); err != nil {
		return fmt.Errorf("list volume claims: %w", err)
	}
	for _, c := range claims.Items {
		if _, ok := desired.ClaimOrdinal(o.net.Name, c.Name); ok {
			o.claims = append(o.claims, &c)
		}
	}
	slices.SortFunc(o.claims, func(a, b *corev1.PersistentVolumeClaim) int { return strings.Compare(a.Name, b.Name) })
	return nil
}

// observeGenesis reads the genesis from the API server: a stale cache could lead to a second ceremony.
func (r *Reconciler) observeGenesis(ctx context.Context, o *observation) error {
	stored := &corev1.ConfigMap{}
	found, err := read(ctx, r.Reader, o.net, desired.GenesisName(o.net.Name), stored)
	if err != nil || !found {
		return err
	}
	if err := refuseOtherNetwork(o.net, stored); err != nil {
		return err
	}

	g, err := parseStoredGenesis([]byte(stored.Data[desired.GenesisFile]))
	if err != nil {
		return blocked(v1alpha1.ReasonGenesisInvalid,
			"ConfigMap %s holds no valid genesis: %v; delete it, and it is restored from a node that has the right one",
			stored.Name, err)
	}
	o.genesis = &storedGenesis{g, stored}
	return nil
}

// parseStoredGenesis accepts only a file that pods of an older image can read too: plain JSON within their limit, with
// amounts as numbers and sorted lists.
func parseStoredGenesis(file []byte) (*chain.Genesis, error) {
	g, err := chain.ParseGenesis(file)
	if err != nil {
		return nil, err
	}

	if len(file) > chain.MaxGenesisBytes {
		return nil, fmt.Errorf("it has %d bytes, at most %d are allowed", len(file), chain.MaxGenesisBytes)
	}
	var asWritten chain.Genesis
	if err := json.Unmarshal(file, &asWritten); err != nil {
		return nil, err
	}
	if err := asWritten.Check(); err != nil {
		return nil, err
	}
	return g, nil
}

// observeScheduledUpgrade reads which upgrade of the protocol the nodes have been told of.
func (r *Reconciler) observeScheduledUpgrade(ctx context.Context, o *observation) error {
	if !o.upgradePending() {
		return nil
	}
	live := &corev1.ConfigMap{}
	if _, err := read(ctx, r.Client, o.net, desired.LiveName(o.net.Name), live); err != nil {
		return err
	}
	o.scheduledUpgrade = live.Data[desired.UpgradeKey]
	return nil
}
