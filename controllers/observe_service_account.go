package controllers

import (
	"context"

	corev1 "k8s.io/api/core/v1"
)

// observeServiceAccount looks for the account of spec.podTemplate.serviceAccountName.
func (r *Reconciler) observeServiceAccount(ctx context.Context, o *observation) error {
	name := string(o.net.Spec.PodTemplate.ServiceAccountName)
	if name == "" {
		return nil
	}
	found, err := read(ctx, r.Reader, o.net, name, &corev1.ServiceAccount{})
	o.serviceAccountMissing = err == nil && !found
	return err
}
