package main

import (
	"context"
	"crypto"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"

	"github.com/posnet/posnet/client"
	nodes "github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
)

// driver performs all requests over one connection.
type driver struct {
	settings

	mu  sync.Mutex
	net *client.Network
}

func (d *driver) connect(ctx context.Context) (_ *client.Network, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()

	switch {
	case d.net != nil:
	case d.GenesisHash.IsZero():
		d.net, err = client.Connect(ctx, d.Nodes...)
	default:
		d.net, err = client.ConnectTo(ctx, d.GenesisHash, d.Nodes...)
	}
	return d.net, err
}

func (d *driver) perform(ctx context.Context, r request) response {
	net, err := d.connect(ctx)
	switch {
	case err != nil && slices.Contains([]string{"pay", "deal", "cancel", "send"}, r.Op):
		return failure("unknown", err)
	case err != nil:
		return failure("error", err)
	case r.Op == "pay":
		return outcome(d.pay(ctx, net, r))
	case r.Op == "deal":
		return outcome(d.deal(ctx, net, r))
	case r.Op == "send":
		return outcome(send(ctx, net, r))
	case r.Op == "cancel":
		return d.cancel(ctx, net, r)
	case r.Op == "propose":
		return d.propose(ctx, net, r)
	case r.Op == "proposeCancellations":
		return d.proposeCancellations(ctx, net, r)
	case r.Op == "approve":
		return d.approve(ctx, net, r)
	case r.Op == "merge":
		return merge(ctx, net, r)
	case r.Op == "lookup":
		return d.lookup(ctx, net, r)
	case r.Op == "asset":
		return asset(ctx, net, r)
	case r.Op == "balance":
		return balance(ctx, net, r)
	case r.Op == "entries":
		return entries(net.Entries(ctx, r.entryQuery()), math.MaxInt)
	case r.Op == "followEntries":
		return entries(net.FollowEntries(ctx, r.entryQuery()), r.Count)
	case r.Op == "balances":
		return balances(ctx, net, r)
	default:
		return failure("error", fmt.Errorf("unknown operation %q", r.Op))
	}
}

func failure(result string, err error) response {
	return response{Result: result, Code: nodes.Code(err), Message: err.Error()}
}

func outcome(receipt *client.Receipt, err error) response {
	switch {
	case err == nil:
		return response{Result: "paid", TxID: receipt.ID, Height: receipt.Height}
	case errors.Is(err, client.ErrOutcomeUnknown):
		return failure("unknown", err)
	case errors.Is(err, client.ErrCancelled):
		return failure("cancelled", err)
	default:
		return failure("refused", err)
	}
}

func (d *driver) pay(ctx context.Context, net *client.Network, r request) (*client.Receipt, error) {
	signer, err := d.signer()
	if err != nil {
		return nil, err
	}
	p := client.Payment{To: r.To, Amount: r.Amount, Memo: r.Memo, Again: r.Again, Asset: r.Asset, For: r.For.Address}
	return net.PayWith(ctx, signer, r.Name, p, d.outbox())
}

func (d *driver) signer() (crypto.Signer, error) {
	if d.SignerURL != "" {
		return remoteSigner{address: d.Address, url: d.SignerURL}, nil
	}
	key, _, err := keys.LoadPrivateFile(d.KeyFile)
	return client.KeySigner(key), err
}

func (d *driver) outbox() client.Outbox {
	if d.Outbox == "" {
		return nil
	}
	return client.DirOutbox(d.Outbox)
}

func balance(ctx context.Context, net *client.Network, r request) response {
	account, err := net.RetryingNode().Account(ctx, r.Address, false)
	if err != nil {
		return failure("error", err)
	}
	return response{Result: "ok", Balance: uint64(account.Balance), Height: account.Height}
}
