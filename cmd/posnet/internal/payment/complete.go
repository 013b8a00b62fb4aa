package payment

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// complete returns the transaction of a request with what depends on the chain: nonce, fee and how long it is valid.
func (s *sender) complete(ctx context.Context, r *request, kept []*outbox.Entry) (*chain.Tx, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, lockedCall, errLockedCall)
	defer cancel()

	tx := r.tx
	account, err := s.client.Account(ctx, tx.From, false)
	if err != nil {
		return nil, err
	}
	if err := s.refuseTicketed(ctx, account); err != nil {
		return nil, err
	}
	if err := s.completeAlone(ctx, account, r, &tx); err != nil {
		return nil, err
	}
	tx.Nonce = s.nonce
	if tx.Nonce == 0 {
		tx.Nonce = s.nextNonce(ctx, account, kept)
	}
	if err := s.fillIn(ctx, account, r, kept, &tx); err != nil {
		return nil, err
	}

	switch {
	case s.once != "":
	case s.nonce != 0:
		return &tx, s.inheritExpiry(ctx, account, kept, &tx)
	case r.summary == "":
		s.warnOfEqual(account, kept, r)
	}
	return &tx, nil
}

// completeAlone sets the fee and the expiry of a transaction that one key signs. It fails if that key is not enough.
func (s *sender) completeAlone(ctx context.Context, account *api.Account, r *request, tx *chain.Tx) (err error) {
	s.hasVersion3 = account.Protocol >= chain.Version3
	if err := s.checkSuffices(ctx, account, r.signer, tx); err != nil {
		return err
	}
	if tx.Fee, err = s.feeOf(account, settlement.WeightFor(tx, r.signer.address)); err != nil {
		return err
	}

	expiry := s.validUntil.of
	if chain.IsTicket(tx.Nonce) || tx.Kind.Version() >= chain.Version3 {
		expiry = s.validUntil.limited
	}
	if tx.ValidUntil, err = expiry(account); err != nil {
		return err
	}
	return s.warnOfRegrets(ctx, tx)
}

// fillIn adds what a request takes from the state of the chain, and guards the quorum.
func (s *sender) fillIn(ctx context.Context, account *api.Account, r *request, kept []*outbox.Entry, tx *chain.Tx) error {
	if err := s.refuseStoredPayroll(tx.From); err != nil {
		return err
	}

	if r.fill != nil {
		if err := r.fill(ctx, s, account, kept, tx); err != nil {
			return err
		}
	}
	if r.changesSet {
		return s.guardQuorum(ctx, account, tx)
	}
	return nil
}

// endOfEarlier is the first nonce after the pending transactions that may precede tx.
func endOfEarlier(account *api.Account, tx *chain.Tx) uint64 {
	if chain.IsTicket(tx.Nonce) {
		return account.NextNonce
	}
	return tx.Nonce
}

// feeOf is --fee, or else the least that the network accepts for a transaction of a weight.
func (s *sender) feeOf(account *api.Account, weight uint64) (uint64, error) {
	if s.fee == "" {
		return client.Fee(account, s.genesisFee) * weight, nil
	}
	fee, err := chain.ParsePOS(s.fee)
	if err != nil {
		return 0, fmt.Errorf("--fee: %w", err)
	}
	return fee, nil
}

// mayStillHappen reports whether a transaction of an account can get into a later block.
func mayStillHappen(account *api.Account, tx *chain.Tx) bool {
	return tx.From == account.Address && tx.Nonce > account.Nonce && !client.Expired(account, tx.ValidUntil)
}

func (s *sender) warnOfEqual(account *api.Account, kept []*outbox.Entry, r *request) {
	for _, e := range kept {
		if !isRefused(e) && mayStillHappen(account, e.Tx()) && samePayment(e, r) == nil {
			s.warn("an equal payment may still happen, and this is one more; --once NAME pays once however often it is run. "+
				"The outcome of the other: %s", s.resumeCommand(e))
			return
		}
	}
}

// nextNonce is the lowest that no payment holds which a node has accepted. Those that this node lacks are sent again, as
// the new one would wait for them. One that the nodes refuse now holds no nonce.
func (s *sender) nextNonce(ctx context.Context, account *api.Account, kept []*outbox.Entry) uint64 {
	held := map[uint64]bool{}
	for _, e := range kept {
		var raw []byte
		switch e.State {
		case settlement.Sent:
			raw = e.Raw()
		case settlement.Cancelling:
			raw = e.RawCancellation()
		}
		tx := e.Tx()
		if len(raw) == 0 || tx.Nonce < account.NextNonce || !mayStillHappen(account, tx) {
			continue
		}

		_, err := s.client.Put(ctx, raw, 0) // 'posnet tx resume' reports the outcome
		if !client.NotAccepted(err) {
			held[tx.Nonce] = true
		}
	}

	next := account.NextNonce
	for held[next] {
		next++
	}
	return next
}

// inheritExpiry handles a fee that is raised by hand, with --nonce and --fee. The new transaction gets the validUntil of
// the equal one that it replaces, so that a program which waits for that one recognises it as the same payment.
func (s *sender) inheritExpiry(ctx context.Context, account *api.Account, kept []*outbox.Entry, tx *chain.Tx) error {
	if s.validUntil.given {
		return nil
	}

	var originals []*chain.Tx
	for _, e := range kept {
		originals = append(originals, e.Tx())
	}
	if account.Nonce < tx.Nonce && tx.Nonce != account.NextNonce { // the next nonce is free
		pending, err := s.pendingWithNonce(ctx, tx.From, tx.Nonce)
		if err != nil {
			return err
		}
		if pending != nil {
			originals = append(originals, settlement.TxOf(pending))
		}
	}

	for _, original := range originals {
		replaces := original.From == tx.From && original.Nonce == tx.Nonce && original.Fee != tx.Fee
		if replaces && settlement.Equal(original, tx) && !client.Expired(account, original.ValidUntil) {
			tx.ValidUntil = original.ValidUntil
		}
	}
	return nil
}

// poolPage is how many pending transactions are read with one request.
const poolPage = 100

// pendingWithNonce returns the transaction in a node's pool that has a nonce of an account, or nil.
func (s *sender) pendingWithNonce(ctx context.Context, from chain.Address, nonce uint64) (*api.Tx, error) {
	cursor := ""
	for {
		page, err := s.client.Pool(ctx, cursor, poolPage)
		if err != nil {
			return nil, err
		}
		for i := range page.Transactions {
			if tx := &page.Transactions[i]; tx.From == from && tx.Nonce == nonce {
				return tx, nil
			}
		}
		if page.Next == nil {
			return nil, nil
		}
		cursor = *page.Next
	}
}
