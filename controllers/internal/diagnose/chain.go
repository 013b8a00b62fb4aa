package diagnose

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// WithQuorumAdvice adds that advice to the problem of a lost chain, or else the advice about its backup.
func (in *Input) WithQuorumAdvice(found problem.List) problem.List {
	i := slices.IndexFunc(found, func(p policy.Problem) bool { return p.Reason == v1alpha1.ReasonChainLost })
	if advice := cmp.Or(in.Liveness.QuorumAdvice(), in.Liveness.BackupAdvice()); i >= 0 && advice != "" {
		found[i].Message += "; " + advice
	}
	return found
}

// ContinuityProblems reports pods that disagree, and a lost chain unless lost keys explain that better.
func (in *Input) ContinuityProblems() problem.List {
	lostKeys := in.Liveness.DiagnoseLostKeys()
	othersMayContinue := in.Validators.Shared() && len(lostKeys) > 0 && in.Check.Highest == 0 // ValidatorLost says how to join them
	explained := problem.Has(lostKeys, v1alpha1.ReasonChainLost) || othersMayContinue
	if explained && in.Check.Disagreement == "" {
		return nil
	}
	return in.Check.List()
}

// RecoveryProblems reports a record that is refused or pending.
func (in *Input) RecoveryProblems() problem.List {
	return in.Recovery.Problems(func(a chain.Address) recovering.Validator { return in.Validators.Describe(a) })
}
