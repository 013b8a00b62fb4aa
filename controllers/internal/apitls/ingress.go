package apitls

import (
	"maps"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

// backendSettings are the endings of the annotations with which ingress controllers are told to use HTTPS for a backend.
var backendSettings = []string{
	"/backend-protocol",      // ingress-nginx, AWS, Azure, HAProxy Ingress
	"/ssl-services",          // F5 NGINX
	"/server-ssl",            // HAProxy
	".serverstransport",      // Traefik
	"/app-protocols",         // GKE
	"/upstream-protocol.tls", // Contour
	"konghq.com/protocol",
	"route.openshift.io/destination-ca-certificate-secret",
}

// WithIngress adds a warning about spec.api.ingress, unless the report has something more urgent. secretMissing is
// about its tlsSecretName.
func (r Report) WithIngress(n *v1alpha1.PoSNetwork, secretMissing bool) Report {
	api := &n.Spec.API
	urgent := r.Condition.Type != "" && r.Condition.Status != metav1.ConditionTrue
	switch {
	case urgent || api.Ingress == nil:
		return r
	case api.TLSSecret != "" && !api.AllowHTTP && !ingressUsesHTTPS(n):
		return warning(v1alpha1.ReasonIngressNeedsHTTPS,
			"the API refuses plain HTTP from the ingress controller: set spec.api.allowHTTP, "+
				"or the annotation with which that controller uses HTTPS; see docs/applications.md#tls-behind-an-ingress")
	case secretMissing:
		return warning(v1alpha1.ReasonIngressCertificateMissing,
			"Secret %s does not exist, so the Ingress has no certificate of its own for %s: "+
				"create it, or correct spec.api.ingress.tlsSecretName", api.Ingress.TLSSecretName, api.Ingress.Host)
	}
	return r
}

// ingressUsesHTTPS reports whether the operator or the owner has told the ingress controller that the API has TLS.
func ingressUsesHTTPS(n *v1alpha1.PoSNetwork) bool {
	annotations := desired.HTTPSBackendAnnotations(n)
	maps.Copy(annotations, n.Spec.API.Ingress.Annotations)
	maps.Copy(annotations, n.Spec.Service.Annotations)

	for key, value := range annotations {
		for _, ending := range backendSettings {
			if strings.HasSuffix(key, ending) && !strings.EqualFold(value, "http") && value != "false" {
				return true
			}
		}
	}
	return false
}
