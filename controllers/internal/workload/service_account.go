package workload

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
)

// DiagnoseServiceAccount reports a missing account before the pods get it. After that, NextStart does.
func (in *Input) DiagnoseServiceAccount(now time.Time) problem.List {
	name := string(in.Network.Spec.PodTemplate.ServiceAccountName)
	if !in.ServiceAccountMissing || in.TemplateServiceAccount() == name {
		return nil
	}

	missing := problem.New(v1alpha1.ReasonStartAtRisk, "ServiceAccount %s does not exist, so the pods stay as they are: "+
		"create it, or correct spec.podTemplate.serviceAccountName", name)
	missing.Transient = in.StatefulSet == nil && now.Sub(in.Network.CreationTimestamp.Time) < view.InstallTimeout
	return problem.List{missing}
}

// RemoveServiceAccount deletes the operator's own account once the spec names another, and nothing uses it.
func (s *Syncer) RemoveServiceAccount(ctx context.Context, in *Input) error {
	n := in.Network
	uses := func(pod *corev1.PodSpec) bool { return pod.ServiceAccountName == n.Name }
	wanted := n.Spec.PodTemplate.ServiceAccountName == "" || slices.Contains(namedServiceAccounts(&n.Spec), n.Name)
	if wanted || in.StatefulSet == nil || slices.ContainsFunc(in.PodSpecs(), uses) || in.PodTemplate.MayRollBack() {
		return nil
	}

	own := &corev1.ServiceAccount{}
	found, err := s.Objects.GetCached(ctx, n.Name, own)
	if err != nil || !found || !kube.Owns(n, own) {
		return err
	}

	// The cache lacks the owner's pods, which may use it too.
	var pods corev1.PodList
	withAccount := client.MatchingFields{"spec.serviceAccountName": n.Name}
	if err := s.Objects.APIReader.List(ctx, &pods, client.InNamespace(n.Namespace), withAccount); err != nil {
		return fmt.Errorf("list the pods of ServiceAccount %s: %w", n.Name, err)
	}
	for _, pod := range pods.Items {
		ended := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
		if uses(&pod.Spec) && !ended {
			return nil
		}
	}
	return s.Objects.Remove(ctx, &corev1.ServiceAccount{Name: n.Name})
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
