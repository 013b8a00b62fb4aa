package controllers

import (
	"github.com/posnet/posnet/controllers/internal/addons"
	"github.com/posnet/posnet/controllers/internal/bootstrap"
	"github.com/posnet/posnet/controllers/internal/diagnose"
	"github.com/posnet/posnet/controllers/internal/durable"
	"github.com/posnet/posnet/controllers/internal/peering"
	"github.com/posnet/posnet/controllers/internal/signers"
	"github.com/posnet/posnet/controllers/internal/treasury"
	"github.com/posnet/posnet/controllers/internal/treasurycopy"
	"github.com/posnet/posnet/controllers/internal/trustedblock"
	"github.com/posnet/posnet/controllers/internal/upgrade"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/internal/volumes"
	"github.com/posnet/posnet/controllers/internal/workload"
)

// These functions give each subject the part of an observation on which it depends.

func addonsInput(o *view.Observation) *addons.Input {
	return &addons.Input{
		Cluster:         o.Cluster(),
		Liveness:        o.Liveness(),
		PodTemplate:     o.PodTemplate(),
		Chain:           o.Chain,
		LiveConfig:      o.LiveConfig,
		NewTransactions: o.NewTransactions,
		Archived:        o.Archived,
		Recovery:        o.Recovery,
		InvitedRecords:  o.InvitedRecords,
		Restore:         o.Restore,
		TLS:             o.TLS,
		Private:         o.Private,
	}
}

func bootstrapInput(o *view.Observation) *bootstrap.Input {
	return &bootstrap.Input{
		Cluster:            o.Cluster(),
		PodTemplate:        o.PodTemplate(),
		Peers:              o.Peers(),
		Restore:            o.Restore,
		Invitation:         o.Invitation,
		InvitationProblems: o.InvitationProblems,
		ForeignGenesis:     o.ForeignGenesis,
		Private:            o.Private,
		Treasury:           o.Treasury,
		Account:            o.Account,
	}
}

func diagnoseInput(o *view.Observation) *diagnose.Input {
	return &diagnose.Input{
		Cluster:     o.Cluster(),
		Validators:  o.Validators(),
		PodTemplate: o.PodTemplate(),
		Liveness:    o.Liveness(),
		Chain:       o.Chain,
		Check:       o.Check,
		Recovery:    o.Recovery,
		Restore:     o.Restore,
	}
}

func durableInput(o *view.Observation) *durable.Input {
	return &durable.Input{
		Cluster:        o.Cluster(),
		Validators:     o.Validators(),
		Chain:          o.Chain,
		History:        o.History,
		LiveConfig:     o.LiveConfig,
		Begun:          o.Begun,
		Check:          o.Check,
		Recovery:       o.Recovery,
		InvitedRecords: o.InvitedRecords,
		KeptRecoveries: o.KeptRecoveries,
		Restore:        o.Restore,
		Rehearsal:      o.Rehearsal,
		Private:        o.Private,
	}
}

func peeringInput(o *view.Observation) *peering.Input {
	return &peering.Input{
		Cluster:         o.Cluster(),
		Validators:      o.Validators(),
		PodTemplate:     o.PodTemplate(),
		Peers:           o.Peers(),
		Chain:           o.Chain,
		PeeringServices: o.PeeringServices,
		Private:         o.Private,
		PodIDs:          o.PodIDs,
	}
}

func signersInput(o *view.Observation) *signers.Input {
	return &signers.Input{
		Cluster: o.Cluster(),
		Check:   o.Check,
		Restore: o.Restore,
	}
}

func treasuryInput(o *view.Observation) *treasury.Input {
	return &treasury.Input{
		Cluster:        o.Cluster(),
		Validators:     o.Validators(),
		Liveness:       o.Liveness(),
		Chain:          o.Chain,
		History:        o.History,
		Check:          o.Check,
		Recovery:       o.Recovery,
		Treasury:       o.Treasury,
		Params:         o.Params,
		Account:        o.Account,
		UnchangedBonds: o.UnchangedBonds,
		TreasuryKey:    o.TreasuryKey,
	}
}

func treasuryCopyInput(o *view.Observation) *treasurycopy.Input {
	return &treasurycopy.Input{
		Cluster:   o.Cluster(),
		Treasury:  o.Treasury,
		Account:   o.Account,
		Rehearsal: o.Rehearsal,
		Restoring: o.Restore.Fill,
	}
}

func trustedBlockInput(o *view.Observation) *trustedblock.Input {
	return &trustedblock.Input{
		Cluster:      o.Cluster(),
		Validators:   o.Validators(),
		Chain:        o.Chain,
		Check:        o.Check,
		Recovery:     o.Recovery,
		InvitedBlock: o.InvitedBlock,
	}
}

func upgradeInput(o *view.Observation) *upgrade.Input {
	return &upgrade.Input{
		Cluster:          o.Cluster(),
		Validators:       o.Validators(),
		PodTemplate:      o.PodTemplate(),
		Chain:            o.Chain,
		ScheduledUpgrade: o.ScheduledUpgrade,
		Resuming:         o.Restore.Active || o.Recovery.UnderWay() || o.Liveness().SkipsBlocks(),
	}
}

func volumesInput(o *view.Observation) *volumes.Input {
	return &volumes.Input{
		Cluster:     o.Cluster(),
		Validators:  o.Validators(),
		Chain:       o.Chain,
		Check:       o.Check,
		Volumes:     o.Volumes,
		Treasury:    o.Treasury,
		Params:      o.Params,
		Account:     o.Account,
		TreasuryKey: o.TreasuryKey,
		Rehearsal:   o.Rehearsal,
		Restoring:   o.Restore.Fill,

		Begun:               o.Begun,
		AwaitsRestoredChain: o.Restore.Active,
		Recovery:            o.Recovery,
		InvitedRecords:      o.InvitedRecords,
	}
}

func workloadInput(o *view.Observation) *workload.Input {
	return &workload.Input{
		Cluster:               o.Cluster(),
		Validators:            o.Validators(),
		PodTemplate:           o.PodTemplate(),
		Liveness:              o.Liveness(),
		Templates:             o.Templates,
		Recreation:            o.Recreation,
		Chain:                 o.Chain,
		MissingSince:          o.MissingSince,
		PodRefusal:            o.PodRefusal,
		Recovery:              o.Recovery,
		Restore:               o.Restore,
		ServiceAccountMissing: o.ServiceAccountMissing,
		TerminatingPods:       o.TerminatingPods,
		TemplateEdit:          o.TemplateEdit,
		Rewrite:               o.Rewrite,
		DeclaredRevisions:     o.DeclaredRevisions,
		DeclaredImages:        o.DeclaredImages,
		Account:               o.Account,
		TreasuryKey:           o.TreasuryKey,
	}
}
