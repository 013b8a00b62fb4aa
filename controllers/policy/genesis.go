package policy

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
)

// GenesisAction is what to do about the genesis.
type GenesisAction int

const (
	// UseGenesis: it is stored; use it.
	UseGenesis GenesisAction = iota
	// RecoverGenesis: its ConfigMap is lost and nodes have it; fetch the one with Hash from a node and store it again.
	RecoverGenesis
	// HoldCeremony: there is no trace of one. Every pod must still attest that before one is created.
	HoldCeremony
	// GenesisBlocked: only the owner can resolve it; Reason and Message describe how.
	GenesisBlocked
)

// GenesisFacts are all places that record a genesis.
type GenesisFacts struct {
	// ConfigMap is the name of the stored genesis, for commands.
	ConfigMap string
	// Stored is the hash of the stored genesis (its ConfigMap), empty without one.
	Stored string
	// InStatus is status.genesisHash.
	InStatus string
	// Reported are the hashes that nodes of the network report, without the empty ones; their order does not matter.
	Reported []string
}

// GenesisDecision is an action and the genesis that it is about.
type GenesisDecision struct {
	Action  GenesisAction
	Hash    string
	Reason  string
	Message string
}

// Exists reports whether the network has a genesis, or had one that is lost.
func (d GenesisDecision) Exists() bool { return d.Action != HoldCeremony }

// Genesis decides what to do about the genesis. Two would be two chains, so one is created only where no trace of another exists.
func Genesis(f GenesisFacts) GenesisDecision {
	reported := slices.Compact(slices.Sorted(slices.Values(f.Reported)))
	stop := func(reason, format string, args ...any) GenesisDecision {
		return GenesisDecision{Action: GenesisBlocked, Reason: reason, Message: fmt.Sprintf(format, args...)}
	}
	hash := cmp.Or(append([]string{f.Stored, f.InStatus}, reported...)...)
	switch {
	case len(reported) > 1:
		return stop(v1alpha1.ReasonGenesisConflict,
			"nodes run on different geneses: their volumes come from different networks; remove the volumes that do not belong here")
	case f.InStatus != "" && hash != f.InStatus:
		return stop(v1alpha1.ReasonGenesisConflict,
			"the stored genesis has hash %s, and this network began with %s: "+
				"delete it with kubectl delete configmap %s and it is restored from a node that has the right one",
			hash, f.InStatus, f.ConfigMap)
	case len(reported) == 1 && hash != reported[0]:
		return stop(v1alpha1.ReasonGenesisConflict,
			"nodes run on genesis %s, this network has %s: the volumes come from another network; remove them, or delete this PoSNetwork",
			reported[0], hash)
	case f.Stored != "":
		return GenesisDecision{Action: UseGenesis, Hash: hash}
	case len(reported) == 1:
		return GenesisDecision{Action: RecoverGenesis, Hash: hash}
	case hash != "":
		d := stop(v1alpha1.ReasonGenesisMissing,
			"genesis %s is lost and no node that has it answers: it is restored as soon as one does; the operator never creates another", hash)
		d.Hash = hash
		return d
	default:
		return GenesisDecision{Action: HoldCeremony}
	}
}
