package fakecluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/node/chain"
)

func (w *Cluster) WantGeneses(want int) {
	w.T.Helper()
	if len(w.StoredGeneses) != want {
		w.T.Fatalf("%d geneses were made, want %d: %+v", len(w.StoredGeneses), want, w.Condition(v1alpha1.ConditionGenesisReady))
	}
}

// TakeEvents returns the events since the last call that begin with a type and a reason.
func TakeEvents(r *controllers.Reconciler, prefix string) (found []string) {
	for recorded := r.Events.(*events.FakeRecorder).Events; len(recorded) > 0; {
		if event := <-recorded; strings.HasPrefix(event, prefix) {
			found = append(found, event)
		}
	}
	return found
}

func WantOneEvent(t *testing.T, r *controllers.Reconciler, prefix string, texts ...string) {
	t.Helper()
	found := TakeEvents(r, prefix)
	if len(found) != 1 || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(found[0], text) }) {
		t.Errorf("the events are %q, want one %s with %q", found, prefix, texts)
	}
}

func (w *Cluster) WantCondition(kind string, status metav1.ConditionStatus, reason, text string) {
	w.T.Helper()
	text = problem.Message(text, Namespace, problem.MaxMessage)
	if c := w.Condition(kind); c.Status != status || c.Reason != reason || !strings.Contains(c.Message, text) {
		w.T.Errorf("%s is %s, %s: %q; want %s, %s, %q", kind, c.Status, c.Reason, c.Message, status, reason, text)
	}
}

// OnlyGenesis is the hash of the one genesis there ever was.
func (w *Cluster) OnlyGenesis() string {
	w.T.Helper()
	if len(w.StoredGeneses) != 1 || len(w.Adopted) > 1 {
		w.T.Fatalf("geneses stored %v, adopted %v; want one", w.StoredGeneses, w.Adopted)
	}
	for h := range w.StoredGeneses {
		if len(w.Adopted) == 1 && !w.Adopted[h] {
			w.T.Fatalf("stored %v, and nodes started from %v", w.StoredGeneses, w.Adopted)
		}
		return h
	}
	return ""
}

func (w *Cluster) WantStalled(reason string, texts ...string) {
	w.T.Helper()
	for _, text := range texts {
		w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, reason, text)
		w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, reason, text)
	}
	w.WantCondition(v1alpha1.ConditionReconciling, metav1.ConditionFalse, v1alpha1.ConditionStalled, "")
}

func (w *Cluster) WantNoProblem() {
	w.T.Helper()
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func (w *Cluster) WantPolicy(want corev1.PersistentVolumeReclaimPolicy, names ...string) {
	w.T.Helper()
	for _, name := range names {
		volume := &corev1.PersistentVolume{}
		w.Must(w.API.Get(w.T.Context(), client.ObjectKey{Name: name}, volume))
		if got := volume.Spec.PersistentVolumeReclaimPolicy; got != want {
			w.T.Errorf("volume %s has the policy %s, want %s", name, got, want)
		}
	}
}

// EventsWith takes all events that an operator has emitted, and returns those that begin with a type and a reason.
func EventsWith(r *controllers.Reconciler, prefix string) (list []string) {
	emitted := r.Events.(*events.FakeRecorder).Events
	for len(emitted) > 0 {
		if e := <-emitted; strings.HasPrefix(e, prefix) {
			list = append(list, e)
		}
	}
	return list
}

func (w *Cluster) WantWarning(want string) {
	w.T.Helper()
	if got := w.Network().Status.Warning; got != want {
		w.T.Errorf("the warning is %q, want %q: %s", got, want, w.Condition(v1alpha1.ConditionStorageSufficient).Message)
	}
}

func (w *Cluster) NeverStalled() {
	w.T.Helper()
	if c := w.Condition(v1alpha1.ConditionStalled); c.Status == metav1.ConditionTrue {
		w.T.Fatalf("stalled for %s: %s", c.Reason, c.Message)
	}
}

func (w *Cluster) WantNotDegraded() {
	w.T.Helper()
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

// BlockAt is how a trusted block is written.
func BlockAt(height uint64) string {
	return fmt.Sprintf("%d %s", height, chain.Sum(fmt.Appendf(nil, "block %d", height)))
}

func (w *Cluster) WantTrusted(want string) {
	w.T.Helper()
	if got := w.Setting(desired.TrustedBlockKey); got != want {
		w.T.Fatalf("the trusted block is %q, want %q", got, want)
	}
}
