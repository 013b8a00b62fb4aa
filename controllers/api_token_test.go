package controllers

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/controllers/desired"
)

func TestTheOperatorSendsTheFirstTokenThatIsNeitherCommentedOutNorReadOnly(t *testing.T) {
	t.Parallel()
	const want = "kept-0123456789abcdef"
	const file = "\ufeff#old-0123456789abcdef\r\naudit-0123456789abcdef audit read-only\r\n" + want + " operator\r\n"
	w := newFakeCluster(t, `{api: {tokenSecret: tokens}}`)
	o := &observation{net: w.network(), pods: []*podView{{pod: &corev1.Pod{}}}}
	w.must(w.api.Create(t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: o.net.Namespace, Name: "tokens"},
		Data:       map[string][]byte{desired.TokenKey: []byte(file)},
	}))

	w.must(w.operator().observeTokens(t.Context(), o))
	if got := o.pods[0].token.value; got != want {
		t.Errorf("the token is %q, want %q", got, want)
	}
}
