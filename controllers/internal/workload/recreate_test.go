package workload_test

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
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/policy"
)

func declareClass(w *fakecluster.Cluster, class *string) {
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.StorageClassName = class })
}

// endReset removes a pod whose claim was deleted, and lets Kubernetes create both before any operator can.
func endReset(w *fakecluster.Cluster, ordinal int32) {
	w.T.Helper()
	w.KillPod(ordinal)
	c := w.ClaimAt(ordinal)
	c.Finalizers = nil
	w.Must(w.API.Update(w.T.Context(), c))
	w.Kubernetes()
}

func wantClaimAsDeclared(w *fakecluster.Cluster, ordinal int32) {
	w.T.Helper()
	want := desired.Claim(w.Network(), ordinal, desired.VolumeSize(w.Network()))
	if got := w.ClaimAt(ordinal); !equality.Semantic.DeepEqual(got.Spec, want.Spec) {
		w.T.Errorf("claim %s asks for %+v, want %+v", got.Name, got.Spec, want.Spec)
	}
}

func isAvailable(w *fakecluster.Cluster) bool {
	return w.Condition(v1alpha1.ConditionAvailable).Status == metav1.ConditionTrue
}

func hasCarriedRecord(w *fakecluster.Cluster) bool {
	return w.Get(desired.CarriedName(fakecluster.Name), &corev1.ConfigMap{})
}

// wantRecreatedFrom checks that the StatefulSet was recreated once, completely, and with all that the old one had.
func wantRecreatedFrom(w *fakecluster.Cluster, old *appsv1.StatefulSet) {
	w.T.Helper()
	set := w.Set()
	if w.Orphanings != 1 || set.UID == old.UID || hasCarriedRecord(w) {
		w.T.Fatalf("the StatefulSet was deleted %d times; the record is left: %t", w.Orphanings, hasCarriedRecord(w))
	}
	if !equality.Semantic.DeepEqual(set.Spec.Template, old.Spec.Template) || set.Status.UpdateRevision != old.Status.UpdateRevision {
		w.T.Errorf("the pod template is %+v, and was %+v", set.Spec.Template, old.Spec.Template)
	}
	if *set.Spec.Replicas != *old.Spec.Replicas {
		w.T.Errorf("it has %d replicas, and had %d", *set.Spec.Replicas, *old.Spec.Replicas)
	}

	got, want := maps.Clone(set.Annotations), maps.Clone(old.Annotations)
	delete(got, "posnet.dev/applied") // a hash of the manifest, with its template for claims
	delete(want, "posnet.dev/applied")
	if !maps.Equal(got, want) || !maps.Equal(set.Labels, old.Labels) {
		w.T.Errorf("it has the annotations %v and the labels %v, and had %v and %v", got, set.Labels, want, old.Labels)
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
			w := fakecluster.New(t, `{storage: `+x.storage+`}`)
			r := w.Operator()
			w.UntilReady(r)
			w.Edit(func(n *v1alpha1.PoSNetwork) { x.change(&n.Spec.Storage) })
			w.Rounds(r, 4)
			w.WantRest(w.Operator()) // as after an upgrade of the operator
			if w.Orphanings > 0 {
				t.Fatal("the StatefulSet was recreated although no claim is due")
			}

			old, pods, kept := w.Set(), w.PodIdentities(), w.ClaimAt(0)
			w.DeleteClaimInUse(3)
			for range 4 {
				w.Rounds(r, 1)
				if status := w.Network().Status; status.ReadyValidators != "4/4" || !isAvailable(w) {
					t.Errorf("%s validators are ready, and the conditions are %+v", status.ReadyValidators, status.Conditions)
				}
			}
			wantRecreatedFrom(w, old)
			w.WantSamePods(pods)

			endReset(w, 3)
			wantClaimAsDeclared(w, 3)
			w.UntilReady(r)
			w.WantRest(r)
			if now := w.PodIdentities(); !slices.Equal(now[:3], pods[:3]) || !w.StillHas(kept) || w.Orphanings != 1 {
				t.Errorf("the pods are %v, and were %v; the StatefulSet was deleted %d times", now, pods, w.Orphanings)
			}
		})
	}
}

func TestAResetRecreatesNothingIfTheDeclaredStorageIsTheSame(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {size: 1Gi}}`)
	w.Admit = func(_ string, o client.Object) error {
		switch written := o.(type) {
		case *corev1.PersistentVolumeClaim:
			written.Spec.StorageClassName = new("default")
		case *appsv1.StatefulSet:
			written.Spec.VolumeClaimTemplates[0].Spec.StorageClassName = new("enforced")
		}
		return nil
	}
	r := w.Operator()
	w.UntilReady(r)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Size = new(resource.MustParse("1024Mi")) })
	w.DeleteClaimInUse(3)
	w.Rounds(r, 3)
	if w.Orphanings > 0 || hasCarriedRecord(w) {
		t.Error("the StatefulSet was recreated")
	}
}

// failedRollout is a network whose StatefulSet has what the spec cannot give back: a template that was rolled back and
// restarted, the record of that, and metadata of another client. A claim is due.
func failedRollout(t *testing.T) *fakecluster.Cluster {
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.EditTemplate(func(p *corev1.PodTemplateSpec) {
		metav1.SetMetaDataAnnotation(&p.ObjectMeta, "kubectl.kubernetes.io/restartedAt", "today")
	})
	w.Rounds(r, 16)
	w.NoImage["posnet:typo"] = true
	w.DeclareTag("typo")
	declareClass(w, new("fast"))
	w.RunFor(r, 8, time.Minute)

	set := w.Set()
	if desired.TemplatesOf(set).Failed == nil {
		t.Fatal("the rollout has not failed")
	}
	set.Annotations["example.com/ticket"], set.Labels["example.com/team"] = "7", "a"
	w.Must(w.API.Update(t.Context(), set))
	w.DeleteClaimInUse(0)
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
		old, pods := w.Set(), w.PodIdentities()
		w.Before = func(call string) error {
			if isWrite(call) {
				writes--
			}
			if crashed = writes < 0; crashed {
				return crash
			}
			return nil
		}
		for r, round := w.Operator(), 0; round < 5 && !crashed; round++ {
			if err := w.Reconcile(r); !crashed {
				w.Must(err)
			}
			w.Kubernetes()
		}

		w.Before = nil
		w.Kubernetes()
		w.RunFor(w.Operator(), 5, time.Second)
		wantRecreatedFrom(w, old)
		w.WantSamePods(pods)
		endReset(w, 0)
		wantClaimAsDeclared(w, 0)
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
	w := fakecluster.New(t, `{storage: {storageClassName: typo}}`)
	r := w.Operator()
	w.Rounds(r, 3)
	declareClass(w, new("fast"))
	w.UntilReady(r)
	w.Rounds(r, 2)

	w.LoseVolume(3) // while no operator runs
	w.Kubernetes()
	wantClaimAsDeclared(w, 3)
}

func TestARecreationThatIsNoLongerDueLeavesNothing(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	declareClass(w, new("fast"))
	w.DeleteClaimInUse(3)
	w.Before = func(call string) error {
		if call == "delete "+fakecluster.Name {
			return apierrors.NewForbidden(appsv1.Resource("statefulsets"), fakecluster.Name, errors.New("a policy forbids it"))
		}
		return nil
	}
	w.Rounds(r, 1)
	if !hasCarriedRecord(w) {
		t.Fatal("the recreation has not begun")
	}

	declareClass(w, nil)
	w.Rounds(r, 1)
	if hasCarriedRecord(w) || w.Orphanings > 0 {
		t.Errorf("the record is left: %t; the StatefulSet was deleted %d times", hasCarriedRecord(w), w.Orphanings)
	}
}

func TestARolloutAndAChangeOfSizeWaitForTheNewStatefulSet(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.DeclareTag("v2")
	w.Rounds(r, 2)
	if tags := w.Tags(); strings.Count(tags, "v2") != 1 {
		t.Fatalf("the pods run %s, want one on v2", tags)
	}

	pods := w.PodIdentities()
	w.Clock = w.Clock.Add(time.Minute) // the next pod is due
	declareClass(w, new("fast"))
	w.ScaleTo(5)
	w.Rounds(r, 2)
	w.WantSamePods(pods)

	w.Rounds(r, 20)
	wantClaimAsDeclared(w, 4)
	if tags := w.Tags(); tags != "v2 v2 v2 v2 v2" || w.Orphanings != 1 {
		t.Errorf("the pods run %s, and the StatefulSet was deleted %d times", tags, w.Orphanings)
	}
}

func TestTheRecordStaysWhileAPodTerminatesWithoutAController(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	declareClass(w, new("fast"))
	w.DeleteClaimInUse(3)
	pod := w.Pods()[3]
	pod.Finalizers = []string{"example.com/slow"}
	w.Must(w.API.Update(t.Context(), &pod))
	w.KillPod(3)

	w.RunFor(r, 4, time.Second)
	if set := w.Set(); set.Status.UpdateRevision == "" || w.Orphanings != 1 || !hasCarriedRecord(w) {
		t.Errorf("the StatefulSet has the status %+v; the record is kept: %t", set.Status, hasCarriedRecord(w))
	}

	w.Get(pod.Name, &pod)
	pod.Finalizers = nil
	w.Must(w.API.Update(t.Context(), &pod))
	endReset(w, 3)
	w.UntilReady(r)
	wantClaimAsDeclared(w, 3)
	if hasCarriedRecord(w) {
		t.Error("the record is left")
	}
}

func TestALostValidatorIsReplacedOnlyOnceItsClaimWouldBeAsDeclared(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replaceLostAfter: 15m}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Strand(2, fakecluster.AffinityConflict)
	lost := w.ClaimAt(2)
	declareClass(w, new("fast"))

	// Admission would refuse the new StatefulSet, so the old one stays.
	w.Admit = func(_ string, o client.Object) error {
		if set, isSet := o.(*appsv1.StatefulSet); isSet && set.Spec.VolumeClaimTemplates[0].Spec.StorageClassName != nil {
			return apierrors.NewForbidden(appsv1.Resource("statefulsets"), fakecluster.Name, errors.New("class fast is not allowed"))
		}
		return nil
	}
	w.RunFor(r, 5, 7*time.Minute)
	if !w.StillHas(lost) || w.Orphanings > 0 || !strings.Contains(w.Messages(), "class fast is not allowed") {
		t.Fatalf("the claim is kept: %t; the StatefulSet was deleted %d times; %s", w.StillHas(lost), w.Orphanings, w.Messages())
	}

	w.Admit = nil
	w.RunFor(r, 4, time.Second)
	w.UntilReady(r)
	wantClaimAsDeclared(w, 2)
}

func TestARestoreResetsItsPodsOntoTheDeclaredStorage(t *testing.T) {
	t.Parallel()
	old := fakecluster.NewRecoverable(t, `{}`)
	w := fakecluster.RestorableOf(old, old)
	w.LoseVolumes(1, 2, 3)
	for ordinal := range int32(4) { // the successors have fetched the survivor's blocks
		w.Filled[w.ValidatorOf(ordinal)] = true
	}
	w.Run(2, time.Minute)
	survivor := w.ClaimAt(0)

	declareClass(w.Cluster, new("fast"))
	w.SetRestore(w.ChainGenesis.Hash().String())
	w.Run(9, time.Second)
	w.InitContainers(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}})
	w.Run(10, time.Second)

	w.WantNotReady(v1alpha1.ReasonRestored)
	for ordinal := int32(1); ordinal < 4; ordinal++ {
		wantClaimAsDeclared(w.Cluster, ordinal)
	}
	if !w.StillHas(survivor) || w.Orphanings != 1 {
		t.Errorf("the survivor has its claim: %t; the StatefulSet was deleted %d times", w.StillHas(survivor), w.Orphanings)
	}
}

func TestARecoveryStaysOfferedWhileTheStatefulSetIsRecreated(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewRecoverable(t, `{}`)
	lost := w.LoseVolumes(2, 3)
	w.Unheard = append(w.Unheard, w.ValidatorOf(1))
	list := w.Declare(w.Plan(lost...))
	w.Run(2, time.Second)
	pods := w.PodIdentities()

	declareClass(w.Cluster, new("fast"))
	w.ScaleTo(5)
	for range 5 {
		w.Run(1, time.Second)
		w.WantOffered(list)
		w.WantNotReady(v1alpha1.ReasonRecovering)
	}

	wantClaimAsDeclared(w.Cluster, 4)
	if now := w.PodIdentities(); !slices.Equal(now[:4], pods) || w.Orphanings != 1 {
		t.Errorf("the pods are %v, and were %v; the StatefulSet was deleted %d times", now, pods, w.Orphanings)
	}
}

// The caches of two kinds are independent, so the one of StatefulSets may be in any earlier state.
func TestARecreationSurvivesAnOutdatedCache(t *testing.T) {
	t.Parallel()
	for frozenAfter := range 3 {
		w := failedRollout(t)
		old, pods := w.Set(), w.PodIdentities()
		r := w.Operator()
		w.RunFor(r, frozenAfter, time.Second)

		cached := &appsv1.StatefulSet{}
		isCached := w.Get(fakecluster.Name, cached)
		w.RunFor(r, 2-frozenAfter, time.Second) // the new StatefulSet exists now, and the record still does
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
		w.RunFor(r, 2, time.Second)

		r.Client = current
		w.RunFor(r, 4, time.Second)
		wantRecreatedFrom(w, old)
		w.WantSamePods(pods)
	}
}

func TestARefusedCreationIsReportedAndRepeated(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 2)
	old, pods := w.Set(), w.PodIdentities()
	declareClass(w, new("fast"))
	w.DeleteClaimInUse(3)

	// The quota counts the old StatefulSet, also for a while after its deletion.
	w.Admit = func(_ string, o client.Object) error {
		if set, isSet := o.(*appsv1.StatefulSet); isSet && set.Spec.VolumeClaimTemplates[0].Spec.StorageClassName != nil {
			return apierrors.NewForbidden(appsv1.Resource("statefulsets"), fakecluster.Name,
				errors.New("exceeded quota: team, requested: count/statefulsets.apps=1"))
		}
		return nil
	}
	w.RunFor(r, 4, time.Minute)
	if !strings.Contains(w.Messages(), desired.CarriedName(fakecluster.Name)) || !isAvailable(w) {
		t.Errorf("available: %t; %s", isAvailable(w), w.Messages())
	}

	w.Admit = nil
	w.RunFor(r, 3, time.Second)
	wantRecreatedFrom(w, old)
	w.WantSamePods(pods)
}

// These are the steps of docs/operations.md#move-to-other-volumes.
func TestVolumesThatCannotGrowAreReplacedByLargerOnes(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {size: 1Gi}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Admit = func(_ string, o client.Object) error {
		next, isClaim := o.(*corev1.PersistentVolumeClaim)
		stored := &corev1.PersistentVolumeClaim{}
		if isClaim && w.Get(next.Name, stored) && !equality.Semantic.DeepEqual(next.Spec.Resources, stored.Spec.Resources) {
			return apierrors.NewForbidden(corev1.Resource("persistentvolumeclaims"), next.Name, errors.New("no expansion"))
		}
		return nil
	}
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Size = new(resource.MustParse("5Gi")) })

	for ordinal := range int32(4) {
		w.RunFor(r, 2, time.Minute)
		w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonVolumeCannotGrow, policy.MoveAdvice)
		old := w.ValidatorOf(ordinal)
		w.DeleteClaimInUse(ordinal)
		w.Rounds(r, 3)
		endReset(w, ordinal)
		w.Rounds(r, 12)

		wantClaimAsDeclared(w, ordinal)
		for _, kind := range []string{v1alpha1.ConditionStakeSynced, v1alpha1.ConditionFaultTolerant} {
			if c := w.Condition(kind); c.Status != metav1.ConditionTrue || w.InSet(old) || !w.InSet(w.ValidatorOf(ordinal)) {
				t.Fatalf("validator %d is not replaced: %+v", ordinal, c)
			}
		}
		w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonStable, "")
	}
	w.UntilReady(r)
	w.WantNoProblem()
	if w.Orphanings != 1 {
		t.Errorf("the StatefulSet was deleted %d times", w.Orphanings)
	}
}

func TestNewVolumesCauseNoWarning(t *testing.T) {
	t.Parallel()
	for _, slow := range []bool{false, true} {
		t.Run(fmt.Sprint("nodes answer late: ", slow), func(t *testing.T) {
			t.Parallel()
			w := fakecluster.New(t, `{}`)
			r := w.Operator()
			for round := range 12 {
				if round == 6 {
					w.ScaleTo(5)
				}
				w.Must(w.Reconcile(r))
				if c := w.Condition(v1alpha1.ConditionStorageSynced); c.Status == metav1.ConditionFalse {
					t.Errorf("round %d: %s", round, c.Message)
				}
				clear(w.Down)
				w.Kubernetes()
				if pods := w.Pods(); slow && round%6 == 0 {
					w.Down[pods[len(pods)-1].Status.PodIP] = true
				}
			}
		})
	}
}
