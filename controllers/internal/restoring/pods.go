package restoring

import "slices"

// Pod is one of the pods that should run. Only its name and ordinal are set while it does not exist.
type Pod struct {
	Name    string
	Ordinal int32
	Exists  bool
	// Outdated means that it is about to be replaced.
	Outdated bool

	// Fills means that it has the init container, and Filling that this runs now.
	Fills, Filling bool
	// Failure is why its init container has failed; empty if it has not.
	Failure string

	// Answers means that its node has opened its volume, which has the blocks from First to Height.
	Answers       bool
	First, Height uint64
	// KnownKeys means that its node does not sign, because the chain knows its keys.
	KnownKeys bool
	// Staked means that its keys have stake. Successor means that it has lost a volume, and that its new keys have none.
	// Both are false while that is not known.
	Staked, Successor bool
	// Older means that its volume is older than the backup's last block. Blocks that no pod has may then give it stake.
	Older bool
}

func (p Pod) hasBlocks() bool  { return p.Height > 0 }
func (p Pod) isEmpty() bool    { return p.Answers && p.Height == 0 }
func (p Pod) isRestored() bool { return p.Answers && p.Height > 0 && !p.KnownKeys }
func (p Pod) isSurvivor() bool { return p.isRestored() && p.Staked }

// copies are the ordinals of the successors that must lose their volumes once more before they can restore.
//
// The init container fills only an empty volume, and a successor soon fetches the old blocks of a survivor. Its volume
// holds nothing of value if no block gives its keys stake, and a pod that stays has all its blocks. A pod that was created
// with the init container is never a copy, so no pod is reset twice.
func (in *Input) copies() (ordinals []int32) {
	// Keys without stake vote for a recovery that makes them heirs. On two chains, equal heights are not equal blocks.
	if in.Recovering || in.Disagree {
		return nil
	}

	for _, p := range in.Pods {
		hasItsBlocks := func(other Pod) bool {
			covers := other.Height >= p.Height && (p.Height == 0 || other.First <= p.First)
			return !other.Successor && other.hasBlocks() && covers
		}
		if p.Successor && !p.Older && !p.Fills && slices.ContainsFunc(in.Pods, hasItsBlocks) {
			ordinals = append(ordinals, p.Ordinal)
		}
	}
	return ordinals
}

// allFilled reports whether no pod has more to do for the restore.
func (in *Input) allFilled() bool {
	begun := slices.ContainsFunc(in.Pods, func(p Pod) bool { return p.Fills })
	return begun && all(in.Pods, Pod.isRestored) && len(in.copies()) == 0
}

func (in *Input) highest() (height uint64) {
	for _, p := range in.Pods {
		height = max(height, p.Height)
	}
	return height
}

// backupIsAhead reports whether the network's own backup has a block that no pod has.
func (in *Input) backupIsAhead() bool {
	return all(in.Pods, func(p Pod) bool { return p.Answers }) && in.Backup > in.highest()
}

// survivorsLackBackup reports whether a recovery would continue from old volumes, and give up blocks of the backup.
func (in *Input) survivorsLackBackup() bool {
	return in.backupIsAhead() && slices.ContainsFunc(in.Pods, Pod.isSurvivor)
}

// canCatchUp reports whether a pod has the block that p needs next.
func (in *Input) canCatchUp(p Pod) bool {
	return slices.ContainsFunc(in.Pods, func(other Pod) bool { return other.First <= p.Height+1 && other.Height > p.Height })
}

func (in *Input) names(matches func(Pod) bool) (names []string) {
	for _, p := range in.Pods {
		if matches(p) {
			names = append(names, p.Name)
		}
	}
	return names
}

// all is false without pods.
func all(pods []Pod, matches func(Pod) bool) bool {
	return len(pods) > 0 && !slices.ContainsFunc(pods, func(p Pod) bool { return !matches(p) })
}
