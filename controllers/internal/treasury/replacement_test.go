package treasury_test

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

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
)

// reasonsUntilStable reconciles after every block until the network is Stable. It returns the reasons before that,
// without repetitions.
func reasonsUntilStable(w *fakecluster.Cluster, r *controllers.Reconciler) (reasons []string) {
	w.T.Helper()
	for range 60 {
		w.Must(w.Reconcile(r))
		reason := w.Network().Status.Reason
		if reason == v1alpha1.ReasonStable {
			return slices.Compact(reasons)
		}
		reasons = append(reasons, reason)

		w.Stuck = true // Kubernetes acts without the ten blocks that follow otherwise
		w.Kubernetes()
		w.Stuck = false
		w.Forge(1)
	}
	w.T.Fatalf("the network does not become Stable: %+v", w.Network().Status.Conditions)
	return nil
}

func TestAReplacementIsReportedUntilTheSuccessorVotesAndTheLostStakeIsGone(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)

	for _, ordinal := range []int32{3, 2} { // reset a pod, wait, reset the next
		lost := w.ValidatorOf(ordinal)
		w.LoseVolume(ordinal)
		w.Kubernetes()

		if got := reasonsUntilStable(w, r); !slices.Equal(got, []string{v1alpha1.ReasonReplacingValidator}) {
			t.Errorf("the reasons were %v", got)
		}
		if s := w.Network().Status; w.Stakes() != "1000 1000 1000 1000" || w.InSet(lost) || s.Validators[ordinal].LostAddress != "" {
			t.Fatalf("Stable with the stakes %s of %s: %+v", w.Stakes(), s.TotalStake, s.Validators)
		}
		want := fmt.Sprintf("%s; the address of its successor is %s", lost, w.ValidatorOf(ordinal))
		if got := fakecluster.EventsWith(r, "Warning ValidatorLost"); len(got) != 1 || !strings.HasSuffix(got[0], want) {
			t.Errorf("the events are %q, want one with %q", got, want)
		}
	}
	w.WantRest(r)
	if history := recordedHistory(w); len(history) != 4 {
		t.Errorf("replaced validators are still recorded: %+v", history)
	}
}

func recordedHistory(w *fakecluster.Cluster) view.History {
	stored := &corev1.ConfigMap{}
	w.Get(desired.GenesisName(fakecluster.Name), stored)
	return kube.ReadRecord[view.History](stored, desired.ValidatorsAnnotation)
}

func TestLostStakeIsWithdrawnBeforeTheSuccessorRuns(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	lost := w.ValidatorOf(3)
	w.Quota = 3
	w.LoseVolume(3)
	w.Rounds(r, 4)

	if s := w.Network().Status; w.InSet(lost) || s.ReadyValidators != "3/4" || s.Validators[3].LostAddress != lost.String() {
		t.Errorf("the lost validator is in the set: %t, and the status is %+v", w.InSet(lost), s)
	}
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonReplacingValidator,
		"the old stake is withdrawn, and its successor does not vote yet (its pod does not exist)")
	if k := w.MaxUnavailable(); k != 0 {
		t.Errorf("%d pods may be evicted, although the chain needs all three", k)
	}
}

func TestValidatorsWhoseVolumesAreRestoredAfterAHaltKeepTheirStake(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	original := maps.Clone(w.Disks)
	w.LoseVolume(1)
	w.LoseVolume(2)
	w.Rounds(r, 3)

	w.Disks = original
	w.Rounds(r, 2)
	if unbonded := w.Leaving(w.TreasuryAddress()); unbonded > 0 {
		t.Errorf("%s POS were withdrawn", view.POS(unbonded))
	}
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonStable, "")
}

// A backup has no status, and on a shared chain an unknown validator is another owner's.
func TestAJoinerWithoutStatusOrSpareHealsOnceItsStakeHasReturned(t *testing.T) {
	t.Parallel()
	w, _, _ := fakecluster.Joined(t)
	surplus := w.Balance(w.TreasuryAddress()) - fakecluster.OnePOS
	w.FromTreasury(chain.Tx{Kind: chain.TxTransfer, To: w.Others[0].AccountKey.Public(), Amount: surplus})
	w.Forge(1)
	lost := w.ValidatorOf(1)
	w.LoseVolume(1)
	w.LoseStatus()

	r := w.Operator()
	for range 5 {
		w.Rounds(r, 1)
		w.WantHealthy()
	}
	for range 2 { // this wait has no deadline
		w.Clock = w.Clock.Add(24 * time.Hour)
		w.Rounds(r, 1)
	}
	w.WantCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, v1alpha1.ReasonReplacingValidator, "unbonded stake has returned")
	if w.InSet(lost) || w.Stakes() != "1000 - 1000 1000" {
		t.Fatalf("the lost validator is in the set: %t, and the stakes are %s", w.InSet(lost), w.Stakes())
	}

	if testing.Short() {
		return // the unbonding takes more than a thousand blocks
	}
	for range 15 {
		w.Ledger.Last.System.Time += uint64(24 * time.Hour / time.Millisecond)
		w.Forge(int(w.Ledger.Last.Params.EvidenceMaxAge/10) + 1)
	}
	w.UntilStaked(r, "1000 1000 1000 1000")
}

func TestAReplacementLastsWhileOtherAccountsKeepTheLostValidatorInTheSet(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.Joined(t)
	lost := w.ValidatorOf(1)
	w.SendFrom(w.Others[0].Disk, chain.Tx{Kind: chain.TxStake, To: lost, Amount: 500 * fakecluster.OnePOS})
	w.LoseVolume(1)
	w.Rounds(r, 6)
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonReplacingValidator,
		"posnet tx decide --bar "+lost.String()+", and its successor votes")

	w.RunFor(r, 3, 10*time.Minute)
	w.WantStalled(v1alpha1.ReasonNoProgress, "makes no progress: ask the accounts", "run posnet tx decide --bar "+lost.String())
}

func TestStakeOfOtherAccountsDoesNotProlongAChange(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.Joined(t)
	validator, blocks := w.ValidatorOf(1), max(int(w.Ledger.Last.Params.SetDelay), 10)
	w.FromTreasury(chain.Tx{Kind: chain.TxStake, To: validator, Amount: fakecluster.OnePOS}) // the operator takes it back

	for round := range 6 {
		w.Forge(blocks)
		w.SendFrom(w.Others[0].Disk, chain.Tx{Kind: chain.TxStake, To: validator, Amount: 10 * fakecluster.OnePOS})
		w.Forge(1)
		w.Clock = w.Clock.Add(time.Duration(blocks+1) * time.Second)
		w.Must(w.Reconcile(r))
		if round == 1 { // the treasury's bond has just changed
			w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonChangingStake, "still counts")
		}
	}
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonStable, "")
}

// strangerAt answers for validator 2 as the node of another network does.
type strangerAt struct {
	*fakecluster.Cluster
	genesisHash string
}

func (w strangerAt) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := w.Cluster.Node(ctx, host)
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
			w := fakecluster.New(t, `{}`)
			r := w.Operator()
			w.UntilReady(r)
			w.RunFor(r, 1, time.Second)
			if hash != "" { // in a conflict, not even a declared change is paid for
				w.FromTreasury(chain.Tx{Kind: chain.TxStake, To: w.ValidatorOf(0), Amount: fakecluster.OnePOS})
				w.Forge(1)
			}

			r.Nodes = strangerAt{w, hash}
			w.Must(w.Reconcile(r))
			if sent := len(w.Ledger.Pool); sent > 0 {
				t.Errorf("the treasury has sent %d transactions", sent)
			}
			if history := recordedHistory(w); len(history) != 4 || history.Of(w.ValidatorOf(2)).Lost {
				t.Errorf("the history is %+v", history)
			}
		})
	}
}

func TestASuccessorNeedsNoAction(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 1)
	w.Disks[desired.ClaimName(fakecluster.Name, 2)] = w.NewDisk()
	w.Adopt(desired.ClaimName(fakecluster.Name, 2))
	w.Rounds(r, 1)
	if c := w.Condition(v1alpha1.ConditionStalled); c.Status == metav1.ConditionTrue {
		t.Errorf("%s: %s", c.Reason, c.Message)
	}
}
