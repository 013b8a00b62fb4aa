package saved

import (
	"context"
	"encoding/json"
	"os"
	"slices"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/hack/testing/require"
)

// The code of these releases has saved a network whose Secrets have no real keys, as testdata/RELEASE.age. The file
// RELEASE-cluster.json has the network with its marker, and its objects. That of 0.7.0 also has the Secret web-restore of
// a restore, and that of 0.11.0 a desk and a webhook with their claims. Never change these files.
var releases = []string{"0.7.0", "0.10.0", "0.11.0"}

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

func readReleased(t *testing.T, release string) (f *File, objects []*Object) {
	t.Helper()
	f, err := ReadFile("testdata/"+release+".age", []age.Identity{archivetest.Identity(t, "fixture")})
	require.NoError(t, err)
	text, err := os.ReadFile("testdata/" + release + "-cluster.json")
	require.NoError(t, err)
	require.NoError(t, unmarshal(text, &objects))
	return f, objects
}

// If the digests were computed differently, an upgrade would report every saved file as out of date.
func TestASaveOfAReleaseIsStillCurrent(t *testing.T) {
	t.Parallel()
	for _, release := range releases {
		f, objects := readReleased(t, release)
		got := clusterWith(objects).CheckLastSave(t.Context(), "web")
		if want := (&LastSave{Time: f.SavedAt}); !sameJSON(got, want) {
			t.Errorf("%s: got %+v, want %+v", release, got, want)
		}
	}
}

// releasedSample is what the saves from 0.10.0 on have in common.
func releasedSample(t *testing.T, release string, savedAt time.Time) *File {
	t.Helper()
	want := sample(t)
	want.SavedAt = savedAt
	want.Treasury, want.Image = "pos1treasury", "posnet:"+release
	want.NamespaceLabels = map[string]string{"team": "payments"}

	treasury, genesis, claim := want.Objects[0], want.Objects[1], want.Objects[2]
	claim.Metadata.Labels = map[string]string{"posnet.dev/network": "web"}
	tokens := &Object{
		APIVersion: "v1", Kind: "Secret", Metadata: Metadata{Name: "web-issued-tokens"},
		Data: map[string]string{"tokens.json": "eyJwYXlyb2xsIjp7ImN1cnJlbnQiOnt9fX0="},
	}
	want.Objects = []*Object{tokens, treasury, claim, genesis}
	return want
}

func TestASaveOfRelease0100IsReadWhole(t *testing.T) {
	t.Parallel()
	want := releasedSample(t, "0.10.0", time.Date(2027, time.January, 5, 12, 13, 33, 0, time.UTC))
	if got, _ := readReleased(t, "0.10.0"); !sameJSON(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestASaveOfRelease0110IsReadWholeAndNamesItsVolumes(t *testing.T) {
	t.Parallel()
	got, objects := readReleased(t, "0.11.0")
	want := releasedSample(t, "0.11.0", time.Date(2027, time.January, 9, 1, 34, 19, 0, time.UTC))
	want.Network.Spec = objects[0].Spec

	claim := func(component, volume string) *Object {
		labels := map[string]string{"posnet.dev/network": "web", "app.kubernetes.io/component": component}
		return &Object{
			APIVersion: "v1", Kind: "PersistentVolumeClaim", Metadata: Metadata{Name: "web-" + component, Labels: labels},
			Spec: Fields{"volumeName": volume},
		}
	}
	beforeGenesis := len(want.Objects) - 1
	want.Objects = slices.Insert(want.Objects, beforeGenesis, claim("desk-finance", "pv-2"), claim("webhook-erp", "pv-3"))

	if !sameJSON(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestACopyOfASavedNetworkDoesNotCountAsSaved(t *testing.T) {
	t.Parallel()
	_, objects := readReleased(t, "0.7.0")
	network := objects[0]
	network.Metadata.UID = "another"

	if got := clusterWith(objects).CheckLastSave(t.Context(), "web"); !sameJSON(got, &LastSave{}) {
		t.Errorf("got %+v, want no recorded save", got)
	}
}

func TestTheNamespaceLabelsAndTheDateOfRelease070AreRead(t *testing.T) {
	t.Parallel()
	f, objects := readReleased(t, "0.7.0")
	if f.NamespaceLabels["team"] != "payments" {
		t.Errorf("got the labels %v, want team=payments", f.NamespaceLabels)
	}
	if got := clusterWith(objects).DatesOf(t.Context(), "web", nil, 0).SavedAt; !got.Equal(f.SavedAt) {
		t.Errorf("the restore is of a file from %v, want %v", got, f.SavedAt)
	}
}
