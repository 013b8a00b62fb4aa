package e2e

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

func TestAnEmptyVolumeStartsNoSecondChain(t *testing.T) {
	onlyInFull(t)
	parallel(t)
	e := cluster(t)
	secret := &corev1.Secret{Name: "keys", Namespace: e.namespace(t), Data: map[string][]byte{}}
	for _, role := range []string{"account", "consensus", "vrf", "node"} {
		key, err := keys.Generate(nil)
		must(t, err)
		secret.Data["0."+role+".pem"] = keys.MarshalPrivatePEM(key)
	}
	must(t, e.api.Create(t.Context(), secret))

	s := small(t, v1alpha1.DeleteData)
	s.Spec.Validators.KeysSecretRef = &v1alpha1.SecretRef{Name: secret.Name}
	s.Spec.Params.MaxIdle = &metav1.Duration{Duration: time.Second}
	n := e.apply(t, secret.Namespace, s)
	n.ready()
	n.paysAndShowsHeight()

	n.typed(t.TempDir(), fmt.Sprintf("kubectl delete pvc data-%[1]s --wait=false; kubectl delete pod %[1]s", n.pod(0)))
	n.reports(v1alpha1.ConditionStalled, v1alpha1.ReasonChainLost)
	who, err := n.node(0).Node(t.Context())
	must(t, err)
	if shown := n.get().Status.Height; who.Height != 0 || shown != 0 || who.Reason != api.ReasonAwaitingChain {
		t.Errorf("the node is at height %d with the reason %q, and the status has height %d", who.Height, who.Reason, shown)
	}
}

func TestANetworkContinuesInAnotherNamespace(t *testing.T) {
	onlyInFull(t)
	parallel(t)
	e, dir := cluster(t), t.TempDir()
	n := e.apply(t, e.namespace(t), small(t, v1alpha1.RetainData))
	n.ready()
	paidAt := n.paysAndShowsHeight()
	before := n.sameBlock(paidAt, 1).Hash
	n.backUpAndDeleteNamespace(dir)

	moved := *n
	moved.namespace += "-moved"
	moved.urls = map[int]string{}
	t.Cleanup(func() {
		_ = e.api.Delete(context.Background(), &corev1.Namespace{Name: moved.namespace})
	})
	moved.typed(dir, scripts(t, "backup.md", "## Restore a namespace")[0])
	moved.becomesStable()
	moved.paysAndShowsHeight()
	if after := moved.sameBlock(paidAt, 1).Hash; after != before {
		t.Errorf("block %d was %s and is %s", paidAt, before, after)
	}
}

// paysAndShowsHeight makes a payment, waits until the status includes it, and returns its height.
func (n *network) paysAndShowsHeight() uint64 {
	n.t.Helper()
	faucet, _ := n.faucet()
	paid, err := pay(n.t.Context(), n.node(0), faucet, n.addressOf(0), 1)
	must(n.t, err)
	eventually(n.t, "the status includes the payment", func(context.Context) error {
		if uint64(n.get().Status.Height) < paid.Height {
			return errors.New("its height is lower")
		}
		return nil
	})
	return paid.Height
}
