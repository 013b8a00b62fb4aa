package client

import (
	"context"
	"time"

	"github.com/posnet/posnet/internal/connection"
)

// FindNewest asks all nodes of a client of [NewFailover] for their height, so that later calls get answers that are at
// least as new, and none from a node that has missed a loss.
//
// It waits at most 0.35 s after the first answer, and leaves the caller half of its time. A later answer counts from
// when it arrives. It skips nodes that have just timed out, and names silent ones to [Client.Warn].
func (c *Client) FindNewest(ctx context.Context) {
	f := c.failover
	if f == nil || len(f.nodes) == 1 || ctx.Err() != nil {
		return
	}

	pending := map[*endpoint]bool{}
	replied := make(chan surveyReply, len(f.nodes))
	for _, node := range f.nodes {
		if node.silence.isRecent() {
			continue
		}
		pending[node] = true
		c.askForHeight(ctx, node, replied)
	}
	awaitReplies(ctx, pending, replied)

	for _, node := range f.nodes {
		c.warnOfSilence(node)
	}
}

// askForHeight runs [Client.reportHeight] in the background.
func (c *Client) askForHeight(ctx context.Context, node *endpoint, replied chan<- surveyReply) {
	single := (&visit{failover: c.failover, node: node}).client(c)
	go func() { replied <- surveyReply{node: node, answered: single.reportHeight(ctx)} }()
}

type surveyReply struct {
	node     *endpoint
	answered bool // false if the connection has failed, or only a proxy has replied
}

// awaitReplies waits for the pending nodes, and notes the silence of those that are late. Their time begins with the
// first answer, so that a slow link does not make all of them late.
func awaitReplies(ctx context.Context, pending map[*endpoint]bool, replied <-chan surveyReply) {
	var late <-chan time.Time
	for len(pending) > 0 {
		select {
		case reply := <-replied:
			delete(pending, reply.node)
			if reply.answered && late == nil {
				late = time.After(connection.SpareWait(ctx))
			}
		case <-late:
			for node := range pending {
				node.silence.note()
			}
			return
		case <-ctx.Done():
			return
		}
	}
}

// reportHeight records the height and the losses of the node that c visits. Cancelling ctx does not end the request,
// because later calls rely on its answer.
func (c *Client) reportHeight(ctx context.Context) (answered bool) {
	began := time.Now()
	limit := connection.FirstTimeout(ctx)
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)/2)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), limit)
	defer cancel()

	v := c.visit
	status, err := c.Status(ctx)
	v.node.silence.noteTimeout(ctx, began, err)
	answered = err == nil || v.described
	if known := v.failover.lossMark.Load(); known != nil && known.Count > 0 && v.lossMark == nil {
		return answered // a node of an earlier release may have the height of an abandoned branch
	}
	_ = v.verify(ctx, c, status, err) // it raises the height
	return answered
}
