package client

import (
	"context"
	"slices"
	"time"

	"github.com/posnet/posnet/node/httpapi/connection"
)

// FindNewest asks all nodes of a failover client ([NewFailover]) for their status. Later calls then get answers that
// are at least as new as the highest height reported. They also ignore a node that has missed a loss, a range of final
// blocks that a recovery has undone, because such a node still shows those blocks.
//
// It waits at most 0.35 s after the first answer, and each request times out after at most half of the time that ctx
// has left. An answer that arrives after FindNewest has returned still takes effect for later calls. Nodes that were
// late or timed out in the last 10 s are skipped, and [Client.Warn] is told of nodes that do not answer in time.
//
// A request that fails within 0.35 s is repeated once. [Client.AskFailedNodes] gives such a node a further chance.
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
		single := (&visit{failover: f, node: node}).client(c)
		go func() { replied <- surveyReply{node: node, answered: single.reportHeightOrRepeat(ctx)} }()
	}
	awaitReplies(ctx, pending, replied, nil)

	for _, node := range f.nodes {
		c.warnOfSilence(node)
	}
}

// AskFailedNodes asks for the status of each node whose request has failed in [Client.FindNewest], and that has not
// answered since. Such a node may be the only one that knows of a loss, so call it before you report an earlier payment as
// paid, and read the payment again if [Client.LossMark] has changed. It waits at most 0.35 s.
func (c *Client) AskFailedNodes(ctx context.Context) {
	f := c.failover
	if f == nil || len(f.nodes) == 1 || ctx.Err() != nil || !slices.ContainsFunc(f.nodes, (*endpoint).needsAsking) {
		return
	}

	asked := f.askingAgain.DoChan("", func() (any, error) {
		ctx := context.WithoutCancel(ctx) // other calls may wait for the result
		pending := map[*endpoint]bool{}
		replied := make(chan surveyReply, len(f.nodes))
		for _, node := range f.nodes {
			if node.needsAsking() {
				pending[node] = true
				c.askForHeight(ctx, node, replied)
			}
		}
		awaitReplies(ctx, pending, replied, time.After(connection.SpareWait(ctx)))
		return nil, nil
	})
	select {
	case <-asked:
	case <-ctx.Done():
	}
}

// needsAsking reports whether the node's status has failed, and the node is neither silent nor has asked for a pause.
func (e *endpoint) needsAsking() bool {
	_, overloaded := e.throttle.backoff()
	return e.failed.Load() && !e.silence.isRecent() && overloaded == nil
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

// awaitReplies waits for the pending nodes, and marks those that are late as silent. If late is nil, the timeout starts
// at the first answer, so that a slow link of the client does not make all of them late.
func awaitReplies(ctx context.Context, pending map[*endpoint]bool, replied <-chan surveyReply, late <-chan time.Time) {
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

// reportHeightOrRepeat is [Client.reportHeight], with a second request if the first fails soon.
func (c *Client) reportHeightOrRepeat(ctx context.Context) (answered bool) {
	began := time.Now()
	answered = c.reportHeight(ctx)
	if c.visit.node.failed.Load() && time.Since(began) < connection.SpareWait(ctx) {
		return c.reportHeight(ctx)
	}
	return answered
}

// reportHeight asks one node for its status, and records its height and its losses in the failover state. c must be the
// single-node client of a [visit]. Cancelling ctx does not end the request, because later calls rely on its answer.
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
	if ctx.Err() == nil { // after a timeout, which may have been very short, a node that has failed must still be asked again
		v.node.failed.Store(!v.described)
	}
	_ = v.verify("/status", status, err) // called for its effect: it raises the highest height seen
	return err == nil || v.described
}
