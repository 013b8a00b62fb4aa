package workload_test

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/policy"
)

// restartableNetwork has one pod, which the operator may replace.
func restartableNetwork(t *testing.T) (*fakecluster.Cluster, *controllers.Reconciler) {
	t.Helper()
	w, r := fakecluster.ReadyNetwork(t, fakecluster.OnePod)
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		metav1.SetMetaDataAnnotation(&n.ObjectMeta, policy.HaltAllowedAnnotation, "true")
	})
	w.Rounds(r, 1)
	return w, r
}

func TestATemplateChangedByHandIsReportedUntilItIsUndone(t *testing.T) {
	t.Parallel()
	for field, change := range map[string]func(*corev1.PodTemplateSpec){
		"spec.containers[node].image": func(p *corev1.PodTemplateSpec) { p.Spec.Containers[0].Image = "posnet:other" },
		"spec.containers[node].resources.requests.memory": func(p *corev1.PodTemplateSpec) {
			p.Spec.Containers[0].Resources.Requests[corev1.ResourceMemory] = resource.MustParse("77Mi")
		},
		"spec.containers[node].livenessProbe": func(p *corev1.PodTemplateSpec) { p.Spec.Containers[0].LivenessProbe = nil },
		"spec.hostAliases":                    fakecluster.AddHostAlias,
	} {
		t.Run(field, func(t *testing.T) {
			t.Parallel()
			w, r := restartableNetwork(t)
			original := w.Set().Spec.Template
			w.EditTemplate(change)
			image := w.Set().Spec.Template.Spec.Containers[0].Image

			w.Rounds(r, 3)
			w.Rounds(w.Operator(), 1)
			w.WantStalled(v1alpha1.ReasonTemplateChanged, "("+field+")", "kubectl rollout undo statefulset/demo --to-revision=",
				"kubectl annotate statefulset demo ")
			if got := w.Network().Status.Image; got != image {
				t.Errorf("status.image is %s, and the template has %s", got, image)
			}

			w.EditTemplate(func(p *corev1.PodTemplateSpec) { *p = original })
			w.Rounds(r, 2)
			w.WantNoProblem()
		})
	}
}

func TestARestartAndNewMetadataAreNoChangeByHand(t *testing.T) {
	t.Parallel()
	w, r := restartableNetwork(t)
	w.EditTemplate(func(p *corev1.PodTemplateSpec) { p.Annotations["kubectl.kubernetes.io/restartedAt"] = "now" })
	for round := range 7 {
		if round == 4 {
			w.Edit(func(n *v1alpha1.PoSNetwork) {
				n.Spec.Metadata = &v1alpha1.MetadataSpec{Labels: map[string]string{"team": "a"}}
			})
		}
		w.Rounds(r, 1)
		w.WantNoProblem()
	}
}

// An older operator renders another template and leaves no record. Removing the record accepts a change in the same way.
func TestATemplateWithoutARecordIsKeptAndThenWatched(t *testing.T) {
	t.Parallel()
	w, r := restartableNetwork(t)
	w.EditTemplate(fakecluster.AddHostAlias)
	set := w.Set()
	delete(set.Annotations, desired.DeclaredRevisionsAnnotation)
	w.Must(w.API.Update(t.Context(), set))
	w.Rounds(r, 3)
	w.WantNoProblem()

	w.EditTemplate(func(p *corev1.PodTemplateSpec) { p.Spec.HostAliases = nil })
	w.Rounds(r, 1)
	w.WantStalled(v1alpha1.ReasonTemplateChanged, "spec.hostAliases")
}

func TestANewTemplateFromTheSpecDiscardsAChangeByHand(t *testing.T) {
	t.Parallel()
	w, r := restartableNetwork(t)
	w.EditTemplate(fakecluster.AddHostAlias)
	w.Rounds(r, 3)

	// A real API server keeps fields that another client has added, whatever the operator applies.
	w.Before = func(call string) error {
		if call == "apply" && w.Set().Spec.Template.Spec.HostAliases != nil {
			w.Before = nil
			t.Error("the new template is applied on top of the change")
		}
		return nil
	}
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.Rounds(r, 4)
	w.WantNoProblem()
	if pod := w.Pods()[0].Spec; pod.HostAliases != nil || pod.Containers[0].Image != "posnet:v2" {
		t.Errorf("the pod has the aliases %v and the image %s", pod.HostAliases, pod.Containers[0].Image)
	}
}

func TestStatusHasTheImageThatWasRolledBackTo(t *testing.T) {
	t.Parallel()
	w, r := restartableNetwork(t)
	w.NoImage["posnet:typo"] = true
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "typo" })
	w.Rounds(r, 5)
	if got, want := w.Network().Status.Image, w.Set().Spec.Template.Spec.Containers[0].Image; got != want || got != "posnet:v1" {
		t.Errorf("status.image is %s, and the template has %s", got, want)
	}
}

// whileReconciling makes a change after the operator has observed the StatefulSet, and before it applies it.
func whileReconciling(w *fakecluster.Cluster, r *controllers.Reconciler, change func()) {
	w.T.Helper()
	w.Before = func(call string) error {
		if call == "get *v1.Service "+desired.APIServiceName(fakecluster.Name) {
			w.Before = nil
			change()
		}
		return nil
	}
	w.Must(w.Reconcile(r))
	if w.Before != nil {
		w.T.Fatal("the change was not made")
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
	w.EditTemplate(setFoo("accepted"))
	set := w.Set()
	delete(set.Annotations, desired.DeclaredRevisionsAnnotation)
	w.Must(w.API.Update(t.Context(), set))
	w.Rounds(r, 3)
	w.EditTemplate(setFoo("reported"))
	w.Rounds(r, 3)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.Rounds(r, 4)

	original := w.Set().Spec.Template
	w.NoImage["posnet:typo"] = true
	w.EditTemplate(func(p *corev1.PodTemplateSpec) { p.Spec.Containers[0].Image = "posnet:typo" })
	w.Rounds(r, 4)

	whileReconciling(w, r, func() { w.EditTemplate(func(p *corev1.PodTemplateSpec) { *p = original }) })
	w.Rounds(r, 4)
	if got := w.Tags(); got != "v2" {
		t.Fatalf("after the undo the pod has %s", got)
	}
	w.WantNoProblem()
}

func TestARestartDuringAReconcileIsKept(t *testing.T) {
	t.Parallel()
	const restartedAt = "kubectl.kubernetes.io/restartedAt"
	w, r := restartableNetwork(t)
	w.EditTemplate(func(p *corev1.PodTemplateSpec) { p.Annotations[restartedAt] = "first" })

	whileReconciling(w, r, func() {
		w.EditTemplate(func(p *corev1.PodTemplateSpec) { p.Annotations[restartedAt] = "second" })
	})
	w.WantNoProblem()
	w.Rounds(r, 1)
	if got := w.Set().Spec.Template.Annotations[restartedAt]; got != "second" {
		t.Errorf("the template has the %s restart", got)
	}
}

func TestAStatefulSetDeletedDuringAReconcileLosesItsChangeByHand(t *testing.T) {
	t.Parallel()
	w, r := restartableNetwork(t)
	w.EditTemplate(fakecluster.AddHostAlias)

	whileReconciling(w, r, func() { w.Must(w.API.Delete(t.Context(), w.Set())) })
	w.Rounds(r, 1)
	if got := w.Set().Spec.Template.Spec.HostAliases; got != nil {
		t.Errorf("the new StatefulSet has the aliases %v", got)
	}
}
