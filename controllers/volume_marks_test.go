package controllers

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/volumes"
	"github.com/posnet/posnet/internal/retained"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/recovery"
)

// markOf is the mark of a volume; the zero value if it has none.
func (w *fakeCluster) markOf(name string) retained.Mark {
	w.t.Helper()
	volume := &corev1.PersistentVolume{}
	w.must(w.api.Get(w.t.Context(), client.ObjectKey{Name: name}, volume))
	if mark := retained.Parse(volume.Annotations); mark != nil {
		return *mark
	}
	return retained.Mark{}
}

func (w *fakeCluster) setMark(name string, mark retained.Mark) {
	w.t.Helper()
	volume := &corev1.PersistentVolume{}
	w.must(w.api.Get(w.t.Context(), client.ObjectKey{Name: name}, volume))
	volume.Annotations = map[string]string{retained.Annotation: mark.String()}
	w.must(w.api.Update(w.t.Context(), volume))
}

// releaseOldVolume adds the volume of the first validator of an earlier network.
func (w *fakeCluster) releaseOldVolume() {
	w.t.Helper()
	w.putVolume("old", corev1.ObjectReference{Namespace: testNamespace, Name: "data-demo-0"}, retainPolicy, corev1.VolumeReleased)
}

// wantNoWriteOfVolumes runs the operator for longer than it remembers them.
func (w *fakeCluster) wantNoWriteOfVolumes(r *Reconciler) {
	w.t.Helper()
	w.before = func(call string) error {
		if strings.HasPrefix(call, "patch *v1.PersistentVolume ") {
			w.t.Errorf("at rest it calls %s", call)
		}
		return nil
	}
	w.runFor(r, 3, volumes.PolicyCheckInterval)
	w.before = nil
}

func TestTheVolumesOfRelease0110AreMarkedOnce(t *testing.T) {
	t.Parallel()
	w := loadCluster(t, "testdata/0.11.0/cluster.jsonl")
	w.takeOver()

	status := w.network().Status
	var roles []retained.Role
	for _, name := range w.retainedVolumes() {
		mark := w.markOf(name)
		roles = append(roles, mark.Role)
		if mark.Chain != status.GenesisHash || mark.Treasury != status.Treasury || mark.Since.IsZero() {
			t.Errorf("%s has the mark %+v", name, mark)
		}
		ordinal, ofValidator := retained.Ordinal(testName, mark.Claim)
		if mark.InSet != ofValidator || (ofValidator && mark.Validator != status.Validators[ordinal].Address) {
			t.Errorf("%s has the mark %+v", name, mark)
		}
	}
	slices.Sort(roles)
	if want := []retained.Role{retained.Desk, retained.Validator, retained.Webhook}; !slices.Equal(slices.Compact(roles), want) {
		t.Errorf("the roles are %v", roles)
	}
	w.wantNoWriteOfVolumes(w.r)
}

func TestTheBackupsVolumeIsMarked(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, oneValidator)
	w.declareSurveyedBackup("", nil)
	r := w.operator()
	w.untilReady(r)
	w.bindVolume("books", deletePolicy)
	w.runFor(r, 1, time.Second)
	if mark := w.markOf("books"); mark.Role != retained.Backup || mark.Claim != "books" || mark.Chain != w.onlyGenesis() {
		t.Errorf("the mark is %+v", mark)
	}
}

func TestAMarkSaysAtOnceThatItsValidatorHasJoinedTheSet(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replicas: 1, stake: "0"}, join: {invitation: demo}}`)
	r := w.operator()
	w.invite(w.chainOfOthers(), blockAt(100), seed)
	w.rounds(r, 3)
	w.bindVolume("data-demo-0", deletePolicy)
	w.forge(1)
	w.rounds(r, 1)
	if mark := w.markOf("data-demo-0"); mark.Chain != w.onlyGenesis() || mark.InSet {
		t.Errorf("without stake the mark is %+v", mark)
	}

	w.sendFrom(w.others[0].disk, chain.Tx{Kind: chain.TxTransfer, To: w.treasuryAddress(), Amount: 6000 * onePOS})
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "1000" })
	w.untilStaked(r, "1000")
	if mark := w.markOf("data-demo-0"); !mark.InSet {
		t.Errorf("with stake the mark is %+v", mark)
	}
}

func TestAnOperatorThatMayNotMarkVolumesTriesOnce(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, oneValidator)
	r := w.operator()
	w.untilReady(r)
	w.forge(1)
	w.bindVolume("data-demo-0", retainPolicy)
	w.before = func(call string) error {
		if strings.HasPrefix(call, "patch *v1.PersistentVolume ") {
			return forbidden("patch")
		}
		return nil
	}
	w.runFor(r, 1, time.Second)
	w.wantNoWriteOfVolumes(r)
	w.wantNoProblem()
}

func TestTheVolumeOfARefusedAttemptIsMarkedAsEmptyAndStopsNoOther(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, oneValidator)
	w.releaseOldVolume()
	r := w.operator()
	w.runFor(r, 3, time.Second)
	w.bindVolume("data-demo-0", retainPolicy)
	w.runFor(r, 1, time.Second)
	w.wantStalled(v1alpha1.ReasonOldVolumes, "--volumes")
	mark := w.markOf("data-demo-0")
	if mark.Role != retained.Validator || mark.Chain != "" {
		t.Fatalf("the mark is %+v", mark)
	}

	// The mark changes with the genesis, before any node can make a block.
	w.setMark("old", mark)
	for i := 0; i < 5 && len(w.stored) == 0; i++ {
		w.runFor(r, 1, time.Second)
	}
	if mark := w.markOf("data-demo-0"); mark.Chain != w.onlyGenesis() || !mark.InSet {
		t.Errorf("with the genesis, the mark is %+v", mark)
	}
}

func TestANetworkThatRetainsNothingLeavesOldVolumesAlone(t *testing.T) {
	t.Parallel()
	for _, spec := range []string{`{storage: {retention: Delete}}`, `{join: {invitation: demo}, storage: {retention: Delete}}`} {
		w := newFakeCluster(t, spec)
		w.releaseOldVolume()
		if w.network().Spec.Join != nil {
			w.invite(w.chainOfOthers(), blockAt(100), seed)
		}
		w.runFor(w.operator(), 5, time.Second)
		w.wantGeneses(1)
		w.wantPolicy(retainPolicy, "old")
		if mark := w.markOf("old"); mark.Role != "" {
			t.Errorf("the old volume has got the mark %+v", mark)
		}
	}
}

func TestAMemberWaitsBesideItsOldVolumesUntilItsOwnerDecides(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, joinSpec)
	deleted := corev1.ObjectReference{Namespace: testNamespace, Name: "data-demo-0", UID: "deleted"}
	w.putVolume("old", deleted, retainPolicy, corev1.VolumeBound) // Kubernetes has yet to release it
	r := w.operator()
	w.invite(w.chainOfOthers(), blockAt(100), seed)
	w.runFor(r, 5, time.Second)

	uid := string(w.network().UID)
	w.wantStalled(v1alpha1.ReasonOldVolumes, "--volumes")
	w.wantStalled(v1alpha1.ReasonOldVolumes, "posnet.dev/begin-anew="+uid)
	w.wantCondition(v1alpha1.ConditionGenesisReady, metav1.ConditionFalse, v1alpha1.ReasonOldVolumes, "old")
	w.wantGeneses(0)
	if w.get(desired.TreasuryName(testName), &corev1.Secret{}) {
		t.Error("it has a new treasury")
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Annotations = map[string]string{v1alpha1.BeginAnewAnnotation: uid} })
	w.runFor(r, 3, time.Second)
	w.wantGeneses(1)
}

func TestOldVolumesStopNoMemberThatRunsOrIsOnItsLedger(t *testing.T) {
	t.Parallel()
	w, r, g := joined(t)
	w.releaseOldVolume()
	w.rounds(r, 2)
	w.wantHealthy()

	// Only the volumes, which have no marks, remember the chain.
	w.must(w.api.Delete(t.Context(), &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: testNamespace, Name: "demo-genesis"}}))
	n := w.network()
	n.Status = v1alpha1.PoSNetworkStatus{}
	w.must(w.api.Status().Update(t.Context(), n))
	w.rounds(w.operator(), 3)
	if got := w.network().Status.GenesisHash; got != g.Hash().String() {
		t.Errorf("the genesis is %q", got)
	}
}

func TestARestoredVolumeHoldsTheLedgerOnlyFromItsRecoveryOn(t *testing.T) {
	t.Parallel()
	w := lostCluster(t)
	w.restoreTreasury()
	w.run(3, time.Second)
	w.untilRestored()
	w.bindVolume("data-demo-0", deletePolicy)
	w.run(2, time.Second)
	if mark := w.markOf("data-demo-0"); mark.Role != retained.Validator || mark.Chain != "" {
		t.Errorf("the copy has the mark %+v", mark)
	}

	w.replaceAll()
	recovery := retained.RecoveryID(w.network().Spec.Recovery.Fingerprint)
	if mark := w.markOf("data-demo-0"); mark.Chain != w.genesis.Hash().String() || !mark.InSet || mark.Recovery() != recovery {
		t.Errorf("after the recovery %s, the mark is %+v", recovery, mark)
	}
}

func TestTheVolumeOfARehearsalNeverHoldsTheLedger(t *testing.T) {
	t.Parallel()
	w := lostCluster(t)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.Rehearsal = true })
	w.restoreTreasury()
	w.run(3, time.Second)
	w.untilRestored()
	w.bindVolume("data-demo-0", retainPolicy)
	w.adoptHeirs(0)
	w.finish()
	w.run(3, time.Second)
	if mark := w.markOf("data-demo-0"); mark.Role != retained.Validator || mark.Chain != "" || mark.Recovery() != "" {
		t.Errorf("the mark is %+v", mark)
	}
}

// Git brings the Secret with the old keys back. The copy lacks the last payments, and must not supersede the original.
func TestARestoredVolumeWithTheOldBroughtKeysDoesNotHoldTheLedger(t *testing.T) {
	t.Parallel()
	const spec = `{validators: {keysSecretRef: {name: keys}}}`
	old := newRecoverable(t, spec)
	w := lostClusterOf(t, old, spec)
	w.brought, w.reports = old.brought, old.reports
	w.restoreTreasury()
	w.run(3, time.Second)
	w.bindVolume("data-demo-0", retainPolicy)
	w.run(1, time.Second)

	w.initContainers(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}})
	for ordinal := range int32(4) {
		w.reports[ordinal] = func(n *chainclient.Node) { n.State, n.Reason = api.StateStopped, api.ReasonDoubleIdentity }
	}
	w.run(4, time.Second)
	w.wantNotReady(v1alpha1.ReasonRestoreFailed, "keysSecretRef")
	if mark := w.markOf("data-demo-0"); mark.Role != retained.Validator || mark.Chain != "" {
		t.Errorf("the copy has the mark %+v", mark)
	}
}

func TestAMemberWaitsBesideOldVolumesUnlessARecoveryHasReplacedThem(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		// onVolume and inRecord are the validators: "pod" is that of the new pod. Without the first, there is no mark.
		onVolume, inRecord string
		declared           bool // the record is in the spec, and not in the invitation
		joins              bool
	}{
		"the pod is an heir":                  {inRecord: "pod", joins: true},
		"the pod is an heir by the spec":      {inRecord: "pod", declared: true, joins: true},
		"the old validator was dropped":       {onVolume: "old", inRecord: "other", joins: true},
		"the old validator was kept":          {onVolume: "old", inRecord: "old"},
		"the pod has brought the kept keys":   {onVolume: "pod", inRecord: "pod"},
		"a volume without a mark may be kept": {inRecord: "old"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := &recoverable{fakeCluster: newFakeCluster(t, `{join: {invitation: demo}, validators: {replicas: 1}}`)}
			w.releaseOldVolume()
			w.restartOperator()
			g := w.chainOfOthers()
			w.run(3, time.Second)

			disks := map[string]*disk{"pod": w.disks["data-demo-0"], "old": w.newDisk(), "other": w.newDisk()}
			if d := disks[c.onVolume]; d != nil {
				w.setMark("old", retained.Mark{
					Role: retained.Validator, Claim: "data-demo-0", Chain: g.Hash().String(),
					Validator: chain.Address(d.account.Public()).String(), InSet: true,
				})
			}
			member := disks[c.inRecord]
			record := chain.Recovery{
				Genesis: g.Hash(), Height: 50, Parent: hashOfBlock(49), Round: 2, EmptyUntil: 50, Reason: "a fire",
				Members: []chain.RecoveryValidator{{Address: member.account.Public(), Keys: member.keys(), Stake: 1000 * onePOS}},
			}
			given := w.invite(g, blockAt(40), seed)
			if c.declared {
				w.declare(record)
			} else {
				list, err := recovery.NewList([]chain.Recovery{record})
				w.must(err)
				given.Data[invitation.RecoveryKey] = string(list.MarshalFile())
				w.applyConfigMap(given.Name, given.Data)
			}

			w.run(3, time.Second)
			if c.joins {
				w.wantGeneses(1)
				return
			}
			w.wantGeneses(0)
			w.wantCondition(v1alpha1.ConditionGenesisReady, metav1.ConditionFalse, v1alpha1.ReasonOldVolumes, "old")
		})
	}
}

func TestNetworksThatShareABackupsClaimDoNotTakeTurnsToMarkIt(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, oneValidator)
	w.declareSurveyedBackup("", nil)
	r := w.operator()
	w.untilReady(r)
	w.bindVolume("books", deletePolicy)
	w.runFor(r, 1, time.Second)

	mark := w.markOf("books")
	mark.Network, mark.Chain = "other", chain.Hash{1}.String()
	w.setMark("books", mark)
	w.wantNoWriteOfVolumes(r)
}
