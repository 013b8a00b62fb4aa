package observe

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/noderequest"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/parallel"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// queryNodes asks every running pod for its identity and state. Pods without an answer keep a nil node.
func (r *Reader) queryNodes(ctx context.Context, o *view.Observation) error {
	running := lists.Filter(o.Pods, (*view.Pod).Running)
	type answer struct {
		node chainclient.Node
		err  error
	}
	answers := parallel.Map(running, func(v *view.Pod) answer {
		node, err := r.Nodes.Node(ctx, v.Pod.Status.PodIP)
		if err == nil && node.Ordinal != uint64(v.Ordinal) { // another pod may have got the address
			err = fmt.Errorf("the node at its address has ordinal %d", node.Ordinal)
		}
		return answer{node, err}
	})

	for i, v := range running {
		if err := answers[i].err; err != nil {
			v.RequestFailure = "it does not answer the operator: " + chainclient.Cause(err)
			recordFailure(o, "the state of "+v.Pod.Name, err)
			continue
		}
		v.Node = &answers[i].node
	}
	return nil
}

// recordFailure counts a failed request to a node, and keeps its cause for the status.
func recordFailure(o *view.Observation, subject string, err error) {
	o.FailedRequests = append(o.FailedRequests, noderequest.Failed(subject, err))
}

// observeTokens reads the token of each pod from the Secret that the pod mounts: during a rollout, they may differ.
// NextStart reports a Secret that is missing or invalid.
func (r *Reader) observeTokens(ctx context.Context, o *view.Observation) error {
	bySecret := map[string]view.Token{"": {}}
	for _, v := range o.Pods {
		name := cmp.Or(desired.TokenSecretOf(&v.Pod.Spec), o.Network.Spec.API.TokenSecret)
		if _, known := bySecret[name]; !known {
			secret := &corev1.Secret{}
			if _, err := r.Objects.Get(ctx, name, secret); err != nil {
				return err
			}
			bySecret[name] = view.Token{Value: tokenfile.First(secret.Data[desired.TokenKey]), Version: secret.ResourceVersion}
		}
		v.Token = bySecret[name]
	}
	return nil
}
