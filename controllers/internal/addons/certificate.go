package addons

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/node/chain"
)

// APIEndpoint is how clients and companions reach the API now. ok is false while that is not known.
func (in *Input) APIEndpoint() (endpoint desired.Endpoint, ok bool) {
	endpoint = desired.PlainEndpoint(in.Network)
	endpoint.HTTPS = in.TLS.Everywhere
	if in.TLS.Mounted || endpoint.HTTPS { // while TLS is removed, running programs still use it
		endpoint.CA = in.TLS.Plan.Authorities
	}

	declared := in.Network.Spec.API.TLSSecret != ""
	unknown := !in.TLS.Observed || in.TLS.Plan.Copy == nil && (in.StatefulSet == nil || in.TLS.Mounted)
	return endpoint, !declared || !unknown
}

// PlainHTTP is the live setting of that name; empty for a network without TLS.
func (in *Input) PlainHTTP() string {
	switch {
	case in.TLS.Everywhere && !in.Network.Spec.API.AllowHTTP:
		return desired.PlainHTTPLocal
	case in.TLS.Mounted || in.Network.Spec.API.TLSSecret != "":
		return desired.PlainHTTPAll
	}
	return ""
}

// TLSHash is the value of desired.TLSAnnotation.
func (in *Input) TLSHash() string {
	return chain.Sum([]byte(in.TLS.Plan.Record.Served + in.PlainHTTP())).Short()
}

// SyncCertificate writes the authorities and the served certificate, or removes them once nothing needs them.
func (s *Syncer) SyncCertificate(ctx context.Context, in *Input) (problem.List, error) {
	n, plan := in.Network, in.TLS.Plan
	switch {
	case in.TLS.Obsolete:
		return nil, s.removeCertificate(ctx, n)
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
		found, err := s.Objects.Apply(ctx, object)
		if err != nil || len(found) > 0 {
			return found, err
		}
	}

	if !plan.Copy.Equal(plan.Current) {
		s.Objects.Eventf(nil, corev1.EventTypeNormal, "CertificateChanged", "ServeCertificate",
			"Rotating the API's certificate to the one in Secret %s", n.Spec.API.TLSSecret)
	}
	return nil, nil
}

// removeCertificate deletes the ConfigMap last: it is how the next reconcile finds the Secret after a crash.
func (s *Syncer) removeCertificate(ctx context.Context, n *v1alpha1.PoSNetwork) error {
	err := s.Objects.Remove(ctx, &corev1.Secret{Name: desired.ServedCertificateName(n.Name)})
	if err != nil {
		return err
	}
	return s.Objects.Remove(ctx, &corev1.ConfigMap{Name: desired.AuthoritiesName(n.Name)})
}
