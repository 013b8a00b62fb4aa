package recovery

import (
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
)

// ErrMayLose means that the survivors are too few to know whether later blocks were final.
var ErrMayLose = errors.New("later blocks may have been final")

// State is what a record must fit: the state of the chain where it has halted.
type State struct {
	Set      *stake.Set // of the halted height
	Next     *stake.Set // of the height after it
	Protocol uint64
	MaxBytes uint64 // of a block
}

// halted returns the set that could not finish a height, and what takes the place of the genesis hash in its votes.
// previous is the last record before that, or nil.
func (s *State) halted(genesis chain.Hash, height uint64, previous *Record) (set *stake.Set, domain chain.Hash) {
	if previous.isPendingAt(height) {
		return previous.Set, previous.ID
	}
	return s.Set, genesis
}

// CheckState refuses a list whose newest record does not fit the state, or could lose a final block without saying so.
func (l *List) CheckState(s *State) error {
	r := l.Newest()
	previous := l.Find(r.Previous)
	halted, domain := s.halted(r.Genesis, r.Height, previous)

	if s.Protocol < 2 {
		return errors.New("a chain of protocol version 1 cannot be recovered")
	}
	if err := checkMembers(r, halted, previous); err != nil {
		return err
	}
	if r.Carried != nil {
		if err := halted.VerifyPrevotes(domain, r.Carried); err != nil {
			return fmt.Errorf("the prevotes for the carried block are not valid: %w", err)
		}
	}
	if err := checkSize(r, s); err != nil {
		return err
	}
	if r.AcceptLoss {
		return nil
	}
	return l.checkSurvivors(s)
}

func checkMembers(r *Record, halted *stake.Set, previous *Record) error {
	var survivors []chain.RecoveryValidator
	if len(r.Heirs) == 0 {
		survivors = r.Members
	}

	all := validatorsOf(halted)
	for _, m := range survivors {
		if !slices.Contains(all, m) {
			return fmt.Errorf("%s is not a validator of height %d with these keys and this stake", m.Address, r.Height)
		}
	}
	for _, heir := range r.Heirs {
		if _, ok := halted.Index(heir.Lost); !ok {
			return fmt.Errorf("%s is not a validator of height %d", heir.Lost, r.Height)
		}
	}
	if !slices.Equal(r.Removed, removedFrom(all, survivors, r.Height, previous)) {
		return fmt.Errorf("the removed validators are not the rest of those of height %d", r.Height)
	}
	return nil
}

// removedFrom lists the validators that a record bars. The block of a pending record may never be in the chain, so its
// removals are repeated.
func removedFrom(halted, survivors []chain.RecoveryValidator, height uint64, previous *Record) []chain.RecoveryValidator {
	removed := slices.DeleteFunc(slices.Clone(halted), func(v chain.RecoveryValidator) bool {
		return slices.Contains(survivors, v)
	})
	if previous.isPendingAt(height) {
		removed = append(removed, previous.Removed...)
	}
	slices.SortFunc(removed, byAddress)
	return removed
}

func byAddress(a, b chain.RecoveryValidator) int { return a.Address.Compare(b.Address) }

func validatorsOf(set *stake.Set) []chain.RecoveryValidator {
	all := make([]chain.RecoveryValidator, set.Len())
	for i := range all {
		v := set.At(i)
		all[i] = chain.RecoveryValidator{Address: v.Address, Keys: v.Keys, Stake: v.Stake}
	}
	return all
}

func checkSize(r *Record, s *State) error {
	const headerBytes, signerBytes = 4 << 10, 80

	size := uint64(len(chain.Encode(&r.Recovery)) + headerBytes + signerBytes*s.Set.Len())
	if size > s.MaxBytes {
		return fmt.Errorf("the block of the recovery record needs %d bytes, and the chain allows %d", size, s.MaxBytes)
	}
	return nil
}

// checkSurvivors fails with [ErrMayLose] if some set could make a block final without any survivor.
func (l *List) checkSurvivors(s *State) error {
	r := l.Newest()
	if err := r.checkBlocks(s.Set, fmt.Sprintf("at height %d", r.Height)); err != nil {
		return err
	}
	if r.Carried != nil { // it may be final, and a pending change may have given the others a quorum after it
		if err := r.checkBlocks(s.Next, fmt.Sprintf("at height %d", r.Height+1)); err != nil {
			return err
		}
	}
	for _, earlier := range l.unfinished() {
		if earlier.AcceptLoss { // the halted chain may have voted beside it, so rounds do not show which lock is the latest
			return fmt.Errorf("%w: the earlier recovery %s has accepted a loss", ErrMayLose, earlier.ID.Short())
		}
		if err := r.checkBlocks(earlier.Set, "of the earlier recovery "+earlier.ID.Short()); err != nil {
			return err
		}
	}
	return nil
}

// checkBlocks fails with [ErrMayLose] if a set has a quorum without the survivors of r.
func (r *Record) checkBlocks(set *stake.Set, which string) error {
	var surviving uint64
	for i := range set.Len() {
		if v := set.At(i); len(r.Heirs) == 0 && r.HasMember(v.Address) {
			surviving += v.Stake
		}
	}
	if !set.Quorum(set.Total() - surviving) {
		return nil
	}
	return fmt.Errorf("%w: the survivors hold %d %% of the stake %s, less than a third",
		ErrMayLose, chain.MulDiv(surviving, 100, set.Total()), which)
}

// unfinished lists the records before the newest one under which a block may still become final, or may have without
// the survivors knowing it.
func (l *List) unfinished() (records []*Record) {
	newest := l.Newest()
	for _, r := range l.path {
		if !r.isPendingAt(newest.Height) {
			continue
		}
		if r != newest {
			records = append(records, r)
		}
		for _, id := range r.Replaces {
			records = append(records, l.Find(id))
		}
	}
	return records
}
