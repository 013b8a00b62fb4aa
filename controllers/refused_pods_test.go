package controllers

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

// limitMemory gives the namespace a quota for the memory limits of its pods. The label "mesh" adds a sidecar of 100Mi.
func (w *fakeCluster) limitMemory(limit string) {
	usage := func(pod *corev1.Pod) *resource.Quantity {
		memory := pod.Spec.Containers[0].Resources.Limits.Memory()
		if pod.Labels["mesh"] != "" {
			memory.Add(resource.MustParse("100Mi"))
		}
		return memory
	}
	quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: testNamespace, Name: "team"}}
	if !w.get(quota.Name, quota) {
		w.must(w.api.Create(w.t.Context(), quota))
	}

	w.admitPod = func(pod *corev1.Pod, _ bool) string {
		var used resource.Quantity
		for _, other := range w.pods() {
			used.Add(*usage(&other))
		}
		quota.Status.Hard = corev1.ResourceList{corev1.ResourceLimitsMemory: resource.MustParse(limit)}
		quota.Status.Used = corev1.ResourceList{corev1.ResourceLimitsMemory: used}
		w.must(w.api.Status().Update(w.t.Context(), quota))

		used.Add(*usage(pod))
		if used.Cmp(resource.MustParse(limit)) > 0 {
			return fmt.Sprintf("exceeded quota: team, requested: limits.memory=%s, limited: limits.memory=%s", usage(pod), limit)
		}
		return ""
	}
}

func (w *fakeCluster) requireTeamLabel() {
	w.admitPod = func(pod *corev1.Pod, _ bool) string {
		if pod.Labels["team"] == "" {
			return "denied request: pods need the label team"
		}
		return ""
	}
}

func (w *fakeCluster) declareTeam(team string) {
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Metadata = &v1alpha1.MetadataSpec{Labels: map[string]string{"team": team}}
	})
}

func (w *fakeCluster) declareTag(tag string) {
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = tag })
}

func TestARefusedRolloutContinuesOnceTheQuotaSufficesForAllPods(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ memory, tooLow, needed string }{
		"the dry run passes too early":       {"1Gi", "3Gi", "4Gi"},
		"the quota never admits a fifth pod": {"600Mi", "2399Mi", "2400Mi"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, r, log := loggedNetwork(t, `{}`)
			w.limitMemory("2Gi")
			w.edit(func(n *v1alpha1.PoSNetwork) {
				n.Spec.Resources = &v1alpha1.ResourcesSpec{Limits: map[string]resource.Quantity{"memory": resource.MustParse(tc.memory)}}
			})
			w.rounds(r, 8)

			w.limitMemory(tc.tooLow)
			w.runFor(r, 3, time.Minute)
			w.wantStalled(v1alpha1.ReasonRolloutBlocked,
				fmt.Sprintf("team allows limits.memory=%s, and the rollout needs %s", tc.tooLow, tc.needed),
				"kubectl -n default annotate statefulset demo posnet.dev/templates-")
			if len(w.evicted) != 1 || len(w.readyPods()) != 4 {
				t.Fatalf("while the quota is too low, %v were evicted, and %v are ready", w.evicted, w.readyPods())
			}

			w.limitMemory(tc.needed)
			w.runFor(r, 1, time.Minute)
			w.untilRolledOut(r)
			log.wantInOrder("RolloutResumed", "limits.memory from 512Mi to "+tc.memory, "RolloutFinished")
		})
	}
}

func TestAQuotaMustAlsoSufficeForWhatAdmissionAddsToAPod(t *testing.T) {
	t.Parallel()
	w, r, _ := loggedNetwork(t, `{}`)
	w.limitMemory("2Gi")
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.PodTemplate.Labels = map[string]string{"mesh": "on"} })
	w.rounds(r, 8)

	w.runFor(r, 3, time.Minute)
	w.wantStalled(v1alpha1.ReasonRolloutBlocked, "the rollout needs 2448Mi")
	if len(w.evicted) != 1 {
		t.Fatalf("while the quota is too low, %v were evicted", w.evicted)
	}

	w.limitMemory("2448Mi")
	w.runFor(r, 1, time.Minute)
	w.untilRolledOut(r)
}

func TestALongRefusalLeavesRoomForTheAdvice(t *testing.T) {
	t.Parallel()
	w, r, _ := loggedNetwork(t, `{}`)
	w.admitPod = func(pod *corev1.Pod, _ bool) string {
		if pod.Spec.Containers[0].Image == "posnet:v2" {
			return "denied request: " + strings.Repeat("a label is missing, ", 100)
		}
		return ""
	}
	w.declareTag("v2")
	w.rounds(r, 8)

	w.runFor(r, 3, time.Minute)
	w.wantStalled(v1alpha1.ReasonRolloutBlocked, "spec.metadata", "annotate statefulset demo posnet.dev/templates-")
}

func TestARefusalOfAFewSecondsNeverStallsARollout(t *testing.T) {
	t.Parallel()
	w, r, log := loggedNetwork(t, `{}`)
	w.admitPod = func(*corev1.Pod, bool) string { return "failed calling webhook" }
	w.declareTag("v2")
	w.followRequeues(r, time.Minute, func() bool { return desired.TemplatesOf(w.set()).Failed != nil })

	w.admitPod = nil
	w.followRequeues(r, 5*time.Minute, func() bool { return w.tags() == "v2 v2 v2 v2" })
	log.wantNo("Stalled is True")
}

func TestAnUpgradeOfTheOperatorResumesNoRollout(t *testing.T) {
	t.Parallel()
	w, r, _ := loggedNetwork(t, `{}`)
	w.refused = "posnet:v2"
	w.declareTag("v2")
	w.rounds(r, 8)

	set := w.set()
	templates := desired.TemplatesOf(set)
	templates.Failed.Refused = false // as 0.7.0 has stored it
	set.Annotations[desired.TemplatesAnnotation] = templates.Text()
	w.must(w.api.Update(t.Context(), set))
	w.refused = ""
	before := w.podIdentities()

	w.runFor(w.operator(), 4, time.Minute)
	w.wantSamePods(before)
	w.wantStalled(v1alpha1.ReasonRolloutBlocked, "kubectl -n default annotate statefulset demo posnet.dev/templates-")
}

func TestADryRunThatMisleadsRestartsAValidatorOnlyOnce(t *testing.T) {
	t.Parallel()
	w, r, _ := loggedNetwork(t, `{}`)
	w.admitPod = func(pod *corev1.Pod, dryRun bool) string {
		if !dryRun && pod.Spec.Containers[0].Image == "posnet:v2" {
			return "denied"
		}
		return ""
	}
	w.declareTag("v2")
	w.runFor(r, 25, time.Minute)

	if !slices.Equal(w.evicted, []string{"demo-3", "demo-3"}) || w.tags() != "v1 v1 v1 v1" {
		t.Errorf("%v were evicted, and the pods run %s", w.evicted, w.tags())
	}
}

func TestARequiredLabelReachesTheRefusedPod(t *testing.T) {
	t.Parallel()
	for name, meetPolicy := range map[string]func(*fakeCluster, *Reconciler){
		"at the second pod of a rollout": func(w *fakeCluster, r *Reconciler) {
			w.untilReady(r)
			w.rounds(r, 1)
			w.declareTag("v2")
			w.rounds(r, 2)
		},
		"at the second pod of a rollout that keeps the image": func(w *fakeCluster, r *Reconciler) {
			w.declareTag("v2")
			w.untilReady(r)
			w.rounds(r, 1)
			w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.PullPolicy = "Always" })
			w.rounds(r, 2)
		},
		"after Redeploy in Rancher": func(w *fakeCluster, r *Reconciler) {
			w.declareTag("v2")
			w.untilReady(r)
			w.rounds(r, 1)
			w.editTemplate(func(p *corev1.PodTemplateSpec) {
				metav1.SetMetaDataAnnotation(&p.ObjectMeta, "cattle.io/timestamp", "now")
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newFakeCluster(t, `{}`)
			r := w.operator()
			meetPolicy(w, r)
			w.requireTeamLabel()
			w.rounds(r, 8)
			w.outlastGrace(r)
			w.wantStalled(w.condition(v1alpha1.ConditionDegraded).Reason, "need the label team", "spec.metadata")

			w.declareTeam("payments")
			w.runFor(r, 4, 15*time.Second)
			w.untilRolledOut(r)
			if got := w.tags(); got != "v2 v2 v2 v2" {
				t.Errorf("the pods run %s", got)
			}
		})
	}
}

func TestAWrongLabelInARolloutDowngradesNoNode(t *testing.T) {
	t.Parallel()
	w, r, log := loggedNetwork(t, `{}`)
	w.declareTag("v2")
	w.rounds(r, 2)
	w.requireTeamLabel()
	w.rounds(r, 8)

	for _, team := range []string{"", "payments"} {
		w.declareTeam(team)
		w.rounds(r, 4)
	}
	w.untilRolledOut(r)
	log.wantNo("from posnet:v2 to posnet:v1")
}

func TestChangedMetadataAnnouncesNoRestart(t *testing.T) {
	t.Parallel()
	w, r, log := loggedNetwork(t, `{}`)
	log.take()
	for _, team := range []string{"a", "b", "c"} {
		w.declareTeam(team)
		w.must(w.reconcile(r))
		w.rounds(r, 3)
	}
	log.wantNo("Restarting")
	log.wantNo("Rollout")
}

func TestAChangeOfImageNamesBothAndWarnsOfTheDefault(t *testing.T) {
	t.Parallel()
	w, r, log := loggedNetwork(t, `{}`)
	w.declareTag("v2")
	w.untilRolledOut(r)
	w.declareTag("")
	w.rounds(r, 1)

	log.wantInOrder("info ImageChanged: Changed the image from posnet:v1 to posnet:v2")
	warnings := takeEvents(r, "Warning ImageChanged Changed the image from posnet:v2 to the network's default posnet:v1")
	if len(warnings) != 1 {
		t.Errorf("the warnings are %q, want one", warnings)
	}
}
