package archivecmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/chain"
)

// ignoredBranches are the values of --ignore-branch.
type ignoredBranches []string

func (i *ignoredBranches) addFlag(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar((*[]string)(i), "ignore-branch", nil,
		"`hash` of a branch that is not the chain, such as the fingerprint of a rehearsal; repeat for several")
}

func (i *ignoredBranches) parse() ([]chain.Hash, error) {
	hashes := make([]chain.Hash, len(*i))
	for n, text := range *i {
		if err := hashes[n].UnmarshalText([]byte(text)); err != nil {
			return nil, fmt.Errorf("--ignore-branch: %w", err)
		}
	}
	return hashes, nil
}

// unknownBranchAdvice names both possibilities, unless the branch cannot be a rehearsal.
func unknownBranchAdvice(e *archive.UnknownBranchError) string {
	if e.TrustedEnd == 0 {
		return "Compare that fingerprint with the owners', and name the file with --recovery"
	}
	return fmt.Sprintf("If it was a rehearsal, never give its record: add --ignore-branch %s (in spec.restore, before: \"%d\"). "+
		"If it is the fingerprint that the owners have adopted for the real chain, name its file with --recovery (spec.recovery)",
		e.Fingerprint, e.TrustedEnd+1)
}

func overlapAdvice(e *archive.OverlapError) string {
	return fmt.Sprintf("If that recovery was a rehearsal, leave its record out of --recovery (spec.recovery). If the owners have "+
		"adopted it for the real chain, make sure that the old validators are stopped, and add --ignore-branch %s "+
		"(in spec.restore, before: \"%d\")", e.Branch, e.TrustedEnd+1)
}
