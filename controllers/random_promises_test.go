package controllers_test

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/hack/testing/scenario"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/stake"
)

// The promises of the random test. They are judged by the ledger and the disks, with no code of the operator.

// checkChainSurvives fails if no block can ever follow, now or after a scheduled change of the set. Accidents happen
// only while a quorum's volumes survive them, so the cause is the operator or its status.
func (s *simulation) checkChainSurvives() {
	if !s.survivesWithout(chain.Address{}) {
		s.T.Fatal("the chain is lost: the remaining keys have no quorum in a current or scheduled validator set")
	}
}

// checkStatus fails if the status that a reconcile has just left is ahead of the chain, or gives it up.
func (s *simulation) checkStatus(n *v1alpha1.PoSNetwork) {
	if n.Status.Reason == v1alpha1.ReasonChainLost {
		s.T.Fatal("the status says ChainLost, and the keys of a quorum exist")
	}
	if !scenario.Stable(n) {
		return
	}

	declared, err := scenario.DeclaredStakes(&n.Spec)
	s.Must(err)
	voting := s.Nodes()
	for _, set := range s.validatorSets() {
		var total uint64
		for _, other := range s.Others {
			total += stakeIn(set, other.AccountKey.Public())
		}
		for ordinal, wanted := range declared {
			d := s.Disks[desired.ClaimName(fakecluster.Name, int32(ordinal))]
			has := stakeIn(set, d.AccountKey.Public())
			if has != wanted {
				s.T.Fatalf("Stable while validator %d has %s POS in a current or scheduled set, and %s are declared",
					ordinal, chain.FormatPOS(has), chain.FormatPOS(wanted))
			}
			if wanted > 0 && !slices.Contains(voting, d) {
				s.T.Fatalf("Stable while validator %d does not vote", ordinal)
			}
			total += has
		}

		if total != set.Total() {
			s.T.Fatalf("Stable while former validators have %s POS in a current or scheduled set", chain.FormatPOS(set.Total()-total))
		}
	}
}

// checkPodDeletion fails if the operator deletes a pod that is the last user of a volume whose claim is being deleted.
func (s *simulation) checkPodDeletion(ordinal int32) {
	if s.reconciling && s.holdsDeletedClaim(ordinal) {
		s.T.Fatalf("the operator deletes pod %d, whose volume claim is being deleted", ordinal)
	}
}

// checkScaling is checkPodDeletion for the pods that a smaller StatefulSet loses.
func (s *simulation) checkScaling(replicasBefore int32) {
	for ordinal := s.askedReplicas(); ordinal < replicasBefore; ordinal++ {
		if s.holdsDeletedClaim(ordinal) {
			s.T.Fatalf("the operator scales away pod %d, whose volume claim is being deleted", ordinal)
		}
	}
}

func (s *simulation) holdsDeletedClaim(ordinal int32) bool {
	return s.claimIsBeingDeleted(ordinal) && s.keepsItsVolume(ordinal)
}

// canSpare reports whether the chain survives the loss of an ordinal's volume. Transactions that were sent already
// become final first, since no operator could take them back.
func (s *simulation) canSpare(ordinal int32) bool {
	if len(s.Ledger.Pool) > 0 {
		s.Forge(1)
	}
	d := s.Disks[desired.ClaimName(fakecluster.Name, ordinal)]
	can := d == nil || len(s.Ledger.Pool) == 0 && s.survivesWithout(d.AccountKey.Public())
	if !can {
		s.note("skipped: the quorum may need the volume of pod %d", ordinal)
	}
	return can
}

// survivesWithout reports whether the keys that are left without a validator have a quorum in every known set.
func (s *simulation) survivesWithout(lost chain.Address) bool {
	for _, set := range s.validatorSets() {
		var left uint64
		for i := range set.Len() {
			if v := set.At(i); v.Address != lost && !s.destroyed[v.Address] {
				left += v.Stake
			}
		}
		if !set.Quorum(left) {
			return false
		}
	}
	return true
}

// validatorSets are the set of the next block and those that are scheduled after it; none before the chain begins.
func (s *simulation) validatorSets() []*stake.Set {
	if s.Ledger == nil {
		return nil
	}
	sets := []*stake.Set{s.Ledger.Last.Next}
	if !s.Ledger.Last.Pending {
		return sets
	}

	var entries []ledger.SetEntry
	_, err := ledger.Load(s.Ledger, ledger.SetsKey(), &entries)
	s.Must(err)
	for _, entry := range entries {
		if entry.From > s.chainHeight()+1 {
			set, err := s.Ledger.Sets.Decode(entry.Set)
			s.Must(err)
			sets = append(sets, set)
		}
	}
	return sets
}

// hasQuorum reports whether the nodes that run can make the next block.
func (s *simulation) hasQuorum() bool {
	var votes uint64
	for _, d := range s.Nodes() {
		votes += stakeIn(s.Ledger.Last.Next, d.AccountKey.Public())
	}
	return s.Ledger.Last.Next.Quorum(votes)
}

// declaresStake reports whether the spec gives any pod stake.
func (s *simulation) declaresStake() bool {
	declared, err := scenario.DeclaredStakes(&s.Network().Spec)
	s.Must(err)
	return slices.Max(declared) > 0
}

func stakeIn(set *stake.Set, a chain.Address) uint64 {
	if i, member := set.Index(a); member {
		return set.At(i).Stake
	}
	return 0
}
