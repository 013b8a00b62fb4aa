package desired

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

const (
	// PlainHTTPKey in [LiveConfig] is [Input].PlainHTTP. Omitted without TLS.
	PlainHTTPKey = "plain-http"
	// PlainHTTPAll serves every client without TLS too.
	PlainHTTPAll = "all"
	// PlainHTTPLocal serves only commands in the pod, and peer discovery.
	PlainHTTPLocal = "local"

	// CertificatesAnnotation on the ConfigMap of the authorities records which certificates the pods may serve.
	CertificatesAnnotation = v1alpha1.Group + "/certificates"
	// TLSAnnotation on a pod changes with its certificate and with PlainHTTPKey. It triggers a refresh of the volumes.
	TLSAnnotation = v1alpha1.Group + "/tls"

	certificateVolume = "api-certificate"
	certificateDir    = "/etc/posnet/api-certificate"
)

// ServedCertificateName is the Secret that pods mount: the operator's copy of spec.api.tlsSecret.
func ServedCertificateName(name string) string { return name + "-served-certificate" }

// AuthoritiesName is the ConfigMap with the authorities of the API's certificate.
func AuthoritiesName(name string) string { return name + "-api-ca" }

// ServedCertificate holds a certificate, its key and its authorities in PEM. The last may be empty.
func ServedCertificate(n *v1alpha1.PoSNetwork, chain, key, authorities []byte) *corev1.Secret {
	data := map[string][]byte{corev1.TLSCertKey: chain, corev1.TLSPrivateKeyKey: key}
	if len(authorities) > 0 {
		data[v1alpha1.CAKey] = authorities
	}
	return &corev1.Secret{
		APIVersion: "v1", Kind: "Secret",
		ObjectMeta: ownedMeta(n, ServedCertificateName(n.Name)),
		Data:       data,
	}
}

// Authorities holds the authorities that clients need, in PEM. record is the value of [CertificatesAnnotation].
func Authorities(n *v1alpha1.PoSNetwork, authorities []byte, record string) *corev1.ConfigMap {
	meta := ownedMeta(n, AuthoritiesName(n.Name))
	meta.Annotations[CertificatesAnnotation] = record
	return configMap(meta, map[string]string{v1alpha1.CAKey: string(authorities)})
}

// ServesTLS reports whether pods of this spec have a certificate.
func ServesTLS(pod *corev1.PodSpec) bool { return secretOfVolume(pod, certificateVolume) != "" }

// addCertificate mounts the certificate without a subPath, which the kubelet never refreshes.
func addCertificate(n *v1alpha1.PoSNetwork, pod *corev1.PodSpec) {
	if n.Spec.API.TLSSecret == "" {
		return
	}
	pod.Volumes = append(pod.Volumes, secretVolume(certificateVolume, ServedCertificateName(n.Name),
		corev1.KeyToPath{Key: corev1.TLSCertKey, Path: corev1.TLSCertKey},
		corev1.KeyToPath{Key: corev1.TLSPrivateKeyKey, Path: corev1.TLSPrivateKeyKey},
	))

	node := &pod.Containers[0]
	node.VolumeMounts = append(node.VolumeMounts, corev1.VolumeMount{Name: certificateVolume, MountPath: certificateDir, ReadOnly: true})
}

// tlsSettings are the part of a node's configuration that spec.api.tlsSecret adds.
func tlsSettings(n *v1alpha1.PoSNetwork) map[string]any {
	if n.Spec.API.TLSSecret == "" {
		return nil
	}
	return map[string]any{
		"api-tls-cert":   certificateDir + "/" + corev1.TLSCertKey,
		"api-tls-key":    certificateDir + "/" + corev1.TLSPrivateKeyKey,
		"api-plain-http": PlainHTTPLocal,
	}
}

// SetAppProtocol tells proxies to use HTTPS for a Service of the API, if the value of [PlainHTTPKey] leaves them no choice.
func SetAppProtocol(s *corev1.Service, plainHTTP string) {
	if plainHTTP == PlainHTTPLocal {
		s.Spec.Ports[0].AppProtocol = new("https")
	}
}

// HTTPSBackendAnnotations make the controller of spec.api.ingress use HTTPS, if its class is a known one that needs no
// authority for that. The map is never nil.
func HTTPSBackendAnnotations(n *v1alpha1.PoSNetwork) map[string]string {
	ingress := n.Spec.API.Ingress
	class := ingress.ClassName + ingress.Annotations["kubernetes.io/ingress.class"]
	switch {
	case strings.Contains(class, "nginx"): // two controllers use that name
		return map[string]string{
			"nginx.ingress.kubernetes.io/backend-protocol": "HTTPS",
			"nginx.org/ssl-services":                       APIServiceName(n.Name),
		}
	case class == "alb":
		return map[string]string{"alb.ingress.kubernetes.io/backend-protocol": "HTTPS"}
	}
	return map[string]string{}
}
