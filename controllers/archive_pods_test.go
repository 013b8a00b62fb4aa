package controllers

import (
	"errors"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/trustedblock"
	"github.com/posnet/posnet/node/httpapi/api"
)

// wantArchiveService checks the ordinals of the pods that the Service selects, and that the operator is at rest.
func (w *fakeCluster) wantArchiveService(r *Reconciler, want ...int32) {
	w.t.Helper()
	w.rounds(r, 3)
	service := &corev1.Service{}
	if !w.get(desired.ArchiveServiceName(testName), service) {
		w.t.Fatal("the archive pods have no Service")
	}

	var got []int32
	for _, p := range w.pods() {
		if labels.SelectorFromSet(service.Spec.Selector).Matches(labels.Set(p.Labels)) {
			ordinal, _ := desired.Ordinal(testName, p.Name)
			got = append(got, ordinal)
		}
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		w.t.Errorf("the Service selects pods %v, want %v", got, want)
	}

	writes := w.writes
	w.must(w.reconcile(r))
	if w.writes != writes {
		w.t.Errorf("%d writes at rest", w.writes-writes)
	}
}

func TestTheArchiveServiceFollowsTheSpecWithoutARestart(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {keepBlocks: 100}}`)
	r := w.operator()
	w.untilReady(r)
	revision := w.set().Status.UpdateRevision

	for _, ordinals := range [][]int32{{0, 1}, {0}} {
		w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Archives = int32(len(ordinals)) })
		w.wantArchiveService(r, ordinals...)
	}
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Archives = 0 })
	w.rounds(r, 2)
	if w.get(desired.ArchiveServiceName(testName), &corev1.Service{}) {
		t.Error("a network without archive pods has their Service")
	}
	if w.set().Status.UpdateRevision != revision {
		t.Error("pods are restarted")
	}
}

func TestAnArchivePodThatLacksBlocksIsReportedAndLeftOut(t *testing.T) {
	t.Parallel()
	w := newBegunChain(t)
	r := w.r
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Archives = 2 })
	w.wantArchiveService(r, 0, 1)

	w.clock = w.clock.Add(time.Hour)
	w.report(func(n *chainclient.Node) { n.FirstHeight = 250 }, 0)
	w.wantArchiveService(r, 1)
	w.wantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionFalse, v1alpha1.ReasonArchivePodIncomplete,
		"demo-0 lacks blocks 1 to 249; demo-1 has them")
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	if v := w.network().Status.Validators; v[0].FirstHeight != 250 || v[1].FirstHeight != 1 {
		t.Errorf("the first heights are %d and %d, want 250 and 1", v[0].FirstHeight, v[1].FirstHeight)
	}

	w.down[w.pods()[1].Status.PodIP] = true // it will return with its blocks
	w.wantArchiveService(r, 1)
}

func TestFurtherPruningAloneWritesNoStatus(t *testing.T) {
	t.Parallel()
	status := func(first int64) *v1alpha1.PoSNetworkStatus {
		return &v1alpha1.PoSNetworkStatus{Validators: []v1alpha1.ValidatorStatus{{FirstHeight: first}}}
	}
	r := &Reconciler{}
	if r.statusChanged(status(100), status(200)) || !r.statusChanged(status(1), status(100)) {
		t.Error("want a write for the first pruning only")
	}
}

func TestAForeignArchiveServiceIsKeptAndBlocksNothing(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {archives: 1}}`)
	service := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: testNamespace, Name: desired.ArchiveServiceName(testName)}}
	w.must(w.api.Create(t.Context(), service))
	r := w.operator()
	w.rounds(r, 10)
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonConflict, "Service demo-archive")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Archives = 0 })
	w.untilReady(r)
	if !w.get(service.Name, service) || len(service.Spec.Selector) > 0 {
		t.Errorf("the Service was deleted or changed: %+v", service.Spec)
	}
}

func TestAQuotaThatRefusesTheArchiveServiceDegradesOnlyANetworkWithArchivePods(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	name, previous := desired.ArchiveServiceName(testName), ""
	w.before = func(call string) error {
		appliesService := call == "apply" && previous == "get *v1.Service "+name
		previous = call
		if appliesService {
			return apierrors.NewForbidden(corev1.Resource("services"), name, errors.New("exceeded quota"))
		}
		return nil
	}
	r := w.operator()
	w.rounds(r, 10)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Archives = 1 })
	w.rounds(r, 2)
	w.outlastGrace(r)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonObjectRefused, "exceeded quota")
}

func TestAResetPodWaitsForAnArchivePodThatRestarts(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {archives: 2}}`)
	r := w.operator()
	w.untilReady(r)
	w.clock = w.clock.Add(time.Hour)
	w.must(w.reconcile(r))
	w.down[w.pods()[1].Status.PodIP] = true
	w.joins[0], w.first = api.ReasonHistoryMissing, 1000

	w.must(w.reconcile(r))
	w.wantTrusted("")
	w.clock = w.clock.Add(trustedblock.BlockSearchTimeout)
	w.must(w.reconcile(r))
	w.wantTrusted(blockAt(w.height()))
}
