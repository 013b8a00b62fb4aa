package controllers

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
)

// restartableNetwork has one pod, which the operator may replace.
func restartableNetwork(t *testing.T) (*fakeCluster, *Reconciler) {
	t.Helper()
	w, r := readyNetwork(t, onePod)
	w.edit(func(n *v1alpha1.PoSNetwork) {
		metav1.SetMetaDataAnnotation(&n.ObjectMeta, policy.HaltAllowedAnnotation, "true")
	})
	w.rounds(r, 1)
	return w, r
}

// editTemplate changes the pod template as kubectl does.
func (w *fakeCluster) editTemplate(change func(*corev1.PodTemplateSpec)) {
	w.t.Helper()
	set := w.set()
	change(&set.Spec.Template)
	w.must(w.api.Update(w.t.Context(), set))
	w.countGeneration()
}

func addHostAlias(p *corev1.PodTemplateSpec) {
	p.Spec.HostAliases = []corev1.HostAlias{{IP: "10.0.0.1"}}
}

func TestATemplateChangedByHandIsReportedUntilItIsUndone(t *testing.T) {
	t.Parallel()
	for field, change := range map[string]func(*corev1.PodTemplateSpec){
		"spec.containers[node].image": func(p *corev1.PodTemplateSpec) { p.Spec.Containers[0].Image = "posnet:other" },
		"spec.containers[node].resources.requests.memory": func(p *corev1.PodTemplateSpec) {
			p.Spec.Containers[0].Resources.Requests[corev1.ResourceMemory] = resource.MustParse("77Mi")
		},
		"spec.containers[node].livenessProbe": func(p *corev1.PodTemplateSpec) { p.Spec.Containers[0].LivenessProbe = nil },
		"spec.hostAliases":                    addHostAlias,
	} {
		t.Run(field, func(t *testing.T) {
			t.Parallel()
			w, r := restartableNetwork(t)
			original := w.set().Spec.Template
			w.editTemplate(change)
			image := w.set().Spec.Template.Spec.Containers[0].Image

			w.rounds(r, 3)
			w.rounds(w.operator(), 1)
			w.wantStalled(v1alpha1.ReasonTemplateChanged, "("+field+")", "kubectl rollout undo statefulset/demo --to-revision=",
				"kubectl annotate statefulset demo ")
			if got := w.network().Status.Image; got != image {
				t.Errorf("status.image is %s, and the template has %s", got, image)
			}

			w.editTemplate(func(p *corev1.PodTemplateSpec) { *p = original })
			w.rounds(r, 2)
			w.wantNoProblem()
		})
	}
}

func TestARestartAndNewMetadataAreNoChangeByHand(t *testing.T) {
	t.Parallel()
	w, r := restartableNetwork(t)
	w.editTemplate(func(p *corev1.PodTemplateSpec) { p.Annotations["kubectl.kubernetes.io/restartedAt"] = "now" })
	for round := range 7 {
		if round == 4 {
			w.edit(func(n *v1alpha1.PoSNetwork) {
				n.Spec.Metadata = &v1alpha1.MetadataSpec{Labels: map[string]string{"team": "a"}}
			})
		}
		w.rounds(r, 1)
		w.wantNoProblem()
	}
}

// An older operator renders another template and leaves no record. Removing the record accepts a change in the same way.
func TestATemplateWithoutARecordIsKeptAndThenWatched(t *testing.T) {
	t.Parallel()
	w, r := restartableNetwork(t)
	w.editTemplate(addHostAlias)
	set := w.set()
	delete(set.Annotations, desired.DeclaredRevisionsAnnotation)
	w.must(w.api.Update(t.Context(), set))
	w.rounds(r, 3)
	w.wantNoProblem()

	w.editTemplate(func(p *corev1.PodTemplateSpec) { p.Spec.HostAliases = nil })
	w.rounds(r, 1)
	w.wantStalled(v1alpha1.ReasonTemplateChanged, "spec.hostAliases")
}

func TestANewTemplateFromTheSpecDiscardsAChangeByHand(t *testing.T) {
	t.Parallel()
	w, r := restartableNetwork(t)
	w.editTemplate(addHostAlias)
	w.rounds(r, 3)

	// A real API server keeps fields that another client has added, whatever the operator applies.
	w.before = func(call string) error {
		if call == "apply" && w.set().Spec.Template.Spec.HostAliases != nil {
			w.before = nil
			t.Error("the new template is applied on top of the change")
		}
		return nil
	}
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.rounds(r, 4)
	w.wantNoProblem()
	if pod := w.pods()[0].Spec; pod.HostAliases != nil || pod.Containers[0].Image != "posnet:v2" {
		t.Errorf("the pod has the aliases %v and the image %s", pod.HostAliases, pod.Containers[0].Image)
	}
}

func TestStatusHasTheImageThatWasRolledBackTo(t *testing.T) {
	t.Parallel()
	w, r := restartableNetwork(t)
	w.noImage["posnet:typo"] = true
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "typo" })
	w.rounds(r, 5)
	if got, want := w.network().Status.Image, w.set().Spec.Template.Spec.Containers[0].Image; got != want || got != "posnet:v1" {
		t.Errorf("status.image is %s, and the template has %s", got, want)
	}
}

// whileReconciling makes a change after the operator has observed the StatefulSet, and before it applies it.
func (w *fakeCluster) whileReconciling(r *Reconciler, change func()) {
	w.t.Helper()
	w.before = func(call string) error {
		if call == "get *v1.Service "+desired.APIServiceName(testName) {
			w.before = nil
			change()
		}
		return nil
	}
	w.must(w.reconcile(r))
	if w.before != nil {
		w.t.Fatal("the change was not made")
	}
}

func setFoo(value string) func(*corev1.PodTemplateSpec) {
	return func(p *corev1.PodTemplateSpec) {
		node := &p.Spec.Containers[0]
		node.Env = slices.DeleteFunc(node.Env, func(v corev1.EnvVar) bool { return v.Name == "FOO" })
		node.Env = append(node.Env, corev1.EnvVar{Name: "FOO", Value: value})
	}
}

func TestAnUndoDuringAReconcileIsKept(t *testing.T) {
	t.Parallel()
	w, r := restartableNetwork(t)
	w.editTemplate(setFoo("accepted"))
	set := w.set()
	delete(set.Annotations, desired.DeclaredRevisionsAnnotation)
	w.must(w.api.Update(t.Context(), set))
	w.rounds(r, 3)
	w.editTemplate(setFoo("reported"))
	w.rounds(r, 3)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.rounds(r, 4)

	original := w.set().Spec.Template
	w.noImage["posnet:typo"] = true
	w.editTemplate(func(p *corev1.PodTemplateSpec) { p.Spec.Containers[0].Image = "posnet:typo" })
	w.rounds(r, 4)

	w.whileReconciling(r, func() { w.editTemplate(func(p *corev1.PodTemplateSpec) { *p = original }) })
	w.rounds(r, 4)
	if got := w.tags(); got != "v2" {
		t.Fatalf("after the undo the pod has %s", got)
	}
	w.wantNoProblem()
}

func TestARestartDuringAReconcileIsKept(t *testing.T) {
	t.Parallel()
	const restartedAt = "kubectl.kubernetes.io/restartedAt"
	w, r := restartableNetwork(t)
	w.editTemplate(func(p *corev1.PodTemplateSpec) { p.Annotations[restartedAt] = "first" })

	w.whileReconciling(r, func() {
		w.editTemplate(func(p *corev1.PodTemplateSpec) { p.Annotations[restartedAt] = "second" })
	})
	w.wantNoProblem()
	w.rounds(r, 1)
	if got := w.set().Spec.Template.Annotations[restartedAt]; got != "second" {
		t.Errorf("the template has the %s restart", got)
	}
}

func TestAStatefulSetDeletedDuringAReconcileLosesItsChangeByHand(t *testing.T) {
	t.Parallel()
	w, r := restartableNetwork(t)
	w.editTemplate(addHostAlias)

	w.whileReconciling(r, func() { w.must(w.api.Delete(t.Context(), w.set())) })
	w.rounds(r, 1)
	if got := w.set().Spec.Template.Spec.HostAliases; got != nil {
		t.Errorf("the new StatefulSet has the aliases %v", got)
	}
}
