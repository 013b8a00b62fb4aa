package workload_test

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
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func TestARefusedRolloutContinuesOnceTheQuotaSufficesForAllPods(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ memory, tooLow, needed string }{
		"the dry run passes too early":       {"1Gi", "3Gi", "4Gi"},
		"the quota never admits a fifth pod": {"600Mi", "2399Mi", "2400Mi"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, r, log := fakecluster.LoggedNetwork(t, `{}`)
			w.LimitMemory("2Gi")
			w.Edit(func(n *v1alpha1.PoSNetwork) {
				n.Spec.Resources = &v1alpha1.ResourcesSpec{Limits: map[string]resource.Quantity{"memory": resource.MustParse(tc.memory)}}
			})
			w.Rounds(r, 8)

			w.LimitMemory(tc.tooLow)
			w.RunFor(r, 3, time.Minute)
			w.WantStalled(v1alpha1.ReasonRolloutBlocked,
				fmt.Sprintf("team allows limits.memory=%s, and the rollout needs %s", tc.tooLow, tc.needed),
				"kubectl -n default annotate statefulset demo posnet.dev/templates-")
			if len(w.Evicted) != 1 || len(w.ReadyPods()) != 4 {
				t.Fatalf("while the quota is too low, %v were evicted, and %v are ready", w.Evicted, w.ReadyPods())
			}

			w.LimitMemory(tc.needed)
			w.RunFor(r, 1, time.Minute)
			w.UntilRolledOut(r)
			log.WantInOrder("RolloutResumed", "limits.memory from 512Mi to "+tc.memory, "RolloutFinished")
		})
	}
}

func TestAQuotaMustAlsoSufficeForWhatAdmissionAddsToAPod(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.LoggedNetwork(t, `{}`)
	w.LimitMemory("2Gi")
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.PodTemplate.Labels = map[string]string{"mesh": "on"} })
	w.Rounds(r, 8)

	w.RunFor(r, 3, time.Minute)
	w.WantStalled(v1alpha1.ReasonRolloutBlocked, "the rollout needs 2448Mi")
	if len(w.Evicted) != 1 {
		t.Fatalf("while the quota is too low, %v were evicted", w.Evicted)
	}

	w.LimitMemory("2448Mi")
	w.RunFor(r, 1, time.Minute)
	w.UntilRolledOut(r)
}

func TestALongRefusalLeavesRoomForTheAdvice(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.LoggedNetwork(t, `{}`)
	w.AdmitPod = func(pod *corev1.Pod, _ bool) string {
		if pod.Spec.Containers[0].Image == "posnet:v2" {
			return "denied request: " + strings.Repeat("a label is missing, ", 100)
		}
		return ""
	}
	w.DeclareTag("v2")
	w.Rounds(r, 8)

	w.RunFor(r, 3, time.Minute)
	w.WantStalled(v1alpha1.ReasonRolloutBlocked, "spec.metadata", "annotate statefulset demo posnet.dev/templates-")
}

func TestARefusalOfAFewSecondsNeverStallsARollout(t *testing.T) {
	t.Parallel()
	w, r, log := fakecluster.LoggedNetwork(t, `{}`)
	w.AdmitPod = func(*corev1.Pod, bool) string { return "failed calling webhook" }
	w.DeclareTag("v2")
	w.FollowRequeues(r, time.Minute, func() bool { return desired.TemplatesOf(w.Set()).Failed != nil })

	w.AdmitPod = nil
	w.FollowRequeues(r, 5*time.Minute, func() bool { return w.Tags() == "v2 v2 v2 v2" })
	log.WantNo("Stalled is True")
}

func TestAnUpgradeOfTheOperatorResumesNoRollout(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.LoggedNetwork(t, `{}`)
	w.Refused = "posnet:v2"
	w.DeclareTag("v2")
	w.Rounds(r, 8)

	set := w.Set()
	templates := desired.TemplatesOf(set)
	templates.Failed.Refused = false // as 0.7.0 has stored it
	set.Annotations[desired.TemplatesAnnotation] = templates.Text()
	w.Must(w.API.Update(t.Context(), set))
	w.Refused = ""
	before := w.PodIdentities()

	w.RunFor(w.Operator(), 4, time.Minute)
	w.WantSamePods(before)
	w.WantStalled(v1alpha1.ReasonRolloutBlocked, "kubectl -n default annotate statefulset demo posnet.dev/templates-")
}

func TestADryRunThatMisleadsRestartsAValidatorOnlyOnce(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.LoggedNetwork(t, `{}`)
	w.AdmitPod = func(pod *corev1.Pod, dryRun bool) string {
		if !dryRun && pod.Spec.Containers[0].Image == "posnet:v2" {
			return "denied"
		}
		return ""
	}
	w.DeclareTag("v2")
	w.RunFor(r, 25, time.Minute)

	if !slices.Equal(w.Evicted, []string{"demo-3", "demo-3"}) || w.Tags() != "v1 v1 v1 v1" {
		t.Errorf("%v were evicted, and the pods run %s", w.Evicted, w.Tags())
	}
}

func TestARequiredLabelReachesTheRefusedPod(t *testing.T) {
	t.Parallel()
	for name, meetPolicy := range map[string]func(*fakecluster.Cluster, *controllers.Reconciler){
		"at the second pod of a rollout": func(w *fakecluster.Cluster, r *controllers.Reconciler) {
			w.UntilReady(r)
			w.Rounds(r, 1)
			w.DeclareTag("v2")
			w.Rounds(r, 2)
		},
		"at the second pod of a rollout that keeps the image": func(w *fakecluster.Cluster, r *controllers.Reconciler) {
			w.DeclareTag("v2")
			w.UntilReady(r)
			w.Rounds(r, 1)
			w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.PullPolicy = "Always" })
			w.Rounds(r, 2)
		},
		"after Redeploy in Rancher": func(w *fakecluster.Cluster, r *controllers.Reconciler) {
			w.DeclareTag("v2")
			w.UntilReady(r)
			w.Rounds(r, 1)
			w.EditTemplate(func(p *corev1.PodTemplateSpec) {
				metav1.SetMetaDataAnnotation(&p.ObjectMeta, "cattle.io/timestamp", "now")
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.New(t, `{}`)
			r := w.Operator()
			meetPolicy(w, r)
			w.RequireTeamLabel()
			w.Rounds(r, 8)
			w.OutlastGrace(r)
			w.WantStalled(w.Condition(v1alpha1.ConditionDegraded).Reason, "need the label team", "spec.metadata")

			w.DeclareTeam("payments")
			w.RunFor(r, 4, 15*time.Second)
			w.UntilRolledOut(r)
			if got := w.Tags(); got != "v2 v2 v2 v2" {
				t.Errorf("the pods run %s", got)
			}
		})
	}
}

func TestAWrongLabelInARolloutDowngradesNoNode(t *testing.T) {
	t.Parallel()
	w, r, log := fakecluster.LoggedNetwork(t, `{}`)
	w.DeclareTag("v2")
	w.Rounds(r, 2)
	w.RequireTeamLabel()
	w.Rounds(r, 8)

	for _, team := range []string{"", "payments"} {
		w.DeclareTeam(team)
		w.Rounds(r, 4)
	}
	w.UntilRolledOut(r)
	log.WantNo("from posnet:v2 to posnet:v1")
}

func TestChangedMetadataAnnouncesNoRestart(t *testing.T) {
	t.Parallel()
	w, r, log := fakecluster.LoggedNetwork(t, `{}`)
	log.Take()
	for _, team := range []string{"a", "b", "c"} {
		w.DeclareTeam(team)
		w.Must(w.Reconcile(r))
		w.Rounds(r, 3)
	}
	log.WantNo("Restarting")
	log.WantNo("Rollout")
}

func TestAChangeOfImageNamesBothAndWarnsOfTheDefault(t *testing.T) {
	t.Parallel()
	w, r, log := fakecluster.LoggedNetwork(t, `{}`)
	w.DeclareTag("v2")
	w.UntilRolledOut(r)
	w.DeclareTag("")
	w.Rounds(r, 1)

	log.WantInOrder("info ImageChanged: Changed the image from posnet:v1 to posnet:v2")
	warnings := fakecluster.TakeEvents(r, "Warning ImageChanged Changed the image from posnet:v2 to the network's default posnet:v1")
	if len(warnings) != 1 {
		t.Errorf("the warnings are %q, want one", warnings)
	}
}

// The StatefulSet controller tries again after 5 ms, 10 ms and so on up to 1000 s.
func TestAQuotaIsReportedAllTheTime(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	w.Quota = 2
	r := w.Operator()
	w.Rounds(r, 3)
	for range 99 {
		w.Clock = w.Clock.Add(10 * time.Second)
		w.Must(w.Reconcile(r))
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodsNotCreated, "")
}

func TestAQuotaThatRefusesPodsIsReported(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	w.Quota = 2
	r := w.Operator()
	w.Rounds(r, 3)
	w.OutlastGrace(r)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodsNotCreated, "in StatefulSet demo failed error: exceeded quota")
	w.Quota = 0
	w.UntilReady(r)
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}
