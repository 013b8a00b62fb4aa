package trustedblock_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/trustedblock"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestAPodThatNeedsRemovedBlocksIsOfferedATrustedOne(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Clock = w.Clock.Add(time.Hour)
	w.Must(w.Reconcile(r))
	w.WantTrusted("")
	revision := w.Set().Status.UpdateRevision

	w.Joins[3] = api.ReasonHistoryMissing
	w.First = 1000
	w.Must(w.Reconcile(r))
	offered := fakecluster.BlockAt(w.Height())
	w.WantTrusted(offered)
	pod := &corev1.Pod{}
	if w.Get(desired.PodName(fakecluster.Name, 3), pod); pod.Annotations[desired.TrustedBlockAnnotation] != offered {
		t.Error("the kubelet is not made to look for it")
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")

	// It stays the same while it is of use, also while the node restarts, and nothing is written.
	ip := pod.Status.PodIP
	writes := w.Writes
	for _, step := range []func(){func() {}, func() { w.Down[ip] = true }, func() { w.Down[ip], w.Joins[3] = false, api.ReasonJoiningBySnapshot }} {
		step()
		w.Clock = w.Clock.Add(time.Minute)
		w.Must(w.Reconcile(r))
		w.WantTrusted(offered)
	}
	w.Must(w.Reconcile(r))
	before := w.Writes
	w.Must(w.Reconcile(r))
	if w.Writes != before {
		t.Errorf("%d writes while the node joins, %d before", w.Writes-before, before-writes)
	}

	// It is replaced when others have removed it, and when it is old.
	w.First = w.Height() - 10
	w.Must(w.Reconcile(r))
	offered = fakecluster.BlockAt(w.Height())
	w.WantTrusted(offered)
	w.Clock = w.Clock.Add(trustedblock.TTL)
	w.Must(w.Reconcile(r))
	w.WantTrusted(fakecluster.BlockAt(w.Height()))

	delete(w.Joins, 3)
	w.Must(w.Reconcile(r))
	w.WantTrusted("")
	if now := w.Set().Status.UpdateRevision; now != revision {
		t.Error("pods are restarted for it")
	}
	w.Must(w.Reconcile(r))
	before = w.Writes
	w.Must(w.Reconcile(r))
	if w.Writes != before {
		t.Errorf("%d writes at rest", w.Writes-before)
	}
}

// It may only not have met the one that has them; and who joins by snapshot has no older blocks any more.
func TestAPodMayFirstLookForWhoHasTheBlocks(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Clock = w.Clock.Add(time.Hour)
	w.Joins[3], w.First = api.ReasonHistoryMissing, 1
	w.Must(w.Reconcile(r))
	w.WantTrusted("")
	w.Clock = w.Clock.Add(trustedblock.BlockSearchTimeout)
	w.Must(w.Reconcile(r))
	w.WantTrusted(fakecluster.BlockAt(w.Height()))
}

func TestNoBlockIsTrustedThatNodesDisagreeAbout(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Clock = w.Clock.Add(time.Hour)
	w.Joins[3], w.Forked[1] = api.ReasonHistoryMissing, true
	w.Must(w.Reconcile(r))
	w.WantTrusted("")
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNodesDisagree, "different blocks at the same height")
	w.Forked[1] = false
	w.Must(w.Reconcile(r))
	w.WantTrusted(fakecluster.BlockAt(w.Height()))
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func TestAPodThatDoesNotJoinByItselfIsReported(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		joining []int32
		away    int32 // its pod does not answer; 0: none
		want    string
	}{
		"it ignores the block":   {[]int32{3}, 0, "it does not join from the trusted block"},
		"others are away":        {[]int32{2, 3}, 1, "too few of the others answer"},
		"no pod is left to join": {[]int32{0, 1, 2, 3}, 0, "too few of the others answer"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.New(t, `{validators: {overrides: [{ordinal: 0, stake: "500"}]}, storage: {keepBlocks: 100}}`)
			r := w.Operator()
			w.UntilReady(r)
			for _, ordinal := range c.joining {
				w.Joins[ordinal] = api.ReasonHistoryMissing
			}
			if pod := (&corev1.Pod{}); c.away > 0 && w.Get(desired.PodName(fakecluster.Name, c.away), pod) {
				w.Down[pod.Status.PodIP] = true
			}
			w.Clock = w.Clock.Add(time.Hour)
			w.Must(w.Reconcile(r))
			if m := w.Condition(v1alpha1.ConditionDegraded).Message; strings.Contains(m, api.ReasonHistoryMissing) {
				t.Errorf("it is reported at once: %s", m)
			}
			w.Clock = w.Clock.Add(trustedblock.JoinTimeout)
			w.Must(w.Reconcile(r))
			if m := w.Condition(v1alpha1.ConditionDegraded).Message; !strings.Contains(m, c.want) {
				t.Errorf("the message is %q, want %q", m, c.want)
			}
		})
	}
}

func TestAPodThatKeepsItsBlocksIsToldWhatLetsItJoinAndWhatThatDeletes(t *testing.T) {
	t.Parallel()
	for spec, want := range map[string]string{
		`{}`: "set spec.backup, and it rejoins once the backup has them; or set spec.storage.keepBlocks",
		`{storage: {keepBlocks: 100, archives: 4}}`: "it is an archive pod",
	} {
		w := &fakecluster.BegunChain{Cluster: fakecluster.New(t, spec), Reports: map[int32]func(*chainclient.Node){}}
		w.RestartOperator()
		w.UntilReady(w.R)
		w.Joins[3] = api.ReasonHistoryMissing
		w.Report(func(n *chainclient.Node) { n.FirstHeight, n.Height = 1, 2 }, 3)
		w.Must(w.Reconcile(w.R))
		w.Clock = w.Clock.Add(trustedblock.BlockSearchTimeout)
		w.Must(w.Reconcile(w.R))
		w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNodeTrouble, want)
		w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNodeTrouble, "would delete its blocks 1 to")
	}
}
