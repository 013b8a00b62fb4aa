package companion

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/hack/testing/require"
)

func TestDeclaredResourcesReplaceOnlyTheDefaultsThatTheyNameOrContradict(t *testing.T) {
	t.Parallel()
	defaults := Resources{CPU: resource.MustParse("50m"), Memory: resource.MustParse("64Mi"), MemoryLimit: resource.MustParse("256Mi")}
	for declared, wanted := range map[string]string{
		`{}`:                          `{requests: {cpu: 50m, memory: 64Mi}, limits: {memory: 256Mi}}`,
		`{requests: {memory: 200Mi}}`: `{requests: {cpu: 50m, memory: 200Mi}, limits: {memory: 256Mi}}`,
		`{requests: {memory: 1Gi}}`:   `{requests: {cpu: 50m, memory: 1Gi}, limits: {memory: 1Gi}}`,
		`{limits: {memory: 32Mi}}`:    `{requests: {cpu: 50m, memory: 32Mi}, limits: {memory: 32Mi}}`,
		`{limits: {memory: "0"}}`:     `{requests: {cpu: 50m, memory: 64Mi}}`,
		`{limits: {cpu: 0.5}}`:        `{requests: {cpu: 50m, memory: 64Mi}, limits: {cpu: 500m, memory: 256Mi}}`,
	} {
		var owners v1alpha1.CompanionResources
		var want corev1.ResourceRequirements
		require.NoError(t, yaml.UnmarshalStrict([]byte(declared), &owners))
		require.NoError(t, yaml.UnmarshalStrict([]byte(wanted), &want))

		got := defaults.within(nil)
		desired.OverrideResources(got, &owners)
		if !equality.Semantic.DeepEqual(got, want) {
			t.Errorf("%s gives %v, want %s", declared, got.String(), wanted)
		}
	}
}
