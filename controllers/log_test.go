package controllers

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/statuslog"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/pkg/telemetry"
)

// operatorLog collects what an operator writes through the real pipeline.
type operatorLog struct {
	t      *testing.T
	output bytes.Buffer
}

// loggedNetwork returns a network that is Ready, with its operator and the log so far.
func loggedNetwork(t *testing.T, spec string) (*fakeCluster, *Reconciler, *operatorLog) {
	t.Helper()
	w, log := newFakeCluster(t, spec), &operatorLog{t: t}
	r := w.operator()
	r.Log = log.logger()
	w.untilReady(r)
	w.rounds(r, 2)
	return w, r, log
}

// take returns the lines since the last call, each as its level, reason, pod and message.
func (l *operatorLog) take() (lines []string) {
	l.t.Helper()
	for text := range bytes.Lines(l.output.Bytes()) {
		var line struct{ Status, Reason, Pod, Message, Namespace, Name string }
		if err := json.Unmarshal(text, &line); err != nil {
			l.t.Fatalf("%v: %s", err, text)
		}
		if line.Namespace != testNamespace || line.Name != testName || line.Reason == "" {
			l.t.Errorf("want the namespace, the name and a reason in %s", text)
		}
		lines = append(lines, strings.TrimSpace(line.Status+" "+line.Reason+" "+line.Pod)+": "+line.Message)
	}
	l.output.Reset()
	return lines
}

// wantInOrder takes the lines, and requires some with these texts.
func (l *operatorLog) wantInOrder(texts ...string) {
	l.t.Helper()
	all := l.take()
	rest := all
	for _, text := range texts {
		i := slices.IndexFunc(rest, func(line string) bool { return strings.Contains(line, text) })
		if i < 0 {
			l.t.Fatalf("want %q, after the earlier texts, in:\n%s", text, strings.Join(all, "\n"))
		}
		rest = rest[i+1:]
	}
}

// wantNo requires that no line since the last call of take has a text.
func (l *operatorLog) wantNo(text string) {
	l.t.Helper()
	if strings.Contains(l.output.String(), text) {
		l.t.Errorf("want no %q in:\n%s", text, &l.output)
	}
}

func TestTheLogHasTheLifeOfANetworkAndNothingAtRest(t *testing.T) {
	t.Parallel()
	w, r, log := loggedNetwork(t, `{}`)
	log.wantNo(`"status":"warn"`)
	log.wantNo(`"status":"error"`)
	log.wantNo("RolloutFinished")
	log.wantInOrder("info ObjectApplied: Applied StatefulSet demo", "info GenesisCreated", "info Ready: Ready is True")

	restarted := w.operator()
	restarted.Log = r.Log
	w.runFor(r, 5, time.Hour)
	w.runFor(restarted, 2, time.Minute)
	if lines := log.take(); len(lines) > 0 {
		t.Errorf("at rest the operator logs %q", lines)
	}

	w.scaleTo(5)
	w.untilReady(r)
	log.wantInOrder("info SpecChanged", "set the declared stake: validator 4 from 0 to", "info Stable")

	w.must(w.api.Delete(t.Context(), w.network()))
	w.must(w.reconcile(r))
	w.must(w.reconcile(r))
	if lines := log.take(); !slices.Equal(lines, []string{"info NetworkDeleted: The network was deleted"}) {
		t.Errorf("the deletion is logged as %q", lines)
	}
}

func TestARolloutSaysWhatChangedAndThatItHasEnded(t *testing.T) {
	t.Parallel()
	w, r, log := loggedNetwork(t, `{podTemplate: {env: [{name: PASSWORD, value: old-secret}]}}`)
	log.take()

	w.edit(func(n *v1alpha1.PoSNetwork) {
		w.must(yaml.Unmarshal([]byte(`{image: {tag: v2}, podTemplate: {env: [{name: PASSWORD, value: new-secret}]}}`), &n.Spec))
	})
	w.untilRolledOut(r)
	log.wantNo("-secret")
	log.wantInOrder(
		"info RestartingPod demo-3: Replacing demo-3",
		"spec.containers[node].image from posnet:v1 to posnet:v2",
		"spec.containers[node].env[PASSWORD].value",
		"info RestartingPod demo-0",
		"info RolloutFinished: The rollout has finished: all pods are updated and ready, with the image posnet:v2",
	)
	w.rounds(r, 2)
	log.wantNo("RolloutFinished")
}

func TestARolloutThatWasRevertedHasNotFinished(t *testing.T) {
	t.Parallel()
	w, r, log := loggedNetwork(t, `{}`)
	w.refused = "posnet:v2"
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.runFor(r, 10, time.Minute)

	log.wantNo("RolloutFinished")
	log.wantInOrder("info RestartingPod demo-3", "warn RolloutBlocked: Degraded is True", "warn RolloutBlocked: Stalled is True")
}

func TestEachOutageIsLoggedWithItsPodsAndItsEnd(t *testing.T) {
	t.Parallel()
	w, r, log := loggedNetwork(t, `{}`)
	log.take()

	for range 2 {
		for _, pod := range w.pods()[2:] {
			w.down[pod.Status.PodIP] = true
		}
		w.rounds(r, 2)
		clear(w.down)
		w.untilReady(r)
		log.wantInOrder(
			"demo-2: Validator demo-2 is Unreachable", "demo-3: Validator demo-3 is Unreachable",
			"error NoQuorum: Available is False",
			"demo-3: Validator demo-3 is Running", "info QuorumOnline: Available is True",
		)
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
	w.rounds(r, 3)
	log.wantNo(`"status":"warn"`)
	log.wantInOrder("info Stopped: Available is False")
}

func TestTheLogSaysWhyAPodHasEnded(t *testing.T) {
	t.Parallel()
	w, r, log := loggedNetwork(t, `{}`)
	log.take()

	pod := &w.pods()[1]
	killed := &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled", FinishedAt: metav1.NewTime(w.clock)}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{
		{Name: desired.NodeContainer, LastTerminationState: corev1.ContainerState{Terminated: killed}},
	}
	w.must(w.api.Status().Update(t.Context(), pod))
	w.must(w.reconcile(r))
	log.wantInOrder("with exit code 137 (OOMKilled): it was killed by SIGKILL")

	// This logger drops no repeated line. nil is the memory of an operator that has just started.
	unfiltered := slog.New(slog.NewJSONHandler(&log.output, nil))
	statuslog.Terminations(unfiltered, []*view.Pod{{Pod: pod}}, r.Terminations(w.network()))
	statuslog.Terminations(unfiltered, []*view.Pod{{Pod: pod}}, nil)
	log.wantNo("OOMKilled")

	pod.Status.Conditions = []corev1.PodCondition{
		{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: "PreemptionByScheduler", Message: "for a higher priority"},
	}
	r.PodDeleted(pod)
	log.wantInOrder("info PodDeleted demo-1: Pod demo-1 was deleted (PreemptionByScheduler: for a higher priority)")
}

func TestAPatchIsLoggedWithoutItsValues(t *testing.T) {
	t.Parallel()
	w, r, log := loggedNetwork(t, `{}`)
	log.take()

	secret := &corev1.Secret{}
	w.get(desired.TreasuryName(testName), secret)
	next := secret.DeepCopy()
	next.Data["token"] = []byte("new-secret")
	w.must(r.objects(w.network()).Patch(t.Context(), secret, next.DeepCopy()))
	if err := r.objects(w.network()).Patch(t.Context(), secret, next); err == nil {
		t.Fatal("a patch of an outdated version has succeeded")
	}

	if lines := log.take(); !slices.Equal(lines, []string{"info ObjectPatched: Patched Secret demo-treasury: data.token"}) {
		t.Errorf("one successful patch is logged as %q", lines)
	}
}

func (l *operatorLog) logger() *slog.Logger {
	return telemetry.NewLogging(telemetry.LogOptions{Output: &l.output}).Logger
}
