package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
)

// A network begins on claims without labels. Once they are deleted, a rollout waits until the manual's script has saved them.
func TestKeysOnTheUsersClaimsSurviveTheirDeletion(t *testing.T) {
	onlyInFull(t)
	parallel(t)
	e := cluster(t)
	namespace, s := e.namespace(t), sample(t, "demo.yaml")
	for ordinal := range last + 1 {
		must(t, e.api.Create(t.Context(), &corev1.PersistentVolumeClaim{
			Namespace: namespace, Name: fmt.Sprintf("data-%s-%d", s.Name, ordinal),
			Spec: corev1.PersistentVolumeClaimSpec{
				AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
				Resources: corev1.VolumeResourceRequirements{
					Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")},
				},
			},
		}))
	}
	n := e.apply(t, namespace, s)
	n.becomesStable()
	pods, address := n.pods(), n.addressOf(last)

	must(t, e.api.DeleteAllOf(t.Context(), &corev1.PersistentVolumeClaim{}, client.InNamespace(namespace)))
	n.typed(t.TempDir(), "kubectl rollout restart statefulset/"+n.name)
	n.reports(v1alpha1.ConditionDegraded, v1alpha1.ReasonKeysAtRisk)
	if now := n.pods(); !slices.Equal(now, pods) {
		t.Fatalf("pods were\n%v\nand are\n%v", pods, now)
	}

	n.typed(t.TempDir(), scripts(t, "troubleshooting.md", "### KeysAtRisk")[1])
	n.becomesStable()
	if now := n.pods(); slices.Equal(now, pods) || n.addressOf(last) != address {
		t.Errorf("the rollout has not happened, or the validator %s has lost its keys: %s", address, strings.Join(now, ", "))
	}
}
