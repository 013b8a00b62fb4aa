package controllers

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
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/recovery"
)

const planCommand = "kubectl posnet recovery plan demo --drop ADDRESS --reason TEXT -n default"

func (w *fakeCluster) wantNotReady(reason string, texts ...string) {
	w.t.Helper()
	for _, text := range texts {
		w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, reason, text)
	}
	if got := w.network().Status.Reason; got != reason {
		w.t.Errorf("the reason is %s, want %s", got, reason)
	}
}

func TestANetworkThatLostHalfOfItsVolumesRecoversToFullStrength(t *testing.T) {
	t.Parallel()
	w := newRecoverable(t, `{}`)
	lost := w.loseVolumes(2, 3)
	w.wantStalled(v1alpha1.ReasonChainLost, lost[0].String()+" (demo-2)", lost[1].String(), "bring them back", planCommand)
	w.wantOffered(nil)

	pods := w.readyPods()
	w.unheard = []chain.Address{w.validatorOf(1)}
	list := w.declare(w.plan(lost...))
	w.run(2, time.Second)
	w.wantNotReady(v1alpha1.ReasonRecovering, "waits for pod demo-1:")
	w.wantNoProblem()
	status := w.network().Status.Recovery
	if status.Fingerprint != list.Fingerprint().String() || !slices.Equal(status.WaitingFor, []string{w.unheard[0].String()}) {
		t.Errorf("status.recovery is %+v", status)
	}
	if got := w.pods()[0].Annotations[desired.RecoveryAnnotation]; got != status.Fingerprint {
		t.Errorf("the kubelet is not told of the record: the annotation is %q", got)
	}

	w.run(3, view.ProgressDeadline)
	w.wantStalled(v1alpha1.ReasonRecovering, "waits for pod demo-1:")
	if len(w.ledger.pool) > 0 {
		t.Errorf("%d transactions were sent on the halted chain", len(w.ledger.pool))
	}

	w.finish()
	w.untilStable()
	if got := w.stakes(); got != "1000 1000 1000 1000" || w.ledger.last.Next.Total() != 4000*onePOS {
		t.Errorf("the pods have %s of %d", got, w.ledger.last.Next.Total())
	}
	if !slices.Equal(pods, w.readyPods()) {
		t.Error("pods were restarted")
	}
	events := eventsWith(w.r, "")
	for _, reason := range []string{" RecoveryAdopted ", " RecoveryFinished "} {
		if n := len(lists.Filter(events, func(e string) bool { return strings.Contains(e, reason) })); n != 1 {
			t.Errorf("%d events%s, want 1", n, reason)
		}
	}
	w.blocksPerRound = 0
	w.wantRest(w.r)
}

func TestAnAdoptedRecordOutlivesTheSpecAndTheLiveSettings(t *testing.T) {
	t.Parallel()
	w := newRecoverable(t, `{}`)
	list := w.declare(w.plan(w.loseVolumes(2, 3)...))
	w.run(1, time.Second)
	w.deleteObject(recoveryConfigMap, &corev1.ConfigMap{})
	w.run(1, time.Second)
	w.wantNotReady(v1alpha1.ReasonRecovering, "all members")
	w.finish()
	w.run(1, time.Second)

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Recovery = nil })
	w.collectGarbage(w.network())
	w.loseStatus()
	w.restartOperator()
	w.run(1, time.Second)
	w.wantOffered(list)
	w.untilStable()
}

func TestAWrongRecordReachesNoPod(t *testing.T) {
	t.Parallel()
	for cause, spoil := range map[string]func(*recoverable, chain.Recovery){
		"does not exist": func(w *recoverable, _ chain.Recovery) { w.deleteObject(recoveryConfigMap, &corev1.ConfigMap{}) },
		"has no key":     func(w *recoverable, _ chain.Recovery) { w.applyConfigMap(recoveryConfigMap, nil) },
		"damaged": func(w *recoverable, _ chain.Recovery) {
			w.applyConfigMap(recoveryConfigMap, map[string]string{v1alpha1.RecoveryFileKey: "{"})
		},
		"has the fingerprint": func(w *recoverable, _ chain.Recovery) {
			w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Recovery.Fingerprint = strings.Repeat("a", 64) })
		},
		"is for the chain with": func(w *recoverable, r chain.Recovery) {
			r.Genesis[0]++
			w.declare(r)
		},
		"would be lost": func(w *recoverable, r chain.Recovery) {
			r.Height, r.EmptyUntil, r.Parent = 2, 2, hashOfBlock(1)
			w.declare(r)
		},
		"remove spec.paused": func(w *recoverable, _ chain.Recovery) {
			w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = true })
		},
	} {
		t.Run(cause, func(t *testing.T) {
			t.Parallel()
			w := newRecoverable(t, `{}`)
			record := w.plan(w.loseVolumes(2, 3)...)
			w.declare(record)
			spoil(w, record)
			w.run(1, time.Second)
			w.wantNotReady(v1alpha1.ReasonRecoveryRefused, cause)
			w.wantStalled(v1alpha1.ReasonChainLost, cause)
			w.wantOffered(nil)
		})
	}
}

func TestARecordThatThePodsRefuseCanBeWithdrawn(t *testing.T) {
	t.Parallel()
	w := newRecoverable(t, `{}`)
	w.refuse = true
	w.declare(w.plan(w.validatorOf(2), w.validatorOf(3)))
	w.run(2, time.Second)
	w.wantStalled(v1alpha1.ReasonRecoveryRefused, "pod demo-0: it is locked on another block")
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Recovery = nil })
	w.untilStable()
	w.wantOffered(nil)
	if status := w.network().Status.Recovery; status != nil {
		t.Errorf("status.recovery is %+v", status)
	}
}

func TestAPodThatCannotFollowTheRecordIsNamed(t *testing.T) {
	t.Parallel()
	w := newRecoverable(t, `{}`)
	w.declare(w.plan(w.loseVolumes(2, 3)...))
	w.run(1, time.Second)
	for _, c := range []struct {
		report       func(*chainclient.Node)
		reason, text string
	}{
		{func(n *chainclient.Node) { n.Recovery = nil }, v1alpha1.ReasonRecovering, "has not reached demo-1"},
		{func(n *chainclient.Node) { n.Recovery.Problem = "it has lost its votes" }, v1alpha1.ReasonRecoveryRefused, "it has lost its votes"},
	} {
		w.reports[1] = func(n *chainclient.Node) {
			n.Reason = ""
			c.report(n)
		}
		w.run(1, time.Second)
		w.wantNotReady(c.reason, c.text)
	}
}

func TestANetworkWithARecoveryHoldsNoCeremony(t *testing.T) {
	t.Parallel()
	old := newRecoverable(t, `{}`)
	w := &recoverable{fakeCluster: newFakeCluster(t, `{}`)}
	w.restartOperator()
	w.declare(old.plan(old.validatorOf(2), old.validatorOf(3)))
	w.run(4, time.Second)
	w.wantNotReady(v1alpha1.ReasonRecoveryRefused, "has no genesis")
	if len(w.stored) > 0 {
		t.Error("a new chain has begun")
	}
}

func TestAnHeirTakesOverTheStakeAndTheLostBlocksAreForgotten(t *testing.T) {
	t.Parallel()
	w := newRecoverable(t, `{validators: {replicas: 1}}`)
	balance := w.treasuryBalance()
	lost := w.loseVolumes(0)
	n := w.network()
	n.Status.HighestBlock = &v1alpha1.BlockStatus{Height: 100_000, Hash: strings.Repeat("b", 64)}
	w.must(w.api.Status().Update(t.Context(), n))

	record, heir := w.plan(lost...), w.nodes()[0]
	record.AcceptLoss = true
	record.Members = []chain.RecoveryValidator{{Address: heir.account.Public(), Keys: heir.keys(), Stake: 1000 * onePOS}}
	record.Heirs = []chain.Heir{{Address: heir.account.Public(), Lost: lost[0], Stakers: chain.Addresses{w.treasuryAddress()}}}
	w.declare(record)
	w.run(2, time.Second)
	w.wantNotReady(v1alpha1.ReasonRecovering, "all members")
	w.finish()
	w.untilStable()

	if w.stakes() != "1000" || w.treasuryBalance() < balance {
		t.Errorf("the heir has %s POS, and the treasury %d of %d", w.stakes(), w.treasuryBalance(), balance)
	}
	if got := w.network().Status.HighestBlock; uint64(got.Height) < record.Height || uint64(got.Height) > w.tip() {
		t.Errorf("the highest block is %+v, and the chain has continued from %d to %d", got, record.Height, w.tip())
	}
}

func TestAMemberThatLacksBlocksMayTrustTheParentOfTheRecord(t *testing.T) {
	t.Parallel()
	w := newRecoverable(t, `{}`)
	record := w.plan(w.loseVolumes(2, 3)...)
	w.declare(record)
	w.run(2, time.Second)
	w.wantTrusted("")

	w.reports[1] = func(n *chainclient.Node) {
		n.State, n.Reason, n.Height = api.StateCatchingUp, api.ReasonHistoryMissing, 1
	}
	w.run(1, time.Second)
	w.wantTrusted(desired.TrustedBlock{Height: record.Height - 1, Hash: record.Parent}.String())
}

func TestNoMemberIsResetWhileARecoveryIsPending(t *testing.T) {
	t.Parallel()
	w := newRecoverable(t, `{validators: {replaceLostAfter: 15m}}`)
	w.blocksPerRound = 0
	w.declare(w.plan(w.validatorOf(3)))
	w.run(1, time.Second)
	w.strand(1, affinityConflict)
	claim := w.claimAt(1)
	w.run(3, 8*time.Minute)
	if !w.stillHas(claim) {
		t.Error("the volume of a member is deleted")
	}
	w.wantStalled(v1alpha1.ReasonPodStuck, "may hold the only true ledger")
}

func TestOnlyAPersonAdmitsBroughtKeysThatARecoveryHasRemoved(t *testing.T) {
	t.Parallel()
	w := newRecoverable(t, `{validators: {keysSecretRef: {name: keys}}}`)
	w.blocksPerRound = 0
	stopped := func(n *chainclient.Node) { n.State, n.Reason = api.StateStopped, api.ReasonDoubleIdentity }
	w.reports[2], w.reports[3] = stopped, stopped
	lost := w.loseVolumes(2, 3)
	w.wantStalled(v1alpha1.ReasonChainLost, lost[0].String(), planCommand)

	w.declare(w.plan(lost...))
	w.run(3, time.Minute)
	w.wantNotReady(v1alpha1.ReasonRecovering, "all members")
	w.finish()
	w.blocksPerRound = 10
	w.run(2, time.Minute)
	if w.setting(desired.ResumeAboveKey) == "" {
		t.Errorf("no validator may resume: %+v", w.network().Status.Conditions)
	}
	clear(w.reports)
	w.run(4, time.Minute)
	w.wantStalled(v1alpha1.ReasonValidatorExcluded, "--admit") // the keys may have been stolen

	for _, a := range lost {
		w.fromTreasury(chain.Tx{Kind: chain.TxDecide, To: a, Payload: chain.BarredPayload(false)})
		w.run(2, time.Second)
	}
	w.untilStable()
	if got := w.stakes(); got != "1000 1000 1000 1000" {
		t.Errorf("the stakes are %s", got)
	}
}

// halfOfTheOwnersGone is a network of a chain of four equal owners, two of which are gone.
func halfOfTheOwnersGone(t *testing.T) (_ *recoverable, lost []chain.Address) {
	t.Helper()
	cluster, _, _ := joined(t)
	w := &recoverable{fakeCluster: cluster, reports: map[int32]func(*chainclient.Node){}}
	for _, other := range w.others[:2] {
		other.away = true
		lost = append(lost, other.account.Public())
	}

	n := w.network() // its nodes have reported the clock as their height
	n.Status.Height, n.Status.HighestBlock = 0, nil
	w.must(w.api.Status().Update(t.Context(), n))
	w.restartOperator()
	w.run(2, time.Minute)
	return w, lost
}

func TestTheOwnersThatAreLeftRecoverWithoutTheOthers(t *testing.T) {
	t.Parallel()
	w, lost := halfOfTheOwnersGone(t)
	for _, text := range []string{lost[0].String() + " (owner acme)", lost[1].String(), planCommand, "docs/recovery.md"} {
		w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonNotAvailable, text)
	}

	record := w.plan(lost...)
	for _, d := range w.nodes()[:4] {
		record.Members = append(record.Members, chain.RecoveryValidator{Address: d.account.Public(), Keys: d.keys(), Stake: 1000 * onePOS})
	}
	slices.SortFunc(record.Members, func(a, b chain.RecoveryValidator) int { return slices.Compare(a.Address[:], b.Address[:]) })
	w.unheard = []chain.Address{w.others[2].account.Public()}
	w.declare(record)
	w.run(2, time.Second)
	w.wantNotReady(v1alpha1.ReasonRecovering, w.unheard[0].String()+" (owner umbrella)")

	w.finish()
	w.untilStable()
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
}

func TestANewImageRollsOutOnAHaltedChainAndStays(t *testing.T) {
	t.Parallel()
	w, _ := halfOfTheOwnersGone(t)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	for range 16 {
		before := strings.Count(w.tags(), "v2")
		w.run(1, time.Minute)
		if after := strings.Count(w.tags(), "v2"); after > before+1 {
			t.Fatalf("%d pods were replaced at once", after-before)
		}
		w.keepUnready("posnet:v2")
	}
	if got := w.tags(); got != "v2 v2 v2 v2" || w.network().Status.Image != "posnet:v2" {
		t.Errorf("the pods have %s: %+v", got, w.network().Status.Conditions)
	}
	w.wantStalled(v1alpha1.ReasonNoProgress, planCommand)
}

// keepUnready lets the pods of an image wait for a quorum since their start.
func (w *recoverable) keepUnready(image string) {
	for i, p := range w.pods() {
		if p.Spec.Containers[0].Image != image {
			continue
		}
		if p.Status.StartTime == nil {
			p.Status.StartTime = new(metav1.NewTime(w.clock))
		}
		p.Status.Conditions = nil
		setPodCondition(&p, corev1.PodReady, false, p.Status.StartTime.Time, "", "")
		w.must(w.api.Status().Update(w.t.Context(), &p))
		w.reports[int32(i)] = func(n *chainclient.Node) { n.Reason = api.ReasonListening }
	}
}

func TestABrokenImageTakesOnlyOnePodOfAHaltedChain(t *testing.T) {
	t.Parallel()
	w, _ := halfOfTheOwnersGone(t)
	w.noImage["posnet:typo"] = true
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "typo" })
	w.run(6, time.Minute)
	if got := w.tags(); !strings.HasPrefix(got, "v1 v1 v1") {
		t.Errorf("the pods have %s", got)
	}
	w.wantStalled(v1alpha1.ReasonRolloutBlocked, "last template that worked")
}

func TestTheRecordsOfAnInvitationOutliveItsConfigMap(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, joinSpec)
	r, g := w.operator(), w.chainOfOthers()
	member := chain.RecoveryValidator{Address: g.Validators[0].Address, Keys: g.Validators[0].Keys, Stake: 4000 * onePOS}
	list, err := recovery.NewList([]chain.Recovery{{
		Genesis: g.Hash(), Height: 50, Parent: hashOfBlock(49), Round: 2, EmptyUntil: 50, Reason: "a fire",
		Members: []chain.RecoveryValidator{member},
	}})
	w.must(err)
	given := w.invite(g, blockAt(100), seed)
	given.Data[invitation.RecoveryKey] = string(list.MarshalFile())
	w.applyConfigMap(given.Name, given.Data)
	w.rounds(r, 3)
	fingerprint := w.network().Status.Fingerprint

	w.deleteObject(given.Name, &corev1.ConfigMap{})
	w.deleteObject(desired.LiveName(testName), &corev1.ConfigMap{})
	w.rounds(w.operator(), 2)
	got, err := recovery.Parse([]byte(w.setting(invitation.RecoveryKey)))
	if err != nil || got.Fingerprint() != list.Fingerprint() {
		t.Errorf("the pods get the records %s: %v", got.Fingerprint(), err)
	}
	if status := w.network().Status; status.Fingerprint != fingerprint || status.Recovery != nil {
		t.Errorf("the fingerprint is %s, want %s; status.recovery is %+v", status.Fingerprint, fingerprint, status.Recovery)
	}
}

func TestANetworkIsNotReadyUntilTheLastEmptyBlockOfALoss(t *testing.T) {
	t.Parallel()
	w := newRecoverable(t, `{}`)
	w.blocksPerRound = 0
	record := w.plan()
	record.AcceptLoss, record.EmptyUntil = true, record.Height+40
	w.declare(record)
	w.run(3, time.Minute)
	w.finish()
	w.run(3, time.Second)
	pods := w.readyPods()

	w.wantNotReady(v1alpha1.ReasonSkippingBlocks, fmt.Sprintf("up to block %d (40 left)", record.EmptyUntil))
	written := w.network().ResourceVersion
	w.blocksPerRound = 1
	w.run(10, time.Second)
	if n := w.network(); n.ResourceVersion != written {
		t.Errorf("empty blocks have caused a write of the status: %+v", n.Status)
	}

	w.run(10, time.Minute) // twice the deadline of a wait
	w.blocksPerRound = 0
	w.forge(1)
	w.run(1, time.Minute)
	w.run(1, time.Second)
	w.wantNotReady(v1alpha1.ReasonSkippingBlocks, fmt.Sprintf("(%d left)", record.EmptyUntil-w.tip()))
	w.wantCondition(v1alpha1.ConditionAvailable, metav1.ConditionTrue, v1alpha1.ReasonQuorumOnline, "")
	w.wantNoProblem()
	if reason := w.network().Status.Reason; reason != v1alpha1.ReasonSkippingBlocks || !slices.Equal(pods, w.readyPods()) {
		t.Errorf("the reason is %s, and the ready pods are %v instead of %v", reason, w.readyPods(), pods)
	}

	w.forge(int(record.EmptyUntil - w.tip()))
	w.run(1, time.Second)
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
}
