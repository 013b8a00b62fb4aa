package observe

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
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/parallel"
)

// observeTLS decides about the certificate, and makes the later requests of this reconcile use HTTPS for the pods that
// have it.
func (r *Reader) observeTLS(ctx context.Context, o *view.Observation) error {
	n := o.Network
	specs := o.Cluster().PodSpecs()
	tls := view.TLS{Observed: true, Mounted: slices.ContainsFunc(specs, desired.ServesTLS)}
	declared := n.Spec.API.TLSSecret != ""

	if declared || tls.Mounted {
		in, err := r.certificateInput(ctx, o.Cluster(), tls.Mounted)
		if err != nil {
			return err
		}
		tls.Plan = apitls.Decide(in)
		if declared {
			tls.Report = tls.Plan.Report(in, apimeta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionCertificatesReady))
		}
		keeps := declared || n.Spec.Paused
		tls.Everywhere = keeps && lists.Every(specs, desired.ServesTLS) && (tls.Mounted || tls.Plan.Copy != nil)
	} else {
		left, err := r.Objects.GetCached(ctx, desired.AuthoritiesName(n.Name), &corev1.ConfigMap{})
		if err != nil {
			return err
		}
		tls.Obsolete = left && !o.PodTemplate().MayRollBack()
	}

	o.TLS = tls

	pins := r.Memory.pins // they are in the context, see [Memory.WithPins]
	clear(pins)
	if declared || len(tls.Plan.Accepted) > 0 { // otherwise all is lost, and the pods are about to allow plain HTTP
		for _, v := range podsWithTLS(o.Pods) {
			pins[v.Pod.Status.PodIP] = tls.Plan.Accepted
		}
	}
	return nil
}

func podsWithTLS(pods view.Pods) []*view.Pod {
	return lists.Filter(pods, func(v *view.Pod) bool { return v.Running() && desired.ServesTLS(&v.Pod.Spec) })
}

func (r *Reader) certificateInput(ctx context.Context, cl *view.Cluster, mounted bool) (in apitls.Input, err error) {
	n := cl.Network
	in = apitls.Input{
		Secret:  string(n.Spec.API.TLSSecret),
		Host:    desired.PlainEndpoint(n).Host,
		Mounted: mounted,
		Paused:  n.Spec.Paused,
		Now:     r.Now(),
	}
	if in.Secret != "" {
		source := &corev1.Secret{}
		if _, err := r.Objects.Get(ctx, in.Secret, source); err != nil {
			return in, err
		}
		in.Source = pairOf(source)
	}

	in.Stored, err = r.storedCertificate(ctx, n)
	if err == nil && in.Stored.Record.AwaitsPods(in.Now) {
		in.PodsSwitched = r.allPodsServe(ctx, cl.Pods, in.Stored.Record.Served)
	}
	return in, err
}

// storedCertificate reads from the API server: with a stale record, the operator would refuse its own certificate.
func (r *Reader) storedCertificate(ctx context.Context, n *v1alpha1.PoSNetwork) (stored apitls.State, err error) {
	served := &corev1.Secret{}
	if _, err := r.Objects.Get(ctx, desired.ServedCertificateName(n.Name), served); err != nil {
		return stored, err
	}
	if kube.Owns(n, served) {
		stored.Copy = pairOf(served)
	}

	published := &corev1.ConfigMap{}
	if _, err := r.Objects.Get(ctx, desired.AuthoritiesName(n.Name), published); err != nil {
		return stored, err
	}
	record, valid := certificateRecordOf(published)
	if kube.Owns(n, published) && valid {
		stored.Authorities, stored.Record = []byte(published.Data[v1alpha1.CAKey]), record
	}
	return stored, nil
}

func certificateRecordOf(published *corev1.ConfigMap) (record apitls.Record, valid bool) {
	err := json.Unmarshal([]byte(published.Annotations[desired.CertificatesAnnotation]), &record)
	return record, err == nil
}

// allPodsServe reports whether every pod that clients may reach has a certificate.
func (r *Reader) allPodsServe(ctx context.Context, pods view.Pods, fingerprint string) bool {
	mayDiffer := parallel.Map(podsWithTLS(pods), func(v *view.Pod) bool {
		host := v.Pod.Status.PodIP
		_, err := r.Nodes.Node(chainclient.WithPins(ctx, chainclient.Pins{host: {fingerprint}}), host)
		return errors.Is(err, chainclient.ErrCertificate) || err != nil && v.Ready()
	})
	return !slices.Contains(mayDiffer, true)
}

// observeIngress adds to the report about the certificate what spec.api.ingress lacks.
func (r *Reader) observeIngress(ctx context.Context, o *view.Observation) error {
	missing, err := r.ingressSecretMissing(ctx, o.Network)
	if err != nil {
		return err
	}
	o.TLS.Report = o.TLS.Report.WithIngress(o.Network, missing)
	return nil
}

func (r *Reader) ingressSecretMissing(ctx context.Context, n *v1alpha1.PoSNetwork) (bool, error) {
	ingress := n.Spec.API.Ingress
	if ingress == nil || ingress.TLSSecretName == "" {
		return false, nil
	}
	found, err := r.Objects.Get(ctx, ingress.TLSSecretName, &corev1.Secret{})
	return !found, err
}

// pairOf is nil unless a Secret has a certificate. Some issuers create it before they fill it.
func pairOf(s *corev1.Secret) *apitls.Pair {
	if len(s.Data[corev1.TLSCertKey]) == 0 {
		return nil
	}
	return &apitls.Pair{Chain: s.Data[corev1.TLSCertKey], Key: s.Data[corev1.TLSPrivateKeyKey], CA: s.Data[v1alpha1.CAKey]}
}
