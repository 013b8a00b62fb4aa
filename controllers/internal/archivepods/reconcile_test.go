package archivepods_test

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
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/trustedblock"
	"github.com/posnet/posnet/node/httpapi/api"
)

// wantArchiveService checks the ordinals of the pods that the Service selects, and that the operator is at rest.
func wantArchiveService(w *fakecluster.Cluster, r *controllers.Reconciler, want ...int32) {
	w.T.Helper()
	w.Rounds(r, 3)
	service := &corev1.Service{}
	if !w.Get(desired.ArchiveServiceName(fakecluster.Name), service) {
		w.T.Fatal("the archive pods have no Service")
	}

	var got []int32
	for _, p := range w.Pods() {
		if labels.SelectorFromSet(service.Spec.Selector).Matches(labels.Set(p.Labels)) {
			ordinal, _ := desired.Ordinal(fakecluster.Name, p.Name)
			got = append(got, ordinal)
		}
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		w.T.Errorf("the Service selects pods %v, want %v", got, want)
	}

	writes := w.Writes
	w.Must(w.Reconcile(r))
	if w.Writes != writes {
		w.T.Errorf("%d writes at rest", w.Writes-writes)
	}
}

func TestTheArchiveServiceFollowsTheSpecWithoutARestart(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {keepBlocks: 100}}`)
	r := w.Operator()
	w.UntilReady(r)
	revision := w.Set().Status.UpdateRevision

	for _, ordinals := range [][]int32{{0, 1}, {0}} {
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Archives = int32(len(ordinals)) })
		wantArchiveService(w, r, ordinals...)
	}
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Archives = 0 })
	w.Rounds(r, 2)
	if w.Get(desired.ArchiveServiceName(fakecluster.Name), &corev1.Service{}) {
		t.Error("a network without archive pods has their Service")
	}
	if w.Set().Status.UpdateRevision != revision {
		t.Error("pods are restarted")
	}
}

func TestAnArchivePodThatLacksBlocksIsReportedAndLeftOut(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBegunChain(t)
	r := w.R
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Archives = 2 })
	wantArchiveService(w.Cluster, r, 0, 1)

	w.Clock = w.Clock.Add(time.Hour)
	w.Report(func(n *chainclient.Node) { n.FirstHeight = 250 }, 0)
	wantArchiveService(w.Cluster, r, 1)
	w.WantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionFalse, v1alpha1.ReasonArchivePodIncomplete,
		"demo-0 lacks blocks 1 to 249; demo-1 has them")
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	if v := w.Network().Status.Validators; v[0].FirstHeight != 250 || v[1].FirstHeight != 1 {
		t.Errorf("the first heights are %d and %d, want 250 and 1", v[0].FirstHeight, v[1].FirstHeight)
	}

	w.Down[w.Pods()[1].Status.PodIP] = true // it will return with its blocks
	wantArchiveService(w.Cluster, r, 1)
}

func TestAForeignArchiveServiceIsKeptAndBlocksNothing(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {archives: 1}}`)
	service := &corev1.Service{
		Namespace: fakecluster.Namespace,
		Name:      desired.ArchiveServiceName(fakecluster.Name),
	}
	w.Must(w.API.Create(t.Context(), service))
	r := w.Operator()
	w.Rounds(r, 10)
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonConflict, "Service demo-archive")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Archives = 0 })
	w.UntilReady(r)
	if !w.Get(service.Name, service) || len(service.Spec.Selector) > 0 {
		t.Errorf("the Service was deleted or changed: %+v", service.Spec)
	}
}

func TestAQuotaThatRefusesTheArchiveServiceDegradesOnlyANetworkWithArchivePods(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	name, previous := desired.ArchiveServiceName(fakecluster.Name), ""
	w.Before = func(call string) error {
		appliesService := call == "apply" && previous == "get *v1.Service "+name
		previous = call
		if appliesService {
			return apierrors.NewForbidden(corev1.Resource("services"), name, errors.New("exceeded quota"))
		}
		return nil
	}
	r := w.Operator()
	w.Rounds(r, 10)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Archives = 1 })
	w.Rounds(r, 2)
	w.OutlastGrace(r)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonObjectRefused, "exceeded quota")
}

func TestAResetPodWaitsForAnArchivePodThatRestarts(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {archives: 2}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Clock = w.Clock.Add(time.Hour)
	w.Must(w.Reconcile(r))
	w.Down[w.Pods()[1].Status.PodIP] = true
	w.Joins[0], w.First = api.ReasonHistoryMissing, 1000

	w.Must(w.Reconcile(r))
	w.WantTrusted("")
	w.Clock = w.Clock.Add(trustedblock.BlockSearchTimeout)
	w.Must(w.Reconcile(r))
	w.WantTrusted(fakecluster.BlockAt(w.Height()))
}
