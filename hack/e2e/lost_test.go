package e2e

import (
	"context"
	"errors"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
)

// The keys survive the deletion of a claim by the manual's script. A validator whose machine is gone is then replaced.
func TestKeysAreSavedAndALostValidatorIsReplaced(t *testing.T) {
	if testing.Short() || os.Getenv("POSNET_E2E_LOCALKUBE") == "" {
		t.Skip("takes minutes, and needs the local volumes of the embedded cluster")
	}
	parallel(t)
	e := cluster(t)
	s := sample(t, "demo.yaml")
	s.Spec.Validators.ReplaceLostAfter = &metav1.Duration{Duration: 20 * time.Second}
	s.Spec.Params.MaxIdle = &metav1.Duration{Duration: time.Second} // a replacement needs blocks
	n := e.apply(t, e.namespace(t), s)
	n.becomesStable()
	declared := pos(t, string(n.get().Spec.Validators.Stake))
	address, volume := n.addressOf(last), n.volumeOf(last)
	t.Cleanup(func() {
		reclaim := []byte(`{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}`)
		_ = e.api.Patch(context.Background(), volume, client.RawPatch(types.MergePatchType, reclaim))
	})

	claim := &corev1.PersistentVolumeClaim{Namespace: n.namespace, Name: "data-" + n.pod(last)}
	must(t, e.api.Delete(t.Context(), claim))
	n.reports(v1alpha1.ConditionDegraded, v1alpha1.ReasonKeysAtRisk)
	save := scripts(t, "troubleshooting.md", "### KeysAtRisk")[0]
	n.typed(t.TempDir(), strings.Replace(save, "0 1 2 3", strconv.Itoa(last), 1))
	n.becomesStable()
	if now := n.addressOf(last); now != address {
		t.Fatalf("the validator was %s and is %s", address, now)
	}

	n.moveToMissingMachine(n.volumeOf(last))
	pod, err := n.getPod(t.Context(), last)
	must(t, err)
	must(t, e.api.Delete(t.Context(), pod))
	eventually(t, "the validator has a successor", func(context.Context) error {
		isSuccessor := func(v v1alpha1.ValidatorStatus) bool {
			return v.Ordinal == last && v.Address != "" && v.Address != address.String()
		}
		if !slices.ContainsFunc(n.get().Status.Validators, isSuccessor) {
			return errors.New("its pod has the old keys, or none")
		}
		return nil
	})
	n.validate(last+1, declared)
	n.becomesStable()

	must(t, e.api.Get(t.Context(), client.ObjectKeyFromObject(volume), volume))
	if policy := volume.Spec.PersistentVolumeReclaimPolicy; policy != corev1.PersistentVolumeReclaimRetain {
		t.Errorf("the old volume has the reclaim policy %s", policy)
	}
}

func (n *network) volumeOf(ordinal int) *corev1.PersistentVolume {
	n.t.Helper()
	claim, volume := &corev1.PersistentVolumeClaim{}, &corev1.PersistentVolume{}
	must(n.t, n.api.Get(n.t.Context(), n.key("data-"+n.pod(ordinal)), claim))
	must(n.t, n.api.Get(n.t.Context(), client.ObjectKey{Name: claim.Spec.VolumeName}, volume))
	return volume
}

// moveToMissingMachine creates a volume again on a machine that does not exist, since its node affinity is immutable.
func (n *network) moveToMissingMachine(volume *corev1.PersistentVolume) {
	n.t.Helper()
	moved := &corev1.PersistentVolume{
		Name: volume.Name, Annotations: volume.Annotations,
		Spec: *volume.Spec.DeepCopy(),
	}
	moved.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimDelete
	moved.Spec.NodeAffinity.Required.NodeSelectorTerms[0].MatchExpressions[0].Values = []string{"missing-machine"}

	ctx := n.t.Context()
	must(n.t, n.api.Delete(ctx, volume))
	must(n.t, n.api.Patch(ctx, volume, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))))
	eventually(n.t, "the volume is created again", func(ctx context.Context) error { return n.api.Create(ctx, moved) })
}
