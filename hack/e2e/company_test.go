package e2e

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

const (
	payerImage   = "localhost/posnet-payer:test"
	clientSecret = "company-client-payroll"
	// companyPods is the default number of validators.
	companyPods = 4
)

// companyAccount is the account of the desk, which the sample's Job pays.
var companyAccount = keys.FromSeed([32]byte{7})

// companyPayer is the key of the Job and of the payer's pod.
var companyPayer = keys.FromSeed([32]byte{9})

// payerManifest takes the image and the payee.
const payerManifest = `
apiVersion: v1
kind: Pod
metadata: {name: payer}
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  volumes:
  - {name: connection, secret: {secretName: company-client-payroll}}
  - {name: key, secret: {secretName: company-payer}}
  containers:
  - name: payer
    image: %s
    imagePullPolicy: Never
    args: [/key/account.pem, %s]
    env: [{name: POSNET_CONNECTION_DIR, value: /connection}]
    terminationMessagePolicy: FallbackToLogsOnError
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
    volumeMounts:
    - {name: connection, mountPath: /connection}
    - {name: key, mountPath: /key}`

// company is the network of config/samples/company.yaml, with its outside systems.
type company struct {
	*network
	dir      string // has backup.key
	bucket   *bucket
	db       *pgtest.Server
	receiver *receiver
	payee    chain.Address
	payerURL string // is set by startPayer
}

// The sample is applied once. An application then pays through the events that months of operation bring.
func TestTheCompanySampleKeepsItsBooksThroughOrdinaryEvents(t *testing.T) {
	onlyInFull(t)
	parallelFirst(t)
	c := cluster(t).applyCompany(t)
	c.startPayer()
	validators, exporter := c.podsOf("company-[0-9]"), c.podsOf("company-export-*")

	// The new certificate has another authority, so the nodes serve it only after three minutes.
	renewed := c.issueCertificate("company-tls", 48*time.Hour)
	c.rotateToken()
	c.restartDatabase()
	c.typed(t.TempDir(), "kubectl delete pod -l app.kubernetes.io/component=webhook-erp")
	c.paysMore(100)
	c.serves(renewed)
	c.paysMore(20)
	if now := c.podsOf("company-[0-9]"); !slices.Equal(now, validators) {
		t.Errorf("the validators were %q before the rotation and the renewal, and are %q", validators, now)
	}

	c.annotate("next")
	c.rolledTo("next")
	c.paysMore(20)
	payments := c.askPayer(http.MethodPost, "/stop") + 1 // and the Job's
	ids := c.hasBooksOf(payments)
	c.isCurrent()
	if now := c.podsOf("company-export-*"); !slices.Equal(now, exporter) {
		t.Errorf("the exporter was %q, and is %q", exporter, now)
	}
	c.keepsDataWithoutBooks(ids)
}

// applyCompany creates the Secrets of the outside systems, applies the sample, and waits until its Job has paid.
// The edits are pairs of a text of the sample and its replacement.
func (e *env) applyCompany(t *testing.T, edits ...string) *company {
	dir, bucket := t.TempDir(), e.startBucket(t)
	n := &network{env: e, t: t, namespace: e.namespace(t), name: "company", urls: map[int]string{}}
	c := &company{network: n, dir: dir, bucket: bucket, payee: companyAccount.Public()}

	n.putSecret("company-bucket", map[string][]byte{
		"AWS_ACCESS_KEY_ID": []byte(bucket.AccessKey), "AWS_SECRET_ACCESS_KEY": []byte(bucket.SecretKey),
	})
	payerKey := filepath.Join(dir, "account.pem")
	must(t, keys.SavePrivateFile(payerKey, companyPayer))
	n.typed(dir, "kubectl create secret generic company-payer --from-file=account.pem")
	c.db = n.startDatabase("company-database")
	c.receiver = n.startReceiver("company-webhook-erp")
	n.issueCertificate("company-tls", 24*time.Hour)
	recipient, err := run(t.Context(), e.posnet, "archive", "keygen", "--out", filepath.Join(dir, "backup.key"))
	must(t, err)

	text, err := os.ReadFile(filepath.Join(repository, "config/samples/company.yaml"))
	must(t, err)
	if lines := strings.Count(string(text), "\n"); lines > 60 {
		t.Errorf("the sample has %d lines, want at most 60", lines)
	}
	const lowRequest = "podTemplate: {resources: {requests: {cpu: " + podCPU + "}}}\n    "
	filled := strings.NewReplacer(
		"s3://BUCKET/company", "s3://books/company\n    endpoint: "+bucket.Endpoint,
		"cpu: 50m", "cpu: "+podCPU,
		"databaseSecret:", lowRequest+"databaseSecret:",
		"credentialsSecret:", lowRequest+"credentialsSecret:",
		"accounts:", lowRequest+"accounts:",
		"REGION", "us-east-1",
		"PUBLIC-KEY", strings.TrimSpace(recipient),
		"https://RECEIVER/posnet", c.receiver.url,
		"PAYER", chain.Address(companyPayer.Public()).String(),
		"PAYEE", c.payee.String(),
		"ACCOUNT", c.payee.String(),
		"localhost/posnet:dev", e.image,
	).Replace(strings.NewReplacer(edits...).Replace(string(text)))
	must(t, os.WriteFile(filepath.Join(dir, "company.yaml"), []byte(filled), 0o600))

	began := time.Now()
	n.typed(dir, "kubectl apply -f company.yaml\nkubectl wait job/invoice-1 --for=condition=Complete --timeout=5m")
	c.hasBooksOf(1)
	c.isCurrent()
	t.Logf("%.0f s after the apply, the payment is in the books and the backup", time.Since(began).Seconds())
	return c
}

func (c *company) startPayer() {
	program := filepath.Join(c.t.TempDir(), "payer")
	_, err := run(c.t.Context(), "env", "CGO_ENABLED=0", "go", "build", "-ldflags=-s", "-o", program, "./payer")
	must(c.t, err)
	loadImage(c.t, payerImage, "--binary", program+"=/program", "--entrypoint", "/program")

	c.applyFile(fmt.Sprintf(payerManifest, payerImage, c.payee))
	c.payerURL = c.proxied(c.t, c.namespace, "payer", 8080)
	eventually(c.t, "the payer runs", func(ctx context.Context) error {
		_, err := c.tryPayer(ctx, http.MethodGet, "/paid")
		return err
	})
	c.paysMore(10)
}

// tryPayer returns the number of payments that the payer answers with. It fails the test if the payer has ended.
func (c *company) tryPayer(ctx context.Context, method, path string) (int, error) {
	pod := &corev1.Pod{}
	if err := c.api.Get(ctx, c.key("payer"), pod); err != nil {
		return 0, err
	}
	if pod.Status.Phase == corev1.PodFailed {
		c.t.Fatalf("a payment has failed: %+v", pod.Status.ContainerStatuses[0].State.Terminated)
	}

	request, err := http.NewRequestWithContext(ctx, method, c.payerURL+path, nil)
	if err != nil {
		return 0, err
	}
	response, err := new(http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(string(body))
}

func (c *company) askPayer(method, path string) (paid int) {
	c.t.Helper()
	eventually(c.t, "the payer answers", func(ctx context.Context) (err error) {
		paid, err = c.tryPayer(ctx, method, path)
		return err
	})
	return paid
}

// paysMore waits for ten payments at a time, so that a payer that stops fails the test, and a slow machine does not.
func (c *company) paysMore(more int) {
	c.t.Helper()
	want := c.askPayer(http.MethodGet, "/paid")
	for last := want + more; want < last; {
		want = min(want+10, last)
		eventually(c.t, fmt.Sprintf("%d payments are final", want), func(ctx context.Context) error {
			paid, err := c.tryPayer(ctx, http.MethodGet, "/paid")
			if err == nil && paid < want {
				err = fmt.Errorf("%d of %d", paid, want)
			}
			return err
		})
	}
}

// podsOf is [network.pods] for those whose name matches a pattern.
func (c *company) podsOf(pattern string) []string {
	return slices.DeleteFunc(c.pods(), func(pod string) bool {
		matches, _ := filepath.Match(pattern, strings.Fields(pod)[0])
		return !matches
	})
}

func (c *company) connection() map[string][]byte {
	secret := &corev1.Secret{}
	must(c.t, c.api.Get(c.t.Context(), c.key(clientSecret), secret))
	return secret.Data
}

// trust accepts the API's certificate as the client's Secret does now.
func (c *company) trust() *tls.Config {
	trust := &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "company-api." + c.namespace + ".svc"}
	trust.RootCAs.AppendCertsFromPEM(c.connection()[v1alpha1.ClientCAKey])
	return trust
}

// askNode sends a token to a pod. The body of the response is closed.
func (c *company) askNode(ctx context.Context, ordinal int, token string, trust *tls.Config) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+c.podAddress(ordinal)+"/validators", nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+strings.Fields(token)[0])
	response, err := new(http.Transport{TLSClientConfig: trust, DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return nil, err
	}
	return response, response.Body.Close()
}

// everyNode waits until each pod's answer to a token is as wanted.
func (c *company) everyNode(what, token string, wanted func(*http.Response) bool) {
	c.t.Helper()
	eventually(c.t, "every node "+what, func(ctx context.Context) error {
		for ordinal := range companyPods {
			response, err := c.askNode(ctx, ordinal, token, c.trust())
			if err != nil {
				return err
			}
			if !wanted(response) {
				return fmt.Errorf("pod %d answers %s", ordinal, response.Status)
			}
		}
		return nil
	})
}

// rotateToken leaves the kubelet the time that it needs by itself to update the payer's Secret.
func (c *company) rotateToken() {
	old := string(c.connection()[v1alpha1.ClientTokenKey])
	c.everyNode("accepts the token", old, func(r *http.Response) bool { return r.StatusCode == http.StatusOK })

	c.edit(func(o *v1alpha1.PoSNetwork) {
		o.Spec.API.Clients[0].Rotation, o.Spec.API.Clients[0].OverlapSeconds = "second", new(int32(100))
	})
	c.everyNode("refuses the old token", old, func(r *http.Response) bool { return r.StatusCode == http.StatusUnauthorized })
	c.paysMore(10)
}

func (c *company) restartDatabase() {
	c.db.Stop()
	c.paysMore(10)
	c.db.Start()
}

func (c *company) serves(certificate *x509.Certificate) {
	token := string(c.connection()[v1alpha1.ClientTokenKey])
	c.everyNode("serves the new certificate", token, func(r *http.Response) bool {
		return r.TLS.PeerCertificates[0].Equal(certificate)
	})
}

// rows returns the ids of the payee's receipts in the database.
func (c *company) rows(ctx context.Context) ([]string, error) {
	ids, err := c.db.Query(ctx, fmt.Sprintf(`SELECT id FROM posnet.entries WHERE account = '%s' AND kind = 'received'`, c.payee))
	slices.Sort(ids)
	return ids, err
}

// hasBooksOf waits until the database and the receiver have the same receipts, one for each payment. It returns their ids.
func (c *company) hasBooksOf(payments int) (rows []string) {
	c.t.Helper()
	eventually(c.t, fmt.Sprintf("%d payments are in the books", payments), func(ctx context.Context) (err error) {
		rows, err = c.rows(ctx)
		if err != nil {
			return err
		}
		entries, repeats := c.receiver.received()
		var posted []string
		for id, entry := range entries {
			if entry.Account == c.payee && entry.Kind == "received" {
				posted = append(posted, id)
			}
		}
		slices.Sort(posted)

		counts := fmt.Sprintf("%d payments, %d rows, %d distinct webhooks", payments, len(rows), len(posted))
		if len(rows) != payments || !slices.Equal(rows, posted) {
			return errors.New(counts)
		}
		c.t.Logf("%s; %d of all %d entries were posted twice", counts, repeats, len(entries))
		return nil
	})
	return rows
}

// isCurrent waits until the status shows the last payment in the backup, the export and the webhook.
func (c *company) isCurrent() {
	c.t.Helper()
	last, err := strconv.ParseInt(c.db.Must(c.t, `SELECT max(height) FROM posnet.entries WHERE kind = 'received'`)[0], 10, 64)
	must(c.t, err)
	c.ready()
	for _, kind := range []string{
		v1alpha1.ConditionClientsReady, v1alpha1.ConditionBackedUp, v1alpha1.ConditionBooksCurrent, v1alpha1.ConditionDesksReady,
	} {
		c.condition(kind, metav1.ConditionTrue)
	}
	c.status("has the last payment", func(s *v1alpha1.PoSNetworkStatus) bool {
		return min(s.Backup.Height, s.Exports[0].Height, s.Webhooks[0].Height) >= last
	})
	c.t.Log(c.typed(c.t.TempDir(), "kubectl get posnet -o wide\nkubectl events --for posnet/company"))
}

func (c *company) keepsDataWithoutBooks(ids []string) {
	c.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Exports, o.Spec.Webhooks = nil, nil })
	for _, name := range []string{"company-export-books", "company-webhook-erp"} {
		c.gone(&appsv1.Deployment{}, name)
		c.gone(&corev1.ConfigMap{}, name+"-files") // which is deleted last
	}

	claim := &corev1.PersistentVolumeClaim{}
	must(c.t, c.api.Get(c.t.Context(), c.key("company-webhook-erp"), claim))
	must(c.t, c.api.Get(c.t.Context(), c.key("company-webhook-erp"), &corev1.Secret{}))
	rows, err := c.rows(c.t.Context())
	must(c.t, err)
	if !claim.DeletionTimestamp.IsZero() || !slices.Equal(rows, ids) {
		c.t.Errorf("%d of %d rows are left, and the claim is deleted at %v", len(rows), len(ids), claim.DeletionTimestamp)
	}
}
