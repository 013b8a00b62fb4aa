package controllers

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
)

func (w *fakeCluster) declareClass(class *string) {
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.StorageClassName = class })
}

// endReset removes a pod whose claim was deleted, and lets Kubernetes create both before any operator can.
func (w *fakeCluster) endReset(ordinal int32) {
	w.t.Helper()
	w.killPod(ordinal)
	c := w.claimAt(ordinal)
	c.Finalizers = nil
	w.must(w.api.Update(w.t.Context(), c))
	w.kubernetes()
}

func (w *fakeCluster) wantClaimAsDeclared(ordinal int32) {
	w.t.Helper()
	want := desired.Claim(w.network(), ordinal, desired.VolumeSize(w.network()))
	if got := w.claimAt(ordinal); !equality.Semantic.DeepEqual(got.Spec, want.Spec) {
		w.t.Errorf("claim %s asks for %+v, want %+v", got.Name, got.Spec, want.Spec)
	}
}

func (w *fakeCluster) isAvailable() bool {
	return w.condition(v1alpha1.ConditionAvailable).Status == metav1.ConditionTrue
}

func (w *fakeCluster) hasCarriedRecord() bool {
	return w.get(desired.CarriedName(testName), &corev1.ConfigMap{})
}

// wantRecreatedFrom checks that the StatefulSet was recreated once, completely, and with all that the old one had.
func (w *fakeCluster) wantRecreatedFrom(old *appsv1.StatefulSet) {
	w.t.Helper()
	set := w.set()
	if w.orphanings != 1 || set.UID == old.UID || w.hasCarriedRecord() {
		w.t.Fatalf("the StatefulSet was deleted %d times; the record is left: %t", w.orphanings, w.hasCarriedRecord())
	}
	if !equality.Semantic.DeepEqual(set.Spec.Template, old.Spec.Template) || set.Status.UpdateRevision != old.Status.UpdateRevision {
		w.t.Errorf("the pod template is %+v, and was %+v", set.Spec.Template, old.Spec.Template)
	}
	if *set.Spec.Replicas != *old.Spec.Replicas {
		w.t.Errorf("it has %d replicas, and had %d", *set.Spec.Replicas, *old.Spec.Replicas)
	}

	got, want := maps.Clone(set.Annotations), maps.Clone(old.Annotations)
	delete(got, "posnet.dev/applied") // a hash of the manifest, with its template for claims
	delete(want, "posnet.dev/applied")
	if !maps.Equal(got, want) || !maps.Equal(set.Labels, old.Labels) {
		w.t.Errorf("it has the annotations %v and the labels %v, and had %v and %v", got, set.Labels, want, old.Labels)
	}
}

func TestAResetPodGetsTheStorageOfTodaysSpec(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]struct {
		storage string
		change  func(*v1alpha1.StorageSpec)
	}{
		"another class":            {`{storageClassName: slow}`, func(s *v1alpha1.StorageSpec) { s.StorageClassName = new("fast") }},
		"a class, not the default": {`{}`, func(s *v1alpha1.StorageSpec) { s.StorageClassName = new("fast") }},
		"the default class":        {`{storageClassName: slow}`, func(s *v1alpha1.StorageSpec) { s.StorageClassName = nil }},
		"no class":                 {`{}`, func(s *v1alpha1.StorageSpec) { s.StorageClassName = new("") }},
		"a larger size":            {`{size: 1Gi}`, func(s *v1alpha1.StorageSpec) { s.Size = new(resource.MustParse("5Gi")) }},
		"a smaller size":           {`{size: 5Gi}`, func(s *v1alpha1.StorageSpec) { s.Size = new(resource.MustParse("1Gi")) }},
		"another access mode":      {`{}`, func(s *v1alpha1.StorageSpec) { s.AccessMode = "ReadWriteOnce" }},
		"with retention Delete":    {`{retention: Delete}`, func(s *v1alpha1.StorageSpec) { s.StorageClassName = new("fast") }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newFakeCluster(t, `{storage: `+x.storage+`}`)
			r := w.operator()
			w.untilReady(r)
			w.edit(func(n *v1alpha1.PoSNetwork) { x.change(&n.Spec.Storage) })
			w.rounds(r, 4)
			w.wantRest(w.operator()) // as after an upgrade of the operator
			if w.orphanings > 0 {
				t.Fatal("the StatefulSet was recreated although no claim is due")
			}

			old, pods, kept := w.set(), w.podIdentities(), w.claimAt(0)
			w.deleteClaimInUse(3)
			for range 4 {
				w.rounds(r, 1)
				if status := w.network().Status; status.ReadyValidators != "4/4" || !w.isAvailable() {
					t.Errorf("%s validators are ready, and the conditions are %+v", status.ReadyValidators, status.Conditions)
				}
			}
			w.wantRecreatedFrom(old)
			w.wantSamePods(pods)

			w.endReset(3)
			w.wantClaimAsDeclared(3)
			w.untilReady(r)
			w.wantRest(r)
			if now := w.podIdentities(); !slices.Equal(now[:3], pods[:3]) || !w.stillHas(kept) || w.orphanings != 1 {
				t.Errorf("the pods are %v, and were %v; the StatefulSet was deleted %d times", now, pods, w.orphanings)
			}
		})
	}
}

func TestAResetRecreatesNothingIfTheDeclaredStorageIsTheSame(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {size: 1Gi}}`)
	w.admit = func(_ string, o client.Object) error {
		switch written := o.(type) {
		case *corev1.PersistentVolumeClaim:
			written.Spec.StorageClassName = new("default")
		case *appsv1.StatefulSet:
			written.Spec.VolumeClaimTemplates[0].Spec.StorageClassName = new("enforced")
		}
		return nil
	}
	r := w.operator()
	w.untilReady(r)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Size = new(resource.MustParse("1024Mi")) })
	w.deleteClaimInUse(3)
	w.rounds(r, 3)
	if w.orphanings > 0 || w.hasCarriedRecord() {
		t.Error("the StatefulSet was recreated")
	}
}

// failedRollout is a network whose StatefulSet has what the spec cannot give back: a template that was rolled back and
// restarted, the record of that, and metadata of another client. A claim is due.
func failedRollout(t *testing.T) *fakeCluster {
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.editTemplate(func(p *corev1.PodTemplateSpec) {
		metav1.SetMetaDataAnnotation(&p.ObjectMeta, "kubectl.kubernetes.io/restartedAt", "today")
	})
	w.rounds(r, 16)
	w.noImage["posnet:typo"] = true
	w.declareTag("typo")
	w.declareClass(new("fast"))
	w.runFor(r, 8, time.Minute)

	set := w.set()
	if desired.TemplatesOf(set).Failed == nil {
		t.Fatal("the rollout has not failed")
	}
	set.Annotations["example.com/ticket"], set.Labels["example.com/team"] = "7", "a"
	w.must(w.api.Update(t.Context(), set))
	w.deleteClaimInUse(0)
	return w
}

func TestTheStatefulSetIsCarriedOverIfTheOperatorCrashesAtAnyWrite(t *testing.T) {
	t.Parallel()
	crash := errors.New("the operator has crashed")
	isWrite := func(call string) bool {
		return !strings.HasPrefix(call, "get ") && !strings.HasPrefix(call, "list ") && call != "dry run"
	}

	// run lets so many writes succeed, and reports whether there was a further one.
	run := func(writes int) (crashed bool) {
		w := failedRollout(t)
		old, pods := w.set(), w.podIdentities()
		w.before = func(call string) error {
			if isWrite(call) {
				writes--
			}
			if crashed = writes < 0; crashed {
				return crash
			}
			return nil
		}
		for r, round := w.operator(), 0; round < 5 && !crashed; round++ {
			if err := w.reconcile(r); !crashed {
				w.must(err)
			}
			w.kubernetes()
		}

		w.before = nil
		w.kubernetes()
		w.runFor(w.operator(), 5, time.Second)
		w.wantRecreatedFrom(old)
		w.wantSamePods(pods)
		w.endReset(0)
		w.wantClaimAsDeclared(0)
		return crashed
	}

	writes := 0
	for run(writes) {
		writes++
	}
	if writes < 5 {
		t.Errorf("a recreation has %d writes, want the record, a deletion, a creation, the metadata and the end", writes)
	}
}

func TestACorrectedClassReachesTheTemplateToo(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {storageClassName: typo}}`)
	r := w.operator()
	w.rounds(r, 3)
	w.declareClass(new("fast"))
	w.untilReady(r)
	w.rounds(r, 2)

	w.loseVolume(3) // while no operator runs
	w.kubernetes()
	w.wantClaimAsDeclared(3)
}

func TestARecreationThatIsNoLongerDueLeavesNothing(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.declareClass(new("fast"))
	w.deleteClaimInUse(3)
	w.before = func(call string) error {
		if call == "delete "+testName {
			return apierrors.NewForbidden(appsv1.Resource("statefulsets"), testName, errors.New("a policy forbids it"))
		}
		return nil
	}
	w.rounds(r, 1)
	if !w.hasCarriedRecord() {
		t.Fatal("the recreation has not begun")
	}

	w.declareClass(nil)
	w.rounds(r, 1)
	if w.hasCarriedRecord() || w.orphanings > 0 {
		t.Errorf("the record is left: %t; the StatefulSet was deleted %d times", w.hasCarriedRecord(), w.orphanings)
	}
}

func TestARolloutAndAChangeOfSizeWaitForTheNewStatefulSet(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.declareTag("v2")
	w.rounds(r, 2)
	if tags := w.tags(); strings.Count(tags, "v2") != 1 {
		t.Fatalf("the pods run %s, want one on v2", tags)
	}

	pods := w.podIdentities()
	w.clock = w.clock.Add(time.Minute) // the next pod is due
	w.declareClass(new("fast"))
	w.scaleTo(5)
	w.rounds(r, 2)
	w.wantSamePods(pods)

	w.rounds(r, 20)
	w.wantClaimAsDeclared(4)
	if tags := w.tags(); tags != "v2 v2 v2 v2 v2" || w.orphanings != 1 {
		t.Errorf("the pods run %s, and the StatefulSet was deleted %d times", tags, w.orphanings)
	}
}

func TestTheRecordStaysWhileAPodTerminatesWithoutAController(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.declareClass(new("fast"))
	w.deleteClaimInUse(3)
	pod := w.pods()[3]
	pod.Finalizers = []string{"example.com/slow"}
	w.must(w.api.Update(t.Context(), &pod))
	w.killPod(3)

	w.runFor(r, 4, time.Second)
	if set := w.set(); set.Status.UpdateRevision == "" || w.orphanings != 1 || !w.hasCarriedRecord() {
		t.Errorf("the StatefulSet has the status %+v; the record is kept: %t", set.Status, w.hasCarriedRecord())
	}

	w.get(pod.Name, &pod)
	pod.Finalizers = nil
	w.must(w.api.Update(t.Context(), &pod))
	w.endReset(3)
	w.untilReady(r)
	w.wantClaimAsDeclared(3)
	if w.hasCarriedRecord() {
		t.Error("the record is left")
	}
}

func TestALostValidatorIsReplacedOnlyOnceItsClaimWouldBeAsDeclared(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replaceLostAfter: 15m}}`)
	r := w.operator()
	w.untilReady(r)
	w.strand(2, affinityConflict)
	lost := w.claimAt(2)
	w.declareClass(new("fast"))

	// Admission would refuse the new StatefulSet, so the old one stays.
	w.admit = func(_ string, o client.Object) error {
		if set, isSet := o.(*appsv1.StatefulSet); isSet && set.Spec.VolumeClaimTemplates[0].Spec.StorageClassName != nil {
			return apierrors.NewForbidden(appsv1.Resource("statefulsets"), testName, errors.New("class fast is not allowed"))
		}
		return nil
	}
	w.runFor(r, 5, 7*time.Minute)
	if !w.stillHas(lost) || w.orphanings > 0 || !strings.Contains(w.messages(), "class fast is not allowed") {
		t.Fatalf("the claim is kept: %t; the StatefulSet was deleted %d times; %s", w.stillHas(lost), w.orphanings, w.messages())
	}

	w.admit = nil
	w.runFor(r, 4, time.Second)
	w.untilReady(r)
	w.wantClaimAsDeclared(2)
}

func TestARestoreResetsItsPodsOntoTheDeclaredStorage(t *testing.T) {
	t.Parallel()
	old := newRecoverable(t, `{}`)
	w := restorableOf(old, old)
	w.loseVolumes(1, 2, 3)
	for ordinal := range int32(4) { // the successors have fetched the survivor's blocks
		w.filled[w.validatorOf(ordinal)] = true
	}
	w.run(2, time.Minute)
	survivor := w.claimAt(0)

	w.declareClass(new("fast"))
	w.setRestore(w.genesis.Hash().String())
	w.run(9, time.Second)
	w.initContainers(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}})
	w.run(10, time.Second)

	w.wantNotReady(v1alpha1.ReasonRestored)
	for ordinal := int32(1); ordinal < 4; ordinal++ {
		w.wantClaimAsDeclared(ordinal)
	}
	if !w.stillHas(survivor) || w.orphanings != 1 {
		t.Errorf("the survivor has its claim: %t; the StatefulSet was deleted %d times", w.stillHas(survivor), w.orphanings)
	}
}

func TestARecoveryStaysOfferedWhileTheStatefulSetIsRecreated(t *testing.T) {
	t.Parallel()
	w := newRecoverable(t, `{}`)
	lost := w.loseVolumes(2, 3)
	w.unheard = append(w.unheard, w.validatorOf(1))
	list := w.declare(w.plan(lost...))
	w.run(2, time.Second)
	pods := w.podIdentities()

	w.declareClass(new("fast"))
	w.scaleTo(5)
	for range 5 {
		w.run(1, time.Second)
		w.wantOffered(list)
		w.wantNotReady(v1alpha1.ReasonRecovering)
	}

	w.wantClaimAsDeclared(4)
	if now := w.podIdentities(); !slices.Equal(now[:4], pods) || w.orphanings != 1 {
		t.Errorf("the pods are %v, and were %v; the StatefulSet was deleted %d times", now, pods, w.orphanings)
	}
}

// The caches of two kinds are independent, so the one of StatefulSets may be in any earlier state.
func TestARecreationSurvivesAnOutdatedCache(t *testing.T) {
	t.Parallel()
	for frozenAfter := range 3 {
		w := failedRollout(t)
		old, pods := w.set(), w.podIdentities()
		r := w.operator()
		w.runFor(r, frozenAfter, time.Second)

		cached := &appsv1.StatefulSet{}
		isCached := w.get(testName, cached)
		w.runFor(r, 2-frozenAfter, time.Second) // the new StatefulSet exists now, and the record still does
		current := r.Client
		r.Client = interceptor.NewClient(current.(client.WithWatch), interceptor.Funcs{
			Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
				set, isSet := into.(*appsv1.StatefulSet)
				switch {
				case !isSet:
					return c.Get(ctx, key, into)
				case !isCached:
					return apierrors.NewNotFound(appsv1.Resource("statefulsets"), key.Name)
				}
				cached.DeepCopyInto(set)
				return nil
			},
		})
		w.runFor(r, 2, time.Second)

		r.Client = current
		w.runFor(r, 4, time.Second)
		w.wantRecreatedFrom(old)
		w.wantSamePods(pods)
	}
}

func TestARefusedCreationIsReportedAndRepeated(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 2)
	old, pods := w.set(), w.podIdentities()
	w.declareClass(new("fast"))
	w.deleteClaimInUse(3)

	// The quota counts the old StatefulSet, also for a while after its deletion.
	w.admit = func(_ string, o client.Object) error {
		if set, isSet := o.(*appsv1.StatefulSet); isSet && set.Spec.VolumeClaimTemplates[0].Spec.StorageClassName != nil {
			return apierrors.NewForbidden(appsv1.Resource("statefulsets"), testName,
				errors.New("exceeded quota: team, requested: count/statefulsets.apps=1"))
		}
		return nil
	}
	w.runFor(r, 4, time.Minute)
	if !strings.Contains(w.messages(), desired.CarriedName(testName)) || !w.isAvailable() {
		t.Errorf("available: %t; %s", w.isAvailable(), w.messages())
	}

	w.admit = nil
	w.runFor(r, 3, time.Second)
	w.wantRecreatedFrom(old)
	w.wantSamePods(pods)
}

// These are the steps of docs/operations.md#move-to-other-volumes.
func TestVolumesThatCannotGrowAreReplacedByLargerOnes(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {size: 1Gi}}`)
	r := w.operator()
	w.untilReady(r)
	w.admit = func(_ string, o client.Object) error {
		next, isClaim := o.(*corev1.PersistentVolumeClaim)
		stored := &corev1.PersistentVolumeClaim{}
		if isClaim && w.get(next.Name, stored) && !equality.Semantic.DeepEqual(next.Spec.Resources, stored.Spec.Resources) {
			return apierrors.NewForbidden(corev1.Resource("persistentvolumeclaims"), next.Name, errors.New("no expansion"))
		}
		return nil
	}
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Size = new(resource.MustParse("5Gi")) })

	for ordinal := range int32(4) {
		w.runFor(r, 2, time.Minute)
		w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonVolumeCannotGrow, policy.MoveAdvice)
		old := w.validatorOf(ordinal)
		w.deleteClaimInUse(ordinal)
		w.rounds(r, 3)
		w.endReset(ordinal)
		w.rounds(r, 12)

		w.wantClaimAsDeclared(ordinal)
		for _, kind := range []string{v1alpha1.ConditionStakeSynced, v1alpha1.ConditionFaultTolerant} {
			if c := w.condition(kind); c.Status != metav1.ConditionTrue || w.inSet(old) || !w.inSet(w.validatorOf(ordinal)) {
				t.Fatalf("validator %d is not replaced: %+v", ordinal, c)
			}
		}
		w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonStable, "")
	}
	w.untilReady(r)
	w.wantNoProblem()
	if w.orphanings != 1 {
		t.Errorf("the StatefulSet was deleted %d times", w.orphanings)
	}
}

func TestNewVolumesCauseNoWarning(t *testing.T) {
	t.Parallel()
	for _, slow := range []bool{false, true} {
		t.Run(fmt.Sprint("nodes answer late: ", slow), func(t *testing.T) {
			t.Parallel()
			w := newFakeCluster(t, `{}`)
			r := w.operator()
			for round := range 12 {
				if round == 6 {
					w.scaleTo(5)
				}
				w.must(w.reconcile(r))
				if c := w.condition(v1alpha1.ConditionStorageSynced); c.Status == metav1.ConditionFalse {
					t.Errorf("round %d: %s", round, c.Message)
				}
				clear(w.down)
				w.kubernetes()
				if pods := w.pods(); slow && round%6 == 0 {
					w.down[pods[len(pods)-1].Status.PodIP] = true
				}
			}
		})
	}
}
