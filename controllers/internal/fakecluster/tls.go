package fakecluster

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/addons"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/hack/testing/tlstest"
	"github.com/posnet/posnet/node/chain"
)

// TLSCluster has nodes that serve the mounted certificate if their pod has one, and answer only a client that expects it.
type TLSCluster struct {
	*Cluster
	R *controllers.Reconciler
	// Mounted is the fingerprint that the pods serve. In settle, it follows the copy.
	Mounted string
}

func NewTLSCluster(t *testing.T, spec string) *TLSCluster {
	t.Helper()
	w := &TLSCluster{Cluster: New(t, spec)}
	w.RestartOperator()
	return w
}

func (w *TLSCluster) RestartOperator() {
	w.R = w.Operator()
	w.R.Nodes = w
}

func (w *TLSCluster) handshake(ctx context.Context, host string) error {
	pods, _ := w.Running()
	pod := lists.Find(pods, func(p corev1.Pod) bool { return p.Status.PodIP == host })
	accepted, usesTLS := chainclient.PinsOf(ctx)[host]
	switch {
	case usesTLS != desired.ServesTLS(&pod.Spec):
		w.T.Errorf("the request to %s uses TLS: %t", pod.Name, usesTLS)
		return errors.New("wrong scheme")
	case usesTLS && !slices.Contains(accepted, w.Mounted):
		return chainclient.ErrCertificate
	}
	return nil
}

func (w *TLSCluster) Node(ctx context.Context, host string) (chainclient.Node, error) {
	node, err := w.Cluster.Node(ctx, host)
	return node, errors.Join(err, w.handshake(ctx, host))
}

func (w *TLSCluster) Status(ctx context.Context, host, token string) (chainclient.Status, error) {
	status, err := w.Cluster.Status(ctx, host, token)
	return status, errors.Join(err, w.handshake(ctx, host))
}

func (w *TLSCluster) Attest(ctx context.Context, host string, secret []byte, uid string, ordinal int32) (chain.Identity, error) {
	identity, err := w.Cluster.Attest(ctx, host, secret, uid, ordinal)
	return identity, errors.Join(err, w.handshake(ctx, host))
}

// Issue writes the Secret "tls" with a certificate of a new authority, and returns that authority.
func (w *TLSCluster) Issue(notAfter time.Time) []byte {
	w.T.Helper()
	ca := tlstest.NewAuthority(w.T)
	c := tlstest.New(w.T, tlstest.Options{Issuer: ca, Host: "demo-api.default.svc", NotAfter: notAfter})
	secret := &corev1.Secret{
		Name: "tls", Namespace: Namespace,
		Data: map[string][]byte{"tls.crt": c.Chain, "tls.key": c.Key, "ca.crt": ca.Chain},
	}
	if w.Get("tls", &corev1.Secret{}) {
		w.DeleteObject("tls", &corev1.Secret{})
	}
	w.Must(w.API.Create(w.T.Context(), secret))
	return ca.Chain
}

// Copied is the fingerprint of the certificate in the operator's copy; empty if there is none.
func (w *TLSCluster) Copied() string {
	w.T.Helper()
	secret := &corev1.Secret{}
	if !w.Get(desired.ServedCertificateName(Name), secret) {
		return ""
	}
	block, _ := pem.Decode(secret.Data["tls.crt"])
	leaf, err := x509.ParseCertificate(block.Bytes)
	w.Must(err)
	return chainclient.Fingerprint(leaf)
}

// Settle reconciles until the network is Stable, and calls check after each reconcile. The kubelet refreshes volumes.
func (w *TLSCluster) Settle(check func()) {
	w.T.Helper()
	for range 40 {
		w.RunFor(w.R, 1, 10*time.Second)
		w.Mounted = w.Copied()
		w.WantNoProblem()
		check()
		if w.Network().Status.Reason == v1alpha1.ReasonStable {
			return
		}
	}
	w.T.Fatalf("the network does not become Stable: %+v", w.Network().Status.Conditions)
}

func StartWithTLS(t *testing.T, notAfter time.Time) (w *TLSCluster, authority []byte) {
	t.Helper()
	w = NewTLSCluster(t, `{api: {tlsSecret: tls}}`)
	authority = w.Issue(notAfter)
	w.Settle(func() {})
	return w, authority
}

func (w *TLSCluster) Endpoint() (desired.Endpoint, bool) {
	w.T.Helper()
	o := w.Observation(w.R)
	return (&addons.Input{Cluster: o.Cluster(), TLS: o.TLS}).APIEndpoint()
}

func (w *TLSCluster) WantEndpoint(scheme string, authorities ...[]byte) {
	w.T.Helper()
	published := &corev1.ConfigMap{}
	w.Get(desired.AuthoritiesName(Name), published)
	want := slices.Concat(authorities...)

	got, known := w.Endpoint()
	if !known || got.URL() != scheme+"://demo-api.default.svc:8050" {
		w.T.Errorf("the endpoint is %s (known: %t), want %s", got.URL(), known, scheme)
	}
	if !bytes.Equal(got.CA, want) || published.Data["ca.crt"] != string(want) {
		w.T.Errorf("the endpoint and the ConfigMap have %d and %d bytes of authorities, want %d",
			len(got.CA), len(published.Data["ca.crt"]), len(want))
	}
}
