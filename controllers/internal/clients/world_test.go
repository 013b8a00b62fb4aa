package clients

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

const (
	liveName     = "web-live"
	registryName = "web-issued-tokens"
	shopSecret   = "web-client-shop"
)

var errCrashed = errors.New("the operator has crashed")

// failer is a test, or a case of a property test.
type failer interface {
	Helper()
	Fatalf(format string, args ...any)
}

// world is a namespace in memory, with kubelets that refresh a pod's volume only when its annotation changes.
type world struct {
	t       failer
	network *v1alpha1.PoSNetwork
	objects map[string]client.Object
	nodes   []*node
	in      Input // without the pods
	last    Result
	events  []string

	writes     int
	crashAfter int             // the number of writes after which all fail; 0: never
	refused    map[string]bool // the objects that cannot be written
	afterWrite func()
}

// node is a pod and its process.
type node struct {
	pod       *corev1.Pod
	down      bool
	silent    bool // it is ready, and does not answer the operator
	accepts   []tokenfile.Client
	refreshed string // the annotation at the last refresh
}

func newWorld(t failer, specs ...v1alpha1.ClientSpec) *world {
	n := &v1alpha1.PoSNetwork{Name: "web", Namespace: "shop", UID: "network"}
	n.Spec.API.Clients = specs
	w := &world{t: t, network: n, objects: map[string]client.Object{}, refused: map[string]bool{}, afterWrite: func() {}}
	w.in = Input{
		Network:    n,
		Now:        time.Unix(1_700_000_000, 0),
		Connection: &Connection{Endpoint: desired.PlainEndpoint(n), GenesisHash: "0a1b"},
	}
	w.restoreLive()
	w.start()
	return w
}

// restoreLive does what the step for the nodes' objects does.
func (w *world) restoreLive() {
	if w.objects[liveName] == nil {
		w.writes++
		w.objects[liveName] = &corev1.ConfigMap{
			Name: liveName, Labels: desired.Labels("web"), UID: types.UID(strconv.Itoa(w.writes)),
		}
	}
}

func (w *world) stop() { w.nodes, w.in.Stopped = nil, true }

func (w *world) start() {
	w.nodes, w.in.Stopped = make([]*node, 3), false
	for i := range w.nodes {
		w.replacePod(i)
	}
}

func (w *world) replacePod(i int) {
	w.nodes[i] = &node{pod: &corev1.Pod{Name: fmt.Sprint("web-", i)}, accepts: w.published()}
}

func (w *world) published() []tokenfile.Client {
	live, exists := w.objects[liveName].(*corev1.ConfigMap)
	if !exists {
		return nil
	}
	list, err := tokenfile.ParseClients(live.Data[SettingKey])
	if err != nil {
		w.t.Fatalf("nodes cannot read the setting: %v", err)
	}
	return list
}

func (w *world) refresh(n *node) {
	if version := n.pod.Annotations[PodAnnotation]; version != n.refreshed {
		n.accepts, n.refreshed = w.published(), version
	}
}

// sync is one reconcile. It keeps the status unless the operator crashes.
func (w *world) sync() {
	if !w.network.Spec.Paused {
		w.restoreLive()
	}
	live, _ := w.objects[liveName].(*corev1.ConfigMap)
	if !InUse(w.network, live) {
		return
	}

	in := w.in
	for _, n := range w.nodes {
		pod := Pod{Pod: n.pod, Ready: !n.down, Answers: !n.down && !n.silent}
		if pod.Answers {
			pod.ClientsHash = tokenfile.ClientsHash(n.accepts)
		}
		in.Pods = append(in.Pods, pod)
	}
	result := Sync(context.Background(), w, in)
	if w.crashAfter > 0 {
		w.crashAfter = 0
		return
	}

	w.last, w.network.Status = result, v1alpha1.PoSNetworkStatus{Clients: result.Status, Conditions: w.network.Status.Conditions}
	if result.Condition == nil {
		w.network.Status.Conditions = nil
	} else {
		result.Condition.LastTransitionTime = metav1.NewTime(w.in.Now)
		apimeta.SetStatusCondition(&w.network.Status.Conditions, *result.Condition)
	}
	for _, e := range result.Events {
		w.events = append(w.events, e.Reason+" "+e.Client)
	}
}

// settle lets the operator and the kubelets finish, and checks that nothing is written then.
func (w *world) settle() {
	w.t.Helper()
	for range 4 {
		w.sync()
		for _, n := range w.nodes {
			w.refresh(n)
		}
	}
	writes := w.writes
	w.sync()
	if w.writes != writes {
		w.t.Fatalf("%d writes at rest", w.writes-writes)
	}
}

func (w *world) wait(d time.Duration) { w.in.Now = w.in.Now.Add(d) }

func (w *world) secret(name string) *corev1.Secret {
	secret, _ := w.objects[name].(*corev1.Secret)
	return secret
}

// token returns that of a client's Secret, or "".
func (w *world) token(name string) string {
	if secret := w.secret(SecretName("web", name)); secret != nil && w.Owns(secret) {
		return tokenIn(secret).Secret
	}
	return ""
}

func has(list []tokenfile.Client, token string) bool {
	return slices.ContainsFunc(list, func(c tokenfile.Client) bool { return c.Digest == tokenfile.DigestOf(token) })
}

func (w *world) wantAccepted(token string, want bool) {
	w.t.Helper()
	for _, n := range w.nodes {
		if !n.down && has(n.accepts, token) != want {
			w.t.Fatalf("%s accepts the token %q: %t, want %t", n.pod.Name, token, !want, want)
		}
	}
}

func (w *world) wantCondition(status metav1.ConditionStatus, reason, text string) {
	w.t.Helper()
	c := w.last.Condition
	if c == nil || c.Status != status || c.Reason != reason || !strings.Contains(c.Message, text) {
		w.t.Fatalf("the condition is %+v, want %s, %s and %q", c, status, reason, text)
	}
}

// The methods of Cluster.

func (w *world) Get(_ context.Context, name string, into client.Object) (bool, error) {
	o, found := w.objects[name]
	if found {
		reflect.ValueOf(into).Elem().Set(reflect.ValueOf(o.DeepCopyObject()).Elem())
	}
	return found, nil
}

func (w *world) Owns(o client.Object) bool { return o.GetLabels()[desired.NetworkLabel] == "web" }

func (w *world) Create(_ context.Context, o client.Object) error {
	if w.objects[o.GetName()] != nil {
		return apierrors.NewAlreadyExists(corev1.Resource("secrets"), o.GetName())
	}
	return w.write(o, func() { w.store(o) })
}

func (w *world) Patch(_ context.Context, old, next client.Object) error {
	w.wantCurrent(old)
	return w.write(next, func() { w.store(next) })
}

func (w *world) Delete(_ context.Context, o client.Object) error {
	w.wantCurrent(o)
	return w.write(o, func() { delete(w.objects, o.GetName()) })
}

func (w *world) PatchPod(_ context.Context, _, next *corev1.Pod) error {
	i := slices.IndexFunc(w.nodes, func(n *node) bool { return n.pod.Name == next.Name })
	return w.write(next, func() { w.nodes[i].pod = next })
}

func (w *world) wantCurrent(o client.Object) {
	if stored := w.objects[o.GetName()]; stored == nil || stored.GetResourceVersion() != o.GetResourceVersion() {
		w.t.Fatalf("the operator conflicts with its own write of %s", o.GetName())
	}
}

func (w *world) store(o client.Object) {
	o.SetResourceVersion(strconv.Itoa(w.writes))
	w.objects[o.GetName()] = o.DeepCopyObject().(client.Object)
}

func (w *world) write(o client.Object, do func()) error {
	switch {
	case w.network.Spec.Paused:
		w.t.Fatalf("%s is written during a pause", o.GetName())
	case w.crashAfter > 0 && w.writes >= w.crashAfter:
		return errCrashed
	case w.refused[o.GetName()]:
		return apierrors.NewForbidden(corev1.Resource("secrets"), o.GetName(), errors.New("exceeded quota"))
	}
	w.writes++
	do()
	w.afterWrite()
	return nil
}
