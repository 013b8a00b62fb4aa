package fakecluster

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
)

// Setting is one of those that nodes read again while they run; empty where there is none.
func (w *Cluster) Setting(key string) string {
	w.T.Helper()
	live := &corev1.ConfigMap{}
	if !w.Get(desired.LiveName(Name), live) {
		w.T.Fatal("there are no live settings")
	}
	return live.Data[key]
}

func (w *Cluster) WantKeptBlocks(when, want string) {
	w.T.Helper()
	w.Must(w.Reconcile(w.Operator()))
	if got := w.Setting(desired.KeepBlocksKey); got != want {
		w.T.Errorf("%s nodes keep %q blocks, want %q:\n%s", when, got, want, w.Messages())
	}
}
