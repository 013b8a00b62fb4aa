package genesis

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
)

// AddParamFlags adds flags for the parameters and the protocol version that a user may want to choose.
func AddParamFlags(f *pflag.FlagSet, g *chain.Genesis) {
	p := &g.Params
	f.Uint64Var(&p.MinTxs, "min-txs", p.MinTxs, "transactions that make a block due")
	f.Uint64Var(&p.MaxTxs, "max-txs", p.MaxTxs, "most transactions in a block")
	f.Var((*cli.MillisFlag)(&p.MaxIdle), "max-idle", "a block is due this long after the last, empty if need be; 0: never")
	f.Var((*cli.AmountFlag)(&p.MinFee), "min-fee", "least fee of a transaction, in `POS`")
	f.Var((*cli.AmountFlag)(&p.BlockReward), "block-reward", "`POS` minted for forgers and stakers: every ten seconds, or per block before protocol version 3")
	f.Uint64Var(&p.SetDelay, "set-delay", p.SetDelay, "`blocks` after which a change of stake counts")
	f.Var((*cli.MillisFlag)(&p.Staking.Unbonding), "unbonding",
		"stake that leaves can be punished for this long, and comes back after it, at the latest after twice as long")
	f.Var((*cli.AmountFlag)(&p.Staking.MinStake), "min-stake", "`POS` that a validator needs to be in the set")
	f.Uint64Var(&p.Staking.AbsentLimit, "absent-limit", p.Staking.AbsentLimit,
		"missed `turns` in a row after which a validator leaves the set; 0: never")
	f.Var(&protocol{g: g}, "protocol", "`version` of the protocol that a new chain begins with: 1, 2 or 3, which has assets")
}

// CheckParamFlags refuses impossible rules, and names their flags.
func CheckParamFlags(f *pflag.FlagSet, p *chain.Params) error {
	first := f.Lookup("protocol").Value.String() == "1"
	for _, name := range []string{"unbonding", "min-stake", "absent-limit"} {
		if first && f.Changed("protocol") && f.Changed(name) {
			return fmt.Errorf("--%s: protocol version 1 does not have this rule: leave it out, or leave out --protocol 1", name)
		}
	}

	err := p.CheckSettings()
	if bad, ok := errors.AsType[*chain.BoundsError](err); ok && paramFlags[bad.Name] != "" {
		return fmt.Errorf("--%s %s: it must be from %s to %s", paramFlags[bad.Name], bad.Value, bad.Min, bad.Max)
	}
	return err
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

// protocol is a flag with the version of the rules.
type protocol struct {
	g     *chain.Genesis
	first bool // version 1 was asked for
}

func (v *protocol) String() string {
	if v.first {
		return "1"
	}
	return strconv.FormatUint(max(v.g.Protocol, v.g.Params.Version()), 10)
}

func (v *protocol) Type() string { return "version" }
func (v *protocol) Set(s string) error {
	v.first, v.g.Protocol = s == "1", 0
	switch first := chain.ParamsV1(); s {
	case "1":
		v.g.Params.Staking, v.g.Params.EvidenceMaxAge = first.Staking, first.EvidenceMaxAge
	case "2":
	case "3":
		v.g.Protocol = chain.Version3
	default:
		return errors.New("the versions are 1, 2 and 3")
	}
	return nil
}
