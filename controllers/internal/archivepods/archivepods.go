// Package archivepods decides which pods serve a chain's history, and reports archive pods that lack blocks.
//
// An archive pod never prunes. It lacks blocks all the same if it has joined by snapshot, or has pruned before it
// became an archive pod.
package archivepods

import (
	"fmt"
	"slices"
	"strings"
)

// Pod is a validator pod, which may not exist at the moment.
type Pod struct {
	Name    string
	Ordinal int32
	// First is the last known height from which it has every block; 0 if that is unknown.
	First int64
}

// Network is the input of this package.
type Network struct {
	// Pods are ordered by ordinal. Those that are down count too: they return with their blocks.
	Pods []Pod
	// Archives is spec.storage.archives.
	Archives int32
	// KeepsAll means that no pod prunes.
	KeepsAll bool
	// BackupFirst and BackupLast are the blocks that the backup has without a gap; 0 if it has none.
	BackupFirst, BackupLast int64
}

// HasService reports whether any pod is meant to keep all blocks.
func (n *Network) HasService() bool { return n.Archives > 0 || n.KeepsAll }

// Serves reports whether the Service leads to a pod. It leads to the first of these groups that is not empty:
//
//  1. the pods that keep all blocks, and have them;
//  2. the pods that have not pruned yet;
//  3. the pods that keep all blocks, and have the most. Readers of newer blocks continue, and others get an error.
func (n *Network) Serves(ordinal int32) bool {
	if !n.HasService() {
		return false
	}

	served := n.oldest(n.keeps)
	complete := n.oldest(func(p Pod) bool { return p.First == 1 })
	if len(complete) > 0 && (len(served) == 0 || served[0].First > 1) {
		served = complete
	}
	return slices.ContainsFunc(served, func(p Pod) bool { return p.Ordinal == ordinal })
}

func (n *Network) keeps(p Pod) bool { return n.KeepsAll || p.Ordinal < n.Archives }

// oldest returns those of the matching pods whose blocks reach back furthest.
func (n *Network) oldest(matches func(Pod) bool) (pods []Pod) {
	for _, p := range n.Pods {
		switch {
		case p.First == 0 || !matches(p):
		case len(pods) == 0 || p.First < pods[0].First:
			pods = []Pod{p}
		case p.First == pods[0].First:
			pods = append(pods, p)
		}
	}
	return pods
}

// lacking returns the declared archive pods that lack blocks.
func (n *Network) lacking() []Pod {
	return slices.DeleteFunc(slices.Clone(n.Pods), func(p Pod) bool { return p.Ordinal >= n.Archives || p.First <= 1 })
}

// MissingBlocks is the largest number of blocks that an archive pod lacks.
func (n *Network) MissingBlocks() (blocks int64) {
	for _, p := range n.lacking() {
		blocks = max(blocks, p.First-1)
	}
	return blocks
}

// maxNamed is how many pods a message names, so that the advice fits into a condition.
const maxNamed = 4

// Problem says which archive pods lack which blocks, and where those are. It is empty if none lacks any.
func (n *Network) Problem() string {
	lacking := n.lacking()
	if len(lacking) == 0 {
		return ""
	}

	var parts []string
	for _, p := range lacking[:min(len(lacking), maxNamed)] {
		parts = append(parts, fmt.Sprintf("archive pod %s lacks blocks 1 to %d", p.Name, p.First-1))
	}
	if more := len(lacking) - maxNamed; more > 0 {
		parts = append(parts, fmt.Sprintf("%d more lack blocks", more))
	}
	return strings.Join(parts, ", ") + "; " + n.advice(lacking[0]) + "; see docs/troubleshooting.md#archivepodincomplete"
}

// advice says where the blocks are that a pod lacks.
func (n *Network) advice(lacking Pod) string {
	source := n.oldest(func(Pod) bool { return true })[0]
	switch {
	case source.First == 1 && n.keeps(source):
		return fmt.Sprintf("%s has them: while it is ready, reset %s, which then fetches every block", source.Name, lacking.Name)
	case source.First == 1:
		return fmt.Sprintf("%s has them until it prunes: set spec.storage.archives to %d, and then reset %s, which fetches every block",
			source.Name, source.Ordinal+1, lacking.Name)
	}

	const lost = "no pod of this network has all of them, "
	switch {
	case n.BackupFirst == 1 && n.BackupLast >= lacking.First-1:
		return lost + "but the backup has: read them with posnet archive restore"
	case n.BackupFirst > 0 && n.BackupFirst < lacking.First:
		return lost + fmt.Sprintf("and the backup has blocks %d to %d", n.BackupFirst, min(n.BackupLast, lacking.First-1))
	}
	return lost + "and no backup is known to have them"
}
