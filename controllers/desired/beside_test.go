package desired_test

import (
	"testing"

	"github.com/posnet/posnet/controllers/desired"
)

func TestAPodBesideTheNodesDoesNotGetTheServiceAccountOfARestore(t *testing.T) {
	t.Parallel()
	in := input(network(t, "demo", `{restore: {url: "s3://books/demo", serviceAccountName: bucket}}`))
	in.Restore = true
	pod, err := desired.ComponentPod(in, "webhook-erp", nil, nil)
	if err != nil || pod.Spec.ServiceAccountName != "demo" {
		t.Errorf("the pod has the ServiceAccount %q, want demo: %v", pod.Spec.ServiceAccountName, err)
	}
}
