package companion

import (
	"context"
	"encoding/json"
	"os"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/hack/testing/require"
)

// The operator of release 0.9.0 has written these for a backup, on a platform that adds a mirror and a sidecar.
// Never change them.
const (
	releasedConfigMap = "testdata/0.9.0/configmap-annotations.json"
	releasedCronJob   = "testdata/0.9.0/cronjob-annotations.json"
)

func readAnnotations(t *testing.T, file string) (annotations map[string]string) {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, &annotations))
	return annotations
}

// annotatedCluster can only be read. Each of its objects has the same annotations.
type annotatedCluster struct {
	Cluster
	annotations map[string]string
}

func (c annotatedCluster) Get(_ context.Context, _ string, into client.Object) (found bool, err error) {
	into.SetAnnotations(c.annotations)
	return true, nil
}

func TestThePlacementOfRelease090IsRead(t *testing.T) {
	t.Parallel()
	annotations := readAnnotations(t, releasedConfigMap)
	r := &Runner{Cluster: annotatedCluster{annotations: annotations}, Nodes: desired.Input{Network: &v1alpha1.PoSNetwork{}}}
	live := &corev1.PodSpec{Containers: []corev1.Container{{Name: "backup", Image: "mirror/posnet:v1"}}}

	declared, err := r.declaredPlacement(t.Context(), &Spec{Name: "backup"}, live)
	require.NoError(t, err)
	got, err := json.Marshal(declared)
	require.NoError(t, err)
	if want := annotations[placementAnnotation]; string(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// The operator has deleted the pod of that Job, so only the annotation tells that it has succeeded.
func TestASuccessOfRelease090StillCounts(t *testing.T) {
	t.Parallel()
	cron, job := &batchv1.CronJob{}, &batchv1.Job{}
	cron.Annotations = readAnnotations(t, releasedCronJob)
	job.UID = "00000000-0000-0000-0000-000000000017"

	want := time.Date(2023, time.November, 14, 22, 15, 20, 0, time.UTC)
	if got := succeededAt(cron, job, nil); !got.Equal(want) {
		t.Errorf("the Job has succeeded at %v, want %v", got, want)
	}
}
