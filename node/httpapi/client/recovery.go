package client

import (
	"context"
	"net/url"

	"github.com/posnet/posnet/node/httpapi/api"
)

// Recovery is what the node knows about the end of its chain, and the recovery records that it has adopted. Only a plan
// that replaces validators needs their stakers. Nodes up to release 0.4.0 answer with not_found.
func (c *Client) Recovery(ctx context.Context, withStakers bool) (*api.RecoveryReport, error) {
	var query url.Values
	if withStakers {
		query = url.Values{"stakers": {"true"}}
	}
	return get[api.RecoveryReport](ctx, c, "/recovery", query)
}
