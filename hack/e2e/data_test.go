package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// gone waits until an object does not exist.
func (n *network) gone(o client.Object, name string) {
	n.t.Helper()
	eventually(n.t, fmt.Sprintf("%T %s is gone", o, name), func(ctx context.Context) error {
		err := n.api.Get(ctx, n.key(name), o)
		if apierrors.IsNotFound(err) {
			return nil
		}
		if err == nil {
			err = fmt.Errorf("it is there, owned by %v", o.GetOwnerReferences())
		}
		return err
	})
}

func (n *network) delete() {
	n.t.Helper()
	must(n.t, n.api.Delete(n.t.Context(), n.get()))
	n.gone(&v1alpha1.PoSNetwork{}, n.name)
	n.gone(&appsv1.StatefulSet{}, n.name)
	n.gone(&corev1.Pod{}, n.pod(0))
	n.gone(&corev1.Service{}, n.name+"-api")
	n.gone(&corev1.Secret{}, n.name+"-ceremony")
}

// memory is what a network must find again on its volumes.
type memory struct {
	genesis, block string
	identity       [5]string
	balance        uint64
}

// remembers reads the memory of a network of one validator: a block, and the balance of an account.
func (n *network) remembers(height uint64, who chain.Address) memory {
	n.t.Helper()
	m := memory{genesis: n.get().Status.GenesisHash, identity: n.identity(0), block: n.sameBlock(height, 1).Hash.String()}
	a, err := n.node(0).Account(n.t.Context(), who, false)
	must(n.t, err)
	m.balance = uint64(a.Balance)
	return m
}

// What was retained is used again, whether the PoSNetwork was stopped or deleted, or the whole namespace.
func TestRetainedDataIsUsedAgain(t *testing.T) {
	onlyInFull(t)
	parallel(t)
	e := cluster(t)
	n := e.apply(t, e.namespace(t), small(t, v1alpha1.RetainData))
	n.ready()
	faucet, _ := n.faucet()
	someone, err := keys.Generate(nil)
	must(t, err)
	paid, err := pay(t.Context(), n.node(0), faucet, someone.Public(), 42)
	must(t, err)
	before, treasury := n.remembers(paid.Height, someone.Public()), n.treasuryKey()
	if before.balance != 42 {
		t.Errorf("balance is %d, want 42", before.balance)
	}
	for _, part := range []struct {
		name string
		run  func(*network)
	}{
		{"by the same network, which was stopped", stoppedAndStarted},
		{"by a PoSNetwork of the same name", appliedAgain},
		{"while the load balancer of the earlier one is still being deleted", appliedWhileDeleting},
		{"by a namespace that the manual restores", namespaceRestored},
		{"by a namespace of which nothing was saved", returnedWithoutFile},
	} {
		if !t.Run(part.name, func(t *testing.T) {
			m := n.within(t)
			part.run(m)
			m.ready()
			if now := m.remembers(paid.Height, someone.Public()); now != before {
				t.Errorf("the network had %+v and has %+v", before, now)
			}
			if now := m.treasuryKey(); now != treasury {
				t.Errorf("the treasury's key was %s and is %s", treasury, now)
			}
		}) {
			return
		}
	}

	// Kubernetes deletes the copy of the treasury's key with the last volume.
	n.hasTreasuryCopies(1)
	n.deleteNamespace()
	e.dropVolumes(t, n.namespace)
	n.hasTreasuryCopies(0)
}

// hasTreasuryCopies waits until the operator has so many copies of keys from the network's namespace.
func (n *network) hasTreasuryCopies(want int) {
	n.t.Helper()
	eventually(n.t, fmt.Sprintf("the operator has %d copies of the treasury's key", want), func(ctx context.Context) error {
		var copies corev1.SecretList
		err := n.api.List(ctx, &copies, client.InNamespace(system), client.MatchingLabels{"posnet.dev/treasury-namespace": n.namespace})
		if err == nil && len(copies.Items) != want {
			err = fmt.Errorf("it has %d", len(copies.Items))
		}
		return err
	})
}

func stoppedAndStarted(n *network) {
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Stopped = true })
	if c := n.condition(v1alpha1.ConditionReconciling, metav1.ConditionFalse); c.Reason != v1alpha1.ReasonStopped {
		n.t.Errorf("Reconciling is %+v", c)
	}
	n.hasPods(0)
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Stopped = false })
}

func appliedAgain(n *network) {
	n.delete()
	for name, o := range map[string]client.Object{
		n.name + "-genesis": &corev1.ConfigMap{}, n.name + "-treasury": &corev1.Secret{}, n.name + "-faucet": &corev1.Secret{},
		"data-" + n.pod(0): &corev1.PersistentVolumeClaim{},
	} {
		if err := n.api.Get(n.t.Context(), n.key(name), o); err != nil {
			n.t.Fatalf("%T %s was to be retained: %v", o, name, err)
		}
	}
	n.apply(n.t, n.namespace, small(n.t, v1alpha1.RetainData))
}

// appliedWhileDeleting has a finalizer on the Service, as the controller of a cloud adds it to each load balancer.
func appliedWhileDeleting(n *network) {
	ctx := n.t.Context()
	finalizers := func(list ...string) {
		service := &corev1.Service{}
		must(n.t, n.api.Get(ctx, n.key(n.name+"-api"), service))
		old := service.DeepCopy()
		service.Finalizers = list
		must(n.t, n.api.Patch(ctx, service, client.MergeFrom(old)))
	}
	finalizers("example.com/cloud-cleanup")
	must(n.t, n.api.Delete(ctx, n.get()))
	n.gone(&v1alpha1.PoSNetwork{}, n.name)
	n.apply(n.t, n.namespace, small(n.t, v1alpha1.RetainData))
	n.reports(v1alpha1.ConditionReconciling, v1alpha1.ReasonWaitingForDeletion)
	finalizers()
}

// backUpAndDeleteNamespace leaves only the volumes, and the backup file of docs/backup.md in dir.
func (n *network) backUpAndDeleteNamespace(dir string) {
	sample, err := os.ReadFile(filepath.Join(repository, "config/samples/backup.yaml"))
	must(n.t, err)
	own := strings.NewReplacer("shop", n.namespace, "web", n.name, "localhost/posnet:dev", n.image)
	must(n.t, os.WriteFile(filepath.Join(dir, "backup.yaml"), []byte(own.Replace(string(sample))), 0o600))
	for _, script := range scripts(n.t, "backup.md", "## Back up keys and volumes") {
		n.typed(dir, script)
	}
	n.deleteNamespaceAndKeepVolume()
}

func (n *network) deleteNamespaceAndKeepVolume() {
	volume := n.volumeOf(0)
	n.deleteNamespace()
	eventually(n.t, "the volume is released", func(ctx context.Context) error {
		err := n.api.Get(ctx, client.ObjectKeyFromObject(volume), volume)
		if err == nil && volume.Status.Phase != corev1.VolumeReleased {
			err = fmt.Errorf("it is %s", volume.Status.Phase)
		}
		return err
	})
}

// deleteNamespace waits until the namespace is gone.
func (n *network) deleteNamespace() {
	n.t.Helper()
	namespace := &corev1.Namespace{Name: n.namespace}
	must(n.t, client.IgnoreNotFound(n.api.Delete(n.t.Context(), namespace)))
	eventually(n.t, "the namespace is gone", func(ctx context.Context) error {
		err := n.api.Get(ctx, client.ObjectKeyFromObject(namespace), &corev1.Namespace{})
		if err == nil {
			return errors.New("it is there")
		}
		return client.IgnoreNotFound(err)
	})
}

// namespaceRestored runs what docs/backup.md gives for a namespace that was deleted.
func namespaceRestored(n *network) {
	dir := n.t.TempDir()
	n.backUpAndDeleteNamespace(dir)
	n.typed(dir, scripts(n.t, "backup.md", "## Restore a namespace")[0])
}

// returnedWithoutFile applies the spec to an empty namespace, as GitOps does, and then follows the status.
func returnedWithoutFile(n *network) {
	dir := n.t.TempDir()
	n.deleteNamespaceAndKeepVolume()
	n.typed(dir, "kubectl create namespace "+n.namespace)
	n.apply(n.t, n.namespace, small(n.t, v1alpha1.RetainData))
	n.reports(v1alpha1.ConditionDegraded, v1alpha1.ReasonOldVolumes)

	own := strings.NewReplacer("shop", n.namespace, "web", n.name)
	for _, script := range scripts(n.t, "backup.md", "### Return without a saved file") {
		n.typed(dir, own.Replace(script))
	}
	n.apply(n.t, n.namespace, small(n.t, v1alpha1.RetainData))
}

// Keys that were made elsewhere are the ones the validator signs with, and the node's container never sees the Secret. Data that is not to be
// retained is deleted with the network, and the brought keys stay.
func TestBroughtKeysAreUsedAndOtherDataIsDeleted(t *testing.T) {
	onlyInFullOrOnOtherKubernetes(t)
	parallel(t)
	e := cluster(t)
	namespace := e.namespace(t)
	secret := &corev1.Secret{Name: "my-keys", Namespace: namespace, Data: map[string][]byte{}}
	public := map[string]string{}
	for _, name := range []string{"account", "consensus", "vrf", "node"} {
		file := filepath.Join(t.TempDir(), name+".pem")
		_, err := run(t.Context(), e.posnet, "keys", "generate", "--out", file)
		must(t, err)
		key, _, err := keys.LoadPrivateFile(file)
		must(t, err)
		secret.Data["0."+name+".pem"] = keys.MarshalPrivatePEM(key)
		public[name] = chain.PublicKey(key.Public()).String()
	}
	must(t, e.api.Create(t.Context(), secret))
	s := small(t, v1alpha1.DeleteData)
	s.Spec.Validators.KeysSecretRef = &v1alpha1.SecretRef{Name: secret.Name}
	n := e.apply(t, namespace, s)
	n.ready()
	who, err := n.node(0).Node(t.Context())
	must(t, err)
	got := map[string]string{
		"account": chain.PublicKey(who.Address).String(), "consensus": who.ConsensusKey.String(), "vrf": who.VrfKey.String(), "node": who.PeerKey.String(),
	}
	for name, want := range public {
		if got[name] != want {
			t.Errorf("the %s key is %s, brought was %s", name, got[name], want)
		}
	}
	block := n.sameBlock(1, 1)
	if block.Forger != who.Address {
		t.Errorf("block 1 was forged by %s, not by the brought %s", block.Forger, who.Address)
	}

	// With the PoSNetwork goes everything that was made for it, and nothing that was brought.
	n.delete()
	n.gone(&corev1.ConfigMap{}, n.name+"-genesis")
	n.gone(&corev1.Secret{}, n.name+"-treasury")
	n.gone(&corev1.Secret{}, n.name+"-faucet")
	n.gone(&corev1.PersistentVolumeClaim{}, "data-"+n.pod(0))
	must(t, e.api.Get(t.Context(), client.ObjectKeyFromObject(secret), secret))
}
