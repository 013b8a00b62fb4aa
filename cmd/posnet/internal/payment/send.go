package payment

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/node/terminal"
)

// lockedCall is how long the nodes may take for an answer while other commands wait for this one.
const lockedCall = 8 * time.Second

var (
	errLockedCall = fmt.Errorf("no answer within %s", lockedCall)
	errNonceTaken = errors.New("another command took the nonce while the transaction was signed")
)

// request is what a command submits.
type request struct {
	signer *signer
	tx     chain.Tx
	// summary describes a request whose transaction depends on the state of the chain; "" for a payment.
	summary string
	// prepare completes a request of protocol version 3 with what it looks up, before it is compared with an earlier one.
	prepare func(ctx context.Context, s *sender, r *request) error
	// fill adds what depends on the chain, just before the transaction is signed; nil: nothing does. kept are the transactions whose
	// outcome is unknown.
	fill func(ctx context.Context, s *sender, a *api.Account, kept []*outbox.Entry, tx *chain.Tx) error
	// changesSet is set if the transaction can change the validator set, and so must keep the quorum.
	changesSet bool
	// advice is shown below the table after a success; nil: there is none.
	advice func(ctx context.Context, s *sender, from chain.Address) string
}

// send completes a transaction from flags and chain, signs it, keeps it, sends it and shows its outcome.
func (s *txFlags) send(cmd *cobra.Command, r request) error {
	memo, err := s.memoBytes()
	if err != nil {
		return err
	}
	r.tx.Memo = memo
	if r.tx.From.IsZero() {
		r.tx.From = r.signer.account
	}
	if err := s.chooseNonce(&r); err != nil {
		return err
	}

	return s.with(cmd, s.named(), func(ctx context.Context, out *sender) error {
		if s.out != "" {
			err := out.writeRequest(ctx, &r)
			out.notePayer(&r, err)
			return err
		}

		out.sweep(ctx)
		sent, err := out.transact(ctx, &r)
		out.notePayer(&r, err)
		err = out.show(sent, err)
		if err == nil && r.advice != nil && s.Output == "table" {
			out.advise(&r)
		}
		return err
	})
}

// advise has a time limit of its own, since the transaction may have used up that of the command.
func (s *sender) advise(r *request) {
	ctx, cancel := context.WithTimeout(s.cmd.Context(), s.Timeout)
	defer cancel()
	fmt.Fprint(s.cmd.OutOrStdout(), terminal.Lines(r.advice(ctx, s, r.tx.From)))
}

// staleNonces is how often a nonce is asked for that is used already: a node that has just started may be behind.
const staleNonces = 5

// begin returns the payment of this name that was begun earlier, or else signs, keeps and sends a new one. While no node
// answers, other commands have their turn in between.
func (s *sender) begin(ctx context.Context, r *request) (*tracked, error) {
	for {
		if p, err := s.begun(r); p != nil || err != nil {
			return p, err
		}

		p, err := s.create(ctx, r)
		again := errors.Is(err, errLockedCall) || errors.Is(err, errNonceTaken)
		if !again || ctx.Err() != nil {
			return p, err
		}
	}
}

// begun returns the stored payment of the command's name, or nil.
func (s *sender) begun(r *request) (*tracked, error) {
	if s.once == "" {
		return nil, nil
	}
	e, err := s.box.Find(s.hash, s.once)
	if err != nil {
		return nil, err
	}
	if e == nil || !e.State.MayHaveHappened() {
		if err := s.refuseStoredTicket(r.tx.From); err != nil {
			return nil, err
		}
	}
	if e == nil {
		return nil, s.checkOtherClients(s.once)
	}
	if err := samePayment(e, r); err != nil {
		return nil, certain(fmt.Errorf("%w; its status is %q. To continue it, repeat its command unchanged; "+
			"use a new name only for a new payment", err, e.State))
	}
	return &tracked{Entry: e, signer: r.signer}, nil
}

// checkOtherClients fails if a library has stored a name in the outbox's directory, in its own format.
func (s *sender) checkOtherClients(name string) error {
	if file := s.box.FileOfLibrary(name); file != "" {
		return unknown(fmt.Errorf("%s looks like payment %s of the Go or TypeScript client, "+
			"which posnet tx cannot continue: repeat it in that program", file, name))
	}
	return nil
}

// create signs under the lock of the account, so that a slow signer holds up no other account.
func (s *sender) create(ctx context.Context, r *request) (*tracked, error) {
	release, err := s.lockForNew(func() (func(), error) { return s.box.LockAccount(ctx, r.tx.From) })
	if errors.Is(err, outbox.ErrBusy) {
		return nil, fmt.Errorf("nothing was sent: another payment from %s is waiting for its signer or a node: %w",
			r.tx.From, context.Cause(ctx))
	}
	if err != nil {
		return nil, err
	}
	defer release()
	if p, err := s.begun(r); p != nil || err != nil {
		return p, err
	}

	kept, unreadable := s.unfinished()
	if unreadable != nil {
		s.warn("%v", unreadable)
	}
	tx, err := s.complete(ctx, r, kept)
	if err != nil {
		return nil, err
	}
	raw, err := s.sign(ctx, r.signer, tx)
	if err != nil {
		return nil, err
	}

	e := outbox.New(s.once, s.hash, tx, raw)
	e.Request = r.summary
	return s.storeAndSend(ctx, r, e, kept)
}

// lockForNew takes a lock of the outbox for a new payment, which may continue without an outbox.
func (s *sender) lockForNew(lock func() (func(), error)) (release func(), err error) {
	if s.box == nil {
		return func() {}, nil
	}
	release, err = lock()
	if err == nil || errors.Is(err, outbox.ErrBusy) {
		return release, err
	}
	return func() {}, s.outboxUnavailable(err)
}

// storeAndSend stores a new entry and sends it once. kept are the unfinished entries from before it was signed.
func (s *sender) storeAndSend(ctx context.Context, r *request, e *outbox.Entry, kept []*outbox.Entry) (*tracked, error) {
	release, err := s.lockForNew(func() (func(), error) { return s.box.Lock() })
	if err != nil {
		return nil, err
	}
	defer release()

	// Commands of earlier releases do not lock the account.
	if p, err := s.begun(r); p != nil || err != nil {
		return p, err
	}
	if err := s.checkUnique(e); err != nil {
		return nil, err
	}
	if err := s.claimNonce(e, kept); err != nil {
		return nil, err
	}

	p := &tracked{Entry: e, signer: r.signer, fresh: s.nonce == 0}
	if err := s.store(p); err != nil {
		if err := s.outboxUnavailable(err); err != nil {
			return nil, err
		}
	}
	s.sendFirst(ctx, p)
	if s.nonce != 0 && p.Name == "" && p.State == settlement.Sent {
		s.mergeRaised(p)
	}
	return p, nil
}

// mergeRaised makes one entry of a payment and of p, if p only raises its fee. Otherwise both would be reported, and
// paid again, if they fail. The caller holds the lock.
func (s *sender) mergeRaised(p *tracked) {
	unfinished, _ := s.unfinished() // create has reported unreadable entries
	for _, original := range unfinished {
		old, raised := original.Tx(), p.Tx()
		sameNonce := original.ID != p.ID && old.From == raised.From && old.Nonce == raised.Nonce
		if !sameNonce || !original.State.Pursued() || !settlement.SameExpiry(old, raised) || !settlement.Equal(old, raised) {
			continue
		}

		original.Replace(raised, p.Raw())
		original.State = settlement.Sent
		if err := s.box.Put(original); err != nil {
			return // both entries stay
		}
		s.forget(p)
		p.Entry = original
		return
	}
}

// checkUnique fails if a finished payment has the same transaction as e, which would then count for both. That takes a
// fixed --valid-until, and a nonce that was given or came from a node that lags.
func (s *sender) checkUnique(e *outbox.Entry) error {
	if s.box == nil || !s.validUntil.given {
		return nil
	}
	all, _ := s.box.All() // create has reported unreadable entries
	for _, other := range all {
		if other.State != settlement.Final || other.Genesis != s.hash || !other.Has(e.ID) || e.Name == "" && s.nonce != 0 {
			continue
		}
		return fmt.Errorf("the very same transaction, %s, has paid %s in block %d: ask a node that has that block, "+
			"or leave --nonce and --valid-until to this command", e.ID, other.Label(), other.Height)
	}
	return nil
}

// claimNonce notes in e and in the unfinished entries with its nonce that they are different payments.
func (s *sender) claimNonce(e *outbox.Entry, kept []*outbox.Entry) error {
	unfinished, _ := s.unfinished() // create has reported unreadable entries
	for _, other := range unfinished {
		if other.Tx().From != e.Tx().From || other.Tx().Nonce != e.Tx().Nonce {
			continue
		}

		known := slices.ContainsFunc(kept, func(k *outbox.Entry) bool { return other.Has(k.ID) })
		switch {
		case other.Has(e.ID):
			return fmt.Errorf("the very same transaction, %s, was sent before: leave --nonce or --valid-until to this command", e.ID)
		case s.nonce != 0: // it may be meant to take the place of the other
			if other.State == settlement.Sent && !settlement.Equal(other.Tx(), e.Tx()) {
				s.warn("nonce %d is that of payment %s, which differs: only one of the two can happen", s.nonce, other.Label())
			}
			continue
		case !known:
			return errNonceTaken
		}

		e.Rivals = append(e.Rivals, other.ID)
		other.Rivals = append(other.Rivals, e.ID)
		s.keep(&tracked{Entry: other})
	}
	return nil
}

// sendFirst sends a stored transaction that no node has accepted, and records the answer. The caller holds the lock of
// the outbox, so that no other command sends it meanwhile and a refusal is certain.
func (s *sender) sendFirst(ctx context.Context, p *tracked) {
	ctx, cancel := context.WithTimeoutCause(ctx, lockedCall, errLockedCall)
	defer cancel()

	outcome, earlier, err := s.client.PutNew(ctx, p.Raw())
	switch {
	case err == nil:
		p.answer = outcome
		if p.fresh {
			p.cameFirst = earlier
		}
		if outcome.Status == api.OutcomePending {
			p.State = settlement.Sent // later commands skip its nonce, also at a node that has not received it
			s.keep(p)
		}
	case client.NotAccepted(err):
		p.refusal = err
		p.State = settlement.Refused
		if p.Name == "" {
			s.forget(p)
		} else {
			s.keep(p)
		}
	}
}

// samePayment refuses a name that was given to another payment.
func samePayment(e *outbox.Entry, r *request) error {
	tx, old := &r.tx, e.Tx()
	if r.summary != "" && e.Request == r.summary && old.From == tx.From {
		return nil
	}
	if e.Request != "" {
		return fmt.Errorf("--once %s: this name was given to something else, %q by %s", e.Name, e.Request, old.From)
	}
	sameParties := old.From == tx.From && old.To == tx.To
	sameContent := old.Kind == tx.Kind && old.Amount == tx.Amount && string(old.Memo) == string(tx.Memo)
	if old.Kind.Version() >= chain.Version3 {
		sameContent = sameEffect(old, tx)
	}
	if r.summary != "" || !sameParties || !sameContent {
		return fmt.Errorf("--once %s: this name was given to another payment, of %s POS from %s to %s with the memo %q",
			e.Name, chain.FormatPOS(old.Amount), old.From, old.To, old.Memo)
	}
	return nil
}
