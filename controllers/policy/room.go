package policy

import (
	"fmt"
	"slices"
	"strings"
)

const (
	// fillingAbove is how much of a volume, in percent, may be taken by what pruning cannot free before that is reported.
	fillingAbove = 60
	// fillingMargin is how much lower a report ends, since compactions change the size all the time.
	fillingMargin = 5

	// minKeepBlocks is the lowest spec.storage.keepBlocks.
	minKeepBlocks = 100
)

// MoveAdvice is the remedy for volumes that cannot become what the spec declares.
const MoveAdvice = "replace the volumes, see docs/operations.md#move-to-other-volumes"

// RoomFacts say how full volumes can get room.
type RoomFacts struct {
	Volumes VolumeDecision
	// Reported means that the status warns of volumes that fill.
	Reported bool
	// Refusal is why the API server would not enlarge a claim; empty if it would, or was not asked.
	Refusal string

	// KeepBlocks is how many newest blocks nodes keep; 0: all. The first Archives pods always keep all.
	KeepBlocks int64
	Archives   int32
	// HasBackup means that the spec declares one, and BackupIsCurrent that it has the recent blocks.
	HasBackup, BackupIsCurrent bool
	// HasPruned means that no node has block 1.
	HasPruned bool
}

// Crowded are the disks that will be full unless they grow.
func (f RoomFacts) Crowded() []Disk {
	return slices.DeleteFunc(slices.Clone(f.Volumes.Facts.Disks), func(d Disk) bool { return !f.crowds(d.Used-d.Prunable, d.Size) })
}

func (f RoomFacts) crowds(bytes, size int64) bool {
	if f.Reported {
		return bytes >= size/100*(fillingAbove-fillingMargin)
	}
	return bytes >= size/100*fillingAbove
}

// Filling are the crowded disks for which growth makes no room, now or later.
func (f RoomFacts) Filling() []Disk {
	v := f.Volumes
	return slices.DeleteFunc(f.Crowded(), func(d Disk) bool {
		canGrow := !d.Fixed && !d.isCutShort() && f.Refusal == ""
		isGrowing := v.Grow > d.Size && !d.grown(v.Grow) && !f.crowds(d.Used-d.Prunable, v.Grow)
		return canGrow && (isGrowing || v.Target < v.Facts.MaxSize)
	})
}

// isCutShort reports whether a node has much less room than its volume's capacity: other files have taken it.
func (d Disk) isCutShort() bool { return d.Capacity > 0 && d.Used+d.Free <= d.Capacity/5*4 }

// hasNoQuota reports whether a volume is a part of a file system that its capacity does not describe.
func (d Disk) hasNoQuota() bool {
	return d.isCutShort() || (d.Capacity > 0 && d.Used+d.Free-d.Capacity > d.Capacity/10)
}

// Warning describes the filling disks, with the remedies; it is empty if there are none. It has no figures, since each
// change is a write of the status. ofFixed is the remedy for the fixed ones.
func (f RoomFacts) Warning(ofFixed func([]int32) string) string {
	disks := f.Filling()
	if len(disks) == 0 {
		return ""
	}

	outlook := "a full volume pauses its node"
	if slices.ContainsFunc(disks, Disk.hasNoQuota) {
		outlook = "the storage has no quotas, so the machine's disk is filling, and the nodes there pause when it is full"
	}
	return fmt.Sprintf("the volumes of %s are about %d %% full or more, and neither pruning nor growth will make room: %s; %s",
		Names(ordinalsOf(disks)), fillingAbove, outlook, f.Advice(disks, ofFixed))
}

func ordinalsOf(disks []Disk) (ordinals []int32) {
	for _, d := range disks {
		ordinals = append(ordinals, d.Ordinal)
	}
	return ordinals
}

// Advice names the remedies that make room on some disks, first those that delete nothing. There may be no disk, if a
// node cannot measure its own.
func (f RoomFacts) Advice(disks []Disk, ofFixed func([]int32) string) string {
	return strings.Join(append([]string{f.growthAdvice(disks, ofFixed)}, f.pruningAdvice(disks)...), "; or ")
}

func (f RoomFacts) growthAdvice(disks []Disk, ofFixed func([]int32) string) string {
	v := f.Volumes
	fixed := slices.DeleteFunc(slices.Clone(disks), func(d Disk) bool { return !d.Fixed })
	switch {
	case slices.ContainsFunc(disks, Disk.isCutShort):
		return "free or add space on the machine's disk"
	case len(fixed) > 0:
		return ofFixed(ordinalsOf(fixed))
	case f.Refusal != "":
		return fmt.Sprintf("the claims cannot be enlarged (%.200s): allow that and raise spec.storage.size, or %s", f.Refusal, MoveAdvice)
	case v.Grow > v.Target:
		return "the volumes grow now"
	case v.Facts.MaxSize > 0 && v.Target >= v.Facts.MaxSize:
		return "raise spec.storage.maxSize, which the volumes have reached"
	}
	return "enlarge spec.storage.size, or set spec.storage.maxSize and volumes grow by themselves"
}

func (f RoomFacts) pruningAdvice(disks []Disk) []string {
	blocksTakeRoom := func(d Disk) bool { return d.State < d.Size/100*(fillingAbove-fillingMargin) }
	isArchive := func(d Disk) bool { return d.Ordinal < f.Archives }
	switch {
	case len(disks) > 0 && !slices.ContainsFunc(disks, blocksTakeRoom):
		return nil
	case len(disks) > 0 && !slices.ContainsFunc(disks, func(d Disk) bool { return !isArchive(d) }):
		return nil // they are to keep all blocks
	case f.HasBackup && !f.BackupIsCurrent:
		return []string{"repair the backup, for which pruning waits: see the condition BackedUp"}
	case f.KeepBlocks == 0:
		backup := "set spec.backup, and nodes remove their oldest blocks once it has them"
		if f.HasPruned {
			backup += " (export the books first: a backup that begins late has no statements before its start)"
		}
		return []string{backup, "set spec.storage.keepBlocks, and nodes delete the only copy of those blocks"}
	case f.KeepBlocks > minKeepBlocks:
		return []string{"lower spec.storage.keepBlocks"}
	}
	return nil
}
