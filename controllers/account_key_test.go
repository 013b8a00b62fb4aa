package controllers

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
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
			w := newRecoverable(t, `{}`)
			before := w.network().Status
			consensusKey := w.disks[desired.ClaimName(testName, 1)].consensus.Public()
			w.reports[1] = func(n *chainclient.Node) {
				n.ConsensusKey = consensusKey
				c.report(n)
			}
			w.unready = map[int32]bool{1: !c.ready}
			w.kubelet()
			w.restartOperator()
			w.run(10, time.Minute)

			after := w.network().Status
			if v := after.Validators[1]; v.Address != before.Validators[1].Address || v.LostAddress != "" {
				t.Errorf("the validator is %+v, and was %+v", v, before.Validators[1])
			}
			if after.TotalStake != before.TotalStake {
				t.Errorf("the stake went from %s to %s", before.TotalStake, after.TotalStake)
			}
			if w.mayEvict("demo-2") {
				t.Error("another validator may be evicted, which would halt the chain")
			}
			if c.trouble {
				w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNodeTrouble,
					"validator 1: WrongAccountKey")
			}
		})
	}
}
