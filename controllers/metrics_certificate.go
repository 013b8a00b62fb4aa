package controllers

import (
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/view"
)

var (
	certificateExpiry = networkGauge("posnet_operator_network_certificate_expiry_timestamp_seconds",
		"When the API's certificate or one of its CAs in tls.crt and ca.crt expires; only with spec.api.tlsSecret.")
	certificateRemaining = networkGauge("posnet_operator_network_certificate_remaining_seconds",
		"Seconds until the API's certificate or one of its CAs expires, as of the last reconcile; only with spec.api.tlsSecret.")
)

// updateCertificateMetrics leaves the series as they are if the reconcile has not seen the certificate. A stopped
// network has none, because it has no client to fail.
func updateCertificateMetrics(n *v1alpha1.PoSNetwork, tls *view.TLS, now func() time.Time) {
	switch expires := tls.Report.Expires; {
	case !tls.Observed:
	case expires.IsZero() || n.Spec.Stopped:
		certificateExpiry.DeleteLabelValues(n.Namespace, n.Name)
		certificateRemaining.DeleteLabelValues(n.Namespace, n.Name)
	default:
		certificateExpiry.WithLabelValues(n.Namespace, n.Name).Set(float64(expires.Unix()))
		certificateRemaining.WithLabelValues(n.Namespace, n.Name).Set(expires.Sub(now()).Seconds())
	}
}
