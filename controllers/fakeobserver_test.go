package controllers

import (
	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/backup"
	"github.com/posnet/posnet/controllers/internal/bootstrap"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/observe"
	"github.com/posnet/posnet/controllers/internal/view"
)

// objectsOf is the access of an operator to the objects of a network, without its memory.
func objectsOf(r *Reconciler, n *v1alpha1.PoSNetwork) *kube.Objects {
	return &kube.Objects{Network: n, Cache: r.Client, APIReader: r.Reader, Now: r.Now, Memory: &kube.Memory{}, Events: r.Events, Log: r.Log}
}

// observation is what an operator would observe without its memory.
func (w *fakeCluster) observation(r *Reconciler) *view.Observation {
	w.t.Helper()
	reader := &observe.Reader{
		Objects: objectsOf(r, w.network()), Nodes: r.Nodes, Now: r.Now, PollInterval: r.Config.PollInterval,
		Memory: &observe.Memory{}, Backup: &backup.Memory{}, EndedPods: &observe.EndedPods{},
		Domains: view.Domains{Configured: r.Config.ClusterDomain}, ReadyToBegin: new(bootstrap.Memory).ReadyToBegin,
	}
	o, err := reader.Observe(reader.Memory.WithPins(w.t.Context()))
	w.must(err)
	return o
}
