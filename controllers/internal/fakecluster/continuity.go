package fakecluster

import (
	"context"
	"testing"

	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
)

// BegunChain is a cluster with brought keys whose status has a block, and whose nodes can lose the chain.
type BegunChain struct {
	*Cluster
	R       *controllers.Reconciler
	Reports map[int32]func(*chainclient.Node) // changes to what the nodes report, by ordinal
}

func NewBegunChain(t *testing.T) *BegunChain {
	t.Helper()
	w := &BegunChain{
		Cluster: New(t, `{validators: {keysSecretRef: {name: keys}}, storage: {keepBlocks: 100}}`),
		Reports: map[int32]func(*chainclient.Node){},
	}
	w.RestartOperator()
	w.UntilReady(w.R)
	w.RunFor(w.R, 2, controllers.HeightInterval)
	return w
}

func (w *BegunChain) RestartOperator() {
	w.R = w.Operator()
	w.R.Nodes = w
}

func (w *BegunChain) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := w.Cluster.Node(ctx, host)
	if change := w.Reports[int32(n.Ordinal)]; change != nil {
		change(&n)
	}
	return n, err
}

func (w *BegunChain) Status(ctx context.Context, host, token string) (chainclient.Status, error) {
	s, err := w.Cluster.Status(ctx, host, token)
	n, _ := w.Node(ctx, host)
	s.Height = n.Height
	s.BlockHash, _ = w.BlockHash(ctx, host, token, n.Height)
	return s, err
}

func (w *BegunChain) Report(change func(*chainclient.Node), ordinals ...int32) {
	for _, ordinal := range ordinals {
		w.Reports[ordinal] = change
	}
}
