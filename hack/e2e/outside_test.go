package e2e

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/node/httpapi/api"
)

// This file has the outside systems of a network: a database, a receiver of webhooks, and an issuer of certificates.

// listenForPods listens at a free port of this machine that pods can reach.
func (e *env) listenForPods(t *testing.T) net.Listener {
	t.Helper()
	listener, err := net.Listen("tcp", netip.AddrPortFrom(e.hostIP(t), 0).String())
	must(t, err)
	return listener
}

// selfSignedFor is the configuration of a server at an address.
func selfSignedFor(t *testing.T, address netip.Addr) *tls.Config {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	template := &x509.Certificate{
		IPAddresses: []net.IP{address.AsSlice()},
		NotBefore:   time.Now().Add(-time.Minute),
		NotAfter:    time.Now().Add(24 * time.Hour),
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	must(t, err)
	return &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}}
}

// putSecret creates a Secret, or replaces its data.
func (n *network) putSecret(name string, data map[string][]byte) {
	n.t.Helper()
	secret := &corev1.Secret{Namespace: n.namespace, Name: name}
	_, err := controllerutil.CreateOrUpdate(n.t.Context(), n.api, secret, func() error {
		secret.Data = data
		return nil
	})
	must(n.t, err)
}

// startDatabase starts a PostgreSQL, and puts its URL in a Secret as CloudNativePG does.
func (n *network) startDatabase(secret string) *pgtest.Server {
	n.t.Helper()
	free := n.listenForPods(n.t)
	must(n.t, free.Close())

	db := pgtest.NewAt(n.t, netip.MustParseAddrPort(free.Addr().String()))
	n.putSecret(secret, map[string][]byte{"uri": []byte(db.NetworkURL())})
	return db
}

// issueCertificate puts a new certificate for the API in a Secret, as the self-signed issuer of cert-manager does. So
// each one has another authority.
func (n *network) issueCertificate(secret string, validFor time.Duration) *x509.Certificate {
	n.t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(n.t, err)
	host := n.name + "-api." + n.namespace + ".svc"
	template := &x509.Certificate{
		Subject:     pkix.Name{CommonName: n.name},
		DNSNames:    []string{host},
		NotBefore:   time.Now().Add(-time.Minute),
		NotAfter:    time.Now().Add(validFor),
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},

		BasicConstraintsValid: true,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	must(n.t, err)
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	must(n.t, err)

	certificatePEM := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	n.putSecret(secret, map[string][]byte{
		corev1.TLSCertKey:       certificatePEM,
		corev1.TLSPrivateKeyKey: pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}),
		"ca.crt":                certificatePEM,
	})
	certificate, err := x509.ParseCertificate(der)
	must(n.t, err)
	return certificate
}

// receiver accepts webhooks, and fails the test for one with a wrong signature.
type receiver struct {
	url     string
	network *network
	secret  string // the name of the Secret that signs

	mu       sync.Mutex
	key      []byte
	status   int
	accepted map[string]api.Entry // by webhook-id
	repeats  int
}

// startReceiver takes the name of the signing Secret, which need not exist before the first request. It reads that once.
func (n *network) startReceiver(secret string) *receiver {
	n.t.Helper()
	r := &receiver{network: n, secret: secret, status: http.StatusOK, accepted: map[string]api.Entry{}}
	server := &httptest.Server{Listener: n.listenForPods(n.t), Config: &http.Server{Handler: r}}
	server.Start()
	n.t.Cleanup(server.Close)
	r.url = server.URL + "/posnet"
	return r
}

// answerWith sets the status of all later answers. Only 200 accepts an entry.
func (r *receiver) answerWith(status int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.status = status
}

// received returns the accepted entries by their webhook-id, and how many requests have repeated one.
func (r *receiver) received() (entries map[string]api.Entry, repeats int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.accepted), r.repeats
}

// undo forgets the entries from a height on, as a receiver must after a loss. It returns how many these were.
func (r *receiver) undo(firstLost uint64) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	before := len(r.accepted)
	maps.DeleteFunc(r.accepted, func(_ string, entry api.Entry) bool { return entry.Height >= firstLost })
	return before - len(r.accepted)
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	r.mu.Lock()
	defer r.mu.Unlock()

	body, err := io.ReadAll(request.Body)
	if err == nil && r.key == nil {
		r.key, err = r.readKey(request.Context())
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}

	var message struct{ Data api.Entry }
	if !r.isSigned(request.Header, body) || json.Unmarshal(body, &message) != nil {
		r.network.t.Errorf("a webhook is not signed, or has no entry: %v %s", request.Header, body)
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	w.WriteHeader(r.status)
	if r.status != http.StatusOK {
		return
	}

	id := request.Header.Get("Webhook-Id")
	if _, known := r.accepted[id]; known {
		r.repeats++
	}
	r.accepted[id] = message.Data
}

func (r *receiver) readKey(ctx context.Context) ([]byte, error) {
	secret := &corev1.Secret{}
	if err := r.network.api.Get(ctx, r.network.key(r.secret), secret); err != nil {
		return nil, err
	}
	return base64.StdEncoding.DecodeString(strings.TrimPrefix(string(secret.Data["secret"]), "whsec_"))
}

func (r *receiver) isSigned(header http.Header, body []byte) bool {
	mac := hmac.New(sha256.New, r.key)
	fmt.Fprintf(mac, "%s.%s.%s", header.Get("Webhook-Id"), header.Get("Webhook-Timestamp"), body)
	want := "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
	return slices.Contains(strings.Fields(header.Get("Webhook-Signature")), want)
}
