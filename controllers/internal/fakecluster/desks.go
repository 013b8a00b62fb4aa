package fakecluster

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// Two addresses with valid checksums.
const (
	Acme = "pos132yw8ht5p8cetl2jmvknewjawt9xwzdlrk2pyxlnwjyqrdq0dawqz2t6gu"
	Mill = "pos132r4llc7kwz9z4m6e4d0aeq9g4jk3htu38sfpp36q4tmc7h5nutsw77840"
)

const DeskName = Name + "-desk-finance"

// DeskCluster is a cluster that also runs the pod of one desk.
type DeskCluster struct{ *BooksCluster }

// NewServingDesk has a desk with an address book. more are further fields of the spec.
func NewServingDesk(t *testing.T, more string) DeskCluster {
	t.Helper()
	const desk = `desks: [{name: finance, accounts: [` + Acme + `, ` + Mill + `], addressBookConfigMap: payees}]`
	w := DeskCluster{NewBooksCluster(t, `{validators: {replicas: 1}, `+desk+`, `+more+`}`)}
	w.WantDesks(v1alpha1.ReasonFailing, "ConfigMap payees does not exist")

	w.Must(w.API.Create(t.Context(), &corev1.ConfigMap{
		Namespace: Namespace, Name: "payees",
		Data: map[string]string{v1alpha1.AddressBookKey: "name,address\n"},
	}))
	w.Settle()
	w.WantDesks(v1alpha1.ReasonReady, "")
	return w
}

func (w DeskCluster) Settle() {
	w.T.Helper()
	for range 3 {
		w.Wait(0)
		w.Kubernetes()
		w.RunPod(DeskName)
	}
	w.Wait(0)
}

func (w DeskCluster) WantDesks(reason, text string) {
	w.T.Helper()
	status := metav1.ConditionUnknown
	switch reason {
	case v1alpha1.ReasonReady:
		status = metav1.ConditionTrue
	case v1alpha1.ReasonFailing:
		status = metav1.ConditionFalse
	}
	w.WantCondition(v1alpha1.ConditionDesksReady, status, reason, text)
}

func (w DeskCluster) SetTokens(name, list string) {
	w.T.Helper()
	secret := &corev1.Secret{}
	w.Get(name, secret)
	secret.Data[desired.TokenKey] = []byte(list)
	w.Must(w.API.Update(w.T.Context(), secret))
}

func (w DeskCluster) FirstToken(name string) string {
	w.T.Helper()
	secret := &corev1.Secret{}
	w.Get(name, secret)
	return tokenfile.First(secret.Data[desired.TokenKey])
}

const (
	RecordsPodName = Name + "-records-finance"
	WithDesk       = `desks: [{name: finance, accounts: [` + Acme + `]}]`
)

// ReportDesks makes the writer report these problems, by desk.
func (w *BackedUpCluster) ReportDesks(problems map[string]string) {
	w.Change = func(s *progress.Status) { s.Desks = problems }
}

// endRecordsPod is the kubelet of the pod that restores the records of the desk, if there is one.
func (w *Cluster) endRecordsPod(end *corev1.ContainerState) {
	w.T.Helper()
	if pod := (&corev1.Pod{}); w.Get(RecordsPodName, pod) {
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "records-finance", State: *end}}
		w.Must(w.API.Status().Update(w.T.Context(), pod))
	}
}
