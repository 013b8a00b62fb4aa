package client

import (
	"context"
	"net/url"

	"github.com/posnet/posnet/node/httpapi/api"
)

// Recovery returns what is needed to plan a recovery, which restarts a halted chain: the node's last final block, its
// votes for the next one, and the recovery records that it has adopted. withStakers adds the accounts that stake with
// each validator, which only a recovery that replaces validators needs.
func (c *Client) Recovery(ctx context.Context, withStakers bool) (*api.RecoveryReport, error) {
	var query url.Values
	if withStakers {
		query = url.Values{"stakers": {"true"}}
	}
	return get[api.RecoveryReport](ctx, c, "/recovery", query)
}
