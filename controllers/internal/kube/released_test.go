package kube_test

import (
	"encoding/json"
	"os"
	"testing"

	networkingv1 "k8s.io/api/networking/v1"

	"github.com/posnet/posnet/controllers/internal/fakecluster"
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
	manifest, live := &networkingv1.Ingress{}, &networkingv1.Ingress{}
	for file, into := range map[string]any{releasedManifest: manifest, releasedAdmitted: live} {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(text, into))
	}
	clear(manifest.Annotations) // Apply adds the hash of the manifest
	live.ResourceVersion = ""

	w := fakecluster.New(t, fakecluster.OnePod)
	require.NoError(t, w.API.Create(t.Context(), live))
	objects := fakecluster.ObjectsOf(w.Operator(), w.Network())

	if found, err := objects.Apply(t.Context(), manifest); err != nil || len(found) > 0 || w.Writes > 0 {
		t.Fatalf("got %d writes, %v and %v; want none", w.Writes, found, err)
	}

	live.Spec.Rules[0].Host = "edited.example.com"
	require.NoError(t, w.API.Update(t.Context(), live))
	if _, err := objects.Apply(t.Context(), manifest); err != nil || w.Writes == 0 {
		t.Errorf("got %d writes and %v; want that the edited host is reverted", w.Writes, err)
	}
}
