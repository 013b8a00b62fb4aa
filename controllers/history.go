package controllers

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
)

// validatorRecord is a validator that a pod of the network runs, or has run.
type validatorRecord struct {
	Ordinal int32         `json:"ordinal"`
	Address chain.Address `json:"address"`
	// Claim is the volume claim that held its keys; empty if that is unknown.
	Claim types.UID `json:"claim,omitempty"`
	// Volume is the PersistentVolume of that claim; empty if that is unknown.
	Volume string `json:"volume,omitempty"`
	// Lost means that its pod has other keys now, or a new volume.
	Lost bool `json:"lost,omitempty"`
	// Refills are the last transfers of fees to its account, the oldest first.
	Refills []refill `json:"refills,omitempty"`
}

// validatorHistory is stored in an annotation of the genesis ConfigMap, which outlives the PoSNetwork and is part of each
// backup. Without it, a lost validator on a shared chain would count as another owner's, and keep its stake.
type validatorHistory []validatorRecord

// of is the record of an address; the zero value if there is none.
func (h validatorHistory) of(a chain.Address) validatorRecord {
	return find(h, func(one validatorRecord) bool { return one.Address == a })
}

// with is a new history in which a record replaces the one of its address, or is the last.
func (h validatorHistory) with(record validatorRecord) validatorHistory {
	next := slices.Clone(h)
	i := slices.IndexFunc(next, func(one validatorRecord) bool { return one.Address == record.Address })
	if i < 0 {
		return append(next, record)
	}
	next[i] = record
	return next
}

// historyInStatus is what the last status has of the history. Older operators have stored it only there.
func historyInStatus(n *v1alpha1.PoSNetwork) (h validatorHistory) {
	if n.Status.GenesisHash == "" {
		return nil // keys have no stake before the chain begins
	}
	for _, s := range n.Status.Validators {
		if a, err := chain.ParseAddress(s.LostAddress); err == nil {
			h = append(h, validatorRecord{Ordinal: s.Ordinal, Address: a, Lost: true})
		}
		if a, err := chain.ParseAddress(s.Address); err == nil {
			h = append(h, validatorRecord{Ordinal: s.Ordinal, Address: a})
		}
	}
	return h
}

// historyHolder is the object that stores the history: the genesis, or the first volume claim if another controller
// manages the genesis. It is nil if there is none now.
func (o *observation) historyHolder() client.Object {
	holders := o.addressHolders()
	if o.genesis == nil || o.foreignGenesis || len(holders) == 0 {
		return nil
	}
	return holders[0]
}

// nextHistory is the history with these refills, and without the validators that no longer matter.
func (o *observation) nextHistory(refills []validatorRecord) validatorHistory {
	history := o.history
	for _, record := range refills {
		history = history.with(record)
	}

	reached := max(o.net.Status.Height, highestBlock(&o.net.Status).Height)
	seesPresent := o.chain != nil && o.chain.host != "" && int64(o.chain.status.Height) >= reached
	if !seesPresent || o.check.inDoubt {
		return history
	}
	return filter(history, func(record validatorRecord) bool {
		if record.Lost {
			return !o.isReplaced(record)
		}
		removed := record.Ordinal >= desired.Replicas(o.net) && o.pod(record.Ordinal) == nil && o.claim(record.Ordinal) == nil
		return !removed || o.hasDeadStake(record.Address)
	})
}

// recordHistory stores the history if it has changed, and returns the genesis if it has written that. It runs before
// stake or fees are sent to the validators in it, so a crash leaves no refill that is not counted.
func (r *Reconciler) recordHistory(ctx context.Context, o *observation, history validatorHistory) (*storedGenesis, error) {
	holder := o.historyHolder()
	if holder == nil || len(history) == 0 {
		return nil, nil
	}
	next, err := r.storeRecord(ctx, holder, desired.ValidatorsAnnotation, history)
	if err != nil {
		return nil, err
	}

	if configMap, isGenesis := next.(*corev1.ConfigMap); isGenesis {
		return &storedGenesis{o.genesis.Genesis, configMap}, nil
	}
	return nil, nil
}
