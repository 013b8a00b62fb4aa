package controllers_test

import (
	"log/slog"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/statuslog"
	"github.com/posnet/posnet/controllers/internal/view"
)

func TestTheLogHasTheLifeOfANetworkAndNothingAtRest(t *testing.T) {
	t.Parallel()
	w, r, log := fakecluster.LoggedNetwork(t, `{}`)
	log.WantNo(`"status":"warn"`)
	log.WantNo(`"status":"error"`)
	log.WantNo("RolloutFinished")
	log.WantInOrder("info ObjectApplied: Applied StatefulSet demo", "info GenesisCreated", "info Ready: Ready is True")

	restarted := w.Operator()
	restarted.Log = r.Log
	w.RunFor(r, 5, time.Hour)
	w.RunFor(restarted, 2, time.Minute)
	if lines := log.Take(); len(lines) > 0 {
		t.Errorf("at rest the operator logs %q", lines)
	}

	w.ScaleTo(5)
	w.UntilReady(r)
	log.WantInOrder("info SpecChanged", "set the declared stake: validator 4 from 0 to", "info Stable")

	w.Must(w.API.Delete(t.Context(), w.Network()))
	w.Must(w.Reconcile(r))
	w.Must(w.Reconcile(r))
	if lines := log.Take(); !slices.Equal(lines, []string{"info NetworkDeleted: The network was deleted"}) {
		t.Errorf("the deletion is logged as %q", lines)
	}
}

func TestARolloutSaysWhatChangedAndThatItHasEnded(t *testing.T) {
	t.Parallel()
	w, r, log := fakecluster.LoggedNetwork(t, `{podTemplate: {env: [{name: PASSWORD, value: old-secret}]}}`)
	log.Take()

	w.Edit(func(n *v1alpha1.PoSNetwork) {
		w.Must(yaml.Unmarshal([]byte(`{image: {tag: v2}, podTemplate: {env: [{name: PASSWORD, value: new-secret}]}}`), &n.Spec))
	})
	w.UntilRolledOut(r)
	log.WantNo("-secret")
	log.WantInOrder(
		"info RestartingPod demo-3: Replacing demo-3",
		"spec.containers[node].image from posnet:v1 to posnet:v2",
		"spec.containers[node].env[PASSWORD].value",
		"info RestartingPod demo-0",
		"info RolloutFinished: The rollout has finished: all pods are updated and ready, with the image posnet:v2",
	)
	w.Rounds(r, 2)
	log.WantNo("RolloutFinished")
}

func TestARolloutThatWasRevertedHasNotFinished(t *testing.T) {
	t.Parallel()
	w, r, log := fakecluster.LoggedNetwork(t, `{}`)
	w.Refused = "posnet:v2"
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.RunFor(r, 10, time.Minute)

	log.WantNo("RolloutFinished")
	log.WantInOrder("info RestartingPod demo-3", "warn RolloutBlocked: Degraded is True", "warn RolloutBlocked: Stalled is True")
}

func TestEachOutageIsLoggedWithItsPodsAndItsEnd(t *testing.T) {
	t.Parallel()
	w, r, log := fakecluster.LoggedNetwork(t, `{}`)
	log.Take()

	for range 2 {
		for _, pod := range w.Pods()[2:] {
			w.Down[pod.Status.PodIP] = true
		}
		w.Rounds(r, 2)
		clear(w.Down)
		w.UntilReady(r)
		log.WantInOrder(
			"demo-2: Validator demo-2 is Unreachable", "demo-3: Validator demo-3 is Unreachable",
			"error NoQuorum: Available is False",
			"demo-3: Validator demo-3 is Running", "info QuorumOnline: Available is True",
		)
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
	w.Rounds(r, 3)
	log.WantNo(`"status":"warn"`)
	log.WantInOrder("info Stopped: Available is False")
}

func TestTheLogSaysWhyAPodHasEnded(t *testing.T) {
	t.Parallel()
	w, r, log := fakecluster.LoggedNetwork(t, `{}`)
	log.Take()

	pod := &w.Pods()[1]
	killed := &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled", FinishedAt: metav1.NewTime(w.Clock)}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{
		{Name: desired.NodeContainer, LastTerminationState: corev1.ContainerState{Terminated: killed}},
	}
	w.Must(w.API.Status().Update(t.Context(), pod))
	w.Must(w.Reconcile(r))
	log.WantInOrder("with exit code 137 (OOMKilled): it was killed by SIGKILL")

	// This logger drops no repeated line. nil is the memory of an operator that has just started.
	unfiltered := slog.New(slog.NewJSONHandler(&log.Output, nil))
	statuslog.Terminations(unfiltered, []*view.Pod{{Pod: pod}}, r.Terminations(w.Network()))
	statuslog.Terminations(unfiltered, []*view.Pod{{Pod: pod}}, nil)
	log.WantNo("OOMKilled")

	pod.Status.Conditions = []corev1.PodCondition{
		{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: "PreemptionByScheduler", Message: "for a higher priority"},
	}
	r.PodDeleted(pod)
	log.WantInOrder("info PodDeleted demo-1: Pod demo-1 was deleted (PreemptionByScheduler: for a higher priority)")
}

func TestAPatchIsLoggedWithoutItsValues(t *testing.T) {
	t.Parallel()
	w, r, log := fakecluster.LoggedNetwork(t, `{}`)
	log.Take()

	secret := &corev1.Secret{}
	w.Get(desired.TreasuryName(fakecluster.Name), secret)
	next := secret.DeepCopy()
	next.Data["token"] = []byte("new-secret")
	w.Must(r.Objects(w.Network()).Patch(t.Context(), secret, next.DeepCopy()))
	if err := r.Objects(w.Network()).Patch(t.Context(), secret, next); err == nil {
		t.Fatal("a patch of an outdated version has succeeded")
	}

	if lines := log.Take(); !slices.Equal(lines, []string{"info ObjectPatched: Patched Secret demo-treasury: data.token"}) {
		t.Errorf("one successful patch is logged as %q", lines)
	}
}
