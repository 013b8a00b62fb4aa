package controllers

import (
	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/addons"
	"github.com/posnet/posnet/controllers/internal/bootstrap"
	"github.com/posnet/posnet/controllers/internal/diagnose"
	"github.com/posnet/posnet/controllers/internal/durable"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/observe"
	"github.com/posnet/posnet/controllers/internal/peering"
	"github.com/posnet/posnet/controllers/internal/signers"
	"github.com/posnet/posnet/controllers/internal/treasury"
	"github.com/posnet/posnet/controllers/internal/treasurycopy"
	"github.com/posnet/posnet/controllers/internal/trustedblock"
	"github.com/posnet/posnet/controllers/internal/volumes"
	"github.com/posnet/posnet/controllers/internal/workload"
)

// subjects are the packages that read and write for one network, each with its part of the memory.
type subjects struct {
	observer     *observe.Reader
	bootstrap    *bootstrap.Syncer
	durable      *durable.Syncer
	trustedBlock *trustedblock.Chooser
	workload     *workload.Syncer
	volumes      *volumes.Syncer
	treasury     *treasury.Syncer
	treasuryCopy *treasurycopy.Syncer
	signers      *signers.Syncer
	peering      *peering.Syncer
	addons       *addons.Syncer
	diagnoser    *diagnose.Diagnoser
}

func (r *Reconciler) subjects(n *v1alpha1.PoSNetwork) subjects {
	m, objects := r.memoryOf(n), r.objects(n)
	return subjects{
		observer: &observe.Reader{
			Objects: objects, Nodes: r.Nodes, Now: r.Now, Memory: &m.observe,
			PollInterval: r.Config.PollInterval, Backup: &m.addons.Backup, EndedPods: &r.endedPods, Domains: r.Config.domains(),
			ReadyToBegin: m.bootstrap.ReadyToBegin,
		},
		bootstrap:    &bootstrap.Syncer{Objects: objects, Nodes: r.Nodes, Memory: &m.bootstrap},
		durable:      &durable.Syncer{Objects: objects},
		trustedBlock: &trustedblock.Chooser{Nodes: r.Nodes, Now: r.Now, Memory: &m.trustedBlock},
		workload:     &workload.Syncer{Objects: objects, Now: r.Now, Memory: &m.workload},
		volumes:      &volumes.Syncer{Objects: objects, Now: r.Now, Memory: &m.volumes},
		treasury:     &treasury.Syncer{Objects: objects, Nodes: r.Nodes, Now: r.Now},
		signers:      &signers.Syncer{Objects: objects},
		peering:      &peering.Syncer{Objects: objects, Now: r.Now},
		addons:       &addons.Syncer{Objects: objects, Nodes: r.Nodes, Now: r.Now, Memory: &m.addons},
		diagnoser:    &diagnose.Diagnoser{Objects: objects, Now: r.Now},
		treasuryCopy: &treasurycopy.Syncer{
			Objects: objects, Now: r.Now, Memory: &m.treasuryCopy, Namespace: r.Config.Namespace, Namespaced: r.Config.Namespaced,
		},
	}
}

func (r *Reconciler) objects(n *v1alpha1.PoSNetwork) *kube.Objects {
	return &kube.Objects{
		Network: n, Cache: r.Client, APIReader: r.Reader, Now: r.Now, Memory: &r.memoryOf(n).kube,
		Events: r.Events, Log: r.logger(n.Namespace, n.Name),
	}
}
