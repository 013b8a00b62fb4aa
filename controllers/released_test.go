package controllers_test

import (
	"os"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/hack/testing/require"
)

// The operator of release 0.8.0 has written these for a rollout whose pods the API server refused. Never change them.
const (
	releasedTemplates = "testdata/0.8.0/templates.json"
	releasedStatus    = "testdata/0.8.0/status.json"
)

// Without the mark, the rollout would not continue when the cause of the refusal is gone.
func TestARefusedTemplateOfRelease080IsStillKnownAsRefused(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(releasedTemplates)
	require.NoError(t, err)
	stored := strings.TrimSpace(string(text))

	set := &appsv1.StatefulSet{}
	metav1.SetMetaDataAnnotation(&set.ObjectMeta, desired.TemplatesAnnotation, stored)
	got := desired.TemplatesOf(set)
	if got.Good == nil || got.Failed == nil || !got.Failed.Refused || got.Text() != stored {
		t.Errorf("got %s, want %s", got.Text(), stored)
	}
}

func TestTheVersionsInAStatusOfRelease080AreRead(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(releasedStatus)
	require.NoError(t, err)

	var got v1alpha1.PoSNetworkStatus
	require.NoError(t, yaml.UnmarshalStrict(text, &got))
	if got.OperatorVersion != "v0.8.0" || got.NodeVersions == "" || got.NodeVersions != controllers.NodeVersions(got.Validators) {
		t.Errorf("got the operator %q and the nodes %q, want v0.8.0 and %q",
			got.OperatorVersion, got.NodeVersions, controllers.NodeVersions(got.Validators))
	}
}

// The operator of release 0.9.0 has written these annotations on a platform that adds a mirror to each image. Never change them.
func TestTheDeclaredImageOfRelease090IsRead(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/0.9.0/statefulset-annotations.json")
	require.NoError(t, err)
	set := &appsv1.StatefulSet{}
	require.NoError(t, yaml.UnmarshalStrict(text, &set.Annotations))

	images, inputs := desired.DeclaredImagesOf(set), set.Annotations[desired.PodInputsAnnotation]
	if images[inputs] != "posnet:v1" {
		t.Errorf("got the images %v, want posnet:v1 for the template %q", images, inputs)
	}
}
