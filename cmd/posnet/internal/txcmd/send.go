package txcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// request is the part of a [payer.Order] that a command's arguments decide, before the nodes are known.
type request struct {
	signer *signer
	tx     chain.Tx
	// summary describes a request whose transaction depends on the state of the chain; "" for a payment.
	summary string
	// prepare completes a request of protocol version 3 with what it looks up, before it is compared with an earlier one.
	prepare func(ctx context.Context, s *session, tx *chain.Tx) error
	// again, if set, returns the payments of the prepared transaction that are made even if their invoice is paid.
	again func(s *session, tx *chain.Tx) []byte
	// fill adds what depends on the chain, just before the transaction is signed; nil: nothing does. inFlight are the
	// transactions whose outcome is unknown.
	fill func(ctx context.Context, s *session, a *api.Account, inFlight []*outbox.Entry, tx *chain.Tx) error
	// changesSet is set if the transaction can change the validator set, and so must keep the quorum.
	changesSet bool
	// fundsNewAddress is set if the payee is usually new, which then needs no note.
	fundsNewAddress bool
	// impliesPOS is set if the request pays POS because no asset was named.
	impliesPOS bool
	// advice is shown below the table after a success; nil: there is none.
	advice func(ctx context.Context, s *session, from chain.Address) string
}

// send makes an order of a request and the flags, pays it and shows its outcome.
func (s *txFlags) send(cmd *cobra.Command, r request) (err error) {
	if r.tx.Memo, err = s.memoBytes(); err != nil {
		return err
	}
	r.tx.From = cmp.Or(r.tx.From, r.signer.account)
	order, err := s.order(r.tx)
	if err != nil {
		return err
	}

	return s.connectFor(cmd, &order, func(ctx context.Context, out *session) error {
		order.Terms = out.terms(s, r.signer)
		r.addTo(&order, out)
		fromOwnKey := s.account == "" && r.tx.From == r.signer.address

		if s.desk != "" {
			return out.proposeAtDesk(ctx, s, order)
		}
		if s.out != "" {
			err := out.propose(ctx, order)
			if err == nil && fromOwnKey {
				out.notePayer(r.tx.From)
			}
			return err
		}

		if !s.waits {
			order.Review = out.warnBeforeLeavingPending
		}
		out.sweep(ctx, order)
		result := out.engine.Pay(ctx, order)
		lacksFunds := client.Code(result.Err) == string(chain.RefusedBalance)
		if lacksFunds && result.HasVersion3 && fromOwnKey {
			out.notePayer(r.tx.From)
		}
		err := out.show(result)
		if err == nil && r.advice != nil && s.Output == "table" {
			out.advise(&r)
		}
		return err
	})
}

// order makes an order of a transaction and the flags, and refuses flags that contradict each other.
func (s *txFlags) order(tx chain.Tx) (payer.Order, error) {
	order := payer.Order{Name: s.once, Tx: tx, Nonce: s.nonce, ProposeAs: s.proposeAs()}
	if s.again {
		order.Again = []byte{0}
	}
	switch {
	case s.desk != "" && s.once == "":
		return order, errors.New("--desk needs --once NAME, such as --once invoice-17: the chain then pays that name once")
	case s.out != "" && s.once == "" && tx.Kind != chain.TxKeys:
		return order, errors.New("--out needs --once NAME, such as --once invoice-17: the chain then pays that name once, " +
			"however many files are written for it")
	}
	if err := order.Check(); err != nil {
		return order, err
	}
	return order, s.checkOut()
}

// addTo copies the steps of the request to an order, and binds them to the session.
func (r *request) addTo(order *payer.Order, s *session) {
	order.Summary = r.summary
	order.ChangesSet = r.changesSet
	s.expectsNewPayees = r.fundsNewAddress
	s.impliesPOS = r.impliesPOS
	if r.prepare != nil {
		order.Prepare = func(ctx context.Context, tx *chain.Tx) error { return r.prepare(ctx, s, tx) }
	}
	if r.again != nil {
		order.MarkAgain = func(tx *chain.Tx) []byte { return r.again(s, tx) }
	}
	if r.fill != nil {
		order.Fill = func(ctx context.Context, a *api.Account, inFlight []*outbox.Entry, tx *chain.Tx) error {
			return r.fill(ctx, s, a, inFlight, tx)
		}
	}
}

// sweep finishes earlier payments in the outbox, and leaves most of --timeout to the next order.
func (s *session) sweep(ctx context.Context, next payer.Order) {
	ctx, cancel := context.WithTimeout(ctx, s.remote.Timeout/5)
	defer cancel()
	s.engine.Sweep(ctx, next)
}

// notePayer says whose account pays, for when the key may have been meant to sign for another.
func (s *session) notePayer(own chain.Address) {
	s.note(fmt.Sprintf("the paying account is the key's own, %s; --for names another", own))
}

// advise has a time limit of its own, since the transaction may have used up that of the command.
func (s *session) advise(r *request) {
	ctx, cancel := context.WithTimeout(s.cmd.Context(), s.remote.Timeout)
	defer cancel()
	fmt.Fprint(s.cmd.OutOrStdout(), terminal.Lines(r.advice(ctx, s, r.tx.From)))
}

// endOfEarlier is the first nonce after the pending transactions that may precede tx.
func endOfEarlier(account *api.Account, tx *chain.Tx) uint64 {
	if chain.IsTicket(tx.Nonce) {
		return account.NextNonce
	}
	return tx.Nonce
}
