package fakecluster

import (
	"context"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/node/chain"
)

// AlteredNodes changes what the nodes answer, for the faults that an operator of stake must bear.
type AlteredNodes struct {
	*Cluster
	AccountAnswer func() error
	NodeAnswer    func(string, *chainclient.Node)
	Silent        bool
}

func (b *AlteredNodes) Account(ctx context.Context, host, token string, a chain.Address) (*chainclient.Account, error) {
	if b.AccountAnswer != nil {
		if err := b.AccountAnswer(); err != nil {
			return nil, err
		}
	}
	return b.Cluster.Account(ctx, host, token, a)
}

func (b *AlteredNodes) Node(ctx context.Context, host string) (chainclient.Node, error) {
	if b.Silent {
		return chainclient.Node{}, ErrDown
	}
	n, err := b.Cluster.Node(ctx, host)
	if b.NodeAnswer != nil && err == nil {
		b.NodeAnswer(host, &n)
	}
	return n, err
}

// ChangedSet changes what nodes report about one validator.
type ChangedSet struct {
	*Cluster
	Address chain.Address
	Change  func(*chainclient.Validator)
}

func (c ChangedSet) Validators(ctx context.Context, host, token string) (chainclient.Validators, error) {
	all, err := c.Cluster.Validators(ctx, host, token)
	for i := range all.Validators {
		if all.Validators[i].Address == c.Address {
			c.Change(&all.Validators[i])
		}
	}
	return all, err
}
