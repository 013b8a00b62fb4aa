package controllers

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/addons"
	"github.com/posnet/posnet/controllers/internal/apitls"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/hack/testing/tlstest"
	"github.com/posnet/posnet/node/chain"
)

// tlsCluster has nodes that serve the mounted certificate if their pod has one, and answer only a client that expects it.
type tlsCluster struct {
	*fakeCluster
	r *Reconciler
	// mounted is the fingerprint that the pods serve. In settle, it follows the copy.
	mounted string
}

func newTLSCluster(t *testing.T, spec string) *tlsCluster {
	t.Helper()
	w := &tlsCluster{fakeCluster: newFakeCluster(t, spec)}
	w.restartOperator()
	return w
}

func (w *tlsCluster) restartOperator() {
	w.r = w.operator()
	w.r.Nodes = w
}

func (w *tlsCluster) handshake(ctx context.Context, host string) error {
	pods, _ := w.running()
	pod := lists.Find(pods, func(p corev1.Pod) bool { return p.Status.PodIP == host })
	accepted, usesTLS := chainclient.PinsOf(ctx)[host]
	switch {
	case usesTLS != desired.ServesTLS(&pod.Spec):
		w.t.Errorf("the request to %s uses TLS: %t", pod.Name, usesTLS)
		return errors.New("wrong scheme")
	case usesTLS && !slices.Contains(accepted, w.mounted):
		return chainclient.ErrCertificate
	}
	return nil
}

func (w *tlsCluster) Node(ctx context.Context, host string) (chainclient.Node, error) {
	node, err := w.fakeCluster.Node(ctx, host)
	return node, errors.Join(err, w.handshake(ctx, host))
}

func (w *tlsCluster) Status(ctx context.Context, host, token string) (chainclient.Status, error) {
	status, err := w.fakeCluster.Status(ctx, host, token)
	return status, errors.Join(err, w.handshake(ctx, host))
}

func (w *tlsCluster) Attest(ctx context.Context, host string, secret []byte, uid string, ordinal int32) (chain.Identity, error) {
	identity, err := w.fakeCluster.Attest(ctx, host, secret, uid, ordinal)
	return identity, errors.Join(err, w.handshake(ctx, host))
}

// issue writes the Secret "tls" with a certificate of a new authority, and returns that authority.
func (w *tlsCluster) issue(notAfter time.Time) []byte {
	w.t.Helper()
	ca := tlstest.NewAuthority(w.t)
	c := tlstest.New(w.t, tlstest.Options{Issuer: ca, Host: "demo-api.default.svc", NotAfter: notAfter})
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Name: "tls", Namespace: testNamespace},
		Data:       map[string][]byte{"tls.crt": c.Chain, "tls.key": c.Key, "ca.crt": ca.Chain},
	}
	if w.get("tls", &corev1.Secret{}) {
		w.deleteObject("tls", &corev1.Secret{})
	}
	w.must(w.api.Create(w.t.Context(), secret))
	return ca.Chain
}

// copied is the fingerprint of the certificate in the operator's copy; empty if there is none.
func (w *tlsCluster) copied() string {
	w.t.Helper()
	secret := &corev1.Secret{}
	if !w.get(desired.ServedCertificateName(testName), secret) {
		return ""
	}
	block, _ := pem.Decode(secret.Data["tls.crt"])
	leaf, err := x509.ParseCertificate(block.Bytes)
	w.must(err)
	return chainclient.Fingerprint(leaf)
}

// settle reconciles until the network is Stable, and calls check after each reconcile. The kubelet refreshes volumes.
func (w *tlsCluster) settle(check func()) {
	w.t.Helper()
	for range 40 {
		w.runFor(w.r, 1, 10*time.Second)
		w.mounted = w.copied()
		w.wantNoProblem()
		check()
		if w.network().Status.Reason == v1alpha1.ReasonStable {
			return
		}
	}
	w.t.Fatalf("the network does not become Stable: %+v", w.network().Status.Conditions)
}

func startWithTLS(t *testing.T, notAfter time.Time) (w *tlsCluster, authority []byte) {
	t.Helper()
	w = newTLSCluster(t, `{api: {tlsSecret: tls}}`)
	authority = w.issue(notAfter)
	w.settle(func() {})
	return w, authority
}

func (w *tlsCluster) endpoint() (desired.Endpoint, bool) {
	w.t.Helper()
	o := w.observation(w.r)
	return (&addons.Input{Cluster: o.Cluster(), TLS: o.TLS}).APIEndpoint()
}

func (w *tlsCluster) wantEndpoint(scheme string, authorities ...[]byte) {
	w.t.Helper()
	published := &corev1.ConfigMap{}
	w.get(desired.AuthoritiesName(testName), published)
	want := slices.Concat(authorities...)

	got, known := w.endpoint()
	if !known || got.URL() != scheme+"://demo-api.default.svc:8050" {
		w.t.Errorf("the endpoint is %s (known: %t), want %s", got.URL(), known, scheme)
	}
	if !bytes.Equal(got.CA, want) || published.Data["ca.crt"] != string(want) {
		w.t.Errorf("the endpoint and the ConfigMap have %d and %d bytes of authorities, want %d",
			len(got.CA), len(published.Data["ca.crt"]), len(want))
	}
}

// wantPlainHTTP checks the live setting, and that the Service declares HTTPS if there is no choice.
func (w *tlsCluster) wantPlainHTTP(want string) {
	w.t.Helper()
	live, service := &corev1.ConfigMap{}, &corev1.Service{}
	w.get(desired.LiveName(testName), live)
	w.get(desired.APIServiceName(testName), service)
	if got := live.Data[desired.PlainHTTPKey]; got != want {
		w.t.Errorf("plain-http is %q, want %q", got, want)
	}
	if declares := service.Spec.Ports[0].AppProtocol != nil; declares != (want == desired.PlainHTTPLocal) {
		w.t.Errorf("with plain-http %q, the Service declares HTTPS: %t", want, declares)
	}
}

func (w *fakeCluster) podIdentities() (uids []types.UID) {
	for _, p := range w.pods() {
		uids = append(uids, p.UID)
	}
	return uids
}

func (w *fakeCluster) wantSamePods(before []types.UID) {
	w.t.Helper()
	if now := w.podIdentities(); !slices.Equal(before, now) {
		w.t.Errorf("pods were replaced: %v, before %v", now, before)
	}
}

func TestANewNetworkWaitsForItsCertificateAndNeverServesPlainHTTP(t *testing.T) {
	t.Parallel()
	w := newTLSCluster(t, `{api: {tlsSecret: tls}}`)
	w.runFor(w.r, 2, 30*time.Second)
	w.wantNoProblem()
	w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonWaitingForCertificate, "Secret tls")
	if _, known := w.endpoint(); known || w.get(testName, &appsv1.StatefulSet{}) {
		t.Error("there is an endpoint or a StatefulSet before the certificate")
	}

	w.runFor(w.r, 2, time.Minute)
	w.wantStalled(v1alpha1.ReasonCertificateMissing, "demo-api.default.svc")

	w.putSecret("tls", map[string]string{"tls.crt": "no certificate", "tls.key": "no key"})
	w.runFor(w.r, 2, time.Minute)
	w.wantStalled(v1alpha1.ReasonCertificateInvalid, "Secret tls")

	authority := w.issue(time.Time{})
	w.settle(func() {
		w.wantPlainHTTP(desired.PlainHTTPLocal)
		w.wantEndpoint("https", authority)
	})
	w.wantCondition(v1alpha1.ConditionCertificatesReady, metav1.ConditionTrue, v1alpha1.ReasonCertificateValid, "2100")
	w.wantRest(w.r)
}

func TestTLSIsAddedAndRemovedOnePodAtATime(t *testing.T) {
	t.Parallel()
	w := newTLSCluster(t, `{}`)
	w.untilReady(w.r)
	before := w.podIdentities()
	allowsPlainWhileMixed := func() {
		w.t.Helper()
		withTLS := lists.Filter(w.pods(), func(p corev1.Pod) bool { return desired.ServesTLS(&p.Spec) })
		if len(withTLS) > 0 && len(withTLS) < len(before) {
			w.wantPlainHTTP(desired.PlainHTTPAll)
			if endpoint, _ := w.endpoint(); endpoint.HTTPS || len(endpoint.CA) == 0 {
				t.Errorf("with %d pods that have TLS, the endpoint is %+v", len(withTLS), endpoint)
			}
		}
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.TLSSecret = "tls" })
	w.runFor(w.r, 4, time.Minute)
	w.wantStalled(v1alpha1.ReasonCertificateMissing, "the pods stay as they are")
	w.wantSamePods(before)
	w.wantEndpoint("http")

	authority := w.issue(time.Time{})
	w.settle(allowsPlainWhileMixed)
	w.wantPlainHTTP(desired.PlainHTTPLocal)
	w.wantEndpoint("https", authority)

	secured := w.podIdentities()
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.AllowHTTP = true })
	w.runFor(w.r, 2, time.Second)
	w.wantPlainHTTP(desired.PlainHTTPAll)
	w.wantEndpoint("https", authority)
	w.wantSamePods(secured)

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API = v1alpha1.APISpec{} })
	w.settle(allowsPlainWhileMixed)
	w.wantRest(w.r)
	w.wantPlainHTTP("")
	w.wantEndpoint("http")
	if w.copied() != "" || w.condition(v1alpha1.ConditionCertificatesReady).Type != "" {
		t.Error("the copy or the condition stays")
	}
	if len(w.evicted) != 2*len(before) {
		t.Errorf("evicted were %v, want each pod twice", w.evicted)
	}
}

func TestANewAuthorityRestartsNoPodAndTheOldOneStaysWhileAPodServesIt(t *testing.T) {
	t.Parallel()
	w, old := startWithTLS(t, time.Time{})
	before, refresh := w.podIdentities(), w.pods()[0].Annotations[desired.TLSAnnotation]

	next := w.issue(time.Time{})
	w.runFor(w.r, 2, time.Minute)
	w.wantEndpoint("https", old, next)
	if w.copied() != w.mounted {
		t.Error("the new certificate is served before clients have its authority")
	}

	w.restartOperator()
	w.runFor(w.r, 4, apitls.Propagation) // the kubelet refreshes nothing
	w.wantEndpoint("https", next, old)
	w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonStable, "")
	if w.pods()[0].Annotations[desired.TLSAnnotation] == refresh {
		t.Error("the kubelet is not told to refresh the certificate")
	}

	w.mounted = w.copied()
	w.runFor(w.r, 1, time.Second)
	w.wantEndpoint("https", next)
	w.wantRest(w.r)
	w.wantSamePods(before)
}

func TestTheOperatorStillSeesTheChainWithAnExpiredCertificate(t *testing.T) {
	t.Parallel()
	w, _ := startWithTLS(t, time.Unix(1_700_000_000, 0).Add(time.Hour))
	w.wantCondition(v1alpha1.ConditionCertificatesReady, metav1.ConditionFalse, v1alpha1.ReasonCertificateExpiring, "renew")
	warned := false
	for recorded := w.r.Events.(*events.FakeRecorder).Events; len(recorded) > 0; {
		warned = strings.HasPrefix(<-recorded, "Warning CertificateExpiring") || warned
	}
	if !warned {
		t.Error("no event announces the expiry")
	}

	w.runFor(w.r, 1, time.Hour)
	w.wantStalled(v1alpha1.ReasonCertificateExpired, "renew Secret tls")
	w.wantCondition(v1alpha1.ConditionAvailable, metav1.ConditionTrue, v1alpha1.ReasonQuorumOnline, "")

	w.issue(time.Time{})
	w.runFor(w.r, 1, time.Second)
	w.wantNoProblem()
	if w.copied() == w.mounted {
		t.Error("the renewed certificate is not served at once")
	}
}

func TestNoPodIsReplacedWhileItCouldNotMountACertificate(t *testing.T) {
	t.Parallel()
	w, _ := startWithTLS(t, time.Time{})
	before := w.podIdentities()

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.PodTemplate.Labels = map[string]string{"a": "b"} })
	w.runFor(w.r, 1, time.Second)
	w.deleteObject("tls", &corev1.Secret{})
	w.deleteObject(desired.ServedCertificateName(testName), &corev1.Secret{})
	w.runFor(w.r, 3, time.Minute)
	w.wantStalled(v1alpha1.ReasonCertificateMissing, "no pod can start")
	w.wantCondition(v1alpha1.ConditionAvailable, metav1.ConditionTrue, v1alpha1.ReasonQuorumOnline, "")
	w.wantSamePods(before)

	w.issue(time.Time{})
	w.settle(func() {})
}

func TestAnIngressIsToldOfTLSOrReported(t *testing.T) {
	t.Parallel()
	w, _ := startWithTLS(t, time.Time{})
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
		w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.Ingress, n.Spec.API.AllowHTTP = &c.ingress, c.allowHTTP })
		w.runFor(w.r, 1, time.Second)
		w.wantNoProblem()

		ingress := &networkingv1.Ingress{}
		w.get(desired.APIServiceName(testName), ingress)
		reason := w.condition(v1alpha1.ConditionCertificatesReady).Reason
		if backend := ingress.Annotations["nginx.ingress.kubernetes.io/backend-protocol"]; reason != c.reason || backend != c.backend {
			t.Errorf("%+v: the reason is %s and the backend's protocol %q", c, reason, backend)
		}
	}
}

func TestAMissingSecretOfTheIngressIsOnlyAWarning(t *testing.T) {
	t.Parallel()
	w := newTLSCluster(t, `{api: {ingress: {host: chain.example.com, tlsSecretName: tls}}}`)
	w.settle(func() {})
	w.wantCondition(v1alpha1.ConditionCertificatesReady, metav1.ConditionFalse, v1alpha1.ReasonIngressCertificateMissing, "Secret tls")
	w.wantRest(w.r)

	w.issue(time.Time{})
	w.runFor(w.r, 1, time.Second)
	if c := w.condition(v1alpha1.ConditionCertificatesReady); c.Type != "" {
		t.Errorf("the warning stays: %+v", c)
	}
}
