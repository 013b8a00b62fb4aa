package controllers

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
)

// templateServiceAccount is the account in the template of the StatefulSet; empty without one.
func templateServiceAccount(o *observation) string {
	if o.set == nil {
		return ""
	}
	return o.set.Spec.Template.Spec.ServiceAccountName
}

// keptServiceAccount is the account that the pods keep while the declared one is missing; otherwise empty.
func keptServiceAccount(o *observation) string {
	if !o.serviceAccountMissing {
		return ""
	}
	return templateServiceAccount(o)
}

// diagnoseServiceAccount reports a missing account before the pods get it. After that, diagnoseNextStart does.
func diagnoseServiceAccount(o *observation, now time.Time) problems {
	name := string(o.net.Spec.PodTemplate.ServiceAccountName)
	if !o.serviceAccountMissing || templateServiceAccount(o) == name {
		return nil
	}

	missing := problem(v1alpha1.ReasonStartAtRisk, "ServiceAccount %s does not exist, so the pods stay as they are: "+
		"create it, or correct spec.podTemplate.serviceAccountName", name)
	missing.Transient = o.set == nil && now.Sub(o.net.CreationTimestamp.Time) < installTimeout
	return problems{missing}
}

// removeServiceAccount deletes the operator's own account once the spec names another, and nothing uses it.
func (r *Reconciler) removeServiceAccount(ctx context.Context, o *observation) error {
	n := o.net
	uses := func(pod *corev1.PodSpec) bool { return pod.ServiceAccountName == n.Name }
	wanted := n.Spec.PodTemplate.ServiceAccountName == "" || slices.Contains(namedServiceAccounts(&n.Spec), n.Name)
	if wanted || o.set == nil || slices.ContainsFunc(podSpecs(o), uses) || mayRollBack(o) {
		return nil
	}

	own := &corev1.ServiceAccount{}
	found, err := read(ctx, r.Client, n, n.Name, own)
	if err != nil || !found || !owns(n, own) {
		return err
	}

	// The cache lacks the owner's pods, which may use it too.
	var pods corev1.PodList
	withAccount := client.MatchingFields{"spec.serviceAccountName": n.Name}
	if err := r.Reader.List(ctx, &pods, client.InNamespace(n.Namespace), withAccount); err != nil {
		return fmt.Errorf("list the pods of ServiceAccount %s: %w", n.Name, err)
	}
	for _, pod := range pods.Items {
		ended := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
		if uses(&pod.Spec) && !ended {
			return nil
		}
	}
	return r.remove(ctx, n, &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: n.Name}})
}

// namedServiceAccounts lists those that a spec names anywhere.
func namedServiceAccounts(spec *v1alpha1.PoSNetworkSpec) []string {
	names := []string{string(spec.PodTemplate.ServiceAccountName)}
	if spec.Backup != nil {
		names = append(names, spec.Backup.ServiceAccountName)
	}
	if spec.Restore != nil {
		names = append(names, spec.Restore.ServiceAccountName)
	}
	for _, export := range spec.Exports {
		names = append(names, string(export.ServiceAccountName))
	}
	for _, webhook := range spec.Webhooks {
		names = append(names, string(webhook.ServiceAccountName))
	}
	return names
}
