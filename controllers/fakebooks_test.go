package controllers

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/pkg/program/termination"
)

const (
	exportName  = testName + "-export-books"
	webhookName = testName + "-webhook-erp"
	// withBooks are the fields of a spec that declare these two.
	withBooks = `exports: [{name: books, databaseSecret: database}],
		webhooks: [{name: erp, assets: [POS], url: "https://erp.example/posnet"}]`
)

// Delivery is that of a cluster in which no export and no webhook runs.
func (w *fakeCluster) Delivery(context.Context, string) (delivery.Status, error) {
	return delivery.Status{}, errDown
}

// booksCluster is a cluster with a Deployment controller for one export and one webhook. The address of a pod is its name.
type booksCluster struct {
	*backedUpCluster
	// reports change what a pod answers, which is otherwise that it is current. A nil function is a pod that does not answer.
	reports map[string]func(*delivery.Status)
}

// newBooksCluster has a ready network, and the Secret "database".
func newBooksCluster(t *testing.T, spec string) *booksCluster {
	t.Helper()
	w := &booksCluster{backedUpCluster: newBackedUpCluster(t, spec), reports: map[string]func(*delivery.Status){}}
	w.r.Nodes = w
	w.putSecret("database", map[string]string{"uri": "postgres://books:top/secret@db/books"})
	w.settle()
	return w
}

// newCurrentBooks has an export and a webhook that are current, on a chain that has begun.
func newCurrentBooks(t *testing.T) *booksCluster {
	t.Helper()
	w := newBooksCluster(t, `{validators: {replicas: 1}, `+withBooks+`}`)
	w.wait(15 * time.Second)
	w.wantBooks(v1alpha1.ReasonCurrent, "")
	return w
}

func (w *booksCluster) Delivery(_ context.Context, host string) (delivery.Status, error) {
	s := delivery.Status{Height: w.height(), CurrentAt: w.clock, StartedAt: w.clock}
	change, isChanged := w.reports[host]
	switch {
	case isChanged && change == nil:
		return delivery.Status{}, errDown
	case isChanged:
		change(&s)
	}
	return s, nil
}

func (w *booksCluster) restartOperator() {
	w.r = w.operator()
	w.r.Nodes = w
}

func (w *booksCluster) declareWebhook() {
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Webhooks = []v1alpha1.WebhookSpec{{Name: "erp", URL: "https://erp.example/posnet", Assets: []string{"POS"}}}
	})
}

// settle reconciles until a change has reached the pods, and their reports the status.
func (w *booksCluster) settle() {
	w.t.Helper()
	for range 3 {
		w.wait(0)
		w.kubernetes()
		w.bindClaim()
		w.runPod(exportName)
		w.runPod(webhookName)
	}
	w.wait(0)
}

func (w *booksCluster) bindClaim() {
	w.t.Helper()
	claim := &corev1.PersistentVolumeClaim{}
	if w.get(webhookName, claim) && !view.Bound(claim) {
		claim.Status.Phase = corev1.ClaimBound
		w.must(w.api.Status().Update(w.t.Context(), claim))
	}
}

// runPod gives a Deployment a pod of its present template, or none.
func (w *booksCluster) runPod(name string) {
	w.t.Helper()
	const inputs = v1alpha1.Group + "/inputs"
	d, pod := &appsv1.Deployment{}, &corev1.Pod{}
	wanted := w.get(name, d) && *d.Spec.Replicas > 0
	if w.get(name, pod) {
		if wanted && pod.Annotations[inputs] == d.Spec.Template.Annotations[inputs] {
			return
		}
		w.must(w.api.Delete(w.t.Context(), pod))
	}
	if !wanted {
		return
	}

	pod = &corev1.Pod{ObjectMeta: d.Spec.Template.ObjectMeta, Spec: d.Spec.Template.Spec}
	pod.Namespace, pod.Name, pod.UID = testNamespace, name, w.uid()
	w.must(w.api.Create(w.t.Context(), pod))
	w.setContainer(name, corev1.ContainerStatus{Ready: true, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}})
}

func (w *booksCluster) setContainer(name string, status corev1.ContainerStatus) {
	w.t.Helper()
	pod := w.companionPod(name)
	status.Name = pod.Labels[desired.ComponentLabel]
	pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, PodIP: name, ContainerStatuses: []corev1.ContainerStatus{status}}
	w.must(w.api.Status().Update(w.t.Context(), pod))
}

// crash ends the container of a pod with an error that has no code.
func (w *booksCluster) crash(name, message string) {
	w.t.Helper()
	w.fail(name, errors.New(message))
}

// fail ends the container of a pod as posnet does after an error.
func (w *booksCluster) fail(name string, err error) {
	w.t.Helper()
	message := cmp.Or(termination.Message(err), "posnet: "+err.Error()+"\n")
	ended := &corev1.ContainerStateTerminated{ExitCode: 1, Message: message}
	w.setContainer(name, corev1.ContainerStatus{State: corev1.ContainerState{Terminated: ended}})
}

func (w *booksCluster) companionPod(name string) *corev1.Pod {
	w.t.Helper()
	pod := &corev1.Pod{}
	if !w.get(name, pod) {
		w.t.Fatalf("there is no pod %s: %+v", name, w.condition(v1alpha1.ConditionBooksCurrent))
	}
	return pod
}

func (w *booksCluster) deleteObject(name string, o client.Object) {
	w.t.Helper()
	w.get(name, o)
	w.must(w.api.Delete(w.t.Context(), o))
}

func (w *booksCluster) wantArg(name, arg string) {
	w.t.Helper()
	if args := w.companionPod(name).Spec.Containers[0].Args; !slices.Contains(args, arg) {
		w.t.Errorf("%s has the arguments %q, want %s", name, args, arg)
	}
}

func (w *booksCluster) wantBooks(reason, text string) {
	w.t.Helper()
	status := metav1.ConditionFalse
	switch reason {
	case v1alpha1.ReasonCurrent:
		status = metav1.ConditionTrue
	case v1alpha1.ReasonNotYetKnown, v1alpha1.ReasonStopped:
		status = metav1.ConditionUnknown
	}
	w.wantCondition(v1alpha1.ConditionBooksCurrent, status, reason, text)
}

// eventsAbout returns the type and the reason of the new events that have a text.
func (w *booksCluster) eventsAbout(text string) (found []string) {
	for recorded := w.r.Events.(*events.FakeRecorder).Events; len(recorded) > 0; {
		if event := <-recorded; strings.Contains(event, text) {
			found = append(found, strings.Join(strings.Fields(event)[:2], " "))
		}
	}
	return found
}
