package archive

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
)

// Names below the chain's directory, which is called like its genesis hash.
const (
	genesisName   = "genesis.json"
	privateName   = "private"
	recoveriesDir = "recoveries/"
	blocksDir     = "blocks/"
	statesDir     = "states/"
	basesDir      = "bases/"
	earlierDir    = "earlier/"
	desksDir      = "desks/"
)

// Names in the directory of a snapshot, beside genesisName and the chunks.
const (
	manifestName = "manifest"
	doneName     = "done" // written after the manifest, whose loss would otherwise look like an interrupted upload
)

// heightsPerPrefix bounds the listing of one directory. No segment crosses a multiple of it.
const heightsPerPrefix = 100_000

const timeLayout = "20060102T150405.000Z"

func branchDir(id chain.Hash) string { return blocksDir + id.String() + "/" }

func prefixName(prefix uint64) string { return fmt.Sprintf("%07d/", prefix) }

func parsePrefix(name string) (uint64, bool) {
	prefix, err := strconv.ParseUint(strings.TrimSuffix(name, "/"), 10, 40)
	return prefix, err == nil && name == prefixName(prefix)
}

func chunkName(index int) string { return fmt.Sprintf("chunk-%05d", index) }

// isSnapshotPart reports whether a snapshot of at most so many chunks may have an object.
func isSnapshotPart(name string, chunks int) bool {
	index, err := strconv.Atoi(strings.TrimPrefix(name, "chunk-"))
	isChunk := err == nil && 0 <= index && index < chunks && name == chunkName(index)
	return isChunk || name == genesisName || name == manifestName || isDoneName(name)
}

// doneName is the mark of a snapshot for these recipients.
func (k Keys) doneName() string { return doneName + k.suffix() }

// suffix ends the name of an object with a digest of its recipients, if it has any. That tells a writer, which cannot
// decrypt, whether they have changed.
func (k Keys) suffix() string {
	if len(k.Recipients) == 0 {
		return ""
	}

	var keys []string
	for _, recipient := range k.Recipients {
		keys = append(keys, fmt.Sprintln(recipient)) // age's recipients print as their public keys
	}
	slices.Sort(keys)
	sum := sha256.Sum256([]byte(strings.Join(slices.Compact(keys), "")))
	return fmt.Sprintf("-%x", sum[:8])
}

var donePattern = regexp.MustCompile("^" + doneName + "(-[0-9a-f]{16})?$")

func isDoneName(name string) bool { return donePattern.MatchString(name) }

func recoveryName(fingerprint chain.Hash) string {
	return recoveriesDir + fingerprint.String() + ".json"
}

func parseHash(text string) (hash chain.Hash, ok bool) {
	err := hash.UnmarshalText([]byte(text))
	return hash, err == nil && text == hash.String()
}

// Segment names an object with consecutive blocks.
type Segment struct {
	Branch      chain.Hash
	First, Last uint64
	Hash        chain.Hash // of block Last

	// End is the last block that counts. It is below Last if a recovery has given up the others.
	End     uint64
	EndHash chain.Hash

	// Earlier means that it precedes the base with which the archive begins, and is stored apart: see earlier.go.
	Earlier bool
}

// Name is the name of the object.
func (s Segment) Name() string {
	if s.Earlier {
		return earlierDir + s.baseName()
	}
	return branchDir(s.Branch) + prefixName(s.First/heightsPerPrefix) + s.baseName()
}

func (s Segment) baseName() string { return fmt.Sprintf("%012d-%012d-%s", s.First, s.Last, s.Hash) }

// parseSegment reads a name in the directory of a prefix.
func parseSegment(b branch, prefix uint64, name string) (Segment, bool) {
	fields := strings.Split(name, "-")
	if len(fields) != 3 {
		return Segment{}, false
	}

	// A field that cannot be read makes the name differ from its own spelling.
	s := Segment{Branch: b.id}
	s.First, _ = strconv.ParseUint(fields[0], 10, 64)
	s.Last, _ = strconv.ParseUint(fields[1], 10, 64)
	s.Hash, _ = parseHash(fields[2])
	s.End, s.EndHash = s.Last, s.Hash
	if s.Last > b.last {
		s.End, s.EndHash = b.last, b.lastHash
	}

	inPrefix := s.First/heightsPerPrefix == prefix && s.Last/heightsPerPrefix == prefix
	return s, name == s.baseName() && inPrefix && b.first <= s.First && s.First <= s.Last
}

// Snapshot names a directory with the state after a block.
type Snapshot struct {
	// Base means that the archive lacks blocks before it. A base must never be deleted.
	Base bool
	// Periodic means that it is stored among the bases, where nothing expires, although it is none: see periodic.go.
	Periodic bool

	Branch chain.Hash
	Height uint64
	Hash   chain.Hash
	Time   time.Time // of the block
}

// MayExpire reports whether it is a daily snapshot of release 0.5.0, which a lifecycle rule may delete.
func (s Snapshot) MayExpire() bool { return !s.Base && !s.Periodic }

// Name is the name of the directory.
func (s Snapshot) Name() string { return snapshotsDir(!s.MayExpire(), s.Branch) + s.baseName() }

// ManifestName is the name of the object that completes the snapshot.
func (s Snapshot) ManifestName() string { return s.Name() + manifestName }

func (s Snapshot) baseName() string {
	return fmt.Sprintf("%012d-%s-%s/", s.Height, s.Hash, s.Time.UTC().Format(timeLayout))
}

func snapshotsDir(base bool, branch chain.Hash) string {
	if base {
		return basesDir + branch.String() + "/"
	}
	return statesDir + branch.String() + "/"
}

// BasesDir is the name of the directory in which a base of a height is.
func (a *Archive) BasesDir(height uint64) string { return snapshotsDir(true, a.branchAt(height).id) }

func parseSnapshot(base bool, b branch, name string) (Snapshot, bool) {
	fields := strings.Split(strings.TrimSuffix(name, "/"), "-")
	if len(fields) != 3 {
		return Snapshot{}, false
	}

	// A field that cannot be read makes the name differ from its own spelling.
	s := Snapshot{Base: base, Branch: b.id}
	s.Height, _ = strconv.ParseUint(fields[0], 10, 62)
	s.Hash, _ = parseHash(fields[1])
	s.Time, _ = time.Parse(timeLayout, fields[2])
	return s, name == s.baseName() && s.Height >= b.first
}
