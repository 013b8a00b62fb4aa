package explorer

import (
	"context"
	"errors"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// The states of a transaction's page. Only the first four are proven by the chain, and so never change.
const (
	stateFinal    = "Final"
	stateExpired  = "Expired"
	stateReplaced = "Replaced"
	stateRefused  = "Refused" // another transaction has paid its invoice

	stateWaits   = "Waits"
	stateDropped = "Not waiting here" // it has left this node's pool, and can still become final
	stateUnknown = "Unknown"          // its nonce was used in a block that this node lacks
)

// txStatus is what has become of a transaction.
type txStatus struct {
	State   string
	Rival   chain.Hash // the transaction that has replaced it, or waits in its place; zero: none is known
	Missing []uint64   // the nonces that its sender has to use first, while it waits
	Refusal string     // why it is refused
}

// IsDead reports whether the transaction is not final, and never will be.
func (s txStatus) IsDead() bool {
	return s.State == stateExpired || s.State == stateReplaced || s.State == stateRefused
}

// findTx returns a transaction and its status, or fails with [httpapi.ErrNotFound].
func (e *Explorer) findTx(ctx context.Context, id chain.Hash) (*httpapi.Tx, txStatus, error) {
	ch := e.backend.Chain()
	tx, err := ch.Tx(ctx, id)
	if errors.Is(err, httpapi.ErrNotFound) {
		if raw := e.seen.get(id); raw != nil {
			return readOutcome(ctx, ch, raw, txStatus{State: stateDropped})
		}
	}
	if err != nil {
		return nil, txStatus{}, err
	}
	if tx.Final {
		return tx, txStatus{State: stateFinal}, nil
	}

	e.seen.add(id, tx.Raw)
	return readOutcome(ctx, ch, tx.Raw, txStatus{State: stateWaits, Missing: ch.MissingNonces(id)})
}

// readOutcome asks the chain about a transaction that was not found in a block. That it has left the pool proves nothing,
// since another node may have it. So it keeps the status open, unless the chain's state has decided.
func readOutcome(ctx context.Context, ch httpapi.Chain, raw []byte, open txStatus) (*httpapi.Tx, txStatus, error) {
	tx := &httpapi.Tx{Raw: raw}
	signed, err := chain.DecodeTx(raw)
	if err != nil {
		return nil, open, err
	}

	outcome, err := ch.Outcome(ctx, signed)
	refusal, isRefused := errors.AsType[*chain.Refusal](err)
	switch {
	case isRefused:
		return tx, txStatus{State: stateRefused, Refusal: refusal.Message}, nil
	case errors.Is(err, httpapi.ErrPruned):
		return tx, txStatus{State: stateUnknown}, nil
	case err != nil:
		return nil, open, err
	}

	switch outcome.Status {
	case api.OutcomeFinal:
		final, err := ch.Tx(ctx, signed.Tx.ID()) // its block has just come, or has been removed
		return final, txStatus{State: stateFinal}, err
	case api.OutcomeExpired:
		return tx, txStatus{State: stateExpired}, nil
	case api.OutcomeReplaced:
		return tx, txStatus{State: stateReplaced, Rival: rivalOf(outcome)}, nil
	}
	open.Rival = rivalOf(outcome)
	return tx, open, nil
}

// rivalOf returns the id of the other transaction that an outcome names, or zero.
func rivalOf(outcome *httpapi.Outcome) chain.Hash {
	switch {
	case outcome.UsedBy != nil:
		return outcome.UsedBy.ID
	case outcome.By != nil:
		return chain.Sum(chain.BodyOf(outcome.By.Raw))
	}
	return chain.Hash{}
}
