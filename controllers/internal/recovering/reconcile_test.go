package recovering_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/recovery"
)

const planCommand = "kubectl posnet recovery plan demo --drop ADDRESS --reason TEXT -n default"

func TestANetworkThatLostHalfOfItsVolumesRecoversToFullStrength(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewRecoverable(t, `{}`)
	lost := w.LoseVolumes(2, 3)
	w.WantStalled(v1alpha1.ReasonChainLost, lost[0].String()+" (demo-2)", lost[1].String(), "bring them back", planCommand)
	w.WantOffered(nil)

	pods := w.ReadyPods()
	w.Unheard = []chain.Address{w.ValidatorOf(1)}
	list := w.Declare(w.Plan(lost...))
	w.Run(2, time.Second)
	w.WantNotReady(v1alpha1.ReasonRecovering, "waits for pod demo-1:")
	w.WantNoProblem()
	status := w.Network().Status.Recovery
	if status.Fingerprint != list.Fingerprint().String() || !slices.Equal(status.WaitingFor, []string{w.Unheard[0].String()}) {
		t.Errorf("status.recovery is %+v", status)
	}
	if got := w.Pods()[0].Annotations[desired.RecoveryAnnotation]; got != status.Fingerprint {
		t.Errorf("the kubelet is not told of the record: the annotation is %q", got)
	}

	w.Run(3, view.ProgressDeadline)
	w.WantStalled(v1alpha1.ReasonRecovering, "waits for pod demo-1:")
	if len(w.Ledger.Pool) > 0 {
		t.Errorf("%d transactions were sent on the halted chain", len(w.Ledger.Pool))
	}

	w.Finish()
	w.UntilStable()
	if got := w.Stakes(); got != "1000 1000 1000 1000" || w.Ledger.Last.Next.Total() != 4000*fakecluster.OnePOS {
		t.Errorf("the pods have %s of %d", got, w.Ledger.Last.Next.Total())
	}
	if !slices.Equal(pods, w.ReadyPods()) {
		t.Error("pods were restarted")
	}
	events := fakecluster.EventsWith(w.R, "")
	for _, reason := range []string{" RecoveryAdopted ", " RecoveryFinished "} {
		if n := len(lists.Filter(events, func(e string) bool { return strings.Contains(e, reason) })); n != 1 {
			t.Errorf("%d events%s, want 1", n, reason)
		}
	}
	w.BlocksPerRound = 0
	w.WantRest(w.R)
}

func TestAnAdoptedRecordOutlivesTheSpecAndTheLiveSettings(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewRecoverable(t, `{}`)
	list := w.Declare(w.Plan(w.LoseVolumes(2, 3)...))
	w.Run(1, time.Second)
	w.DeleteObject(fakecluster.RecoveryConfigMap, &corev1.ConfigMap{})
	w.Run(1, time.Second)
	w.WantNotReady(v1alpha1.ReasonRecovering, "all members")
	w.Finish()
	w.Run(1, time.Second)

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Recovery = nil })
	w.CollectGarbage(w.Network())
	w.LoseStatus()
	w.RestartOperator()
	w.Run(1, time.Second)
	w.WantOffered(list)
	w.UntilStable()
}

func TestAWrongRecordReachesNoPod(t *testing.T) {
	t.Parallel()
	for cause, spoil := range map[string]func(*fakecluster.Recoverable, chain.Recovery){
		"does not exist": func(w *fakecluster.Recoverable, _ chain.Recovery) {
			w.DeleteObject(fakecluster.RecoveryConfigMap, &corev1.ConfigMap{})
		},
		"has no key": func(w *fakecluster.Recoverable, _ chain.Recovery) {
			w.ApplyConfigMap(fakecluster.RecoveryConfigMap, nil)
		},
		"damaged": func(w *fakecluster.Recoverable, _ chain.Recovery) {
			w.ApplyConfigMap(fakecluster.RecoveryConfigMap, map[string]string{v1alpha1.RecoveryFileKey: "{"})
		},
		"has the fingerprint": func(w *fakecluster.Recoverable, _ chain.Recovery) {
			w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Recovery.Fingerprint = strings.Repeat("a", 64) })
		},
		"is for the chain with": func(w *fakecluster.Recoverable, r chain.Recovery) {
			r.Genesis[0]++
			w.Declare(r)
		},
		"would be lost": func(w *fakecluster.Recoverable, r chain.Recovery) {
			r.Height, r.EmptyUntil, r.Parent = 2, 2, fakecluster.HashOfBlock(1)
			w.Declare(r)
		},
		"remove spec.paused": func(w *fakecluster.Recoverable, _ chain.Recovery) {
			w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = true })
		},
	} {
		t.Run(cause, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.NewRecoverable(t, `{}`)
			record := w.Plan(w.LoseVolumes(2, 3)...)
			w.Declare(record)
			spoil(w, record)
			w.Run(1, time.Second)
			w.WantNotReady(v1alpha1.ReasonRecoveryRefused, cause)
			w.WantStalled(v1alpha1.ReasonChainLost, cause)
			w.WantOffered(nil)
		})
	}
}

func TestARecordThatThePodsRefuseCanBeWithdrawn(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewRecoverable(t, `{}`)
	w.Refuse = true
	w.Declare(w.Plan(w.ValidatorOf(2), w.ValidatorOf(3)))
	w.Run(2, time.Second)
	w.WantStalled(v1alpha1.ReasonRecoveryRefused, "pod demo-0: it is locked on another block")
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Recovery = nil })
	w.UntilStable()
	w.WantOffered(nil)
	if status := w.Network().Status.Recovery; status != nil {
		t.Errorf("status.recovery is %+v", status)
	}
}

func TestAPodThatCannotFollowTheRecordIsNamed(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewRecoverable(t, `{}`)
	w.Declare(w.Plan(w.LoseVolumes(2, 3)...))
	w.Run(1, time.Second)
	for _, c := range []struct {
		report       func(*chainclient.Node)
		reason, text string
	}{
		{func(n *chainclient.Node) { n.Recovery = nil }, v1alpha1.ReasonRecovering, "has not reached demo-1"},
		{func(n *chainclient.Node) { n.Recovery.Problem = "it has lost its votes" }, v1alpha1.ReasonRecoveryRefused, "it has lost its votes"},
	} {
		w.Reports[1] = func(n *chainclient.Node) {
			n.Reason = ""
			c.report(n)
		}
		w.Run(1, time.Second)
		w.WantNotReady(c.reason, c.text)
	}
}

func TestANetworkWithARecoveryHoldsNoCeremony(t *testing.T) {
	t.Parallel()
	old := fakecluster.NewRecoverable(t, `{}`)
	w := &fakecluster.Recoverable{Cluster: fakecluster.New(t, `{}`)}
	w.RestartOperator()
	w.Declare(old.Plan(old.ValidatorOf(2), old.ValidatorOf(3)))
	w.Run(4, time.Second)
	w.WantNotReady(v1alpha1.ReasonRecoveryRefused, "has no genesis")
	if len(w.StoredGeneses) > 0 {
		t.Error("a new chain has begun")
	}
}

func TestAnHeirTakesOverTheStakeAndTheLostBlocksAreForgotten(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewRecoverable(t, `{validators: {replicas: 1}}`)
	balance := w.TreasuryBalance()
	lost := w.LoseVolumes(0)
	n := w.Network()
	n.Status.HighestBlock = &v1alpha1.BlockStatus{Height: 100_000, Hash: strings.Repeat("b", 64)}
	w.Must(w.API.Status().Update(t.Context(), n))

	record, heir := w.Plan(lost...), w.Nodes()[0]
	record.AcceptLoss = true
	record.Members = []chain.RecoveryValidator{{Address: heir.AccountKey.Public(), Keys: heir.Keys(), Stake: 1000 * fakecluster.OnePOS}}
	record.Heirs = []chain.Heir{{Address: heir.AccountKey.Public(), Lost: lost[0], Stakers: chain.Addresses{w.TreasuryAddress()}}}
	w.Declare(record)
	w.Run(2, time.Second)
	w.WantNotReady(v1alpha1.ReasonRecovering, "all members")
	w.Finish()
	w.UntilStable()

	if w.Stakes() != "1000" || w.TreasuryBalance() < balance {
		t.Errorf("the heir has %s POS, and the treasury %d of %d", w.Stakes(), w.TreasuryBalance(), balance)
	}
	if got := w.Network().Status.HighestBlock; uint64(got.Height) < record.Height || uint64(got.Height) > w.Tip() {
		t.Errorf("the highest block is %+v, and the chain has continued from %d to %d", got, record.Height, w.Tip())
	}
}

func TestAMemberThatLacksBlocksMayTrustTheParentOfTheRecord(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewRecoverable(t, `{}`)
	record := w.Plan(w.LoseVolumes(2, 3)...)
	w.Declare(record)
	w.Run(2, time.Second)
	w.WantTrusted("")

	w.Reports[1] = func(n *chainclient.Node) {
		n.State, n.Reason, n.Height = api.StateCatchingUp, api.ReasonHistoryMissing, 1
	}
	w.Run(1, time.Second)
	w.WantTrusted(desired.TrustedBlock{Height: record.Height - 1, Hash: record.Parent}.String())
}

func TestNoMemberIsResetWhileARecoveryIsPending(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewRecoverable(t, `{validators: {replaceLostAfter: 15m}}`)
	w.BlocksPerRound = 0
	w.Declare(w.Plan(w.ValidatorOf(3)))
	w.Run(1, time.Second)
	w.Strand(1, fakecluster.AffinityConflict)
	claim := w.ClaimAt(1)
	w.Run(3, 8*time.Minute)
	if !w.StillHas(claim) {
		t.Error("the volume of a member is deleted")
	}
	w.WantStalled(v1alpha1.ReasonPodStuck, "may hold the only true ledger")
}

func TestOnlyAPersonAdmitsBroughtKeysThatARecoveryHasRemoved(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewRecoverable(t, `{validators: {keysSecretRef: {name: keys}}}`)
	w.BlocksPerRound = 0
	stopped := func(n *chainclient.Node) { n.State, n.Reason = api.StateStopped, api.ReasonDoubleIdentity }
	w.Reports[2], w.Reports[3] = stopped, stopped
	lost := w.LoseVolumes(2, 3)
	w.WantStalled(v1alpha1.ReasonChainLost, lost[0].String(), planCommand)

	w.Declare(w.Plan(lost...))
	w.Run(3, time.Minute)
	w.WantNotReady(v1alpha1.ReasonRecovering, "all members")
	w.Finish()
	w.BlocksPerRound = 10
	w.Run(2, time.Minute)
	if w.Setting(desired.ResumeAboveKey) == "" {
		t.Errorf("no validator may resume: %+v", w.Network().Status.Conditions)
	}
	clear(w.Reports)
	w.Run(4, time.Minute)
	w.WantStalled(v1alpha1.ReasonValidatorExcluded, "--admit") // the keys may have been stolen

	for _, a := range lost {
		w.FromTreasury(chain.Tx{Kind: chain.TxDecide, To: a, Payload: chain.BarredPayload(false)})
		w.Run(2, time.Second)
	}
	w.UntilStable()
	if got := w.Stakes(); got != "1000 1000 1000 1000" {
		t.Errorf("the stakes are %s", got)
	}
}

func TestTheOwnersThatAreLeftRecoverWithoutTheOthers(t *testing.T) {
	t.Parallel()
	w, lost := fakecluster.HalfOfTheOwnersGone(t)
	for _, text := range []string{lost[0].String() + " (owner acme)", lost[1].String(), planCommand, "docs/recovery.md"} {
		w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonNotAvailable, text)
	}

	record := w.Plan(lost...)
	for _, d := range w.Nodes()[:4] {
		record.Members = append(record.Members,
			chain.RecoveryValidator{Address: d.AccountKey.Public(), Keys: d.Keys(), Stake: 1000 * fakecluster.OnePOS})
	}
	slices.SortFunc(record.Members, func(a, b chain.RecoveryValidator) int { return slices.Compare(a.Address[:], b.Address[:]) })
	w.Unheard = []chain.Address{w.Others[2].AccountKey.Public()}
	w.Declare(record)
	w.Run(2, time.Second)
	w.WantNotReady(v1alpha1.ReasonRecovering, w.Unheard[0].String()+" (owner umbrella)")

	w.Finish()
	w.UntilStable()
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
}

func TestANewImageRollsOutOnAHaltedChainAndStays(t *testing.T) {
	t.Parallel()
	w, _ := fakecluster.HalfOfTheOwnersGone(t)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	for range 16 {
		before := strings.Count(w.Tags(), "v2")
		w.Run(1, time.Minute)
		if after := strings.Count(w.Tags(), "v2"); after > before+1 {
			t.Fatalf("%d pods were replaced at once", after-before)
		}
		w.KeepUnready("posnet:v2")
	}
	if got := w.Tags(); got != "v2 v2 v2 v2" || w.Network().Status.Image != "posnet:v2" {
		t.Errorf("the pods have %s: %+v", got, w.Network().Status.Conditions)
	}
	w.WantStalled(v1alpha1.ReasonNoProgress, planCommand)
}

func TestABrokenImageTakesOnlyOnePodOfAHaltedChain(t *testing.T) {
	t.Parallel()
	w, _ := fakecluster.HalfOfTheOwnersGone(t)
	w.NoImage["posnet:typo"] = true
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "typo" })
	w.Run(6, time.Minute)
	if got := w.Tags(); !strings.HasPrefix(got, "v1 v1 v1") {
		t.Errorf("the pods have %s", got)
	}
	w.WantStalled(v1alpha1.ReasonRolloutBlocked, "last template that worked")
}

func TestTheRecordsOfAnInvitationOutliveItsConfigMap(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.JoinSpec)
	r, g := w.Operator(), w.ChainOfOthers()
	member := chain.RecoveryValidator{Address: g.Validators[0].Address, Keys: g.Validators[0].Keys, Stake: 4000 * fakecluster.OnePOS}
	list, err := recovery.NewList([]chain.Recovery{{
		Genesis: g.Hash(), Height: 50, Parent: fakecluster.HashOfBlock(49), Round: 2, EmptyUntil: 50, Reason: "a fire",
		Members: []chain.RecoveryValidator{member},
	}})
	w.Must(err)
	given := w.Invite(g, fakecluster.BlockAt(100), fakecluster.Seed)
	given.Data[invitation.RecoveryKey] = string(list.MarshalFile())
	w.ApplyConfigMap(given.Name, given.Data)
	w.Rounds(r, 3)
	fingerprint := w.Network().Status.Fingerprint

	w.DeleteObject(given.Name, &corev1.ConfigMap{})
	w.DeleteObject(desired.LiveName(fakecluster.Name), &corev1.ConfigMap{})
	w.Rounds(w.Operator(), 2)
	got, err := recovery.Parse([]byte(w.Setting(invitation.RecoveryKey)))
	if err != nil || got.Fingerprint() != list.Fingerprint() {
		t.Errorf("the pods get the records %s: %v", got.Fingerprint(), err)
	}
	if status := w.Network().Status; status.Fingerprint != fingerprint || status.Recovery != nil {
		t.Errorf("the fingerprint is %s, want %s; status.recovery is %+v", status.Fingerprint, fingerprint, status.Recovery)
	}
}

func TestANetworkIsNotReadyUntilTheLastEmptyBlockOfALoss(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewRecoverable(t, `{}`)
	w.BlocksPerRound = 0
	record := w.Plan()
	record.AcceptLoss, record.EmptyUntil = true, record.Height+40
	w.Declare(record)
	w.Run(3, time.Minute)
	w.Finish()
	w.Run(3, time.Second)
	pods := w.ReadyPods()

	w.WantNotReady(v1alpha1.ReasonSkippingBlocks, fmt.Sprintf("up to block %d (40 left)", record.EmptyUntil))
	written := w.Network().ResourceVersion
	w.BlocksPerRound = 1
	w.Run(10, time.Second)
	if n := w.Network(); n.ResourceVersion != written {
		t.Errorf("empty blocks have caused a write of the status: %+v", n.Status)
	}

	w.Run(10, time.Minute) // twice the deadline of a wait
	w.BlocksPerRound = 0
	w.Forge(1)
	w.Run(1, time.Minute)
	w.Run(1, time.Second)
	w.WantNotReady(v1alpha1.ReasonSkippingBlocks, fmt.Sprintf("(%d left)", record.EmptyUntil-w.Tip()))
	w.WantCondition(v1alpha1.ConditionAvailable, metav1.ConditionTrue, v1alpha1.ReasonQuorumOnline, "")
	w.WantNoProblem()
	if reason := w.Network().Status.Reason; reason != v1alpha1.ReasonSkippingBlocks || !slices.Equal(pods, w.ReadyPods()) {
		t.Errorf("the reason is %s, and the ready pods are %v instead of %v", reason, w.ReadyPods(), pods)
	}

	w.Forge(int(record.EmptyUntil - w.Tip()))
	w.Run(1, time.Second)
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
}
