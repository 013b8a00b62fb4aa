package observe

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/view"
)

func TestTheOperatorSendsTheFirstTokenThatIsNeitherCommentedOutNorReadOnly(t *testing.T) {
	t.Parallel()
	const want = "kept-0123456789abcdef"
	const file = "\ufeff#old-0123456789abcdef\r\naudit-0123456789abcdef audit read-only\r\n" + want + " operator\r\n"
	n := &v1alpha1.PoSNetwork{Spec: v1alpha1.PoSNetworkSpec{API: v1alpha1.APISpec{TokenSecret: "tokens"}}}
	secret := &corev1.Secret{Name: "tokens", Data: map[string][]byte{desired.TokenKey: []byte(file)}}
	r := &Reader{Objects: &kube.Objects{Network: n, APIReader: fake.NewFakeClient(secret)}}
	o := &view.Observation{Network: n, Pods: []*view.Pod{{Pod: &corev1.Pod{}}}}

	if err := r.observeTokens(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	if got := o.Pods[0].Token.Value; got != want {
		t.Errorf("the token is %q, want %q", got, want)
	}
}
