package e2e

import (
	"context"
	"errors"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// The resource says who validates with how much, and the chain follows, under load: seven instead of four, a stake that somebody changed by
// hand, a volume that is destroyed, and four again. Operators are killed in between.
func TestTheChainHasTheDeclaredStake(t *testing.T) {
	onlyInFull(t)
	parallel(t)
	e := cluster(t)
	n := e.apply(t, e.namespace(t), demoForCountingRounds(t))
	n.ready()
	steady := n.steady()
	declared := pos(t, string(n.get().Spec.Validators.Stake))

	n.scale(7)
	n.killOperator()
	n.validate(7, declared)
	n.condition(v1alpha1.ConditionStakeSynced, metav1.ConditionTrue)

	n.fromTreasury(chain.Tx{Kind: chain.TxAdjust, To: n.addressOf(5), Payload: chain.TargetPayload(declared / 2)})
	n.killOperator()
	n.validate(7, declared)

	lost := n.addressOf(6)
	must(t, n.api.Delete(t.Context(), &corev1.PersistentVolumeClaim{Namespace: n.namespace, Name: "data-" + n.pod(6)}))
	pod, err := n.getPod(t.Context(), 6)
	must(t, err)
	must(t, n.api.Delete(t.Context(), pod))
	eventually(t, "the validator has a successor", func(context.Context) error {
		if now := n.get().Status.Validators; len(now) < 7 || now[6].Address == "" || now[6].Address == lost.String() {
			return errors.New("its pod has the old keys, or none")
		}
		return nil
	})
	n.ready()
	if s := n.get().Status; s.ReadyValidators != "7/7" || s.OnlineShare != "100%" || s.Validators[6].LostAddress != "" {
		t.Errorf("the replacement is reported as finished too early: %+v", s)
	}
	n.validate(7, declared)

	n.scale(4)
	n.validate(4, declared)
	n.hasPods(4)
	n.ready()
	steady()
}

func pos(t *testing.T, text string) uint64 {
	t.Helper()
	units, err := chain.ParsePOS(text)
	must(t, err)
	return units
}

func (n *network) scale(replicas int32) {
	n.t.Helper()
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Validators.Replicas = &replicas })
}

// killOperator ends the operator at once; another one starts.
func (n *network) killOperator() {
	n.t.Helper()
	now := int64(0)
	var pods corev1.PodList
	must(n.t, n.api.List(n.t.Context(), &pods, client.InNamespace(system), client.MatchingLabels{"app.kubernetes.io/component": "operator"}))
	for i := range pods.Items {
		must(n.t, client.IgnoreNotFound(n.api.Delete(n.t.Context(), &pods.Items[i], &client.DeleteOptions{GracePeriodSeconds: &now})))
	}
}

func (n *network) addressOf(ordinal int) chain.Address {
	n.t.Helper()
	who, err := n.node(ordinal).Node(n.t.Context())
	must(n.t, err)
	return who.Address
}

// validate waits until the first pods, and nobody else, are in the validator set with a stake, and vote.
func (n *network) validate(pods int, stake uint64) {
	n.t.Helper()
	first := n.node(0)
	eventually(n.t, fmt.Sprintf("%d validators have %s POS each", pods, chain.FormatPOS(stake)), func(ctx context.Context) error {
		set, err := first.Validators(ctx, 0)
		if err != nil {
			return err
		}
		stakes := map[chain.Address]uint64{}
		for _, v := range set.Validators {
			if v.Stake > 0 {
				stakes[v.Address] = uint64(v.Stake)
			}
		}
		if len(stakes) != pods {
			return fmt.Errorf("the set has %d: %+v", len(stakes), n.get().Status.Validators)
		}
		for i, c := range n.all(pods) {
			who, err := c.Node(ctx)
			if err != nil {
				return err
			}
			if stakes[who.Address] != stake || who.Signed == nil || *who.Signed == 0 {
				return fmt.Errorf("%s has %s POS and signed %v", n.pod(i), chain.FormatPOS(stakes[who.Address]), who.Signed)
			}
		}
		return nil
	})
}

// fromTreasury sends a transaction with the treasury's key, as somebody who takes it out of its Secret.
func (n *network) fromTreasury(tx chain.Tx) {
	n.t.Helper()
	s := &corev1.Secret{}
	must(n.t, n.api.Get(n.t.Context(), n.key(n.name+"-treasury"), s))
	key, err := keys.ParsePrivatePEM(s.Data["account.pem"])
	must(n.t, err)
	c := n.node(0)
	g, _, err := c.Genesis(n.t.Context())
	must(n.t, err)
	own, err := c.Account(n.t.Context(), key.Public(), false)
	must(n.t, err)
	tx.From, tx.Nonce, tx.Fee, tx.ValidUntil = key.Public(), own.NextNonce, g.Params.MinFee, 1<<50
	id, err := c.Submit(n.t.Context(), chain.Encode(&chain.SignedTx{Tx: tx, Signature: key.Sign(chain.TxMessage(g.Hash(), &tx))}))
	must(n.t, err)
	_, err = c.WaitFinal(n.t.Context(), id)
	must(n.t, err)
}
