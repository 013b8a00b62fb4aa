package controllers

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestBackedUpIsUnknownWhileTheNetworkCannotBeObserved(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, oneValidator)
	w.declare("s3://books/a")
	w.settle()
	w.wantBackedUp("")

	genesis := &corev1.ConfigMap{}
	w.get(testName+"-genesis", genesis)
	w.must(w.api.Delete(t.Context(), genesis))
	genesis.ResourceVersion, genesis.BinaryData, genesis.Data = "", nil, map[string]string{"genesis.json": "damaged"}
	w.must(w.api.Create(t.Context(), genesis))
	w.wait(time.Second)

	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonGenesisInvalid, "")
	w.wantCondition(backedUp, metav1.ConditionUnknown, v1alpha1.ReasonNotYetKnown, "cannot check the backup")
}
