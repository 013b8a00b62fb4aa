package controllers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
)

// apiEndpoint is how clients and companions reach the API now. ok is false while that is not known.
func apiEndpoint(o *observation) (endpoint desired.Endpoint, ok bool) {
	endpoint = desired.PlainEndpoint(o.net)
	endpoint.HTTPS = o.tls.everywhere
	if o.tls.mounted || endpoint.HTTPS { // while TLS is removed, running programs still use it
		endpoint.CA = o.tls.plan.Authorities
	}

	declared := o.net.Spec.API.TLSSecret != ""
	unknown := !o.tls.observed || o.tls.plan.Copy == nil && (o.set == nil || o.tls.mounted)
	return endpoint, !declared || !unknown
}

// plainHTTP is the live setting of that name; empty for a network without TLS.
func plainHTTP(o *observation) string {
	switch {
	case o.tls.everywhere && !o.net.Spec.API.AllowHTTP:
		return desired.PlainHTTPLocal
	case o.tls.mounted || o.net.Spec.API.TLSSecret != "":
		return desired.PlainHTTPAll
	}
	return ""
}

// tlsHash is the value of desired.TLSAnnotation.
func tlsHash(o *observation) string {
	return chain.Sum([]byte(o.tls.plan.Record.Served + plainHTTP(o))).Short()
}

// syncCertificate writes the authorities and the served certificate, or removes them once nothing needs them.
func (r *Reconciler) syncCertificate(ctx context.Context, o *observation) (problems, error) {
	n, plan := o.net, o.tls.plan
	switch {
	case o.tls.obsolete:
		return nil, r.removeCertificate(ctx, n)
	case plan.Copy == nil:
		return nil, nil
	}

	record, err := json.Marshal(plan.Record)
	if err != nil {
		return nil, fmt.Errorf("record the certificates: %w", err)
	}
	for _, object := range []desired.Object{
		desired.Authorities(n, plan.Authorities, string(record)), // clients must get an authority before its certificate
		desired.ServedCertificate(n, plan.Copy.Chain, plan.Copy.Key, plan.Copy.CA),
	} {
		found, err := r.apply(ctx, n, object)
		if taken, isBlocked := errors.AsType[*blockedError](err); isBlocked {
			return problems{taken.Problem}, nil // the later steps do not need the object
		}
		if err != nil || len(found) > 0 {
			return found, err
		}
	}

	if !plan.Copy.Equal(plan.Current) {
		r.Events.Eventf(n, nil, corev1.EventTypeNormal, "CertificateChanged", "ServeCertificate",
			"The pods get the certificate that is now in Secret %s", n.Spec.API.TLSSecret)
	}
	return nil, nil
}

// removeCertificate deletes the ConfigMap last: it is how the next reconcile finds the Secret after a crash.
func (r *Reconciler) removeCertificate(ctx context.Context, n *v1alpha1.PoSNetwork) error {
	err := r.remove(ctx, n, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: desired.ServedCertificateName(n.Name)}})
	if err != nil {
		return err
	}
	return r.remove(ctx, n, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: desired.AuthoritiesName(n.Name)}})
}

// fillCertificates sets or removes the condition CertificatesReady.
func (r *Reconciler) fillCertificates(o *observation, next *v1alpha1.PoSNetworkStatus) {
	switch c := o.tls.report.Condition; {
	case !o.tls.observed:
	case c.Type == "":
		apimeta.RemoveStatusCondition(&next.Conditions, v1alpha1.ConditionCertificatesReady)
	default:
		setCondition(next, o.net.Namespace, c, r.Now())
	}
}

// emitCertificates emits a new warning of the condition CertificatesReady. Its problems have the event of Degraded.
func (r *Reconciler) emitCertificates(n *v1alpha1.PoSNetwork, old, next []metav1.Condition) {
	was := apimeta.FindStatusCondition(old, v1alpha1.ConditionCertificatesReady)
	is := apimeta.FindStatusCondition(next, v1alpha1.ConditionCertificatesReady)
	if is == nil || was != nil && was.Reason == is.Reason {
		return
	}

	switch is.Reason {
	case v1alpha1.ReasonCertificateExpiring, v1alpha1.ReasonIngressCertificateMissing, v1alpha1.ReasonIngressNeedsHTTPS:
		r.Events.Eventf(n, nil, corev1.EventTypeWarning, is.Reason, "ServeCertificate", "%s", is.Message)
	}
}
