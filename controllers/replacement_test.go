package controllers

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
)

// validatorOf is the address of the keys on the volume of an ordinal.
func (w *fakeCluster) validatorOf(ordinal int32) chain.Address {
	return w.disks[desired.ClaimName(testName, ordinal)].account.Public()
}

func (w *fakeCluster) inSet(a chain.Address) bool {
	_, member := w.ledger.last.Next.Index(a)
	return member
}

// reasonsUntilStable reconciles after every block until the network is Stable. It returns the reasons before that,
// without repetitions.
func (w *fakeCluster) reasonsUntilStable(r *Reconciler) (reasons []string) {
	w.t.Helper()
	for range 60 {
		w.must(w.reconcile(r))
		reason := w.network().Status.Reason
		if reason == v1alpha1.ReasonStable {
			return slices.Compact(reasons)
		}
		reasons = append(reasons, reason)

		w.stuck = true // Kubernetes acts without the ten blocks that follow otherwise
		w.kubernetes()
		w.stuck = false
		w.forge(1)
	}
	w.t.Fatalf("the network does not become Stable: %+v", w.network().Status.Conditions)
	return nil
}

// eventsWith takes all events that an operator has emitted, and returns those that begin with a type and a reason.
func eventsWith(r *Reconciler, prefix string) (list []string) {
	emitted := r.Events.(*events.FakeRecorder).Events
	for len(emitted) > 0 {
		if e := <-emitted; strings.HasPrefix(e, prefix) {
			list = append(list, e)
		}
	}
	return list
}

func TestAReplacementIsReportedUntilTheSuccessorVotesAndTheLostStakeIsGone(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)

	for _, ordinal := range []int32{3, 2} { // reset a pod, wait, reset the next
		lost := w.validatorOf(ordinal)
		w.loseVolume(ordinal)
		w.kubernetes()

		if got := w.reasonsUntilStable(r); !slices.Equal(got, []string{v1alpha1.ReasonReplacingValidator}) {
			t.Errorf("the reasons were %v", got)
		}
		if s := w.network().Status; w.stakes() != "1000 1000 1000 1000" || w.inSet(lost) || s.Validators[ordinal].LostAddress != "" {
			t.Fatalf("Stable with the stakes %s of %s: %+v", w.stakes(), s.TotalStake, s.Validators)
		}
		want := fmt.Sprintf("%s; the address of its successor is %s", lost, w.validatorOf(ordinal))
		if got := eventsWith(r, "Warning ValidatorLost"); len(got) != 1 || !strings.HasSuffix(got[0], want) {
			t.Errorf("the events are %q, want one with %q", got, want)
		}
	}
	w.wantRest(r)
	if history := w.recordedHistory(); len(history) != 4 {
		t.Errorf("replaced validators are still recorded: %+v", history)
	}
}

func (w *fakeCluster) recordedHistory() view.History {
	stored := &corev1.ConfigMap{}
	w.get(desired.GenesisName(testName), stored)
	return kube.ReadRecord[view.History](stored, desired.ValidatorsAnnotation)
}

func TestLostStakeIsWithdrawnBeforeTheSuccessorRuns(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	lost := w.validatorOf(3)
	w.quota = 3
	w.loseVolume(3)
	w.rounds(r, 4)

	if s := w.network().Status; w.inSet(lost) || s.ReadyValidators != "3/4" || s.Validators[3].LostAddress != lost.String() {
		t.Errorf("the lost validator is in the set: %t, and the status is %+v", w.inSet(lost), s)
	}
	w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonReplacingValidator,
		"the old stake is withdrawn, and its successor does not vote yet (its pod does not exist)")
	if k := w.maxUnavailable(); k != 0 {
		t.Errorf("%d pods may be evicted, although the chain needs all three", k)
	}
}

func TestValidatorsWhoseVolumesAreRestoredAfterAHaltKeepTheirStake(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	original := maps.Clone(w.disks)
	w.loseVolume(1)
	w.loseVolume(2)
	w.rounds(r, 3)

	w.disks = original
	w.rounds(r, 2)
	if unbonded := w.leaving(w.treasuryAddress()); unbonded > 0 {
		t.Errorf("%s POS were withdrawn", view.POS(unbonded))
	}
	w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonStable, "")
}

// A backup has no status, and on a shared chain an unknown validator is another owner's.
func TestAJoinerWithoutStatusOrSpareHealsOnceItsStakeHasReturned(t *testing.T) {
	t.Parallel()
	w, _, _ := joined(t)
	surplus := w.balance(w.treasuryAddress()) - onePOS
	w.fromTreasury(chain.Tx{Kind: chain.TxTransfer, To: w.others[0].account.Public(), Amount: surplus})
	w.forge(1)
	lost := w.validatorOf(1)
	w.loseVolume(1)
	w.loseStatus()

	r := w.operator()
	for range 5 {
		w.rounds(r, 1)
		w.wantHealthy()
	}
	for range 2 { // this wait has no deadline
		w.clock = w.clock.Add(24 * time.Hour)
		w.rounds(r, 1)
	}
	w.wantCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, v1alpha1.ReasonReplacingValidator, "unbonded stake has returned")
	if w.inSet(lost) || w.stakes() != "1000 - 1000 1000" {
		t.Fatalf("the lost validator is in the set: %t, and the stakes are %s", w.inSet(lost), w.stakes())
	}

	if testing.Short() {
		return // the unbonding takes more than a thousand blocks
	}
	for range 15 {
		w.ledger.last.System.Time += uint64(24 * time.Hour / time.Millisecond)
		w.forge(int(w.ledger.last.Params.EvidenceMaxAge/10) + 1)
	}
	w.untilStaked(r, "1000 1000 1000 1000")
}

func TestAReplacementLastsWhileOtherAccountsKeepTheLostValidatorInTheSet(t *testing.T) {
	t.Parallel()
	w, r, _ := joined(t)
	lost := w.validatorOf(1)
	w.sendFrom(w.others[0].disk, chain.Tx{Kind: chain.TxStake, To: lost, Amount: 500 * onePOS})
	w.loseVolume(1)
	w.rounds(r, 6)
	w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonReplacingValidator,
		"posnet tx decide --bar "+lost.String()+", and its successor votes")

	w.runFor(r, 3, 10*time.Minute)
	w.wantStalled(v1alpha1.ReasonNoProgress, "makes no progress: ask the accounts", "run posnet tx decide --bar "+lost.String())
}

func TestStakeOfOtherAccountsDoesNotProlongAChange(t *testing.T) {
	t.Parallel()
	w, r, _ := joined(t)
	validator, blocks := w.validatorOf(1), max(int(w.ledger.last.Params.SetDelay), 10)
	w.fromTreasury(chain.Tx{Kind: chain.TxStake, To: validator, Amount: onePOS}) // the operator takes it back

	for round := range 6 {
		w.forge(blocks)
		w.sendFrom(w.others[0].disk, chain.Tx{Kind: chain.TxStake, To: validator, Amount: 10 * onePOS})
		w.forge(1)
		w.clock = w.clock.Add(time.Duration(blocks+1) * time.Second)
		w.must(w.reconcile(r))
		if round == 1 { // the treasury's bond has just changed
			w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonChangingStake, "still counts")
		}
	}
	w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonStable, "")
}

// strangerAt answers for validator 2 as the node of another network does.
type strangerAt struct {
	*fakeCluster
	genesisHash string
}

func (w strangerAt) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := w.fakeCluster.Node(ctx, host)
	if n.Ordinal == 2 {
		n.Address, n.GenesisHash = chain.Address{1}, w.genesisHash
	}
	return n, err
}

func TestAnAnswerFromAnotherNetworkLosesNoValidator(t *testing.T) {
	t.Parallel()
	for name, hash := range map[string]string{"another genesis": chain.Hash{1}.String(), "no genesis": ""} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newFakeCluster(t, `{}`)
			r := w.operator()
			w.untilReady(r)
			w.runFor(r, 1, time.Second)
			if hash != "" { // in a conflict, not even a declared change is paid for
				w.fromTreasury(chain.Tx{Kind: chain.TxStake, To: w.validatorOf(0), Amount: onePOS})
				w.forge(1)
			}

			r.Nodes = strangerAt{w, hash}
			w.must(w.reconcile(r))
			if sent := len(w.ledger.pool); sent > 0 {
				t.Errorf("the treasury has sent %d transactions", sent)
			}
			if history := w.recordedHistory(); len(history) != 4 || history.Of(w.validatorOf(2)).Lost {
				t.Errorf("the history is %+v", history)
			}
		})
	}
}
