package plugin

import (
	"context"
	"slices"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// podAccountKey is the key of a validator's account in its pod.
const podAccountKey = "/var/lib/posnet/node/account.pem"

// absentLimitAdvice tells a chain with a low absentLimit how to raise it. Its last line is the command. It is silent
// while the chain can make no decision, and in a rehearsal, where one would be in vain.
func (c *cluster) absentLimitAdvice(ctx context.Context, n *network) []string {
	s := &n.Status.status
	hasQuorum := s.LiveQuorum != nil && *s.LiveQuorum
	if !hasQuorum || (s.Restore != nil && s.Restore.Rehearsal) {
		return nil
	}

	var token []string
	if n.Spec.API.TokenSecret != "" {
		token = []string{"--api-token-file=" + podTokenFile}
	}

	// Only a node knows the limit: the spec and the genesis do not show decisions.
	ctx, cancel := context.WithTimeout(ctx, liveTimeout)
	defer cancel()
	var rules api.Rules
	query := []string{"exec", s.LiveFrom, "--container=node", "--", "posnet", "query", "params", "--output=json"}
	if c.kubectlJSON(ctx, &rules, slices.Concat(query, token)...) != nil {
		return nil
	}
	risk := cli.LowAbsentLimit(&rules.Params)
	if risk == "" {
		return nil
	}

	decide := func(flags ...string) string {
		return " -- " + terminal.Command(cli.RaiseAbsentLimit(slices.Concat(flags, token)...)...)
	}
	authority := rules.Params.Authority
	if authority.IsZero() || authority.String() != n.Status.Treasury {
		who := "to raise it, validators with more than 2/3 of the stake each vote, for a fee"
		if !authority.IsZero() {
			who += ", unless the authority " + cli.Short(authority) + " decides"
		}
		return []string{risk, who + ":", c.kubectlCommand("exec", s.LiveFrom, "--container=node") + decide("--key-file", podAccountKey)}
	}

	readKey := c.kubectlCommand("get", "secret", s.Name+"-treasury", `--output=jsonpath={.data.account\.pem}`)
	inPod := c.kubectlCommand("exec", "--stdin", s.LiveFrom, "--container=node")
	return []string{
		risk, "to raise it with the treasury's key:",
		readKey + " | base64 -d | " + inPod + decide("--for", n.Status.Treasury, "--key-file", "/dev/stdin"),
	}
}
