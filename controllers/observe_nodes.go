package controllers

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/parallel"
	"github.com/posnet/posnet/node/httpapi/api"
)

// queryNodes asks every running pod for its identity and state. Pods without an answer keep a nil node.
func (r *Reconciler) queryNodes(ctx context.Context, o *observation) error {
	running := filter(o.pods, (*podView).running)
	type answer struct {
		node chainclient.Node
		err  error
	}
	answers := parallel.Map(running, func(v *podView) answer {
		node, err := r.Nodes.Node(ctx, v.pod.Status.PodIP)
		if err == nil && node.Ordinal != uint64(v.ordinal) { // another pod may have got the address
			err = fmt.Errorf("the node at its address has ordinal %d", node.Ordinal)
		}
		return answer{node, err}
	})

	for i, v := range running {
		if err := answers[i].err; err != nil {
			v.requestFailure = "it does not answer the operator: " + chainclient.Cause(err)
			o.recordFailure("the state of "+v.pod.Name, err)
			continue
		}
		v.node = &answers[i].node
	}
	return nil
}

// recordFailure counts a failed request to a node, and keeps its cause for the status.
func (o *observation) recordFailure(subject string, err error) {
	o.failedRequests = append(o.failedRequests, failedRequest(subject, err))
}

// failedRequest counts a failed request to a node, and describes it for the status.
func failedRequest(subject string, err error) string {
	nodeErrors.Inc()
	return fmt.Sprintf("the request for %s fails: %s", subject, chainclient.Cause(err))
}

// queryChain asks the most advanced node about the chain, and up to two others if it does not answer or hears no
// quorum. A node that has just started has not heard the others yet. One that refuses its token does not count: the
// only pod with another Secret may be the newest.
func (r *Reconciler) queryChain(ctx context.Context, o *observation) error {
	followsChain := func(v *podView) bool {
		return v.node.State != api.StateStopped && !o.stillJoins(v) && !o.mayBeStranger(v)
	}
	best := filter(o.withGenesis(), followsChain)
	now := r.Now()
	slices.SortStableFunc(best, func(a, b *podView) int {
		return cmp.Or(cmp.Compare(b.node.Height, a.node.Height), cmp.Compare(b.readyFor(now), a.readyFor(now)))
	})

	var failed []string // they matter only if no node answers
	attempts := 3
	for i, v := range best {
		if i >= attempts {
			break
		}
		if o.chain != nil && (o.chain.hearsQuorum() || !v.participates()) {
			continue
		}
		host := v.pod.Status.PodIP
		status, err := r.Nodes.Status(ctx, host, o.tokenFor(host))
		if chainclient.TokenRefused(err) {
			o.tokenRefused = true
			attempts++
		}
		if err != nil {
			failed = append(failed, failedRequest("the chain's status from "+v.pod.Name, err))
			continue
		}
		validators, err := r.Nodes.Validators(ctx, host, o.tokenFor(host))
		if err != nil {
			failed = append(failed, failedRequest("the validators from "+v.pod.Name, err))
			continue
		}
		view := &chainView{status: status, validators: validators, host: host, protocol: o.chainProtocol()}
		if o.chain == nil || view.hearsQuorum() {
			o.chain = view
		}
	}

	if o.chain != nil {
		r.recordChain(o.net, o.chain)
		return nil
	}
	o.failedRequests = append(o.failedRequests, failed...)
	o.chain = r.recentChain(o.net)
	return nil
}

// observeTransactions finds out whether a transaction has become final above the height in the status. A request that
// fails is repeated by the next reconcile.
func (r *Reconciler) observeTransactions(ctx context.Context, o *observation) error {
	status, m := &o.net.Status, r.memoryOf(o.net)
	if o.chain == nil || o.chain.host == "" {
		return nil
	}

	tip := o.chain.status.Height
	if m.emptyUpTo > tip {
		m.emptyUpTo = 0 // the height has fallen
	}
	after := max(uint64(status.Height), m.emptyUpTo)
	found, err := r.Nodes.HasTransactions(ctx, o.chain.host, o.tokenFor(o.chain.host), after, tip)
	if answered(err) && !found {
		m.emptyUpTo = tip
	}
	o.newTransactions = found
	return nil
}
