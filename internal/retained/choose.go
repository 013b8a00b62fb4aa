package retained

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Volume is a PersistentVolume.
type Volume struct {
	Name string
	// Namespace and Claim are those of its last claim.
	Namespace, Claim string
	Created          time.Time
	Mark             *Mark // nil if it has none, as after release 0.11.0
}

// Began is when the last use of the volume began, as far as that is known.
func (v Volume) Began() time.Time {
	if v.Mark != nil {
		return v.Mark.Since
	}
	return v.Created
}

// Return is a network that is to come back.
type Return struct {
	Network string
	// Namespace is one in which it has run, and Target the one to which it returns.
	Namespace, Target string
	// Chosen are the volumes that the owner has chosen in doubt.
	Chosen []string
	// Except are the claims that get no volume.
	Except []string

	// The other fields are from a saved file, and empty without one. It may be older than any volume.

	Chain, Treasury string
	Recoveries      []string          // see [Mark.Recoveries]
	Saved           map[string]string // the volumes, by claim
	SavedAt         time.Time         // zero if unknown
}

// Choice is the result of [Choose]. Nothing may be changed unless Doubts is empty.
type Choice struct {
	// Taken has at most one volume for each claim.
	Taken []Volume
	// Doubts are the candidates among which only the owner can choose.
	Doubts []Volume
}

// Choose returns the volumes on which a network returns, ordered by claim. volumes are all of the cluster, also those in
// use: the caller refuses a choice that is not free. It fails if the owner has chosen a volume that is no candidate.
//
//   - A volume that has never held the ledger is no candidate, and neither is a validator's that lacks the newest recovery.
//   - Of a claim's other volumes, those whose validator has been in the set come first, and then the one that was used last.
//   - A volume without a mark is taken only if its claim has no other candidate.
func Choose(r Return, volumes []Volume) (Choice, error) {
	volumes = slices.Clone(volumes)
	for i, v := range volumes {
		if v.Mark != nil {
			volumes[i].Claim = v.Mark.Claim // someone may have cleared the claim of a released volume
		}
	}
	slices.SortFunc(volumes, byClaim)

	line := r.line(volumes)
	heads := r.heads(line)
	if len(heads) == 0 {
		heads = []branch{{}} // there is neither a mark nor a file
	}

	var possible []Choice
	for _, head := range heads {
		choice := r.chooseOn(head, line, volumes)
		if !slices.ContainsFunc(r.Chosen, func(name string) bool { return !has(choice.Taken, name) }) {
			possible = append(possible, choice)
		}
	}
	switch len(possible) {
	case 0:
		return Choice{}, fmt.Errorf("%s cannot be chosen: name at most one candidate for each claim, all of one history, "+
			"and no volume that is superseded or has never held the ledger", strings.Join(r.Chosen, ", "))
	case 1:
		return possible[0], nil
	}

	var doubts []Volume
	for _, v := range volumes {
		if slices.ContainsFunc(possible, func(c Choice) bool { return has(c.Taken, v.Name) || has(c.Doubts, v.Name) }) {
			doubts = append(doubts, v)
		}
	}
	return Choice{Doubts: doubts}, nil
}

func byClaim(a, b Volume) int {
	return cmp.Or(cmp.Compare(a.Claim, b.Claim), a.Began().Compare(b.Began()), cmp.Compare(a.Name, b.Name))
}

// chooseOn chooses for each claim, on the assumption that the ledger continues on this branch.
func (r *Return) chooseOn(head branch, line, volumes []Volume) (choice Choice) {
	var claims []string
	for _, v := range volumes {
		claims = append(claims, v.Claim)
	}

	for _, claim := range slices.Compact(claims) {
		if slices.Contains(r.Except, claim) {
			continue
		}
		candidates, certain := r.candidates(claim, head, line, volumes)
		chosen := slices.IndexFunc(candidates, func(v Volume) bool { return slices.Contains(r.Chosen, v.Name) })
		switch {
		case chosen >= 0:
			choice.Taken = append(choice.Taken, candidates[chosen])
		case certain:
			choice.Taken = append(choice.Taken, candidates...)
		default:
			choice.Doubts = append(choice.Doubts, candidates...)
		}
	}
	return choice
}

// candidates returns the volumes that may be the right one for a claim. certain means that there is one, which is.
func (r *Return) candidates(claim string, head branch, line, volumes []Volume) (candidates []Volume, certain bool) {
	marked := latest(slices.DeleteFunc(slices.Clone(line), func(v Volume) bool {
		return v.Claim != claim || v.Mark.Network != r.Network || !head.admits(v.Mark)
	}))
	unmarked, elsewhere := r.unmarked(claim, volumes)

	// An earlier volume without a mark is superseded, unless it may have the keys with the stake.
	if len(marked) > 0 && (marked[0].Mark.InSet || marked[0].Mark.Role != Validator) {
		unmarked = slices.DeleteFunc(unmarked, func(v Volume) bool { return v.Created.Before(marked[0].Began()) })
	}
	// Release 0.11.0 may have restored the network into another namespace.
	if len(marked) == 0 && len(unmarked) > 0 {
		last := unmarked[len(unmarked)-1].Created
		unmarked = append(unmarked, slices.DeleteFunc(elsewhere, func(v Volume) bool { return !v.Created.After(last) })...)
	}

	candidates = slices.Concat(marked, unmarked)
	return candidates, len(candidates) == 1 && !r.mayBeOutdated(candidates[0], head, line, volumes)
}

// latest returns the volume that has superseded the others of its claim, or several if their use began in the same second.
func latest(marked []Volume) []Volume {
	// After a reset, the stake stays with the old volume until the new validator is in the set.
	if slices.ContainsFunc(marked, func(v Volume) bool { return v.Mark.InSet }) {
		marked = slices.DeleteFunc(marked, func(v Volume) bool { return !v.Mark.InSet })
	}
	if len(marked) == 0 {
		return nil
	}
	last := slices.MaxFunc(marked, byClaim).Began()
	return slices.DeleteFunc(marked, func(v Volume) bool { return v.Began().Before(last) })
}

// unmarked returns the volumes without a mark that a claim of the network has had, the oldest first: those of the
// namespaces of the return, and those of other namespaces, apart from rehearsals.
func (r *Return) unmarked(claim string, volumes []Volume) (own, elsewhere []Volume) {
	_, isSaved := r.Saved[claim]
	if !isSaved && RoleOf(r.Network, claim) == "" {
		return nil, nil
	}

	for _, v := range volumes {
		switch {
		case v.Mark != nil || v.Claim != claim:
		case !isSaved && v.Created.Before(r.SavedAt): // the network had given it up before the save
		case v.Namespace == r.Namespace || v.Namespace == r.Target || v.Name == r.Saved[claim]:
			own = append(own, v)
		case !strings.HasSuffix(v.Namespace, "-rehearsal"):
			elsewhere = append(elsewhere, v)
		}
	}
	return own, elsewhere
}

// mayBeOutdated reports whether something speaks against the only candidate of a claim.
func (r *Return) mayBeOutdated(v Volume, head branch, line, volumes []Volume) bool {
	saved, isSaved := r.Saved[v.Claim]

	// The network used another volume at the save, and that has been deleted.
	beganAfterSave := !r.SavedAt.IsZero() && v.Began().After(r.SavedAt)
	if isSaved && !has(volumes, saved) && !beganAfterSave {
		return true
	}
	if v.Mark != nil {
		return false
	}

	// The volume may be of an earlier chain, or may have missed a recovery.
	if r.Chain != "" && !isSaved {
		return true
	}
	othersAreMarked := slices.ContainsFunc(line, func(other Volume) bool { return other.Mark.Role == Validator })
	return RoleOf(r.Network, v.Claim) == Validator && othersAreMarked && (saved != v.Name || len(head.recoveries) > 0)
}
