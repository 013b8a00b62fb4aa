package workload_test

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
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestAHaltRestartsNoPodForAChangeThatCannotEndIt(t *testing.T) {
	t.Parallel()
	w, _ := fakecluster.HalfOfTheOwnersGone(t)
	pods := w.ReadyPods()
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Resources = &v1alpha1.ResourcesSpec{Limits: map[string]resource.Quantity{"memory": resource.MustParse("1Gi")}}
	})
	w.Run(3, 10*time.Minute)
	if !slices.Equal(pods, w.ReadyPods()) {
		t.Fatal("pods were restarted")
	}
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonWaitingToRestart, "allow-halt")

	w.Edit(func(n *v1alpha1.PoSNetwork) {
		metav1.SetMetaDataAnnotation(&n.ObjectMeta, policy.HaltAllowedAnnotation, "true")
	})
	w.Run(1, time.Second)
	if slices.Equal(pods, w.ReadyPods()) {
		t.Error("allow-halt restarts no pod")
	}
}

func TestAnImageFromBeforeAHaltRollsOutOnlyIfTheHaltLasts(t *testing.T) {
	t.Parallel()
	w, _ := fakecluster.HalfOfTheOwnersGone(t)
	for _, other := range w.Others {
		other.Away = false
	}
	w.Run(2, time.Second)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.Run(1, time.Second)

	w.Others[0].Away, w.Others[1].Away = true, true
	w.RestartOperator()
	w.Run(4, time.Minute)
	if got := w.Tags(); got != "v1 v1 v1 v1" {
		t.Fatalf("after a short outage the pods have %s", got)
	}
	w.Run(2, 15*time.Minute)
	if got := w.Tags(); got == "v1 v1 v1 v1" {
		t.Errorf("after a long outage no pod has the image: %+v", w.Network().Status.Conditions)
	}
}

func TestTheServicesLeadToAPodWithTheLedgerWhileAHaltKeepsAllUnready(t *testing.T) {
	t.Parallel()
	w, _ := fakecluster.HalfOfTheOwnersGone(t)
	w.BlocksPerRound = 0
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Archives = 2 })
	wantReader := func(pod string) {
		t.Helper()
		w.Must(w.Reconcile(w.R))
		for _, name := range []string{desired.APIServiceName(fakecluster.Name), desired.ArchiveServiceName(fakecluster.Name)} {
			s := &corev1.Service{}
			w.Get(name, s)
			if s.Spec.Selector[appsv1.StatefulSetPodNameLabel] != pod || s.Spec.PublishNotReadyAddresses != (pod != "") {
				t.Errorf("Service %s has %+v, want the reader %q", name, s.Spec, pod)
			}
		}
	}
	behind := func(n *chainclient.Node) { n.Reason, n.Height = api.ReasonListening, n.Height-1 }
	wantReader("")

	w.KeepUnready("posnet:v1")
	wantReader("demo-0")
	w.Reports[0] = behind
	wantReader("demo-1")
	w.Reports[1], w.Reports[2], w.Reports[3] = behind, behind, behind
	wantReader("")

	w.KeepUnready("posnet:v1")
	wantReader("demo-0")
	w.Kubelet()
	wantReader("")
}

func TestTheServiceLeadsToNoUnreadyPodThatMayBeBehindTheChain(t *testing.T) {
	t.Parallel()
	w, _ := fakecluster.HalfOfTheOwnersGone(t)
	w.BlocksPerRound = 0
	reader := func() string {
		t.Helper()
		w.Must(w.Reconcile(w.R))
		s := &corev1.Service{}
		w.Get(desired.APIServiceName(fakecluster.Name), s)
		return s.Spec.Selector[appsv1.StatefulSetPodNameLabel]
	}

	w.KeepUnready("posnet:v1")
	w.Reports[0] = func(n *chainclient.Node) { n.Reason = api.ReasonDiskFull } // it takes no blocks
	started := corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(w.Clock)}}
	for _, pod := range w.Pods() {
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: desired.NodeContainer, State: started}}
		w.Must(w.API.Status().Update(t.Context(), &pod))
	}
	if got := reader(); got != "" {
		t.Errorf("the Service leads to %s, which has had no time to find its peers", got)
	}

	w.Clock = w.Clock.Add(time.Minute)
	if got := reader(); got != "demo-1" {
		t.Errorf("the Service leads to %q, want the first pod whose disk has room", got)
	}
}

func TestTheServicesKeepAReaderOnlyIfAllDisksStall(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {archives: 1, keepBlocks: 100}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 2) // the chain gets its first blocks

	var lagging []uint64
	state, reason := api.StateRunning, api.ReasonLoopStuck
	r.Nodes = &fakecluster.AlteredNodes{Cluster: w, NodeAnswer: func(_ string, n *chainclient.Node) {
		if w.Unready[int32(n.Ordinal)] {
			n.State, n.Reason = state, reason
		}
		if slices.Contains(lagging, n.Ordinal) {
			n.Height--
		}
	}}
	wantReaders := func(stalled map[int32]bool, ofAPI, ofArchive string) {
		t.Helper()
		w.Unready = stalled
		w.Kubelet()
		w.Must(w.Reconcile(r))
		for name, pod := range map[string]string{
			desired.APIServiceName(fakecluster.Name): ofAPI, desired.ArchiveServiceName(fakecluster.Name): ofArchive,
		} {
			s := &corev1.Service{}
			w.Get(name, s)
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

	w.Down[w.Pods()[1].Status.PodIP] = true // as when the liveness probe restarts it
	wantReaders(all, "demo-2", "")

	clear(w.Down)
	lagging = nil
	wantReaders(nil, "", "")
}
