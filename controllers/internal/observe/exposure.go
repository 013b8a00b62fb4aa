package observe

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/exposure"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
)

// observeExposure takes out of the spec what would let outsiders reach nodes that are not protected as declared, or a ledger that
// is open only because its spec is silent. All later steps see only what is left.
func (r *Reader) observeExposure(ctx context.Context, o *view.Observation) error {
	n, declared := o.Network, exposure.Of(o.Network)
	unprotected := lacksProtection(o.Cluster(), o.TerminatingPods, o.Private)
	openByDefault := n.Spec.Private == nil && !o.Private && n.Status.GenesisHash != "" && declared.IsExternal()

	var withheld []string
	if unprotected || (openByDefault && !o.Restore.Active) {
		applied, err := r.appliedExposure(ctx, n, o.LiveConfig, len(o.PeeringServices) > 0)
		if err != nil {
			return err
		}
		allowed := declared.Within(applied)
		if !unprotected && isJoining(n) {
			allowed.Peering = declared.Peering // the other owners may have to dial it before it can join them
		}
		withheld, o.Network = declared.Differences(allowed), allowed.Into(n)
	}

	fields := strings.Join(withheld, " and ")
	switch {
	case openByDefault:
		o.Unprotected = problem.New(v1alpha1.ReasonPrivacyUnstated, "the network has an address outside the cluster, and is not "+
			"private: set spec.private to false, which restarts nothing, or see docs/owners.md#make-an-existing-chain-private")
		if fields != "" {
			o.Unprotected.Message = fmt.Sprintf("what %s would open waits, because %s", fields, o.Unprotected.Message)
		}
	case fields != "":
		o.Unprotected = problem.New(v1alpha1.ReasonAwaitsProtection,
			"what %s would open waits until every pod has restarted with the declared privacy and tokens", fields)
		if slices.Contains(withheld, "spec.peering") && !o.Cluster().HaltAllowed() {
			o.Unprotected.Message += fmt.Sprintf("; if the quorum needs that peering, no pod restarts until you run "+
				"kubectl annotate posnet %s %s=true --overwrite", n.Name, policy.HaltAllowedAnnotation)
		}
	}
	return nil
}

// isJoining reports whether a network has yet to follow the chain of its invitation, or to get its stake there.
func isJoining(n *v1alpha1.PoSNetwork) bool {
	is := func(condition string) bool { return apimeta.IsStatusConditionTrue(n.Status.Conditions, condition) }
	return n.Spec.Join != nil && (!is(v1alpha1.ConditionReady) || !is(v1alpha1.ConditionStakeSynced))
}

// lacksProtection reports whether the template or a pod lacks the declared privacy or tokens.
func lacksProtection(cl *view.Cluster, terminating []*corev1.Pod, private bool) bool {
	var specs []*corev1.PodSpec
	if cl.StatefulSet != nil {
		specs = append(specs, &cl.StatefulSet.Spec.Template.Spec)
	}
	for _, v := range cl.Pods {
		specs = append(specs, &v.Pod.Spec)
	}
	for _, pod := range terminating {
		specs = append(specs, &pod.Spec)
	}

	tokens := desired.DeclaredTokenSecret(desired.Input{Network: cl.Network, Private: private})
	return slices.ContainsFunc(specs, func(pod *corev1.PodSpec) bool {
		return (private && !desired.IsPrivate(pod)) || (tokens != "" && desired.TokenSecretOf(pod) != tokens)
	})
}

// appliedExposure is the recorded one. Without a record, as after an upgrade of the operator, it is the declared one, apart from
// the addresses that a change of the spec has yet to create.
func (r *Reader) appliedExposure(
	ctx context.Context, n *v1alpha1.PoSNetwork, live *corev1.ConfigMap, hasPeering bool,
) (exposure.Exposure, error) {
	declared := exposure.Of(n)
	if live != nil {
		if record := kube.ReadRecord[*exposure.Exposure](live, exposure.Annotation); record != nil {
			return *record, nil
		}
	}
	mayBeWithheld := apimeta.IsStatusConditionFalse(n.Status.Conditions, v1alpha1.ConditionLedgerProtected)
	if n.Generation == n.Status.ObservedGeneration && !mayBeWithheld && !n.Spec.Paused {
		return declared, nil
	}

	name, service := desired.APIServiceName(n.Name), &corev1.Service{}
	hasService, err := r.Objects.GetCached(ctx, name, service)
	if err != nil {
		return declared, err
	}
	if !hasService || service.Spec.Type == corev1.ServiceTypeClusterIP {
		declared.Service = v1alpha1.ServiceSpec{}
	}
	if !hasPeering {
		declared.Peering = nil
	}
	hasIngress, err := r.Objects.GetCached(ctx, name, &networkingv1.Ingress{})
	if !hasIngress {
		declared.Ingress = nil
	}
	return declared, err
}
