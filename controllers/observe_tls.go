package controllers

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/apitls"
	"github.com/posnet/posnet/controllers/parallel"
)

// tlsView is what a reconcile has found about the TLS of the API.
type tlsView struct {
	observed   bool // false if the reconcile has ended before
	mounted    bool // a pod or the pod template has the certificate
	everywhere bool // all of them have it, and keep it
	obsolete   bool // the objects of an earlier spec.api.tlsSecret are no longer needed

	plan   apitls.Plan
	report apitls.Report
}

// observeTLS decides about the certificate, and makes the later requests of this reconcile use HTTPS for the pods that
// have it.
func (r *Reconciler) observeTLS(ctx context.Context, o *observation) error {
	n := o.net
	specs := podSpecs(o)
	view := tlsView{observed: true, mounted: slices.ContainsFunc(specs, desired.ServesTLS)}
	declared := n.Spec.API.TLSSecret != ""

	if declared || view.mounted {
		in, err := r.certificateInput(ctx, o, view.mounted)
		if err != nil {
			return err
		}
		view.plan = apitls.Decide(in)
		if declared {
			view.report = view.plan.Report(in, apimeta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionCertificatesReady))
		}
		keeps := declared || n.Spec.Paused
		view.everywhere = keeps && every(specs, desired.ServesTLS) && (view.mounted || view.plan.Copy != nil)
	} else {
		left, err := read(ctx, r.Client, n, desired.AuthoritiesName(n.Name), &corev1.ConfigMap{})
		if err != nil {
			return err
		}
		view.obsolete = left && !mayRollBack(o)
	}

	missing, err := r.ingressSecretMissing(ctx, n)
	if err != nil {
		return err
	}
	view.report = view.report.WithIngress(n, missing)
	o.tls = view

	pins := r.memoryOf(n).pins
	clear(pins)
	if declared || len(view.plan.Accepted) > 0 { // otherwise all is lost, and the pods are about to allow plain HTTP
		for _, v := range podsWithTLS(o) {
			pins[v.pod.Status.PodIP] = view.plan.Accepted
		}
	}
	return nil
}

func podsWithTLS(o *observation) []*podView {
	return filter(o.pods, func(v *podView) bool { return v.running() && desired.ServesTLS(&v.pod.Spec) })
}

func (r *Reconciler) certificateInput(ctx context.Context, o *observation, mounted bool) (in apitls.Input, err error) {
	n := o.net
	in = apitls.Input{
		Secret:  string(n.Spec.API.TLSSecret),
		Host:    desired.PlainEndpoint(n).Host,
		Mounted: mounted,
		Paused:  n.Spec.Paused,
		Now:     r.Now(),
	}
	if in.Secret != "" {
		source := &corev1.Secret{}
		if _, err := read(ctx, r.Reader, n, in.Secret, source); err != nil {
			return in, err
		}
		in.Source = pairOf(source)
	}

	in.Stored, err = r.storedCertificate(ctx, n)
	if err == nil && in.Stored.Record.AwaitsPods(in.Now) {
		in.PodsSwitched = r.allPodsServe(ctx, o, in.Stored.Record.Served)
	}
	return in, err
}

// storedCertificate reads from the API server: with a stale record, the operator would refuse its own certificate.
func (r *Reconciler) storedCertificate(ctx context.Context, n *v1alpha1.PoSNetwork) (stored apitls.State, err error) {
	served := &corev1.Secret{}
	if _, err := read(ctx, r.Reader, n, desired.ServedCertificateName(n.Name), served); err != nil {
		return stored, err
	}
	if owns(n, served) {
		stored.Copy = pairOf(served)
	}

	published := &corev1.ConfigMap{}
	if _, err := read(ctx, r.Reader, n, desired.AuthoritiesName(n.Name), published); err != nil {
		return stored, err
	}
	record, valid := certificateRecordOf(published)
	if owns(n, published) && valid {
		stored.Authorities, stored.Record = []byte(published.Data[v1alpha1.CAKey]), record
	}
	return stored, nil
}

func certificateRecordOf(published *corev1.ConfigMap) (record apitls.Record, valid bool) {
	err := json.Unmarshal([]byte(published.Annotations[desired.CertificatesAnnotation]), &record)
	return record, err == nil
}

// allPodsServe reports whether every pod that clients may reach has a certificate.
func (r *Reconciler) allPodsServe(ctx context.Context, o *observation, fingerprint string) bool {
	mayDiffer := parallel.Map(podsWithTLS(o), func(v *podView) bool {
		host := v.pod.Status.PodIP
		_, err := r.Nodes.Node(chainclient.WithPins(ctx, chainclient.Pins{host: {fingerprint}}), host)
		return errors.Is(err, chainclient.ErrCertificate) || err != nil && v.ready()
	})
	return !slices.Contains(mayDiffer, true)
}

func (r *Reconciler) ingressSecretMissing(ctx context.Context, n *v1alpha1.PoSNetwork) (bool, error) {
	ingress := n.Spec.API.Ingress
	if ingress == nil || ingress.TLSSecretName == "" {
		return false, nil
	}
	found, err := read(ctx, r.Reader, n, ingress.TLSSecretName, &corev1.Secret{})
	return !found, err
}

// pairOf is nil unless a Secret has a certificate. Some issuers create it before they fill it.
func pairOf(s *corev1.Secret) *apitls.Pair {
	if len(s.Data[corev1.TLSCertKey]) == 0 {
		return nil
	}
	return &apitls.Pair{Chain: s.Data[corev1.TLSCertKey], Key: s.Data[corev1.TLSPrivateKeyKey], CA: s.Data[v1alpha1.CAKey]}
}
