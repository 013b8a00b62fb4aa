package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// retryPause is the delay before a share is tried again.
const retryPause = 5 * time.Second

// shares pays a tenth of each order to the supplier.
type shares struct {
	net      *client.Network
	key      keys.PrivateKey
	supplier chain.Address
	box      outbox
	slots    *semaphore.Weighted // limits the payments that are under way
}

// pay pays the share of an order once. No payment of a customer may stop the shop, so it retries until ctx ends.
func (s *shares) pay(ctx context.Context, o order) error {
	for {
		err := s.try(ctx, o)
		if err == nil || errors.Is(err, client.ErrCancelled) {
			return s.box.settle(o.payment)
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}

		fmt.Fprintf(os.Stderr, "the share of order %q is not paid yet: %v\n", o.number, err)
		select {
		case <-ctx.Done():
		case <-time.After(retryPause):
		}
	}
}

func (s *shares) try(ctx context.Context, o order) error {
	if err := s.slots.Acquire(ctx, 1); err != nil {
		return err
	}
	defer s.slots.Release(1)

	due, err := s.due(ctx, o)
	if err != nil || !due {
		return err
	}
	_, err = s.net.Pay(ctx, s.key, o.payment, client.Payment{To: s.supplier, Amount: o.amount / 10, Memo: o.number}, s.box)
	return err
}

// due reports whether an order covers its share and the fee. A share that was begun is always finished.
func (s *shares) due(ctx context.Context, o order) (bool, error) {
	begun, err := s.box.Get(ctx, o.payment)
	if begun != nil || err != nil {
		return true, err
	}

	account, err := s.net.RetryingNode().Account(ctx, s.key.Public(), false)
	if err != nil {
		return false, err
	}
	fee := chain.DefaultParams().MinFee // older nodes do not report it
	if account.MinFee != nil {
		fee = uint64(*account.MinFee)
	}
	share := o.amount / 10
	return share > 0 && fee <= o.amount-share, nil
}
