package observe

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
)

func TestAClaimForExistingDataLosesNoStake(t *testing.T) {
	t.Parallel()
	bound := map[string]string{"pv.kubernetes.io/bound-by-controller": "yes"}
	for name, c := range map[string]struct {
		annotations map[string]string
		spec        corev1.PersistentVolumeClaimSpec
		keys        *v1alpha1.SecretRef
		age         time.Duration
		lost        bool
	}{
		"a new claim": {age: time.Minute, lost: true},
		"a claim that may still get a saved volume": {},
		"a saved volume":           {annotations: bound, spec: corev1.PersistentVolumeClaimSpec{VolumeName: "saved"}},
		"a new claim, once bound":  {annotations: bound, spec: corev1.PersistentVolumeClaimSpec{VolumeName: "pv"}, lost: true},
		"a retained volume":        {spec: corev1.PersistentVolumeClaimSpec{VolumeName: "pv"}},
		"a snapshot":               {spec: corev1.PersistentVolumeClaimSpec{DataSource: &corev1.TypedLocalObjectReference{}}},
		"keys that a Secret holds": {keys: &v1alpha1.SecretRef{}},
	} {
		n := &v1alpha1.PoSNetwork{Name: "demo"}
		n.Spec.Validators.KeysSecretRef = c.keys
		meta := metav1.ObjectMeta{Name: desired.ClaimName("demo", 0), UID: "new", Annotations: c.annotations}
		cluster := &view.Cluster{Network: n, Claims: []*corev1.PersistentVolumeClaim{{ObjectMeta: meta, Spec: c.spec}}}
		if got := hasNewVolume(cluster, view.ValidatorRecord{Claim: "old", Volume: "saved"}, time.Time{}.Add(c.age)); got != c.lost {
			t.Errorf("%s: the keys count as lost: %t", name, got)
		}
	}
}
