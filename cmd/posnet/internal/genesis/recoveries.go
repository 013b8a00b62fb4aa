package genesis

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/recovery"
)

// NodeRecoveries returns the recoveries that a node has adopted, or nil. Trust them only as far as the node.
func NodeRecoveries(ctx context.Context, c *client.Client) (*recovery.List, error) {
	node, err := c.Node(ctx)
	if err != nil || node.Recovery == nil {
		return nil, err
	}
	report, err := c.Recovery(ctx, false)
	if err != nil {
		return nil, fmt.Errorf("read the recoveries of the node: %w", err)
	}
	return recovery.NewList(report.Records)
}
