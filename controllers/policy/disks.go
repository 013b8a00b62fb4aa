package policy

import "slices"

// Disk is the volume of a node, as the node reports it.
type Disk struct {
	Ordinal int32
	// Used and Size in bytes. Size is what the node may use, and Free what its file system has left.
	Used, Size, Free int64
	// State is the part of Used that no pruning frees, and Prunable the part that it may free now.
	State, Prunable int64
	// Capacity is that of the volume according to its claim; 0 if that is unknown.
	Capacity int64
	// FullIn is in how many seconds it will be full at the current rate, after what the node can remove; negative: never.
	FullIn int64
	// Reported: it was reported as nearly full before.
	Reported bool
	// Fixed means that the operator may not enlarge it. It then neither makes the others grow, nor waits to grow itself.
	Fixed bool
}

// VolumeFacts are the input for the size of volumes.
type VolumeFacts struct {
	// Size and MaxSize are declared, in bytes; with a MaxSize of 0 volumes do not grow by themselves.
	Size, MaxSize int64
	// Asked are the sizes that the claims of the pods request, apart from those of fixed disks.
	Asked []int64
	// LargestBound is the most that a claim requests or has got, also that of a fixed disk. A request is only a minimum.
	LargestBound int64
	// Disks of the nodes that answer.
	Disks []Disk
}

// VolumeDecision is the size of the volumes.
type VolumeDecision struct {
	// Target is the current size of each volume: the declared one, or what automatic growth has reached.
	Target int64
	// Grow is the next size of all volumes: Target, or more if one of them is nearly full.
	Grow int64
	// Largest is the size of the largest volume, at least Target. Nodes read this one, since each finds out by itself if its
	// own is smaller: a new claim that is still small must not make all others remove blocks.
	Largest int64
	// NearlyFull are the disks that will be full within a day and do not grow, by ordinal.
	NearlyFull []int32
	// Facts are those of the decision.
	Facts VolumeFacts
}

const (
	day = 24 * 60 * 60
	// growThreshold is how full a volume may be, in percent. From 70 % on, nodes remove the old blocks that they can.
	growThreshold = 80
	// nodeReserve is what a node leaves free of its file system.
	nodeReserve = 64 << 20
)

// Volumes decides the size of the volumes. The size reached so far is read from the claims, since it is stored nowhere else.
func Volumes(f VolumeFacts) VolumeDecision {
	smallest, largest := f.Size, f.Size
	if len(f.Asked) > 0 {
		smallest, largest = slices.Min(f.Asked), slices.Max(f.Asked)
	}
	target := max(f.Size, smallest, min(largest, f.MaxSize))
	d := VolumeDecision{Target: target, Grow: target, Largest: max(target, largest, f.LargestBound), Facts: f}
	for _, disk := range f.Disks {
		if d.Target < f.MaxSize && !disk.Fixed && disk.needsGrowth(d.Target) {
			d.Grow = d.Target + min(d.Target/2, f.MaxSize-d.Target)
			d.Grow += min(padding(d.Grow), f.MaxSize-d.Grow)
			return d
		}
	}
	for _, disk := range f.Disks {
		limit := int64(day)
		if disk.Reported { // estimates vary
			limit += day / 2
		}
		if disk.FullIn >= 0 && disk.FullIn < limit && (disk.Fixed || disk.grown(d.Target)) {
			d.NearlyFull = append(d.NearlyFull, disk.Ordinal)
		}
	}
	return d
}

// grown reports whether the node sees its volume at a size, less what the file system reserves.
func (d Disk) grown(to int64) bool {
	seen := d.Size
	if total := d.Used + d.Free; total > d.Size && total-d.Size <= nodeReserve { // which is much of a small volume
		seen = total
	}
	return seen > to/5*4
}

// needsGrowth reports whether a volume will be too small even at its target size.
func (d Disk) needsGrowth(meant int64) bool {
	full := d.Used > d.Size/100*growThreshold && (d.Used > meant/100*growThreshold || d.grown(meant))
	// While half of it is free, wait to see whether the rate lasts: volumes cannot shrink.
	return full || d.FullIn >= 0 && d.FullIn < day && d.Used > d.Size/2 && d.grown(meant)
}

// padding is what a size lacks to a whole number of Gi, and below 1Gi of Mi.
func padding(bytes int64) int64 {
	unit := int64(1 << 30)
	if bytes < unit {
		unit = 1 << 20
	}
	return (unit - bytes%unit) % unit
}
