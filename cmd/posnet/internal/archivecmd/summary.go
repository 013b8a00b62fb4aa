package archivecmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"slices"

	"github.com/posnet/posnet/node/archive/progress"
)

// maxSummaryChains keeps a summary below 4 KiB, which is all that Kubernetes keeps of a termination message.
const maxSummaryChains = 8

// writeSummary writes a survey of bounded size: the longest chains first, each with its longest branch. The file is not
// replaced by a rename, because it may be a mount. A crash can leave it incomplete, and the command has then not succeeded.
func writeSummary(path string, survey *progress.Survey) error {
	chains := slices.Clone(survey.Chains)
	for i, c := range chains {
		if len(c.Branches) > 1 {
			longest := slices.MaxFunc(c.Branches, func(a, b progress.Branch) int { return cmp.Compare(a.Height, b.Height) })
			chains[i].Branches = []progress.Branch{longest}
		}
	}

	height := func(c progress.Chain) uint64 {
		if len(c.Branches) == 0 {
			return 0
		}
		return c.Branches[0].Height
	}
	slices.SortStableFunc(chains, func(a, b progress.Chain) int { return cmp.Compare(height(b), height(a)) })

	text, err := json.Marshal(progress.Survey{Chains: chains[:min(len(chains), maxSummaryChains)]})
	if err != nil {
		return fmt.Errorf("encode the summary: %w", err)
	}
	if err := os.WriteFile(path, text, 0o600); err != nil {
		return fmt.Errorf("--summary-file: %w", err)
	}
	return nil
}
