package volumes_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/volumes"
	"github.com/posnet/posnet/internal/retained"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/recovery"
)

// markOf is the mark of a volume; the zero value if it has none.
func markOf(w *fakecluster.Cluster, name string) retained.Mark {
	w.T.Helper()
	volume := &corev1.PersistentVolume{}
	w.Must(w.API.Get(w.T.Context(), client.ObjectKey{Name: name}, volume))
	if mark := retained.Parse(volume.Annotations); mark != nil {
		return *mark
	}
	return retained.Mark{}
}

func setMark(w *fakecluster.Cluster, name string, mark retained.Mark) {
	w.T.Helper()
	volume := &corev1.PersistentVolume{}
	w.Must(w.API.Get(w.T.Context(), client.ObjectKey{Name: name}, volume))
	volume.Annotations = map[string]string{retained.Annotation: mark.String()}
	w.Must(w.API.Update(w.T.Context(), volume))
}

// releaseOldVolume adds the volume of the first validator of an earlier network.
func releaseOldVolume(w *fakecluster.Cluster) {
	w.T.Helper()
	putVolume(w, "old", corev1.ObjectReference{Namespace: fakecluster.Namespace, Name: "data-demo-0"}, fakecluster.RetainPolicy,
		corev1.VolumeReleased)
}

// wantNoWriteOfVolumes runs the operator for longer than it remembers them.
func wantNoWriteOfVolumes(w *fakecluster.Cluster, r *controllers.Reconciler) {
	w.T.Helper()
	w.Before = func(call string) error {
		if strings.HasPrefix(call, "patch *v1.PersistentVolume ") {
			w.T.Errorf("at rest it calls %s", call)
		}
		return nil
	}
	w.RunFor(r, 3, volumes.PolicyCheckInterval)
	w.Before = nil
}

func TestTheVolumesOfRelease0110AreMarkedOnce(t *testing.T) {
	t.Parallel()
	w := fakecluster.LoadCluster(t, "../../testdata/0.11.0/cluster.jsonl")
	w.TakeOver()

	status := w.Network().Status
	var roles []retained.Role
	for _, name := range w.RetainedVolumes() {
		mark := markOf(w.Cluster, name)
		roles = append(roles, mark.Role)
		if mark.Chain != status.GenesisHash || mark.Treasury != status.Treasury || mark.Since.IsZero() {
			t.Errorf("%s has the mark %+v", name, mark)
		}
		ordinal, ofValidator := retained.Ordinal(fakecluster.Name, mark.Claim)
		if mark.InSet != ofValidator || (ofValidator && mark.Validator != status.Validators[ordinal].Address) {
			t.Errorf("%s has the mark %+v", name, mark)
		}
	}
	slices.Sort(roles)
	if want := []retained.Role{retained.Desk, retained.Validator, retained.Webhook}; !slices.Equal(slices.Compact(roles), want) {
		t.Errorf("the roles are %v", roles)
	}
	wantNoWriteOfVolumes(w.Cluster, w.R)
}

func TestTheBackupsVolumeIsMarked(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.OneValidator)
	w.DeclareSurveyedBackup("", nil)
	r := w.Operator()
	w.UntilReady(r)
	bindVolume(w, "books", fakecluster.DeletePolicy)
	w.RunFor(r, 1, time.Second)
	if mark := markOf(w, "books"); mark.Role != retained.Backup || mark.Claim != "books" || mark.Chain != w.OnlyGenesis() {
		t.Errorf("the mark is %+v", mark)
	}
}

func TestAMarkSaysAtOnceThatItsValidatorHasJoinedTheSet(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 1, stake: "0"}, join: {invitation: demo}}`)
	r := w.Operator()
	w.Invite(w.ChainOfOthers(), fakecluster.BlockAt(100), fakecluster.Seed)
	w.Rounds(r, 3)
	bindVolume(w, "data-demo-0", fakecluster.DeletePolicy)
	w.Forge(1)
	w.Rounds(r, 1)
	if mark := markOf(w, "data-demo-0"); mark.Chain != w.OnlyGenesis() || mark.InSet {
		t.Errorf("without stake the mark is %+v", mark)
	}

	w.SendFrom(w.Others[0].Disk, chain.Tx{Kind: chain.TxTransfer, To: w.TreasuryAddress(), Amount: 6000 * fakecluster.OnePOS})
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "1000" })
	w.UntilStaked(r, "1000")
	if mark := markOf(w, "data-demo-0"); !mark.InSet {
		t.Errorf("with stake the mark is %+v", mark)
	}
}

func TestAnOperatorThatMayNotMarkVolumesTriesOnce(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.OneValidator)
	r := w.Operator()
	w.UntilReady(r)
	w.Forge(1)
	bindVolume(w, "data-demo-0", fakecluster.RetainPolicy)
	w.Before = func(call string) error {
		if strings.HasPrefix(call, "patch *v1.PersistentVolume ") {
			return fakecluster.Forbidden("patch")
		}
		return nil
	}
	w.RunFor(r, 1, time.Second)
	wantNoWriteOfVolumes(w, r)
	w.WantNoProblem()
}

func TestTheVolumeOfARefusedAttemptIsMarkedAsEmptyAndStopsNoOther(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.OneValidator)
	releaseOldVolume(w)
	r := w.Operator()
	w.RunFor(r, 3, time.Second)
	bindVolume(w, "data-demo-0", fakecluster.RetainPolicy)
	w.RunFor(r, 1, time.Second)
	w.WantStalled(v1alpha1.ReasonOldVolumes, "--volumes")
	mark := markOf(w, "data-demo-0")
	if mark.Role != retained.Validator || mark.Chain != "" {
		t.Fatalf("the mark is %+v", mark)
	}

	// The mark changes with the genesis, before any node can make a block.
	setMark(w, "old", mark)
	for i := 0; i < 5 && len(w.StoredGeneses) == 0; i++ {
		w.RunFor(r, 1, time.Second)
	}
	if mark := markOf(w, "data-demo-0"); mark.Chain != w.OnlyGenesis() || !mark.InSet {
		t.Errorf("with the genesis, the mark is %+v", mark)
	}
}

func TestANetworkThatRetainsNothingLeavesOldVolumesAlone(t *testing.T) {
	t.Parallel()
	for _, spec := range []string{`{storage: {retention: Delete}}`, `{join: {invitation: demo}, storage: {retention: Delete}}`} {
		w := fakecluster.New(t, spec)
		releaseOldVolume(w)
		if w.Network().Spec.Join != nil {
			w.Invite(w.ChainOfOthers(), fakecluster.BlockAt(100), fakecluster.Seed)
		}
		w.RunFor(w.Operator(), 5, time.Second)
		w.WantGeneses(1)
		w.WantPolicy(fakecluster.RetainPolicy, "old")
		if mark := markOf(w, "old"); mark.Role != "" {
			t.Errorf("the old volume has got the mark %+v", mark)
		}
	}
}

func TestAMemberWaitsBesideItsOldVolumesUntilItsOwnerDecides(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.JoinSpec)
	deleted := corev1.ObjectReference{Namespace: fakecluster.Namespace, Name: "data-demo-0", UID: "deleted"}
	putVolume(w, "old", deleted, fakecluster.RetainPolicy, corev1.VolumeBound) // Kubernetes has yet to release it
	r := w.Operator()
	w.Invite(w.ChainOfOthers(), fakecluster.BlockAt(100), fakecluster.Seed)
	w.RunFor(r, 5, time.Second)

	uid := string(w.Network().UID)
	w.WantStalled(v1alpha1.ReasonOldVolumes, "--volumes")
	w.WantStalled(v1alpha1.ReasonOldVolumes, "posnet.dev/begin-anew="+uid)
	w.WantCondition(v1alpha1.ConditionGenesisReady, metav1.ConditionFalse, v1alpha1.ReasonOldVolumes, "old")
	w.WantGeneses(0)
	if w.Get(desired.TreasuryName(fakecluster.Name), &corev1.Secret{}) {
		t.Error("it has a new treasury")
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Annotations = map[string]string{v1alpha1.BeginAnewAnnotation: uid} })
	w.RunFor(r, 3, time.Second)
	w.WantGeneses(1)
}

func TestOldVolumesStopNoMemberThatRunsOrIsOnItsLedger(t *testing.T) {
	t.Parallel()
	w, r, g := fakecluster.Joined(t)
	releaseOldVolume(w)
	w.Rounds(r, 2)
	w.WantHealthy()

	// Only the volumes, which have no marks, remember the chain.
	w.Must(w.API.Delete(t.Context(), &corev1.ConfigMap{
		Namespace: fakecluster.Namespace,
		Name:      "demo-genesis",
	}))
	n := w.Network()
	n.Status = v1alpha1.PoSNetworkStatus{}
	w.Must(w.API.Status().Update(t.Context(), n))
	w.Rounds(w.Operator(), 3)
	if got := w.Network().Status.GenesisHash; got != g.Hash().String() {
		t.Errorf("the genesis is %q", got)
	}
}

func TestARestoredVolumeHoldsTheLedgerOnlyFromItsRecoveryOn(t *testing.T) {
	t.Parallel()
	w := fakecluster.LostCluster(t)
	w.RestoreTreasury()
	w.Run(3, time.Second)
	w.UntilRestored()
	bindVolume(w.Cluster, "data-demo-0", fakecluster.DeletePolicy)
	w.Run(2, time.Second)
	if mark := markOf(w.Cluster, "data-demo-0"); mark.Role != retained.Validator || mark.Chain != "" {
		t.Errorf("the copy has the mark %+v", mark)
	}

	w.ReplaceAll()
	recovery := retained.RecoveryID(w.Network().Spec.Recovery.Fingerprint)
	if mark := markOf(w.Cluster, "data-demo-0"); mark.Chain != w.ChainGenesis.Hash().String() || !mark.InSet || mark.Recovery() != recovery {
		t.Errorf("after the recovery %s, the mark is %+v", recovery, mark)
	}
}

func TestTheVolumeOfARehearsalNeverHoldsTheLedger(t *testing.T) {
	t.Parallel()
	w := fakecluster.LostCluster(t)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.Rehearsal = true })
	w.RestoreTreasury()
	w.Run(3, time.Second)
	w.UntilRestored()
	bindVolume(w.Cluster, "data-demo-0", fakecluster.RetainPolicy)
	w.AdoptHeirs(0)
	w.Finish()
	w.Run(3, time.Second)
	if mark := markOf(w.Cluster, "data-demo-0"); mark.Role != retained.Validator || mark.Chain != "" || mark.Recovery() != "" {
		t.Errorf("the mark is %+v", mark)
	}
}

// Git brings the Secret with the old keys back. The copy lacks the last payments, and must not supersede the original.
func TestARestoredVolumeWithTheOldBroughtKeysDoesNotHoldTheLedger(t *testing.T) {
	t.Parallel()
	const spec = `{validators: {keysSecretRef: {name: keys}}}`
	old := fakecluster.NewRecoverable(t, spec)
	w := fakecluster.LostClusterOf(t, old, spec)
	w.Brought, w.Reports = old.Brought, old.Reports
	w.RestoreTreasury()
	w.Run(3, time.Second)
	bindVolume(w.Cluster, "data-demo-0", fakecluster.RetainPolicy)
	w.Run(1, time.Second)

	w.InitContainers(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}})
	for ordinal := range int32(4) {
		w.Reports[ordinal] = func(n *chainclient.Node) { n.State, n.Reason = api.StateStopped, api.ReasonDoubleIdentity }
	}
	w.Run(4, time.Second)
	w.WantNotReady(v1alpha1.ReasonRestoreFailed, "keysSecretRef")
	if mark := markOf(w.Cluster, "data-demo-0"); mark.Role != retained.Validator || mark.Chain != "" {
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
			w := &fakecluster.Recoverable{Cluster: fakecluster.New(t, `{join: {invitation: demo}, validators: {replicas: 1}}`)}
			releaseOldVolume(w.Cluster)
			w.RestartOperator()
			g := w.ChainOfOthers()
			w.Run(3, time.Second)

			disks := map[string]*fakecluster.Disk{"pod": w.Disks["data-demo-0"], "old": w.NewDisk(), "other": w.NewDisk()}
			if d := disks[c.onVolume]; d != nil {
				setMark(w.Cluster, "old", retained.Mark{
					Role: retained.Validator, Claim: "data-demo-0", Chain: g.Hash().String(),
					Validator: chain.Address(d.AccountKey.Public()).String(), InSet: true,
				})
			}
			member := disks[c.inRecord]
			record := chain.Recovery{
				Genesis: g.Hash(), Height: 50, Parent: fakecluster.HashOfBlock(49), Round: 2, EmptyUntil: 50, Reason: "a fire",
				Members: []chain.RecoveryValidator{{Address: member.AccountKey.Public(), Keys: member.Keys(),
					Stake: 1000 * fakecluster.OnePOS}},
			}
			given := w.Invite(g, fakecluster.BlockAt(40), fakecluster.Seed)
			if c.declared {
				w.Declare(record)
			} else {
				list, err := recovery.NewList([]chain.Recovery{record})
				w.Must(err)
				given.Data[invitation.RecoveryKey] = string(list.MarshalFile())
				w.ApplyConfigMap(given.Name, given.Data)
			}

			w.Run(3, time.Second)
			if c.joins {
				w.WantGeneses(1)
				return
			}
			w.WantGeneses(0)
			w.WantCondition(v1alpha1.ConditionGenesisReady, metav1.ConditionFalse, v1alpha1.ReasonOldVolumes, "old")
		})
	}
}

func TestNetworksThatShareABackupsClaimDoNotTakeTurnsToMarkIt(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.OneValidator)
	w.DeclareSurveyedBackup("", nil)
	r := w.Operator()
	w.UntilReady(r)
	bindVolume(w, "books", fakecluster.DeletePolicy)
	w.RunFor(r, 1, time.Second)

	mark := markOf(w, "books")
	mark.Network, mark.Chain = "other", chain.Hash{1}.String()
	setMark(w, "books", mark)
	wantNoWriteOfVolumes(w, r)
}
