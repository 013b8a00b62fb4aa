package client

import (
	"context"
	"net/http"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
)

// Moment is the status of a node, with what the headers of the same answer add.
type Moment struct {
	api.Status
	// Time is when the node has answered, by its own clock or that of its proxy. It is zero if the header Date is missing.
	Time time.Time `json:"-"`
	// Synced is the header [api.HeaderSynced]. Unlike the status, it is also false for a node that has been paused.
	Synced bool `json:"-"`
}

// Moment is [Client.Status] for a caller that must know when the status was true, without relying on its own clock.
func (c *Client) Moment(ctx context.Context) (*Moment, error) {
	return get[Moment](ctx, c, "/status", nil)
}

// NewestMoment is [Client.Moment] after [Client.FindNewest].
func (c *Client) NewestMoment(ctx context.Context) (*Moment, error) {
	c.FindNewest(ctx)
	return c.Moment(ctx)
}

func (m *Moment) readHeaders(h http.Header) {
	m.Time, _ = http.ParseTime(h.Get("Date"))
	m.Synced = h.Get(api.HeaderSynced) != "false"
}
