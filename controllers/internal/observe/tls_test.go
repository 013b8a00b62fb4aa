package observe_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/apitls"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func TestANewAuthorityRestartsNoPodAndTheOldOneStaysWhileAPodServesIt(t *testing.T) {
	t.Parallel()
	w, old := fakecluster.StartWithTLS(t, time.Time{})
	before, refresh := w.PodIdentities(), w.Pods()[0].Annotations[desired.TLSAnnotation]

	next := w.Issue(time.Time{})
	w.RunFor(w.R, 2, time.Minute)
	w.WantEndpoint("https", old, next)
	if w.Copied() != w.Mounted {
		t.Error("the new certificate is served before clients have its authority")
	}

	w.RestartOperator()
	w.RunFor(w.R, 4, apitls.Propagation) // the kubelet refreshes nothing
	w.WantEndpoint("https", next, old)
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonStable, "")
	if w.Pods()[0].Annotations[desired.TLSAnnotation] == refresh {
		t.Error("the kubelet is not told to refresh the certificate")
	}

	w.Mounted = w.Copied()
	w.RunFor(w.R, 1, time.Second)
	w.WantEndpoint("https", next)
	w.WantRest(w.R)
	w.WantSamePods(before)
}
