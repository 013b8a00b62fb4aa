package livesettings

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// MinKeepBlocks is the least that may be kept when old blocks make room: nodes that were away for a moment need them.
const MinKeepBlocks = 100

func parseKeepBlocks(value string) (uint64, error) {
	n, err := strconv.ParseUint(value, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%q is not a number of blocks", value)
	}
	return n, CheckKeepBlocks(n)
}

// CheckKeepBlocks refuses a number of blocks that is too small to keep. 0 stands for all.
func CheckKeepBlocks(n uint64) error {
	if n > 0 && n < MinKeepBlocks {
		return fmt.Errorf("%d blocks are too few to keep: at least %d, or 0 for all", n, MinKeepBlocks)
	}
	return nil
}

// ParseSize reads a number of bytes, as Kubernetes writes them: 10737418240, 10Gi, 512Mi.
func ParseSize(value string) (uint64, error) {
	digits, shift := value, 0
	for i, unit := range []string{"Ki", "Mi", "Gi", "Ti"} {
		if cut, ok := strings.CutSuffix(value, unit); ok {
			digits, shift = cut, 10*(i+1)
		}
	}
	n, err := strconv.ParseUint(digits, 10, 64)
	if err != nil || n > math.MaxInt64>>shift {
		return 0, fmt.Errorf("%q is not a size: give bytes, or a whole number with Ki, Mi, Gi or Ti", value)
	}
	return n << shift, nil
}

// parseTrust reads "HEIGHT HASH".
func parseTrust(value string) (*snapshot.Trust, error) {
	b, err := invitation.ParseBlock(value)
	return (*snapshot.Trust)(b), err
}

// ParseUpgrade reads "VERSION@HEIGHT"; empty is none.
func ParseUpgrade(value string) (replica.Upgrade, error) {
	if value == "" {
		return replica.Upgrade{}, nil
	}

	versionText, heightText, _ := strings.Cut(value, "@")
	version, versionErr := strconv.ParseUint(versionText, 10, 64)
	height, heightErr := strconv.ParseUint(heightText, 10, 64)
	if versionErr != nil || heightErr != nil || version < 2 || height == 0 {
		return replica.Upgrade{}, fmt.Errorf("%q is not an upgrade: "+
			"write it like 4@1000, the version and the first height that has it", value)
	}
	if version > chain.HeaderVersion {
		return replica.Upgrade{}, fmt.Errorf("this release knows the protocol up to version %d, not %d: "+
			"update the node first", chain.HeaderVersion, version)
	}
	return replica.Upgrade{Version: version, Height: height}, nil
}

// parsePeers reads seeds, one a line; # begins a comment.
func parsePeers(text string) (*[]string, error) {
	seeds := slices.Collect(textfile.Words(text))
	if len(seeds) > maxSeeds {
		return nil, fmt.Errorf("%d peers are too many: list at most %d", len(seeds), maxSeeds)
	}
	for _, seed := range seeds {
		if err := gossip.CheckSeed(seed); err != nil {
			return nil, err
		}
	}
	return &seeds, nil
}

// parseAnnounce returns the address of one node from lines "ORDINAL HOST:PORT", or from a single "HOST:PORT".
// It returns "" if the node has none.
func parseAnnounce(text string, ordinal uint64) (own string, err error) {
	for line := range strings.Lines(text) {
		switch fields := strings.Fields(line); {
		case len(fields) == 0:
		case fields[0] == text:
			own = text
		case len(fields) != 2 || strings.Trim(fields[0], "0123456789") != "":
			return "", fmt.Errorf("%q is not ORDINAL HOST:PORT", strings.TrimSpace(line))
		case fields[0] == strconv.FormatUint(ordinal, 10):
			own = fields[1]
		}
	}
	if own != "" {
		_, _, err = gossip.ParseAnnounced(own)
	}
	return own, err
}

// parseResumeAbove returns the height for an ordinal from lines of "ORDINAL HEIGHT", or 0 if there is none.
func parseResumeAbove(text string, ordinal uint64) (own uint64, err error) {
	for line := range strings.Lines(text) {
		first, second, _ := strings.Cut(strings.TrimSpace(line), " ")
		whose, ordinalErr := strconv.ParseUint(first, 10, 64)
		height, heightErr := strconv.ParseUint(second, 10, 64)
		if ordinalErr != nil || heightErr != nil {
			return 0, fmt.Errorf("%q is not ORDINAL HEIGHT", strings.TrimSpace(line))
		}
		if whose == ordinal {
			own = height
		}
	}
	return own, nil
}
