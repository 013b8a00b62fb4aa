package workload_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/chain"
)

func TestScalingDownHeedsValidatorsOfOthers(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	other := w.NewDisk()
	a := other.AccountKey.Public()
	w.FromTreasury(chain.Tx{Kind: chain.TxTransfer, To: a, Amount: 3000 * chain.UnitsPerPOS})
	w.Forge(1)
	id := other.Identity("", 0)
	reg := chain.Registration{Keys: id.Keys}
	m := chain.RegistrationMessage(w.Ledger.Hash, a, &reg.Keys)
	reg.ConsensusProof, reg.VRFProof, reg.PeerProof = other.Consensus.Sign(m), other.Vrf.Sign(m), other.Peer.Sign(m)
	w.SendFrom(other, chain.Tx{Kind: chain.TxRegister, To: a, Payload: chain.Encode(&reg)})
	w.SendFrom(other, chain.Tx{Kind: chain.TxStake, To: a, Amount: 1500 * chain.UnitsPerPOS})
	w.SendFrom(other, chain.Tx{Kind: chain.TxEnter, To: a})
	w.Forge(10)
	t.Logf("set: %d, total %s", w.Ledger.Last.Next.Len(), chain.FormatPOS(w.Ledger.Last.Next.Total()))
	w.ScaleTo(3)
	for range 15 {
		w.Rounds(r, 1)
	}
	online := uint64(0)
	for i := range w.Ledger.Last.Next.Len() {
		if v := w.Ledger.Last.Next.At(i); v.Address != a {
			online += v.Stake
		}
	}
	if total := w.Ledger.Last.Next.Total(); 3*online <= 2*total {
		t.Errorf("the operator left %s of %s POS online: %+v", chain.FormatPOS(online), chain.FormatPOS(total), w.Condition(v1alpha1.ConditionAvailable))
	}
}

func TestNoMemberGoesWhenARequestFails(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 7}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 1)
	w.ScaleTo(5)
	r.Nodes = &fakecluster.AlteredNodes{Cluster: w, AccountAnswer: func() error { return errors.New("401: this node requires a valid token") }}
	w.Must(w.Reconcile(r))
	if c := w.Condition(v1alpha1.ConditionStakeSynced); strings.Contains(c.Message, "version 1") {
		t.Errorf("for a chain of version 2 the message is: %s", c.Message)
	}
	if pods := int(*w.Set().Spec.Replicas); pods < w.Ledger.Last.Next.Len() {
		t.Errorf("%d pods are asked for while %d validators are in the set", pods, w.Ledger.Last.Next.Len())
	}
}

func TestWithoutTheTreasuryPodsGoAsTheQuorumAllows(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 7}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 1)
	s := &corev1.Secret{}
	w.Get(desired.TreasuryName(fakecluster.Name), s)
	w.Must(w.API.Delete(t.Context(), s))
	w.ScaleTo(6)
	w.Rounds(r, 20)
	if got := *w.Set().Spec.Replicas; got != 6 {
		for _, c := range w.Network().Status.Conditions {
			t.Logf("%s %s %s: %s", c.Type, c.Status, c.Reason, c.Message)
		}
		t.Errorf("%d pods, want 6", got)
	}
}

func TestShrinkingInStepsStopsAtTheQuorumToo(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 7, stakePolicy: Report}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Lagging = true // who left is heard of for three seconds more
	for _, step := range []struct{ wish, get int32 }{{6, 6}, {5, 5}, {4, 5}} {
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Replicas = &step.wish })
		w.Rounds(r, 3)
		if got := *w.Set().Spec.Replicas; got != step.get {
			t.Errorf("%d pods are asked for after scaling to %d, want %d", got, step.wish, step.get)
		}
	}
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonScaleDownRefused, "4000 of 7000 POS")
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonScaleDownRefused, "")
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
}

func TestAPolicyThatLimitsTheReplicasIsNamed(t *testing.T) {
	t.Parallel()
	for name, running := range map[string]bool{"of a new network": false, "of one that grows": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.New(t, fakecluster.OnePod)
			r := w.Operator()
			if running {
				w.UntilReady(r)
			}
			w.Admit = func(_ string, o client.Object) error {
				if set, isSet := o.(*appsv1.StatefulSet); isSet {
					set.Spec.Replicas = new(min(*set.Spec.Replicas, 1))
				}
				return nil
			}
			w.ScaleTo(2)
			w.RunFor(r, 10, time.Second)
			w.WantStalled(v1alpha1.ReasonObjectRefused, "an admission policy", "kubectl -n default scale statefulset demo --replicas=2")
			w.WantRest(r)

			w.Admit = nil
			set := w.Set()
			set.Spec.Replicas = new(int32(2))
			w.Must(w.API.Update(t.Context(), set))
			w.UntilReady(r)
			w.WantNoProblem()
		})
	}
}

func TestAPodThatWasScaledAwayAndCannotEnd(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 7}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 10)
	pod := &corev1.Pod{}
	w.Get("demo-6", pod)
	pod.Finalizers = []string{"test/machine-is-dead"} // it stays Terminating
	w.Must(w.API.Update(t.Context(), pod))
	w.Down[pod.Status.PodIP] = true
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		six := int32(6)
		n.Spec.Validators.Replicas, n.Spec.Image.Tag = &six, "v2"
	})
	w.Rounds(r, 60)
	if got := w.Tags(); !strings.HasPrefix(got, "v2 v2 v2 v2 v2 v2") {
		t.Errorf("pods run %s: %s", got, w.Condition(v1alpha1.ConditionProgressing).Message)
	}
}

func TestShrinkingBelowTheQuorumIsRefusedWhole(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {stakePolicy: Report}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Edit(func(n *v1alpha1.PoSNetwork) { two := int32(2); n.Spec.Validators.Replicas = &two })
	for range 3 {
		w.Must(w.Reconcile(r))
		w.Kubernetes()
	}
	if got := *w.Set().Spec.Replicas; got != 4 {
		t.Errorf("%d replicas, want all 4 kept", got)
	}
	status := w.Network().Status
	c := w.Condition(v1alpha1.ConditionProgressing)
	if c.Reason != v1alpha1.ReasonScaleDownRefused || status.Replicas != 4 {
		t.Errorf("Progressing is %+v, status.replicas %d", c, status.Replicas)
	}
	writes := w.Writes
	for range 5 {
		w.Must(w.Reconcile(r))
	}
	if w.Writes != writes {
		t.Errorf("%d writes while scaling down is refused", w.Writes-writes)
	}
	w.Edit(func(n *v1alpha1.PoSNetwork) { four := int32(4); n.Spec.Validators.Replicas = &four })
	w.UntilReady(r)
}
