package kube_test

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

// userObject is an object without labels, under a name that the network needs.
type userObject struct {
	name   string
	object client.Object
	used   bool // the network runs with it; otherwise the status names it until it is deleted
}

// madeBeforehand is a column of neededFor: what a user may have made of each resource before the network.
func madeBeforehand() map[string][]userObject {
	return map[string][]userObject{
		"serviceaccounts": {{name: fakecluster.Name, object: &corev1.ServiceAccount{}}},
		"secrets":         {{name: desired.TokenName(fakecluster.Name), object: &corev1.Secret{Data: userToken}, used: true}},
		"configmaps":      {{name: fakecluster.Name + "-live", object: &corev1.ConfigMap{}}},
		"services": {
			{name: desired.PeerServiceName(fakecluster.Name), object: &corev1.Service{}},
			{name: fakecluster.DeskName, object: &corev1.Service{}},
		},
		"persistentvolumeclaims": {
			{name: desired.ClaimName(fakecluster.Name, 0), object: fakecluster.UserClaim(0, "10Gi"), used: true},
			{name: fakecluster.DeskName, object: fakecluster.UserClaim(0, "1Gi")},
		},
		"pods":                 {{name: desired.PodName(fakecluster.Name, 1), object: &corev1.Pod{}}},
		"statefulsets":         {{name: fakecluster.Name, object: &appsv1.StatefulSet{}}},
		"pods/eviction":        nil, // no object is stored
		"poddisruptionbudgets": {{name: fakecluster.Name, object: &policyv1.PodDisruptionBudget{}}},
		"networkpolicies":      {{name: fakecluster.Name, object: &networkingv1.NetworkPolicy{}}},
		"ingresses":            {{name: fakecluster.DeskName, object: &networkingv1.Ingress{}}},
		"deployments":          {{name: fakecluster.WriterName, object: &appsv1.Deployment{}}},
		"cronjobs":             {{name: fakecluster.WriterName + "-verify", object: &batchv1.CronJob{}}},
	}
}

var userToken = map[string][]byte{desired.TokenKey: []byte(strings.Repeat("a", 64))}

func TestAnObjectThatTheUserHasMadeBeforehandIsUsedOrNamed(t *testing.T) {
	t.Parallel()
	column := madeBeforehand()
	for _, resource := range slices.Sorted(maps.Keys(neededFor)) {
		objects, listed := column[resource]
		if !listed {
			t.Errorf("madeBeforehand lacks %s", resource)
		}
		for _, made := range objects {
			t.Run(resource+" "+made.name, func(t *testing.T) {
				t.Parallel()
				beginBeside(t, resource, made)
			})
		}
	}
}

// beginBeside creates a network after an object of the user.
func beginBeside(t *testing.T, resource string, made userObject) {
	t.Helper()
	w, o := fakecluster.NewCompanyCluster(t), made.object
	o.SetNamespace(fakecluster.Namespace)
	o.SetName(made.name)
	w.Must(w.API.Create(t.Context(), o))
	w.Admit = func(written string, next client.Object) error {
		// A token gets the annotations that keep GitOps from pruning it.
		onlyAnnotates := resource == "secrets" && len(next.GetLabels())+len(next.GetOwnerReferences()) == 0
		if written == resource && next.GetName() == made.name && !onlyAnnotates {
			t.Errorf("the operator writes %s %s", resource, made.name)
		}
		return nil
	}

	if !made.used {
		isNamed := func() bool {
			return strings.Contains(w.Messages(), made.name+" exists and does not belong to this network")
		}
		if resource == "statefulsets" { // the fake Kubernetes would run it as the network's
			w.Must(w.Reconcile(w.R))
		} else {
			w.Until("the status names the object", isNamed)
		}
		if !isNamed() {
			t.Errorf("the status does not name the object:\n%s", w.Messages())
		}
		w.Must(w.API.Delete(t.Context(), o))
		w.Admit = nil
	}
	w.Settle()
}

// A cloud removes the load balancer of a deleted network before its Service goes.
func TestAnObjectThatIsBeingDeletedIsWaitedFor(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	yes := true
	old := &corev1.Service{
		Name: desired.APIServiceName(fakecluster.Name), Namespace: fakecluster.Namespace, Finalizers: []string{"example.com/cloud-cleanup"},
		OwnerReferences: []metav1.OwnerReference{{
			APIVersion: v1alpha1.GroupVersion.String(), Kind: "PoSNetwork", Name: fakecluster.Name,
			UID: "earlier", Controller: &yes,
		}},
	}
	w.Must(w.API.Create(t.Context(), old))
	w.Must(w.API.Delete(t.Context(), old))
	r := w.Operator()
	w.Rounds(r, 8)
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
	w.WantCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, v1alpha1.ReasonWaitingForDeletion, "Service demo-api of an earlier owner")
	w.Get(old.Name, old)
	old.Finalizers = nil
	w.Must(w.API.Update(t.Context(), old))
	w.UntilReady(r)
	if !w.Get(old.Name, old) || old.OwnerReferences[0].UID == "earlier" {
		t.Errorf("the Service belongs to %v", old.OwnerReferences)
	}
}

func TestAnObjectOfAnotherOwnerIsLeftAlone(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	theirs := &corev1.ConfigMap{Name: desired.LiveName(fakecluster.Name), Namespace: fakecluster.Namespace,
		Data: map[string]string{"a": "b"}}
	w.Must(w.API.Create(t.Context(), theirs))
	r := w.Operator()
	for range 3 {
		w.Must(w.Reconcile(r))
	}
	if c := w.Condition(v1alpha1.ConditionDegraded); c.Reason != v1alpha1.ReasonConflict || !strings.Contains(c.Message, theirs.Name) {
		t.Errorf("Degraded is %+v", c)
	}
	w.Get(theirs.Name, theirs)
	if len(theirs.Data) != 1 || theirs.Data["a"] != "b" {
		t.Errorf("it was changed: %v", theirs.Data)
	}
	w.Must(w.API.Delete(t.Context(), theirs))
	w.UntilReady(r)
}

// A namespace restored from a backup, or an orphaning deletion, leaves objects without owners.
func TestObjectsWithoutOwnersAreTakenUpAgain(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{faucet: {enabled: true}}`)
	w.UntilReady(w.Operator())
	hash := w.OnlyGenesis()
	n := w.Network()
	w.Owned(n, func(o client.Object) error {
		o.SetOwnerReferences(nil)
		return w.API.Update(t.Context(), o)
	})
	n.UID = types.UID("restored")
	n.Status = v1alpha1.PoSNetworkStatus{}
	w.Must(w.API.Delete(t.Context(), n))
	n.ResourceVersion = ""
	w.Must(w.API.Create(t.Context(), n))
	w.UntilReady(w.Operator())
	if w.OnlyGenesis() != hash {
		t.Error("there is another genesis")
	}
	for name, o := range map[string]client.Object{fakecluster.Name: w.Set(), desired.APIServiceName(fakecluster.Name): &corev1.Service{}} {
		if w.Get(name, o); !metav1.IsControlledBy(o, w.Network()) {
			t.Errorf("%s belongs to %+v", name, o.GetOwnerReferences())
		}
	}
}

// An orphaning deletion removes the owners while the operator still sees the network as it was.
func TestANetworkThatIsBeingDeletedIsNotWrittenBackAsOwner(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {retention: Delete}, faucet: {enabled: true}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Must(w.Reconcile(r))
	n := w.Network()
	w.Owned(n, func(o client.Object) error {
		o.SetOwnerReferences(nil)
		return w.API.Update(t.Context(), o)
	})
	deleted := interceptor.Funcs{Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
		err := c.Get(ctx, key, o, opts...)
		if n, ok := o.(*v1alpha1.PoSNetwork); ok {
			now := metav1.NewTime(w.Clock)
			n.DeletionTimestamp = &now
		}
		return err
	}}
	r.Reader = interceptor.NewClient(w.API, deleted)
	for range 3 {
		w.Must(w.Reconcile(r))
	}
	w.Owned(n, func(o client.Object) error {
		t.Errorf("%T %s belongs to the network that is being deleted", o, o.GetName())
		return nil
	})
}
