package fakecluster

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
	ExportName  = Name + "-export-books"
	WebhookName = Name + "-webhook-erp"
	// WithBooks are the fields of a spec that declare these two.
	WithBooks = `exports: [{name: books, databaseSecret: database}],
		webhooks: [{name: erp, assets: [POS], url: "https://erp.example/posnet"}]`
)

// Delivery is that of a cluster in which no export and no webhook runs.
func (w *Cluster) Delivery(context.Context, string) (delivery.Status, error) {
	return delivery.Status{}, ErrDown
}

// BooksCluster is a cluster with a Deployment controller for one export and one webhook. The address of a pod is its name.
type BooksCluster struct {
	*BackedUpCluster
	// Reports change what a pod answers, which is otherwise that it is current. A nil function is a pod that does not answer.
	Reports map[string]func(*delivery.Status)
}

// NewBooksCluster has a ready network, and the Secret "database".
func NewBooksCluster(t *testing.T, spec string) *BooksCluster {
	t.Helper()
	w := &BooksCluster{BackedUpCluster: NewBackedUpCluster(t, spec), Reports: map[string]func(*delivery.Status){}}
	w.R.Nodes = w
	w.PutSecret("database", map[string]string{"uri": "postgres://books:top/secret@db/books"})
	w.Settle()
	return w
}

// NewCurrentBooks has an export and a webhook that are current, on a chain that has begun.
func NewCurrentBooks(t *testing.T) *BooksCluster {
	t.Helper()
	w := NewBooksCluster(t, `{validators: {replicas: 1}, `+WithBooks+`}`)
	w.Wait(15 * time.Second)
	w.WantBooks(v1alpha1.ReasonCurrent, "")
	return w
}

func (w *BooksCluster) Delivery(_ context.Context, host string) (delivery.Status, error) {
	s := delivery.Status{Height: w.Height(), CurrentAt: w.Clock, StartedAt: w.Clock}
	change, isChanged := w.Reports[host]
	switch {
	case isChanged && change == nil:
		return delivery.Status{}, ErrDown
	case isChanged:
		change(&s)
	}
	return s, nil
}

func (w *BooksCluster) RestartOperator() {
	w.R = w.Operator()
	w.R.Nodes = w
}

func (w *BooksCluster) DeclareWebhook() {
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Webhooks = []v1alpha1.WebhookSpec{{Name: "erp", URL: "https://erp.example/posnet", Assets: []string{"POS"}}}
	})
}

// Settle reconciles until a change has reached the pods, and their reports the status.
func (w *BooksCluster) Settle() {
	w.T.Helper()
	for range 3 {
		w.Wait(0)
		w.Kubernetes()
		w.bindClaim()
		w.RunPod(ExportName)
		w.RunPod(WebhookName)
	}
	w.Wait(0)
}

func (w *BooksCluster) bindClaim() {
	w.T.Helper()
	claim := &corev1.PersistentVolumeClaim{}
	if w.Get(WebhookName, claim) && !view.Bound(claim) {
		claim.Status.Phase = corev1.ClaimBound
		w.Must(w.API.Status().Update(w.T.Context(), claim))
	}
}

// RunPod gives a Deployment a pod of its present template, or none.
func (w *BooksCluster) RunPod(name string) {
	w.T.Helper()
	const inputs = v1alpha1.Group + "/inputs"
	d, pod := &appsv1.Deployment{}, &corev1.Pod{}
	wanted := w.Get(name, d) && *d.Spec.Replicas > 0
	if w.Get(name, pod) {
		if wanted && pod.Annotations[inputs] == d.Spec.Template.Annotations[inputs] {
			return
		}
		w.Must(w.API.Delete(w.T.Context(), pod))
	}
	if !wanted {
		return
	}

	pod = &corev1.Pod{ObjectMeta: d.Spec.Template.ObjectMeta, Spec: d.Spec.Template.Spec}
	pod.Namespace, pod.Name, pod.UID = Namespace, name, w.UID()
	w.Must(w.API.Create(w.T.Context(), pod))
	w.SetContainer(name, corev1.ContainerStatus{Ready: true, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}})
}

func (w *BooksCluster) SetContainer(name string, status corev1.ContainerStatus) {
	w.T.Helper()
	pod := w.CompanionPod(name)
	status.Name = pod.Labels[desired.ComponentLabel]
	pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, PodIP: name, ContainerStatuses: []corev1.ContainerStatus{status}}
	w.Must(w.API.Status().Update(w.T.Context(), pod))
}

// Crash ends the container of a pod with an error that has no code.
func (w *BooksCluster) Crash(name, message string) {
	w.T.Helper()
	w.Fail(name, errors.New(message))
}

// Fail ends the container of a pod as posnet does after an error.
func (w *BooksCluster) Fail(name string, err error) {
	w.T.Helper()
	message := cmp.Or(termination.Message(err), "posnet: "+err.Error()+"\n")
	ended := &corev1.ContainerStateTerminated{ExitCode: 1, Message: message}
	w.SetContainer(name, corev1.ContainerStatus{State: corev1.ContainerState{Terminated: ended}})
}

func (w *BooksCluster) CompanionPod(name string) *corev1.Pod {
	w.T.Helper()
	pod := &corev1.Pod{}
	if !w.Get(name, pod) {
		w.T.Fatalf("there is no pod %s: %+v", name, w.Condition(v1alpha1.ConditionBooksCurrent))
	}
	return pod
}

func (w *BooksCluster) DeleteObject(name string, o client.Object) {
	w.T.Helper()
	w.Get(name, o)
	w.Must(w.API.Delete(w.T.Context(), o))
}

func (w *BooksCluster) WantArg(name, arg string) {
	w.T.Helper()
	if args := w.CompanionPod(name).Spec.Containers[0].Args; !slices.Contains(args, arg) {
		w.T.Errorf("%s has the arguments %q, want %s", name, args, arg)
	}
}

func (w *BooksCluster) WantBooks(reason, text string) {
	w.T.Helper()
	status := metav1.ConditionFalse
	switch reason {
	case v1alpha1.ReasonCurrent:
		status = metav1.ConditionTrue
	case v1alpha1.ReasonNotYetKnown, v1alpha1.ReasonStopped:
		status = metav1.ConditionUnknown
	}
	w.WantCondition(v1alpha1.ConditionBooksCurrent, status, reason, text)
}

// EventsAbout returns the type and the reason of the new events that have a text.
func (w *BooksCluster) EventsAbout(text string) (found []string) {
	for recorded := w.R.Events.(*events.FakeRecorder).Events; len(recorded) > 0; {
		if event := <-recorded; strings.Contains(event, text) {
			found = append(found, strings.Join(strings.Fields(event)[:2], " "))
		}
	}
	return found
}
