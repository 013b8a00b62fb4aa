package recoverycmd

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/recovery"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/tokenfile"
)

// addNodeFlags adds the usual flags. Here the nodes are no alternatives.
func addNodeFlags(cmd *cobra.Command) *cli.Remote {
	remote := cli.AddRemoteFlags(cmd)
	cmd.Flag("node").Usage = "`URL` of a node, or several with commas, which must all answer; " + cli.NodeDefaultUsage
	cmd.Flag("timeout").Usage = "how long to try each node at most"
	cli.PathVar(cmd.Flags(), new(string), "api-token-file", "",
		"`file` whose first token is sent to the nodes (default: POSNET_API_TOKEN or POSNET_API_TOKEN_FILE)")
	return remote
}

// askNodes returns the report of each node. A plan without one of them could miss a block or a lock.
func askNodes(cmd *cobra.Command, remote *cli.Remote, withStakers bool) ([]*recovery.Report, error) {
	_, _, done, err := remote.Dial(cmd) // checks the list, and sends nothing
	if err != nil {
		return nil, err
	}
	done()

	var reports []*recovery.Report
	for _, node := range remote.Nodes {
		report, err := askNode(cmd, &cli.Remote{Nodes: []string{node}, Timeout: remote.Timeout}, withStakers)
		if err != nil {
			return nil, fmt.Errorf("the node %s has not reported: %w", withoutCredentials(node), err)
		}
		reports = append(reports, report)
	}
	return reports, nil
}

func askNode(cmd *cobra.Command, remote *cli.Remote, withStakers bool) (*recovery.Report, error) {
	c, ctx, done, err := remote.Dial(cmd)
	if err != nil {
		return nil, err
	}
	defer done()

	if file := cmd.Flag("api-token-file").Value.String(); file != "" {
		c.Token, err = tokenfile.ReadFirst(file)
		if err != nil {
			return nil, fmt.Errorf("--api-token-file: %w", err)
		}
	}

	report, err := c.Recovery(ctx, withStakers)
	if client.Code(err) == api.CodeNotFound {
		return nil, errors.New("it has release 0.4.0 or an older one, which cannot recover a chain: update it first")
	}
	return report, err
}

// withoutCredentials returns the URL of a node, or its host if the URL has a token.
func withoutCredentials(node string) string {
	return node[strings.LastIndex(node, "@")+1:]
}
