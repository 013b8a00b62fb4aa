package diagnose_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

func TestAPodWithAWrongAccountKeyIsNeitherLostNorASpare(t *testing.T) {
	t.Parallel()
	other := keys.FromSeed(chain.Sum([]byte("other"))).Public()
	for name, c := range map[string]struct {
		report  func(*chainclient.Node)
		ready   bool
		trouble bool
	}{
		"its node says so": {
			report: func(n *chainclient.Node) { n.Reason = api.ReasonWrongAccountKey }, trouble: true,
		},
		"its node is still catching up": {
			report: func(n *chainclient.Node) { n.Address, n.State = other, api.StateCatchingUp },
		},
		"its node has not noticed": {
			report: func(n *chainclient.Node) { n.Address = other }, ready: true, trouble: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.NewRecoverable(t, `{}`)
			before := w.Network().Status
			consensusKey := w.Disks[desired.ClaimName(fakecluster.Name, 1)].Consensus.Public()
			w.Reports[1] = func(n *chainclient.Node) {
				n.ConsensusKey = consensusKey
				c.report(n)
			}
			w.Unready = map[int32]bool{1: !c.ready}
			w.Kubelet()
			w.RestartOperator()
			w.Run(10, time.Minute)

			after := w.Network().Status
			if v := after.Validators[1]; v.Address != before.Validators[1].Address || v.LostAddress != "" {
				t.Errorf("the validator is %+v, and was %+v", v, before.Validators[1])
			}
			if after.TotalStake != before.TotalStake {
				t.Errorf("the stake went from %s to %s", before.TotalStake, after.TotalStake)
			}
			if w.MayEvict("demo-2") {
				t.Error("another validator may be evicted, which would halt the chain")
			}
			if c.trouble {
				w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNodeTrouble,
					"validator 1: WrongAccountKey")
			}
		})
	}
}

// Its pod stays ready, and the node that the operator asks may still count it as online.
func TestAPodThatCannotSignIsNeitherLostNorASpare(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewRecoverable(t, `{validators: {replicas: 4, replaceLostAfter: 10m}}`)
	before := w.Network().Status
	if !w.MayEvict("demo-2") {
		t.Fatal("the network has no spare to begin with")
	}

	w.Reports[1] = func(n *chainclient.Node) { n.Reason, n.Message = api.ReasonCannotSign, "it abstains" }
	w.Run(10, 5*time.Minute)
	after := w.Network().Status
	if v := after.Validators[1]; v.Address != before.Validators[1].Address || v.LostAddress != "" || after.TotalStake != before.TotalStake {
		t.Errorf("the validator is %+v, and the stake went from %s to %s", v, before.TotalStake, after.TotalStake)
	}
	if w.MayEvict("demo-2") {
		t.Error("another validator may be evicted, which would halt the chain")
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNodeTrouble, "validator 1: CannotSign: it abstains")

	delete(w.Reports, 1)
	w.UntilReady(w.R)
}

func TestADamagedDatabaseIsReportedWithItsCure(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Joins[2], w.Says[2] = api.ReasonDataDamaged, "/var/lib/posnet/node/db is damaged"
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonDataDamaged, "db is damaged; kubectl exec demo-2 -- posnet doctor --repair")
	delete(w.Joins, 2)
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func TestFullDisksAreReported(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Full[desired.ClaimName(fakecluster.Name, 1)] = true
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonDiskFull, "validator 1 has a full disk (volume claim data-demo-1)")
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	if w.MayEvict("demo-2") { // the pod with the full disk is ready, and does not vote
		t.Error("another validator may be evicted, which would halt the chain")
	}
	for claim := range w.Disks {
		w.Full[claim] = true
	}
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionAvailable, metav1.ConditionFalse, v1alpha1.ReasonNoQuorum, "validators with 0 of 4000 POS")
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonDegraded, "DiskFull")
}
