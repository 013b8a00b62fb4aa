package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// A busy chain soon removes a validator that is down. It returns by itself, and the next drain waits for that. A rollout
// does not wait for one that is barred.
func TestAnAbsentValidatorReturnsBeforeTheNextDrain(t *testing.T) {
	onlyInFull(t)
	if os.Getenv("POSNET_E2E_LOCALKUBE") == "" {
		t.Skip("needs the embedded cluster, whose nodes can be paused")
	}
	parallel(t)
	e := cluster(t)
	spec := sample(t, "demo.yaml")
	spec.Spec.Params.Staking = &v1alpha1.StakingSpec{AbsentLimit: new(int64(10))}
	n := e.apply(t, e.namespace(t), spec)
	n.ready()
	stake, address := pos(t, string(spec.Spec.Validators.Stake)), n.addressOf(last)
	faucet, _ := n.faucet()
	payments := n.payInvoices(faucet)

	resume := n.pause(last)
	n.awaitValidator(last, "has left the set", func(v api.Validator) bool { return !v.Member })
	n.reportsAbsence(last)
	next, err := n.getPod(t.Context(), 2)
	must(t, err)
	if err := n.evict(t.Context(), next); !apierrors.IsTooManyRequests(err) {
		t.Fatalf("the eviction of one of three members: %v, want a refusal", err)
	}
	payments.awaitMore(10)

	// The next pod goes as soon as the budget allows, and stays away: payments then need the validator that has returned.
	resume()
	release := n.drainAndKeepDown(next)
	payments.awaitMore(10)
	release()
	n.validate(4, stake)
	n.ready()
	if got := n.addressOf(last); got != address {
		t.Errorf("validator %s was replaced by %s", address, got)
	}

	// Four members remain, so that the rollout needs no halt.
	n.scale(5)
	n.validate(5, stake)
	n.fromTreasury(chain.Tx{Kind: chain.TxDecide, To: address, Payload: chain.BarredPayload(true)})
	n.reports(v1alpha1.ConditionStalled, v1alpha1.ReasonValidatorExcluded)
	n.annotate("barred")
	n.rolledTo("barred")
	n.status("has four votes", func(s *v1alpha1.PoSNetworkStatus) bool { return s.ReadyValidators == "4/5" })
	payments.awaitMore(10)
	payments.arePaidOnce(n)
}

// drainAndKeepDown evicts a pod as soon as the disruption budget allows it, and waits until its node has ended. A
// finalizer keeps it from being created again until release is called.
func (n *network) drainAndKeepDown(pod *corev1.Pod) (release func()) {
	n.t.Helper()
	setFinalizers := func(list string) {
		patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{"finalizers":%s}}`, list))
		must(n.t, client.IgnoreNotFound(n.api.Patch(context.Background(), pod, patch)))
	}
	setFinalizers(`["example.org/keep-down"]`)
	release = func() { setFinalizers("null") }
	n.t.Cleanup(release)

	eventually(n.t, pod.Name+" is evicted", func(ctx context.Context) error { return n.evict(ctx, pod) })
	eventually(n.t, pod.Name+" has ended", func(ctx context.Context) error {
		err := n.api.Get(ctx, n.key(pod.Name), pod)
		if err == nil && pod.Status.Phase == corev1.PodRunning {
			return errors.New("it still runs")
		}
		return err
	})
	return release
}

// reportsAbsence checks the status and the metrics while one of four validators is outside of the set.
func (n *network) reportsAbsence(ordinal int) {
	n.t.Helper()
	n.status("explains the absence", func(s *v1alpha1.PoSNetworkStatus) bool {
		tolerance := apimeta.FindStatusCondition(s.Conditions, v1alpha1.ConditionFaultTolerant)
		return s.ReadyValidators == "3/4" && s.TotalStake == "3000" &&
			strings.Contains(s.Validators[ordinal].Message, "as absent, keeps its 1000 POS") &&
			tolerance.Reason == v1alpha1.ReasonLargestValidatorCritical &&
			apimeta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady) &&
			apimeta.IsStatusConditionFalse(s.Conditions, v1alpha1.ConditionStalled)
	})

	for metric, want := range map[string]float64{"validators_absent": 1, "validators_ready": 3, "degraded": 0} {
		name := fmt.Sprintf("posnet_operator_network_%s{name=%q,namespace=%q}", metric, n.name, n.namespace)
		eventually(n.t, fmt.Sprint(name, " is ", want), func(context.Context) error {
			if got := n.operatorMetric(name); got != want {
				return fmt.Errorf("it is %v", got)
			}
			return nil
		})
	}
}
