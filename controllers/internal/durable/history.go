package durable

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
)

// NextHistory is the history with these refills, and without the validators that no longer matter.
func (in *Input) NextHistory(refills []view.ValidatorRecord) view.History {
	history := in.History
	for _, record := range refills {
		history = history.With(record)
	}

	reached := max(in.Network.Status.Height, view.HighestBlock(&in.Network.Status).Height)
	seesPresent := in.Chain != nil && in.Chain.Host != "" && int64(in.Chain.Status.Height) >= reached
	if !seesPresent || in.Check.InDoubt {
		return history
	}
	return lists.Filter(history, func(record view.ValidatorRecord) bool {
		if record.Lost {
			return !in.Validators.IsReplaced(record)
		}
		removed := record.Ordinal >= desired.Replicas(in.Network) && in.Pod(record.Ordinal) == nil && in.Claim(record.Ordinal) == nil
		return !removed || in.Validators.HasDeadStake(record.Address)
	})
}

// RecordHistory stores the history if it has changed, and returns the genesis if it has written that. It runs before
// stake or fees are sent to the validators in it, so a crash leaves no refill that is not counted.
func (s *Syncer) RecordHistory(ctx context.Context, in *Input, history view.History) (*view.Genesis, error) {
	holder := in.Validators.HistoryHolder()
	if holder == nil || len(history) == 0 {
		return nil, nil
	}
	next, err := s.Objects.StoreRecord(ctx, holder, desired.ValidatorsAnnotation, history)
	if err != nil {
		return nil, err
	}

	if configMap, isGenesis := next.(*corev1.ConfigMap); isGenesis {
		return in.Genesis.WithConfigMap(configMap), nil
	}
	return nil, nil
}
