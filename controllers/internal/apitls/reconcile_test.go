package apitls_test

import (
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/lists"
)

// wantPlainHTTP checks the live setting, and that the Service declares HTTPS if there is no choice.
func wantPlainHTTP(w *fakecluster.TLSCluster, want string) {
	w.T.Helper()
	live, service := &corev1.ConfigMap{}, &corev1.Service{}
	w.Get(desired.LiveName(fakecluster.Name), live)
	w.Get(desired.APIServiceName(fakecluster.Name), service)
	if got := live.Data[desired.PlainHTTPKey]; got != want {
		w.T.Errorf("plain-http is %q, want %q", got, want)
	}
	if declares := service.Spec.Ports[0].AppProtocol != nil; declares != (want == desired.PlainHTTPLocal) {
		w.T.Errorf("with plain-http %q, the Service declares HTTPS: %t", want, declares)
	}
}

func TestANewNetworkWaitsForItsCertificateAndNeverServesPlainHTTP(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewTLSCluster(t, `{api: {tlsSecret: tls}}`)
	w.RunFor(w.R, 2, 30*time.Second)
	w.WantNoProblem()
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonWaitingForCertificate, "Secret tls")
	if _, known := w.Endpoint(); known || w.Get(fakecluster.Name, &appsv1.StatefulSet{}) {
		t.Error("there is an endpoint or a StatefulSet before the certificate")
	}

	w.RunFor(w.R, 2, time.Minute)
	w.WantStalled(v1alpha1.ReasonCertificateMissing, "demo-api.default.svc")

	w.PutSecret("tls", map[string]string{"tls.crt": "no certificate", "tls.key": "no key"})
	w.RunFor(w.R, 2, time.Minute)
	w.WantStalled(v1alpha1.ReasonCertificateInvalid, "Secret tls")

	authority := w.Issue(time.Time{})
	w.Settle(func() {
		wantPlainHTTP(w, desired.PlainHTTPLocal)
		w.WantEndpoint("https", authority)
	})
	w.WantCondition(v1alpha1.ConditionCertificatesReady, metav1.ConditionTrue, v1alpha1.ReasonCertificateValid, "2100")
	w.WantRest(w.R)
}

func TestTLSIsAddedAndRemovedOnePodAtATime(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewTLSCluster(t, `{}`)
	w.UntilReady(w.R)
	before := w.PodIdentities()
	allowsPlainWhileMixed := func() {
		w.T.Helper()
		withTLS := lists.Filter(w.Pods(), func(p corev1.Pod) bool { return desired.ServesTLS(&p.Spec) })
		if len(withTLS) > 0 && len(withTLS) < len(before) {
			wantPlainHTTP(w, desired.PlainHTTPAll)
			if endpoint, _ := w.Endpoint(); endpoint.HTTPS || len(endpoint.CA) == 0 {
				t.Errorf("with %d pods that have TLS, the endpoint is %+v", len(withTLS), endpoint)
			}
		}
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.TLSSecret = "tls" })
	w.RunFor(w.R, 4, time.Minute)
	w.WantStalled(v1alpha1.ReasonCertificateMissing, "the pods stay as they are")
	w.WantSamePods(before)
	w.WantEndpoint("http")

	authority := w.Issue(time.Time{})
	w.Settle(allowsPlainWhileMixed)
	wantPlainHTTP(w, desired.PlainHTTPLocal)
	w.WantEndpoint("https", authority)

	secured := w.PodIdentities()
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.AllowHTTP = true })
	w.RunFor(w.R, 2, time.Second)
	wantPlainHTTP(w, desired.PlainHTTPAll)
	w.WantEndpoint("https", authority)
	w.WantSamePods(secured)

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API = v1alpha1.APISpec{} })
	w.Settle(allowsPlainWhileMixed)
	w.WantRest(w.R)
	wantPlainHTTP(w, "")
	w.WantEndpoint("http")
	if w.Copied() != "" || w.Condition(v1alpha1.ConditionCertificatesReady).Type != "" {
		t.Error("the copy or the condition stays")
	}
	if len(w.Evicted) != 2*len(before) {
		t.Errorf("evicted were %v, want each pod twice", w.Evicted)
	}
}

func TestTheOperatorStillSeesTheChainWithAnExpiredCertificate(t *testing.T) {
	t.Parallel()
	w, _ := fakecluster.StartWithTLS(t, time.Unix(1_700_000_000, 0).Add(time.Hour))
	w.WantCondition(v1alpha1.ConditionCertificatesReady, metav1.ConditionFalse, v1alpha1.ReasonCertificateExpiring, "renew")
	warned := false
	for recorded := w.R.Events.(*events.FakeRecorder).Events; len(recorded) > 0; {
		warned = strings.HasPrefix(<-recorded, "Warning CertificateExpiring") || warned
	}
	if !warned {
		t.Error("no event announces the expiry")
	}

	w.RunFor(w.R, 1, time.Hour)
	w.WantStalled(v1alpha1.ReasonCertificateExpired, "renew Secret tls")
	w.WantCondition(v1alpha1.ConditionAvailable, metav1.ConditionTrue, v1alpha1.ReasonQuorumOnline, "")

	w.Issue(time.Time{})
	w.RunFor(w.R, 1, time.Second)
	w.WantNoProblem()
	if w.Copied() == w.Mounted {
		t.Error("the renewed certificate is not served at once")
	}
}

func TestNoPodIsReplacedWhileItCouldNotMountACertificate(t *testing.T) {
	t.Parallel()
	w, _ := fakecluster.StartWithTLS(t, time.Time{})
	before := w.PodIdentities()

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.PodTemplate.Labels = map[string]string{"a": "b"} })
	w.RunFor(w.R, 1, time.Second)
	w.DeleteObject("tls", &corev1.Secret{})
	w.DeleteObject(desired.ServedCertificateName(fakecluster.Name), &corev1.Secret{})
	w.RunFor(w.R, 3, time.Minute)
	w.WantStalled(v1alpha1.ReasonCertificateMissing, "no pod can start")
	w.WantCondition(v1alpha1.ConditionAvailable, metav1.ConditionTrue, v1alpha1.ReasonQuorumOnline, "")
	w.WantSamePods(before)

	w.Issue(time.Time{})
	w.Settle(func() {})
}

func TestAnIngressIsToldOfTLSOrReported(t *testing.T) {
	t.Parallel()
	w, _ := fakecluster.StartWithTLS(t, time.Time{})
	const needsHTTPS, valid = v1alpha1.ReasonIngressNeedsHTTPS, v1alpha1.ReasonCertificateValid
	for _, c := range []struct {
		ingress         v1alpha1.IngressSpec
		allowHTTP       bool
		reason, backend string
	}{
		{ingress: v1alpha1.IngressSpec{ClassName: "nginx"}, reason: valid, backend: "HTTPS"},
		{ingress: v1alpha1.IngressSpec{ClassName: "nginx"}, allowHTTP: true, reason: valid},
		{ingress: v1alpha1.IngressSpec{ClassName: "traefik"}, reason: needsHTTPS},
		{ingress: v1alpha1.IngressSpec{Annotations: map[string]string{"haproxy.org/server-ssl": "true"}}, reason: valid},
	} {
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.Ingress, n.Spec.API.AllowHTTP = &c.ingress, c.allowHTTP })
		w.RunFor(w.R, 1, time.Second)
		w.WantNoProblem()

		ingress := &networkingv1.Ingress{}
		w.Get(desired.APIServiceName(fakecluster.Name), ingress)
		reason := w.Condition(v1alpha1.ConditionCertificatesReady).Reason
		if backend := ingress.Annotations["nginx.ingress.kubernetes.io/backend-protocol"]; reason != c.reason || backend != c.backend {
			t.Errorf("%+v: the reason is %s and the backend's protocol %q", c, reason, backend)
		}
	}
}

func TestAMissingSecretOfTheIngressIsOnlyAWarning(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewTLSCluster(t, `{api: {ingress: {host: chain.example.com, tlsSecretName: tls}}}`)
	w.Settle(func() {})
	w.WantCondition(v1alpha1.ConditionCertificatesReady, metav1.ConditionFalse, v1alpha1.ReasonIngressCertificateMissing, "Secret tls")
	w.WantRest(w.R)

	w.Issue(time.Time{})
	w.RunFor(w.R, 1, time.Second)
	if c := w.Condition(v1alpha1.ConditionCertificatesReady); c.Type != "" {
		t.Errorf("the warning stays: %+v", c)
	}
}
