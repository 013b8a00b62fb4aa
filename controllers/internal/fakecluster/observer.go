package fakecluster

import (
	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/internal/backup"
	"github.com/posnet/posnet/controllers/internal/bootstrap"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/observe"
	"github.com/posnet/posnet/controllers/internal/view"
)

// ObjectsOf is the access of an operator to the objects of a network, without its memory.
func ObjectsOf(r *controllers.Reconciler, n *v1alpha1.PoSNetwork) *kube.Objects {
	return &kube.Objects{Network: n, Cache: r.Client, APIReader: r.Reader, Now: r.Now, Memory: &kube.Memory{}, Events: r.Events, Log: r.Log}
}

// Observation is what an operator would observe without its memory.
func (w *Cluster) Observation(r *controllers.Reconciler) *view.Observation {
	w.T.Helper()
	reader := &observe.Reader{
		Objects: ObjectsOf(r, w.Network()), Nodes: r.Nodes, Now: r.Now, PollInterval: r.Config.PollInterval,
		Memory: &observe.Memory{}, Backup: &backup.Memory{}, EndedPods: &observe.EndedPods{},
		Domains: view.Domains{Configured: r.Config.ClusterDomain}, ReadyToBegin: new(bootstrap.Memory).ReadyToBegin,
	}
	o, err := reader.Observe(reader.Memory.WithPins(w.T.Context()))
	w.Must(err)
	return o
}
