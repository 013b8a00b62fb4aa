package txcmd

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/staking"
)

// warnNoEffect warns if a flag was given. when completes the sentence "it has no effect ...".
func warnNoEffect(cmd *cobra.Command, flag, when string) {
	if cmd.Flags().Changed(flag) {
		cli.Warn(cmd, fmt.Sprintf("--%s has no effect %s", flag, when))
	}
}

// warnOfCombinations warns of flags that a command uses, but that another flag overrules.
func (s *txFlags) warnOfCombinations(cmd *cobra.Command) {
	if dryRun, _ := cmd.Flags().GetBool("dry-run"); dryRun { // false for a command without that flag
		warnNoEffect(cmd, "wait", "with --dry-run, which sends nothing")
		warnNoEffect(cmd, "desk", "with --dry-run, which proposes nothing")
		if s.out != "" {
			cli.Warn(cmd, "--out writes no file with --dry-run")
		}
		return
	}

	if cmd.Flags().Changed("parts") && !s.wait && !s.proposes() {
		warnNoEffect(cmd, "wait", "with --parts, which waits for all deals")
	}
}

// warnOfApproveFlags warns of flags that do nothing for this transaction and signer, which may be nil.
func warnOfApproveFlags(cmd *cobra.Command, tx *chain.Tx, by *signer) {
	if by == nil {
		warnNoEffect(cmd, "for", "without a key")
	}

	pays := func(p chain.Part) bool { return p.From == by.account }
	paysInOthersDeal := by != nil && by.account != tx.From && slices.ContainsFunc(tx.Payments(), pays)
	if !paysInOthersDeal {
		warnNoEffect(cmd, "valid-until", "unless you pay in a deal of another account: the file's expiry cannot change")
	}

	if !staking.Affects(tx.Kind) {
		warnNoEffect(cmd, "force", "on a transaction that does not change the validator set")
	}
}
