package e2e

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/hack/testing/tlstest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/pause"
)

// surroundings are the outside systems of a network with TLS, tokens and books.
type surroundings struct {
	database *pgtest.Server
	receiver *receiver
	shop     chain.Address   // the only account in the books
	customer keys.PrivateKey // pays the shop, because the traffic uses the nonces of the faucet

	// Both authorities are published from the start. The operator would wait three minutes before it uses a new one.
	oldAuthority, newAuthority *tlstest.Certificate
}

// declareSurroundings starts the outside systems for a network that is not applied yet, and adds them to its spec.
func (e *env) declareSurroundings(t *testing.T, namespace string, o *v1alpha1.PoSNetwork) *surroundings {
	t.Helper()
	n := &network{env: e, t: t, namespace: namespace, name: o.Name}
	s := &surroundings{
		database: n.startDatabase("database"), receiver: n.startReceiver(o.Name + "-webhook-orders"),
		shop:         keys.FromSeed([32]byte{7}).Public(),
		oldAuthority: tlstest.NewAuthority(t), newAuthority: tlstest.NewAuthority(t),
	}
	s.issue(n, s.oldAuthority, 90*24*time.Hour)

	accounts := []v1alpha1.AccountAddress{v1alpha1.AccountAddress(s.shop.String())}
	o.Spec.Exports = []v1alpha1.ExportSpec{{Name: "books", DatabaseSecret: "database", Accounts: accounts}}
	o.Spec.Webhooks = []v1alpha1.WebhookSpec{{Name: "orders", URL: s.receiver.url, Accounts: accounts, Assets: []string{"POS"}}}
	o.Spec.API.TLSSecret = "certificate"
	o.Spec.API.AllowHTTP = true
	o.Spec.API.RequireToken = true
	o.Spec.API.Clients = []v1alpha1.ClientSpec{{Name: "test"}, {Name: "shop", OverlapSeconds: new(int32(0))}}
	return s
}

func (s *surroundings) issue(n *network, authority *tlstest.Certificate, validFor time.Duration) {
	n.t.Helper()
	host := n.name + "-api." + n.namespace + ".svc"
	c := tlstest.New(n.t, tlstest.Options{Issuer: authority, Host: host, NotAfter: time.Now().Add(validFor)})
	n.putSecret("certificate", map[string][]byte{
		corev1.TLSCertKey: c.Chain, corev1.TLSPrivateKeyKey: c.Key,
		"ca.crt": slices.Concat(s.oldAuthority.Chain, s.newAuthority.Chain),
	})
}

// clientsAndBooksFail rotates a token, renews the certificate, stops the database and refuses a webhook, all at once.
// Two validators are slow meanwhile, because that alert takes as long.
func (s *surroundings) clientsAndBooksFail(n *network, p *prometheus) {
	n.condition(v1alpha1.ConditionBooksCurrent, metav1.ConditionTrue)
	healthy := []reading{
		{"Chain status", "", "Healthy"}, ofService("Exports", "Current"), ofService("Webhooks", "Current"),
		ofService("Certificate expiry", "green"), ofService("Refused requests (5m)", "green"), ofService("TLS errors (5m)", "green"),
		ofService("Rejected tx (5m)", "green"), ofService("Client Secrets", "Ready"),
	}

	// One application has copied its token, and another one the authority.
	endFirst := n.application(n.clientToken("shop"), s.oldAuthority, s.newAuthority)
	endSecond := n.application(n.token, s.oldAuthority)
	p.shows(n, healthy...)

	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.API.Clients[1].Rotation = "again" })
	s.issue(n, s.newAuthority, time.Hour)
	s.database.Stop()
	s.receiver.answerWith(http.StatusUnprocessableEntity)
	_, err := pay(n.t.Context(), n.node(1), s.customer, s.shop, 1)
	must(n.t, err)
	speedUp := n.slowDown(2, last)

	alerts := []string{
		"PosnetClientsRefused", "PosnetHandshakesFail", "PosnetCertificateExpiring", "PosnetExportStuck", "PosnetWebhookStuck",
		"PosnetSlowFinality",
	}
	p.fires(alerts...)
	p.shows(n,
		reading{"Chain status", "", "Some clients refused"}, ofService("Exports", "Stuck"), ofService("Webhooks", "Stuck"),
		ofService("Refused requests (5m)", "orange"), ofService("TLS errors (5m)", "orange"),
		ofService("Certificate expiry", "red"),
		reading{"Alerts", "PosnetExportStuck", "Warning"})
	speedUp()
	for _, alert := range append(alerts, "PosnetExportBehind", "PosnetWebhookBehind", "PosnetBooksNotCurrent", "PosnetClientsNotReady") {
		n.runbook(alert)
	}

	endFirst()
	endSecond()
	s.issue(n, s.newAuthority, 90*24*time.Hour)
	s.database.Start()
	s.receiver.answerWith(http.StatusOK)
	p.shows(n, healthy...)
}

// removeBooks leaves a network without exports and webhooks, which the failures of its chain would interrupt.
func removeBooks(n *network, p *prometheus) {
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Exports, o.Spec.Webhooks = nil, nil })
	n.well(p)
}

func booksNotConfigured(n *network, p *prometheus) {
	p.shows(n, ofService("Exports", notShown), ofService("Webhooks", notShown), reading{"Backup", "", "Not configured"})
}

func (n *network) clientToken(client string) string {
	n.t.Helper()
	secret := &corev1.Secret{}
	eventually(n.t, "the client "+client+" has its Secret", func(ctx context.Context) error {
		return n.api.Get(ctx, n.key(n.name+"-client-"+client), secret)
	})
	return strings.TrimSpace(string(secret.Data[v1alpha1.ClientTokenKey]))
}

// application reads from the API twice a second, always with this token and these authorities, until end is called.
func (n *network) application(token string, authorities ...*tlstest.Certificate) (end func()) {
	n.t.Helper()
	trust := authorities[0].Client()
	trust.ServerName = n.name + "-api." + n.namespace + ".svc"
	for _, other := range authorities[1:] {
		trust.RootCAs.AddCert(other.Leaf)
	}
	c := &http.Client{Transport: &http.Transport{TLSClientConfig: trust, DisableKeepAlives: true}, Timeout: 5 * time.Second}

	ctx, cancel := context.WithCancel(n.t.Context())
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+n.apiAddress()+"/api/v1/peers", nil)
	must(n.t, err)
	request.Header.Set("Authorization", "Bearer "+token)
	go func() {
		for pause.For(ctx, 500*time.Millisecond) {
			if response, err := c.Do(request); err == nil {
				_ = response.Body.Close() // the metrics of the nodes count the result
			}
		}
	}()
	return cancel
}

// withToken serves the API of a pod on a loopback address, and adds the network's token, which the API server's proxy
// would remove.
func (n *network) withToken(ordinal int) string {
	target := &url.URL{Scheme: "http", Host: n.podAddress(ordinal)}
	gateway := httptest.NewServer(&httputil.ReverseProxy{
		Transport: &http.Transport{},
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(target)
			r.Out.Header.Set("Authorization", "Bearer "+n.token)
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			http.Error(w, err.Error(), http.StatusBadGateway)
		},
	})
	n.t.Cleanup(gateway.Close)
	return gateway.URL
}
