package controllers

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/controllers/desired"
)

func TestTheOperatorSendsTheFirstTokenThatIsNotCommentedOut(t *testing.T) {
	t.Parallel()
	const want = "kept-0123456789abcdef"
	w := newFakeCluster(t, `{api: {tokenSecret: tokens}}`)
	o := &observation{net: w.network()}
	w.must(w.api.Create(t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: o.net.Namespace, Name: "tokens"},
		Data:       map[string][]byte{desired.TokenKey: []byte("\ufeff#old-0123456789abcdef\r\n" + want + "\r\n")},
	}))

	if err := w.operator().observeAPIToken(t.Context(), o); err != nil || o.apiToken != want {
		t.Errorf("the token is %q (%v), want %q", o.apiToken, err, want)
	}
}
