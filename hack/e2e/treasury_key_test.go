package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// The manual's commands replace the treasury's key twice under payments. The network scales up with the second key, and
// down with the third.
func TestANetworkScalesAfterTheKeyOfItsTreasuryIsReplaced(t *testing.T) {
	onlyInFull(t)
	parallel(t)
	e := cluster(t)
	n := e.apply(t, e.namespace(t), demoForCountingRounds(t))
	n.ready()
	steady, pods := n.steady(), n.pods()
	declared := pos(t, string(n.get().Spec.Validators.Stake))

	n.replaceTreasuryKey()
	n.scale(5)
	n.validate(5, declared)
	n.condition(v1alpha1.ConditionStakeSynced, metav1.ConditionTrue)

	n.replaceTreasuryKey()
	n.scale(4)
	n.validate(4, declared)
	n.hasPods(4)
	n.ready()
	n.condition(v1alpha1.ConditionDegraded, metav1.ConditionFalse)

	steady()
	if now := n.pods(); !slices.Equal(pods, now) {
		t.Errorf("the pods were %v, and are %v", pods, now)
	}
}

// replaceTreasuryKey runs the manual's script, and checks that the chain then lists only a new key, that of the Secret.
func (n *network) replaceTreasuryKey() {
	n.t.Helper()
	old, dir := n.treasuryKey(), n.t.TempDir()
	forThisNetwork := strings.NewReplacer("web-", n.name+"-", "posnet web", "posnet "+n.name,
		"18050", "18051") // another test forwards the manual's port
	script := forThisNetwork.Replace(scripts(n.t, "lost-keys.md", "## The treasury")[0])
	said := n.typed(dir, "export XDG_STATE_HOME=$PWD\n"+script+"\nwait")

	treasury, err := chain.ParseAddress(n.get().Status.Treasury)
	must(n.t, err)
	next := n.treasuryKey()
	if next == old {
		n.t.Fatalf("the Secret has the old key; the script printed\n%s", said)
	}
	eventually(n.t, "the treasury has only the new key", func(ctx context.Context) error {
		account, err := n.node(0).Account(ctx, treasury, false)
		if err != nil {
			return err
		}
		if listed := account.CurrentKeys().Keys; !slices.Equal(listed, []chain.Address{next}) {
			return fmt.Errorf("it has %v, and the Secret %s", listed, next)
		}
		return nil
	})
}

// treasuryKey is the public key of the key in the treasury's Secret.
func (n *network) treasuryKey() chain.Address {
	n.t.Helper()
	stored := &corev1.Secret{}
	must(n.t, n.api.Get(n.t.Context(), n.key(n.name+"-treasury"), stored))
	key, err := keys.ParsePrivatePEM(stored.Data["account.pem"])
	must(n.t, err)
	return key.Public()
}
