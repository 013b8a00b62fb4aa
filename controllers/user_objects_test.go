package controllers

import (
	"maps"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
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
		"serviceaccounts": {{name: testName, object: &corev1.ServiceAccount{}}},
		"secrets":         {{name: desired.TokenName(testName), object: &corev1.Secret{Data: userToken}, used: true}},
		"configmaps":      {{name: testName + "-live", object: &corev1.ConfigMap{}}},
		"services": {
			{name: desired.PeerServiceName(testName), object: &corev1.Service{}},
			{name: deskName, object: &corev1.Service{}},
		},
		"persistentvolumeclaims": {
			{name: desired.ClaimName(testName, 0), object: userClaim(0, "10Gi"), used: true},
			{name: deskName, object: userClaim(0, "1Gi")},
		},
		"pods":                 {{name: desired.PodName(testName, 1), object: &corev1.Pod{}}},
		"statefulsets":         {{name: testName, object: &appsv1.StatefulSet{}}},
		"pods/eviction":        nil, // no object is stored
		"poddisruptionbudgets": {{name: testName, object: &policyv1.PodDisruptionBudget{}}},
		"networkpolicies":      {{name: testName, object: &networkingv1.NetworkPolicy{}}},
		"ingresses":            {{name: deskName, object: &networkingv1.Ingress{}}},
		"deployments":          {{name: writerName, object: &appsv1.Deployment{}}},
		"cronjobs":             {{name: writerName + "-verify", object: &batchv1.CronJob{}}},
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
	w, o := newCompanyCluster(t), made.object
	o.SetNamespace(testNamespace)
	o.SetName(made.name)
	w.must(w.api.Create(t.Context(), o))
	w.admit = func(written string, next client.Object) error {
		// A token gets the annotations that keep GitOps from pruning it.
		onlyAnnotates := resource == "secrets" && len(next.GetLabels())+len(next.GetOwnerReferences()) == 0
		if written == resource && next.GetName() == made.name && !onlyAnnotates {
			t.Errorf("the operator writes %s %s", resource, made.name)
		}
		return nil
	}

	if !made.used {
		isNamed := func() bool {
			return strings.Contains(w.messages(), made.name+" exists and does not belong to this network")
		}
		if resource == "statefulsets" { // the fake Kubernetes would run it as the network's
			w.must(w.reconcile(w.r))
		} else {
			w.until("the status names the object", isNamed)
		}
		if !isNamed() {
			t.Errorf("the status does not name the object:\n%s", w.messages())
		}
		w.must(w.api.Delete(t.Context(), o))
		w.admit = nil
	}
	w.settle()
}
