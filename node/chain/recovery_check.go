package chain

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Check refuses a record that contradicts itself. It checks no key, signature or state.
func (r *Recovery) Check() error {
	for _, check := range []func() error{r.checkHeights, r.checkValidators, r.checkHeirs, r.checkReason} {
		if err := check(); err != nil {
			return fmt.Errorf("the recovery record is malformed: %w", err)
		}
	}
	if size := len(Encode(r)); size > MaxRecoveryBytes {
		return fmt.Errorf("the recovery record has %d bytes, at most %d are allowed", size, MaxRecoveryBytes)
	}
	return nil
}

func (r *Recovery) checkHeights() error {
	lastEmpty := r.BlockHeight()
	if r.AcceptLoss {
		lastEmpty += MaxRecoverySkip
	}

	switch {
	case r.Height < 2 || r.Height >= maxRecoveryHeight || r.Parent.IsZero():
		return fmt.Errorf("its height %d does not follow a final block", r.Height)
	case r.Round < MinRecoveryRound || r.Round > MaxRecoveryRound:
		return fmt.Errorf("its first round %d is not from %d to %d", r.Round, MinRecoveryRound, MaxRecoveryRound)
	case r.EmptyUntil < r.BlockHeight() || r.EmptyUntil > lastEmpty:
		return fmt.Errorf("its last empty block %d is not from %d to %d", r.EmptyUntil, r.BlockHeight(), lastEmpty)
	case len(r.Replaces) > MaxReplacedRecoveries || !ascends(r.Replaces, Hash.Compare):
		return fmt.Errorf("it does not list at most %d replaced records in ascending order", MaxReplacedRecoveries)
	}

	c := r.Carried
	if c != nil && (c.Height != r.Height || c.BlockHash.IsZero() || c.Round >= r.Round) {
		return errors.New("its prevotes are not for a block of its height, before its first round")
	}
	return nil
}

func (r *Recovery) checkValidators() error {
	byAddress := func(a, b RecoveryValidator) int { return a.Address.Compare(b.Address) }
	if len(r.Members) == 0 {
		return errors.New("it has no members")
	}
	if !ascends(r.Members, byAddress) || !ascends(r.Removed, byAddress) {
		return errors.New("its validators are not in ascending order")
	}
	for _, v := range r.Removed {
		if _, member := findValidator(r.Members, v.Address); member {
			return fmt.Errorf("%s is both a member and removed", v.Address)
		}
	}
	return nil
}

func (r *Recovery) checkHeirs() error {
	if len(r.Heirs) == 0 {
		return nil
	}
	if len(r.Heirs) != len(r.Members) || !r.AcceptLoss || r.Carried != nil {
		return errors.New("lost validators can be replaced only if none survives")
	}

	replaced := map[Address]bool{}
	for i, heir := range r.Heirs {
		member := &r.Members[i]
		lost, removed := findValidator(r.Removed, heir.Lost)
		switch {
		case heir.Address != member.Address:
			return errors.New("its heirs are not its members")
		case !removed || replaced[heir.Lost] || lost.Stake != member.Stake:
			return fmt.Errorf("%s does not take the place of one removed validator", heir.Address)
		case !ascends(heir.Stakers, Address.Compare):
			return fmt.Errorf("the stakers of %s are not in ascending order", heir.Lost)
		}
		if err := member.Keys.Distinct(member.Address); err != nil {
			return err
		}
		replaced[heir.Lost] = true
	}
	return nil
}

func (r *Recovery) checkReason() error {
	isText := utf8.ValidString(r.Reason) && !strings.ContainsFunc(r.Reason, unicode.IsControl)
	if r.Reason == "" || len(r.Reason) > MaxRecoveryReason || !isText {
		return fmt.Errorf("its reason is not one line of 1 to %d bytes", MaxRecoveryReason)
	}
	return nil
}

// findValidator searches a list that ascends by address.
func findValidator(list []RecoveryValidator, a Address) (RecoveryValidator, bool) {
	i, found := slices.BinarySearchFunc(list, a, func(v RecoveryValidator, a Address) int { return v.Address.Compare(a) })
	if !found {
		return RecoveryValidator{}, false
	}
	return list[i], true
}

// ascends reports whether a list is sorted, and has no element twice.
func ascends[T any](list []T, compare func(a, b T) int) bool {
	for i := 1; i < len(list); i++ {
		if compare(list[i-1], list[i]) >= 0 {
			return false
		}
	}
	return true
}
