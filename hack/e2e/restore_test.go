package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/recovery"
)

// webSpec takes the endpoint of the bucket, and the recipient.
const webSpec = `apiVersion: posnet.dev/v1alpha1
kind: PoSNetwork
metadata: {name: web}
spec:
  private: true
  api: {clients: [{name: shop}]}
  validators: {replicas: 2, overrides: [{ordinal: 1, stake: 1500}]}
  faucet: {enabled: true}
  params: {maxIdle: 1s}
  storage: {size: 1Gi, retention: Delete}
  resources: {requests: {cpu: 10m, memory: 64Mi}}
  podTemplate: {shutdownDelaySeconds: 1}
  backup: {url: "s3://books/web", endpoint: %q, credentialsSecret: web-bucket, recipients: [%s]}
`

const webRestore = `  restore:
    {url: "s3://books/web", endpoint: %q, credentialsSecret: web-restore, identitySecret: web-restore, genesisHash: %q}
`

const bucketSecret = `kubectl create secret generic web-bucket \
  --from-literal=AWS_ACCESS_KEY_ID="$AWS_ACCESS_KEY_ID" --from-literal=AWS_SECRET_ACCESS_KEY="$AWS_SECRET_ACCESS_KEY"`

// saveAsReleased is how the manual of release 0.5.0 saves what must be kept outside the cluster.
const saveAsReleased = `umask 077
kubectl get posnet web -o jsonpath='{.status.genesisHash}' > genesis-hash
save() {
  kubectl get secret "$@" --ignore-not-found -o json | jq '.items[]? // . | {apiVersion, kind, metadata: {name: .metadata.name}, data}'
}
save web-treasury web-faucet > keys.json
save web-api-token > tokens.json
kubectl get posnet web -o json | jq '{apiVersion, kind, metadata: {name: .metadata.name}, spec}' |
  kubectl patch --local -f - --type merge -p '{}' -o yaml > web.yaml`

// These are the five steps of a restore in the manual of release 0.5.0, which must keep working.
const (
	secretsAsReleased = `kubectl create -f keys.json
kubectl create secret generic web-restore --from-file=identity=backup.key \
  --from-literal=AWS_ACCESS_KEY_ID="$AWS_ACCESS_KEY_ID" --from-literal=AWS_SECRET_ACCESS_KEY="$AWS_SECRET_ACCESS_KEY"
kubectl create secret generic web-bucket \
  --from-literal=AWS_ACCESS_KEY_ID="$AWS_ACCESS_KEY_ID" --from-literal=AWS_SECRET_ACCESS_KEY="$AWS_SECRET_ACCESS_KEY"
if [ -f verify.key ]; then kubectl create secret generic web-verify --from-file=identity=verify.key; fi`

	applyAsReleased = `kubectl apply -f web.yaml
kubectl wait posnet web --for=jsonpath='{.status.reason}'=Restored --timeout=1h`

	planAsReleased = `kubectl posnet recovery plan web --accept-loss --replace-all --skip 1000 --reason "the cluster was deleted"`

	adoptAsReleased = `kubectl patch posnet web --type merge -p '{"spec":{"recovery":{"configMap":"web-recovery-FFFFFFFF","fingerprint":"FINGERPRINT"}}}'
kubectl wait posnet web --for=condition=Ready --timeout=10m`

	openAsReleased = `if [ -s tokens.json ]; then kubectl replace -f tokens.json; fi
kubectl delete secret web-restore`
)

// drill is what survives the loss of a cluster: a bucket, and a directory with the files that the manual says to keep.
type drill struct {
	*env
	t      *testing.T
	bucket *bucket
	dir    string
	spec   string
	since  time.Time // the start of the current stage
}

// A private network is deleted with its volumes while payments run, and comes back by the runbook of release 0.5.0. That
// must need no new step, also for a declared client.
func TestADeletedNetworkComesBackByTheReleasedRunbook(t *testing.T) {
	onlyInFull(t)
	parallel(t)
	e := cluster(t)
	d := &drill{env: e, t: t, dir: t.TempDir(), since: time.Now()}
	d.bucket = e.startBucket(t)
	d.finished("starting the bucket")

	lost := d.begin()
	faucet, _ := lost.faucet()
	payers := lost.startPayers(faucet, lost.firstToken("web-api-token"), nil)
	payers.awaitMore(9)
	d.verifies(lost, fmt.Sprint("--min-height=", payers.highest()))
	d.finished("beginning a chain, and paying")

	d.stopWriter(lost)
	payers.awaitMore(9)
	must(t, e.api.Delete(t.Context(), &corev1.Namespace{Name: lost.namespace}))
	for ordinal := range 2 {
		lost.gone(&corev1.PersistentVolumeClaim{}, "data-"+lost.pod(ordinal))
	}
	payers.stop()
	d.finished("deleting the namespace")

	web := d.restore(payers.highest())
	payers.repeatAll(web)
	d.verifies(web, fmt.Sprint("--recovery=recovery.json --min-height=", payers.highest()))
	web.condition(v1alpha1.ConditionBackedUp, metav1.ConditionTrue)
	d.finished("repeating all payments, and verifying the backup")

	// The treasury stakes to a new pod, which gets the chain from its peers.
	web.scale(3)
	web.settles("has three validators", func(s *v1alpha1.PoSNetworkStatus) bool { return s.TotalStake == "3500" })
	d.finished("adding a validator")
}

func (d *drill) finished(stage string) {
	d.t.Helper()
	d.t.Logf("%s took %.0f s", stage, time.Since(d.since).Seconds())
	d.since = time.Now()
}

func (d *drill) types(n *network, script string) string {
	d.t.Helper()
	out := n.typed(d.dir, d.bucket.exports()+script)
	d.t.Logf("$ %s\n%s", script, out)
	return out
}

// stopWriter makes certain that the backup lacks all later payments.
func (d *drill) stopWriter(n *network) {
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Paused = true })
	n.status("is paused", func(s *v1alpha1.PoSNetworkStatus) bool { return s.Reason == v1alpha1.ReasonPaused })
	d.types(n, "kubectl delete deployment "+n.name+"-backup --cascade=foreground")
}

// newWeb returns the network in a new namespace, and writes its spec to web.yaml.
func (d *drill) newWeb() *network {
	n := &network{env: d.env, t: d.t, namespace: d.namespace(d.t), name: "web", urls: map[int]string{}}
	must(d.t, os.WriteFile(filepath.Join(d.dir, "web.yaml"), []byte(d.spec), 0o600))
	return n
}

// begin starts a network with a backup, and saves what must be kept outside.
func (d *drill) begin() *network {
	recipient, err := run(d.t.Context(), d.posnet, "archive", "keygen", "--out", filepath.Join(d.dir, "backup.key"))
	must(d.t, err)
	d.spec = fmt.Sprintf(webSpec, d.bucket.Endpoint, strings.TrimSpace(recipient))

	n := d.newWeb()
	d.types(n, bucketSecret)
	d.types(n, "kubectl apply -f web.yaml")
	n.ready()
	n.condition(v1alpha1.ConditionBackedUp, metav1.ConditionTrue)
	d.types(n, saveAsReleased)
	return n
}

// restore follows the steps of release 0.5.0 in a new namespace. seen is the highest block that a client knows.
func (d *drill) restore(seen uint64) *network {
	t := d.t
	genesisHash, err := os.ReadFile(filepath.Join(d.dir, "genesis-hash"))
	must(t, err)
	d.spec += fmt.Sprintf(webRestore, d.bucket.Endpoint, genesisHash)

	n := d.newWeb()
	d.types(n, secretsAsReleased)
	d.types(n, applyAsReleased)
	d.types(n, "kubectl posnet status web")
	restored := uint64(n.get().Status.Height)
	if restored >= seen {
		t.Fatalf("the backup has block %d, so no payment up to block %d is lost", restored, seen)
	}
	for ordinal := range 2 {
		pod, err := n.getPod(t.Context(), ordinal)
		must(t, err)
		if desired.Restores(&pod.Spec) {
			t.Errorf("%s still has access to the backup", pod.Name)
		}
	}
	before := n.validatorPods()
	d.finished("restoring")

	d.types(n, strings.Replace(planAsReleased, "--skip 1000", fmt.Sprint("--skip ", seen-restored+10), 1))
	list, err := recovery.ReadFile(filepath.Join(d.dir, "recovery.json"))
	must(t, err)
	fingerprint := list.Fingerprint().String()
	d.types(n, strings.NewReplacer("FFFFFFFF", fingerprint[:8], "FINGERPRINT", fingerprint).Replace(adoptAsReleased))
	n.status("holds the client", func(s *v1alpha1.PoSNetworkStatus) bool { return s.Reason == v1alpha1.ReasonHeld })
	d.types(n, openAsReleased)
	n.settles("has the old stakes", func(s *v1alpha1.PoSNetworkStatus) bool {
		return s.TotalStake == "2500" && s.Validators[1].Stake == "1500"
	})
	n.servesClient("shop")
	if after := n.validatorPods(); !slices.Equal(before, after) {
		t.Errorf("the pods were %q before the recovery, and are %q", before, after)
	}
	d.finished("recovering")
	return n
}

// servesClient waits until the first node accepts the token in the Secret of a declared client.
func (n *network) servesClient(name string) {
	n.t.Helper()
	n.condition(v1alpha1.ConditionClientsReady, metav1.ConditionTrue)
	asClient := n.within(n.t)
	asClient.token = n.clientToken(name)
	node := asClient.node(0)
	eventually(n.t, "the client "+name+" is served", func(ctx context.Context) error {
		_, err := node.Validators(ctx, 0)
		return err
	})
}

func (n *network) validatorPods() []string {
	return slices.DeleteFunc(n.pods(), func(pod string) bool { return strings.HasPrefix(pod, n.name+"-backup-") })
}

// verifies waits until posnet archive verify accepts the backup with these flags.
func (d *drill) verifies(n *network, flags string) {
	d.t.Helper()
	verify := "posnet archive verify s3://books/" + n.name + ` --genesis-hash "$(cat genesis-hash)" --identity backup.key `
	eventually(d.t, "the backup verifies with "+flags, func(context.Context) error {
		out := n.typed(d.dir, d.bucket.exports()+verify+flags+" || echo failed")
		if strings.HasSuffix(out, "failed\n") {
			return errors.New(out)
		}
		return nil
	})
}
