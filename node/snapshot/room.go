package snapshot

import (
	"cmp"
	"fmt"
	"time"
)

// A snapshot has no largest size. What a peer can make a joining node read, keep and wait for is bounded by the node's own
// disk and memory.
const (
	// diskPerByte is the disk space that an import takes at least for each byte of the chunks, with the tree and its leaves.
	diskPerByte = 2

	// defaultMemory is the default of [Config.Memory].
	defaultMemory = 64 << 20
	// manifestCopies is how often a manifest is in memory while it is read and decoded.
	manifestCopies = 4

	// smallManifestBytes is the size of a manifest that is always read, so that a node can tell how much room it lacks.
	smallManifestBytes = 1<<20 + manifestFrame
	// manifestFrame bounds what is around the hashes of a manifest.
	manifestFrame = 256

	// slowListing is the bytes of chunks that a slow peer lists in a second, when it computes a manifest.
	slowListing = 4 << 20
)

// largestState is the most bytes of chunks for which the disk had room before the import.
func (e *Engine) largestState() uint64 { return e.room / diskPerByte }

func (e *Engine) memory() uint64 { return cmp.Or(e.cfg.Memory, defaultMemory) }

// manifestLimits returns the size of the largest manifest by the disk, and by the memory.
func (e *Engine) manifestLimits() (byDisk, byMemory uint64) {
	chunks := e.largestState()/ChunkBytes + 1
	return 32*chunks + manifestFrame, e.memory() / manifestCopies
}

// manifestLimit is the size of the largest manifest that the node reads.
func (e *Engine) manifestLimit() int {
	byDisk, byMemory := e.manifestLimits()
	return int(max(smallManifestBytes, min(byDisk, byMemory)))
}

// mayAwaitManifest reports whether the memory has room for the manifest of one more peer. Validators are few, and are always
// asked: strangers must not crowd them out.
func (e *Engine) mayAwaitManifest(p Peer) bool {
	if _, isValidator := e.result.Set.ByPeer(p.Key); isValidator {
		return true
	}

	bytes := e.manifestLimit()
	for _, q := range e.tracker.Wanted(asksFor(AskManifest, 0)) {
		bytes += q.Limit
	}
	for _, m := range e.manifests {
		bytes += len(m.manifest.Sums)
	}
	return uint64(bytes) <= e.memory()
}

// refuseTooLarge notes that a peer's state does not fit. bytes is its size, or 0 if even its manifest was too large. The
// peer may be honest, so it is not blamed; and it may lie, so the manifests of others still count.
func (e *Engine) refuseTooLarge(s *peerScore, bytes uint64) {
	s.gaveManifest = true
	if e.phase != FetchingManifest {
		return
	}

	const enlarge = "enlarge the volume of this node"
	byDisk, byMemory := e.manifestLimits()
	switch free := mebibytes(e.room); {
	case bytes > 0:
		e.lastProblem = fmt.Sprintf("a peer's snapshot needs at least %s on the disk, and %s are free: %s",
			mebibytes(diskPerByte*bytes), free, enlarge)
	case byDisk <= max(byMemory, smallManifestBytes):
		e.lastProblem = fmt.Sprintf("a peer's snapshot needs more than the %s that are free on the disk: %s", free, enlarge)
	default:
		e.lastProblem = fmt.Sprintf("the manifest of a peer's snapshot has more than %s: "+
			"raise the memory limit of this node, or --cache-mib", mebibytes(uint64(e.manifestLimit())))
	}
}

func mebibytes(bytes uint64) string { return fmt.Sprintf("%d MiB", bytes>>20) }

// stallTimeout is how long the phase may go without progress before another height is tried; 0: for ever.
func (e *Engine) stallTimeout() time.Duration {
	switch e.phase {
	case FetchingManifest:
		return manifestStall + e.patience
	case FetchingChunks:
		return chunkStall
	}
	return 0
}

// waitLongerNextTime doubles the time for a manifest, up to what the largest state that fits may take. Peers compute a
// manifest from their whole state, whose size is unknown until then. To grant all that time at once would let each liar take it.
func (e *Engine) waitLongerNextTime() {
	const longest = 1 << 32 // seconds, which a Duration can hold twice
	most := time.Duration(min(e.largestState()/slowListing, longest)) * time.Second
	e.patience = min(2*e.patience+manifestStall, most)
}
