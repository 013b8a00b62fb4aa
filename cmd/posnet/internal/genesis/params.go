package genesis

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
)

// AddParamFlags adds flags for the parameters that a user may want to choose.
func AddParamFlags(f *pflag.FlagSet, p *chain.Params) {
	f.Uint64Var(&p.MinTxs, "min-txs", p.MinTxs, "transactions that make a block due")
	f.Uint64Var(&p.MaxTxs, "max-txs", p.MaxTxs, "most transactions in a block")
	f.Var((*cli.MillisFlag)(&p.MaxIdle), "max-idle", "a block is due this long after the last, empty if need be; 0: never")
	f.Var((*cli.AmountFlag)(&p.MinFee), "min-fee", "least fee of a transaction, in `POS`")
	f.Var((*cli.AmountFlag)(&p.BlockReward), "block-reward", "`POS` minted for forgers and stakers every ten seconds")
	f.Uint64Var(&p.SetDelay, "set-delay", p.SetDelay, "`blocks` after which a change of stake counts")
	f.Var((*cli.MillisFlag)(&p.Staking.Unbonding), "unbonding",
		"stake that leaves can be punished for this long, and comes back after it, at the latest after twice as long")
	f.Var((*cli.AmountFlag)(&p.Staking.MinStake), "min-stake", "`POS` that a validator needs to be in the set")
	f.Uint64Var(&p.Staking.AbsentLimit, "absent-limit", p.Staking.AbsentLimit,
		"missed `turns` in a row after which a validator leaves the set; 0: never")
	f.Uint64("protocol", chain.HeaderVersion, "`version` of the protocol that the chain begins with")
	f.Lookup("protocol").Hidden = true // a new chain has no choice
}

// CheckParamFlags refuses rules that a new chain cannot have, and names their flags.
func CheckParamFlags(f *pflag.FlagSet, p *chain.Params) error {
	if version, _ := f.GetUint64("protocol"); version < chain.Version3 || version > chain.HeaderVersion {
		return fmt.Errorf("--protocol %d: every new chain has protocol version %d: leave the flag out", version, chain.HeaderVersion)
	}

	err := p.CheckSettings()
	if bad, ok := errors.AsType[*chain.BoundsError](err); ok && paramFlags[bad.Name] != "" {
		return fmt.Errorf("--%s %s: it must be from %s to %s", paramFlags[bad.Name], bad.Value, bad.Min, bad.Max)
	}
	return err
}

// WarnOfProtocolFlag says that a new chain ignores --protocol 3. The flag is accepted because the manual of release
// 0.11.0 has it, for what was then the newest version.
func WarnOfProtocolFlag(cmd *cobra.Command) {
	if version, _ := cmd.Flags().GetUint64("protocol"); version == chain.Version3 {
		cli.Warn(cmd, fmt.Sprintf("--protocol %d has no effect: every new chain has protocol version %d, which all its nodes must support",
			version, chain.HeaderVersion))
	}
}

// paramFlags maps the name of a parameter to its flag in [AddParamFlags].
var paramFlags = map[string]string{
	"minTxs":      "min-txs",
	"maxTxs":      "max-txs",
	"maxIdle":     "max-idle",
	"minFee":      "min-fee",
	"blockReward": "block-reward",
	"setDelay":    "set-delay",
	"unbonding":   "unbonding",
	"minStake":    "min-stake",
	"absentLimit": "absent-limit",
}
