package kube

import (
	"encoding/json"
	"os"
	"testing"

	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/posnet/posnet/hack/testing/require"
)

// The operator of release 0.9.0 has applied this manifest, and annotated the Ingress, whose host admission had replaced.
// Never change them.
const (
	releasedManifest = "testdata/0.9.0/manifest.json"
	releasedAdmitted = "testdata/0.9.0/admitted.json"
)

// With another hash, an upgrade of the operator would write every adjusted object again.
func TestWhatRelease090RecordedAsAdmittedIsNoDifference(t *testing.T) {
	t.Parallel()
	manifest, live := &unstructured.Unstructured{}, &networkingv1.Ingress{}
	for file, into := range map[string]any{releasedManifest: manifest, releasedAdmitted: live} {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(text, into))
	}

	if at, err := differingPath(manifest, live); err != nil || at != "" {
		t.Errorf("got a difference at %q, %v; want none", at, err)
	}

	live.Spec.Rules[0].Host = "edited.example.com"
	if at, err := differingPath(manifest, live); err != nil || at == "" {
		t.Errorf("got a difference at %q, %v; want that of the edited host", at, err)
	}
}
