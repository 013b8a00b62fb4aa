package payment

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// chooseNonce decides from the flags whether a request gets a ticket, and refuses flags that contradict each other.
func (s *txFlags) chooseNonce(r *request) error {
	implied := s.out != "" || s.account != "" || r.tx.Kind.Version() >= chain.Version3
	s.byTicket = s.ticket || s.out != "" || implied && s.once != ""

	switch {
	case s.ticket && s.once == "":
		return errors.New("--ticket needs --once NAME: the ticket is derived from the name")
	case s.out != "" && s.once == "" && r.tx.Kind != chain.TxKeys:
		return errors.New("--out needs --once NAME, such as --once invoice-17: the chain then pays that name once, " +
			"however many files are written for it")
	case s.byTicket && s.nonce != 0:
		return errors.New("this transaction has a ticket in place of a nonce: leave --nonce out")
	case s.nonce >= chain.FirstTicket:
		return errors.New("--nonce is in the range of tickets: ask for one with --once NAME --ticket")
	}
	return s.checkOut()
}

// transact makes a request happen once, with the kind of nonce that its name has, or else with that of the flags. It prints
// no outcome.
func (s *sender) transact(ctx context.Context, r *request) (*cli.Sent, error) {
	for try := 1; ; try++ {
		if s.byTicket && !s.hasOrdinaryNonce(r.tx.From) {
			return s.settleByTicket(ctx, s.once, r, s.wait)
		}

		s.ticketRead = true // the outbox decides the exit code
		p, err := s.prepareAndBegin(ctx, r)
		if errors.Is(err, errHasTicket) {
			return s.settleByTicket(ctx, s.once, r, s.wait)
		}
		if err != nil {
			return nil, err
		}

		sent, err := s.settle(ctx, p, s.wait)
		if p.lostNonce() && try < staleNonces {
			continue
		}
		if err == nil && p.State == settlement.Cancelling {
			err = unknown(fmt.Errorf("payment %s is being cancelled; %s", p.Label(), s.nextStep(p.Entry)))
		}
		return sent, err
	}
}

// hasOrdinaryNonce reports whether the outbox may hold the command's name of an account without a ticket.
func (s *sender) hasOrdinaryNonce(from chain.Address) bool {
	if s.box == nil {
		return false
	}
	e, unreadable := s.box.Find(s.hash, s.once)
	return unreadable != nil || e != nil && e.Tx().From == from || s.box.FileOfLibrary(s.once) != ""
}

func (s *sender) prepareAndBegin(ctx context.Context, r *request) (*tracked, error) {
	if r.prepare != nil {
		account, err := s.client.Account(ctx, r.tx.From, false)
		if err != nil {
			return nil, err
		}
		if err := needVersion3(account); err != nil {
			return nil, err
		}
		if err := s.prepare(ctx, r); err != nil {
			return nil, err
		}
	}
	return s.begin(ctx, r)
}

// prepare runs the preparation of a request, once.
func (s *sender) prepare(ctx context.Context, r *request) error {
	prepare := r.prepare
	if prepare == nil {
		return nil
	}
	r.prepare = nil
	return prepare(ctx, s, r)
}

// notePayer says whose account was meant if that may be a surprise: the key may have been meant to sign for another.
func (s *sender) notePayer(r *request, err error) {
	lacksFunds := client.Code(err) == string(chain.RefusedBalance)
	if s.account == "" && r.tx.From == r.signer.address && (s.out != "" && err == nil || lacksFunds && s.hasVersion3) {
		_ = cli.Printf(s.cmd.ErrOrStderr(), "posnet: note: the paying account is the key's own, %s; --for names another", r.tx.From)
	}
}
