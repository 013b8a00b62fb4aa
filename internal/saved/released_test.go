package saved

import (
	"context"
	"encoding/json"
	"os"
	"slices"
	"testing"

	"filippo.io/age"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/hack/testing/require"
)

// Release 0.7.0 has saved a network whose Secrets have no real keys. Never change these files.
const (
	releasedFile = "testdata/0.7.0.age"
	// releasedObjects has the network with its marker, its objects, and the Secret web-restore of a restore.
	releasedObjects = "testdata/0.7.0-cluster.json"
)

// clusterWith answers kubectl get, by name or by the label of a network.
func clusterWith(objects []*Object) *Cluster {
	get := func(_ context.Context, _ []byte, args ...string) ([]byte, error) {
		var items []*Object
		for _, o := range objects {
			selector := "--selector=" + networkLabel + "=" + o.Metadata.Labels[networkLabel]
			if slices.Contains(args, o.Ref().argument()) || slices.Contains(args, selector) {
				items = append(items, o)
			}
		}
		return json.Marshal(Fields{"kind": "List", "items": items})
	}
	return &Cluster{Kubectl: get}
}

func readReleased(t *testing.T) (f *File, objects []*Object) {
	t.Helper()
	f, err := ReadFile(releasedFile, []age.Identity{archivetest.Identity(t, "fixture")})
	require.NoError(t, err)
	text, err := os.ReadFile(releasedObjects)
	require.NoError(t, err)
	require.NoError(t, unmarshal(text, &objects))
	return f, objects
}

// If the digests were computed differently, an upgrade would report every saved file as out of date.
func TestASaveOfRelease070IsStillCurrent(t *testing.T) {
	t.Parallel()
	f, objects := readReleased(t)
	got := clusterWith(objects).CheckLastSave(t.Context(), "web")
	if want := (&LastSave{Time: f.SavedAt}); !sameJSON(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestACopyOfASavedNetworkDoesNotCountAsSaved(t *testing.T) {
	t.Parallel()
	_, objects := readReleased(t)
	network := objects[0]
	network.Metadata.UID = "another"

	if got := clusterWith(objects).CheckLastSave(t.Context(), "web"); !sameJSON(got, &LastSave{}) {
		t.Errorf("got %+v, want no recorded save", got)
	}
}

func TestTheNamespaceLabelsAndTheDateOfRelease070AreRead(t *testing.T) {
	t.Parallel()
	f, objects := readReleased(t)
	if f.NamespaceLabels["team"] != "payments" {
		t.Errorf("got the labels %v, want team=payments", f.NamespaceLabels)
	}
	if got := clusterWith(objects).DatesOf(t.Context(), "web", nil, 0).SavedAt; !got.Equal(f.SavedAt) {
		t.Errorf("the restore is of a file from %v, want %v", got, f.SavedAt)
	}
}
