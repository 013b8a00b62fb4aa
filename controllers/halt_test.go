package controllers

import (
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestAHaltRestartsNoPodForAChangeThatCannotEndIt(t *testing.T) {
	t.Parallel()
	w, _ := halfOfTheOwnersGone(t)
	pods := w.readyPods()
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Resources = &v1alpha1.ResourcesSpec{Limits: map[string]resource.Quantity{"memory": resource.MustParse("1Gi")}}
	})
	w.run(3, 10*time.Minute)
	if !slices.Equal(pods, w.readyPods()) {
		t.Fatal("pods were restarted")
	}
	w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonWaitingToRestart, "allow-halt")

	w.edit(func(n *v1alpha1.PoSNetwork) {
		metav1.SetMetaDataAnnotation(&n.ObjectMeta, policy.HaltAllowedAnnotation, "true")
	})
	w.run(1, time.Second)
	if slices.Equal(pods, w.readyPods()) {
		t.Error("allow-halt restarts no pod")
	}
}

func TestAnImageFromBeforeAHaltRollsOutOnlyIfTheHaltLasts(t *testing.T) {
	t.Parallel()
	w, _ := halfOfTheOwnersGone(t)
	for _, other := range w.others {
		other.away = false
	}
	w.run(2, time.Second)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.run(1, time.Second)

	w.others[0].away, w.others[1].away = true, true
	w.restartOperator()
	w.run(4, time.Minute)
	if got := w.tags(); got != "v1 v1 v1 v1" {
		t.Fatalf("after a short outage the pods have %s", got)
	}
	w.run(2, 15*time.Minute)
	if got := w.tags(); got == "v1 v1 v1 v1" {
		t.Errorf("after a long outage no pod has the image: %+v", w.network().Status.Conditions)
	}
}

func TestTheServicesLeadToAPodWithTheLedgerWhileAHaltKeepsAllUnready(t *testing.T) {
	t.Parallel()
	w, _ := halfOfTheOwnersGone(t)
	w.blocksPerRound = 0
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Archives = 2 })
	wantReader := func(pod string) {
		t.Helper()
		w.must(w.reconcile(w.r))
		for _, name := range []string{desired.APIServiceName(testName), desired.ArchiveServiceName(testName)} {
			s := &corev1.Service{}
			w.get(name, s)
			if s.Spec.Selector[appsv1.StatefulSetPodNameLabel] != pod || s.Spec.PublishNotReadyAddresses != (pod != "") {
				t.Errorf("Service %s has %+v, want the reader %q", name, s.Spec, pod)
			}
		}
	}
	behind := func(n *chainclient.Node) { n.Reason, n.Height = api.ReasonListening, n.Height-1 }
	wantReader("")

	w.keepUnready("posnet:v1")
	wantReader("demo-0")
	w.reports[0] = behind
	wantReader("demo-1")
	w.reports[1], w.reports[2], w.reports[3] = behind, behind, behind
	wantReader("")

	w.keepUnready("posnet:v1")
	wantReader("demo-0")
	w.kubelet()
	wantReader("")
}

func TestTheServiceLeadsToNoUnreadyPodThatMayBeBehindTheChain(t *testing.T) {
	t.Parallel()
	w, _ := halfOfTheOwnersGone(t)
	w.blocksPerRound = 0
	reader := func() string {
		t.Helper()
		w.must(w.reconcile(w.r))
		s := &corev1.Service{}
		w.get(desired.APIServiceName(testName), s)
		return s.Spec.Selector[appsv1.StatefulSetPodNameLabel]
	}

	w.keepUnready("posnet:v1")
	w.reports[0] = func(n *chainclient.Node) { n.Reason = api.ReasonDiskFull } // it takes no blocks
	started := corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(w.clock)}}
	for _, pod := range w.pods() {
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: desired.NodeContainer, State: started}}
		w.must(w.api.Status().Update(t.Context(), &pod))
	}
	if got := reader(); got != "" {
		t.Errorf("the Service leads to %s, which has had no time to find its peers", got)
	}

	w.clock = w.clock.Add(time.Minute)
	if got := reader(); got != "demo-1" {
		t.Errorf("the Service leads to %q, want the first pod whose disk has room", got)
	}
}

func TestTheServicesKeepAReaderOnlyIfAllDisksStall(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {archives: 1, keepBlocks: 100}}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 2) // the chain gets its first blocks

	var lagging []uint64
	state, reason := api.StateRunning, api.ReasonLoopStuck
	r.Nodes = &bent{fakeCluster: w, node: func(_ string, n *chainclient.Node) {
		if w.unready[int32(n.Ordinal)] {
			n.State, n.Reason = state, reason
		}
		if slices.Contains(lagging, n.Ordinal) {
			n.Height--
		}
	}}
	wantReaders := func(stalled map[int32]bool, ofAPI, ofArchive string) {
		t.Helper()
		w.unready = stalled
		w.kubelet()
		w.must(w.reconcile(r))
		for name, pod := range map[string]string{
			desired.APIServiceName(testName): ofAPI, desired.ArchiveServiceName(testName): ofArchive,
		} {
			s := &corev1.Service{}
			w.get(name, s)
			if s.Spec.Selector[appsv1.StatefulSetPodNameLabel] != pod || s.Spec.PublishNotReadyAddresses != (pod != "") {
				t.Errorf("while %v stall, Service %s has %+v, want the reader %q", stalled, name, s.Spec, pod)
			}
		}
	}
	all := map[int32]bool{0: true, 1: true, 2: true, 3: true}

	wantReaders(map[int32]bool{0: true}, "", "")
	wantReaders(all, "demo-0", "demo-0")

	lagging = []uint64{0}
	wantReaders(all, "demo-1", "")

	state, reason = api.StateCatchingUp, "" // the disks stall again and again
	wantReaders(map[int32]bool{1: true}, "", "")
	wantReaders(all, "demo-1", "")

	w.down[w.pods()[1].Status.PodIP] = true // as when the liveness probe restarts it
	wantReaders(all, "demo-2", "")

	clear(w.down)
	lagging = nil
	wantReaders(nil, "", "")
}
