package plugin

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/recoverycmd"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/recovery"
)

// declaredStakes is what the plugin reads of spec.validators. An amount is a string or a number.
type declaredStakes struct {
	Stake     json.RawMessage
	Overrides []struct {
		Ordinal int
		Stake   json.RawMessage
	}
}

// stakeOf returns the declared stake of a pod in base units.
func (n *network) stakeOf(pod string) uint64 {
	declared := n.Spec.Validators.Stake
	for _, override := range n.Spec.Validators.Overrides {
		if pod == fmt.Sprintf("%s-%d", n.Metadata.Name, override.Ordinal) {
			declared = override.Stake
		}
	}
	units, _ := chain.ParsePOS(strings.Trim(string(declared), `"`)) // the operator reports an invalid amount
	return units
}

// heirs returns the validators of the pods with declared stake, the greatest first. So each inherits about what the
// operator would stake to it.
func (c *cluster) heirs(cmd *cobra.Command, n *network) (heirs []recoverycmd.Heir, _ error) {
	if n.Status.Reason == "Restoring" || n.Status.restoreStage() == "Restoring" {
		return nil, errors.New("the restore has not finished: wait until the status has the reason Restored")
	}
	if n.isShared() {
		cli.Warn(cmd, "this also removes the validators of other owners: make sure that none of them has the chain")
	}

	command := []string{"posnet", "query", "node", "--output=json", "--timeout=20s"} // it needs no token
	for _, v := range n.Status.Validators {
		if n.stakeOf(v.Pod) == 0 {
			continue
		}
		var node api.Node
		err := c.kubectlJSON(cmd.Context(), &node, append([]string{"exec", v.Pod, "--container=node", "--"}, command...)...)
		if err != nil {
			return nil, fmt.Errorf("--replace-all needs every pod that has stake in the spec: ask %s: %w", v.Pod, err)
		}
		heir := recoverycmd.HeirOf(&node)
		heir.Name = v.Pod
		heirs = append(heirs, heir)
	}
	if len(heirs) == 0 {
		return nil, errors.New("--replace-all: no pod has stake in spec.validators")
	}

	slices.SortStableFunc(heirs, func(a, b recoverycmd.Heir) int { return cmp.Compare(n.stakeOf(b.Name), n.stakeOf(a.Name)) })
	for i := range heirs {
		heirs[i].Name = "the pod " + heirs[i].Name
	}
	return heirs, nil
}

// isShared reports whether the spec lets the chain have other owners.
func (n *network) isShared() bool { return n.Spec.Join != nil || n.Spec.Peering != nil }

// ownValidators lists the validators that are known to be this network's, besides those that its pods run now: those
// that the pods have lost, and those to which its treasury has staked.
func ownValidators(n *network, reports []*recovery.Report) (own []chain.Address) {
	for _, v := range n.Status.Validators {
		if !v.Lost.IsZero() {
			own = append(own, v.Lost)
		}
	}

	treasury, err := chain.ParseAddress(n.Status.Treasury)
	if err != nil { // a restore may lack the treasury
		return own
	}
	for _, report := range reports {
		for _, entry := range report.Stakers {
			if slices.Contains(entry.Stakers, treasury) {
				own = append(own, entry.Validator)
			}
		}
	}
	return own
}
