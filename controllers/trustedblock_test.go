package controllers

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/trustedblock"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// blockAt is how a trusted block is written.
func blockAt(height uint64) string {
	return fmt.Sprintf("%d %s", height, chain.Sum(fmt.Appendf(nil, "block %d", height)))
}

func (w *fakeCluster) wantTrusted(want string) {
	w.t.Helper()
	if got := w.setting(desired.TrustedBlockKey); got != want {
		w.t.Fatalf("the trusted block is %q, want %q", got, want)
	}
}

func TestAPodThatNeedsRemovedBlocksIsOfferedATrustedOne(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.clock = w.clock.Add(time.Hour)
	w.must(w.reconcile(r))
	w.wantTrusted("")
	revision := w.set().Status.UpdateRevision

	w.joins[3] = api.ReasonHistoryMissing
	w.first = 1000
	w.must(w.reconcile(r))
	offered := blockAt(w.height())
	w.wantTrusted(offered)
	pod := &corev1.Pod{}
	if w.get(desired.PodName(testName, 3), pod); pod.Annotations[desired.TrustedBlockAnnotation] != offered {
		t.Error("the kubelet is not made to look for it")
	}
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")

	// It stays the same while it is of use, also while the node restarts, and nothing is written.
	ip := pod.Status.PodIP
	writes := w.writes
	for _, step := range []func(){func() {}, func() { w.down[ip] = true }, func() { w.down[ip], w.joins[3] = false, api.ReasonJoiningBySnapshot }} {
		step()
		w.clock = w.clock.Add(time.Minute)
		w.must(w.reconcile(r))
		w.wantTrusted(offered)
	}
	w.must(w.reconcile(r))
	before := w.writes
	w.must(w.reconcile(r))
	if w.writes != before {
		t.Errorf("%d writes while the node joins, %d before", w.writes-before, before-writes)
	}

	// It is replaced when others have removed it, and when it is old.
	w.first = w.height() - 10
	w.must(w.reconcile(r))
	offered = blockAt(w.height())
	w.wantTrusted(offered)
	w.clock = w.clock.Add(trustedblock.TTL)
	w.must(w.reconcile(r))
	w.wantTrusted(blockAt(w.height()))

	delete(w.joins, 3)
	w.must(w.reconcile(r))
	w.wantTrusted("")
	if now := w.set().Status.UpdateRevision; now != revision {
		t.Error("pods are restarted for it")
	}
	w.must(w.reconcile(r))
	before = w.writes
	w.must(w.reconcile(r))
	if w.writes != before {
		t.Errorf("%d writes at rest", w.writes-before)
	}
}

// It may only not have met the one that has them; and who joins by snapshot has no older blocks any more.
func TestAPodMayFirstLookForWhoHasTheBlocks(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.clock = w.clock.Add(time.Hour)
	w.joins[3], w.first = api.ReasonHistoryMissing, 1
	w.must(w.reconcile(r))
	w.wantTrusted("")
	w.clock = w.clock.Add(trustedblock.BlockSearchTimeout)
	w.must(w.reconcile(r))
	w.wantTrusted(blockAt(w.height()))
}

func TestNoBlockIsTrustedThatNodesDisagreeAbout(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.clock = w.clock.Add(time.Hour)
	w.joins[3], w.forked[1] = api.ReasonHistoryMissing, true
	w.must(w.reconcile(r))
	w.wantTrusted("")
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNodesDisagree, "different blocks at the same height")
	w.forked[1] = false
	w.must(w.reconcile(r))
	w.wantTrusted(blockAt(w.height()))
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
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
			w := newFakeCluster(t, `{validators: {overrides: [{ordinal: 0, stake: "500"}]}, storage: {keepBlocks: 100}}`)
			r := w.operator()
			w.untilReady(r)
			for _, ordinal := range c.joining {
				w.joins[ordinal] = api.ReasonHistoryMissing
			}
			if pod := (&corev1.Pod{}); c.away > 0 && w.get(desired.PodName(testName, c.away), pod) {
				w.down[pod.Status.PodIP] = true
			}
			w.clock = w.clock.Add(time.Hour)
			w.must(w.reconcile(r))
			if m := w.condition(v1alpha1.ConditionDegraded).Message; strings.Contains(m, api.ReasonHistoryMissing) {
				t.Errorf("it is reported at once: %s", m)
			}
			w.clock = w.clock.Add(trustedblock.JoinTimeout)
			w.must(w.reconcile(r))
			if m := w.condition(v1alpha1.ConditionDegraded).Message; !strings.Contains(m, c.want) {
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
		w := &begunChain{fakeCluster: newFakeCluster(t, spec), reports: map[int32]func(*chainclient.Node){}}
		w.restartOperator()
		w.untilReady(w.r)
		w.joins[3] = api.ReasonHistoryMissing
		w.report(func(n *chainclient.Node) { n.FirstHeight, n.Height = 1, 2 }, 3)
		w.must(w.reconcile(w.r))
		w.clock = w.clock.Add(trustedblock.BlockSearchTimeout)
		w.must(w.reconcile(w.r))
		w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNodeTrouble, want)
		w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNodeTrouble, "would delete its blocks 1 to")
	}
}
