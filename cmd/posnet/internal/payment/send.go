package payment

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

// lockedCall is how long a node may take for an answer while other commands of this user wait for it.
const lockedCall = 5 * time.Second

var errLockedCall = fmt.Errorf("no answer within %s", lockedCall)

// sender sends transactions of this user to one node.
type sender struct {
	*txFlags
	cmd        *cobra.Command
	client     *client.Client
	genesisFee uint64        // of a transaction, for nodes that do not report the present one
	hash       chain.Hash    // of the genesis
	box        *outbox.Box   // nil: nothing can be stored
	signed     *outbox.Entry // the payment that this command signed, and no other
	gone       *outbox.Entry // it is not kept any more, see reread
	hint       string        // how to continue after a failure; "": with posnet tx resume
}

// with calls do with a sender, and ends with its time limit. begun reports whether the outbox has a payment already that this is about.
func (s *txFlags) with(cmd *cobra.Command, begun func(*outbox.Box) (bool, error), do func(context.Context, *sender) error) error {
	c, ctx, done, err := s.Connect(cmd)
	if err != nil {
		return err
	}
	defer done()
	out := &sender{txFlags: s, cmd: cmd, client: c}
	out.surviveLostOutput()
	out.box, err = outbox.Open(s.outbox)
	if err != nil && (s.once != "" || s.outbox != "") { // otherwise it is optional: in a container there may be no place for one
		return out.outboxUnavailable(err)
	}
	g, _, err := c.Genesis(ctx)
	if err != nil {
		if out.box != nil {
			if found, unreadable := begun(out.box); found || unreadable != nil {
				return unknown(fmt.Errorf("%w; the outcome of the payment is unknown: run the same command again", errors.Join(err, unreadable)))
			}
		}
		return err
	}
	out.genesisFee, out.hash = g.Params.MinFee, g.Hash()
	return do(ctx, out)
}

func unknown(err error) error { return &cli.ExitError{Code: cli.ExitUnknown, Err: err} }

// outboxUnavailable continues without an outbox that cannot be written, unless the command line relies on it.
func (s *sender) outboxUnavailable(why error) error {
	if s.once != "" || s.outbox != "" {
		return fmt.Errorf("what is signed cannot be kept: %w; name a directory that stays with --outbox", why)
	}
	s.warn("what is signed cannot be kept on this machine: %v", why)
	s.box = nil
	return nil
}

func (s *sender) warn(format string, args ...any) { cli.Warn(s.cmd, fmt.Sprintf(format, args...)) }

// request is what a command submits.
type request struct {
	key keys.PrivateKey
	tx  chain.Tx
	// summary describes a request whose transaction depends on the state of the chain; "" for a payment.
	summary string
	// fill adds what depends on the chain, just before the transaction is signed; nil: nothing does. kept are the transactions whose
	// outcome is unknown.
	fill func(ctx context.Context, s *sender, a *api.Account, kept []*outbox.Entry, tx *chain.Tx) error
	// advice is shown below the table after a success; nil: there is none.
	advice func(ctx context.Context, s *sender, from chain.Address) string
}

// send completes a transaction from flags and chain, signs it, keeps it, sends it and shows its outcome.
func (s *txFlags) send(cmd *cobra.Command, r request) error {
	memo, err := chain.TextMemo(s.memo)
	if err != nil {
		return fmt.Errorf("--%w: use a terminal with a UTF-8 locale, or convert it with iconv", err)
	}
	begun := func(b *outbox.Box) (bool, error) { return b.HasAny([]string{s.once}) }
	if s.once == "" {
		begun = func(*outbox.Box) (bool, error) { return false, nil } // this is a new payment
	}
	return s.with(cmd, begun, func(ctx context.Context, out *sender) error {
		r.tx.From, r.tx.Memo = r.key.Public(), memo
		for try := 1; ; try++ {
			entry, first, err := out.begin(ctx, &r)
			if err != nil {
				return err
			}
			sent, err := out.settle(ctx, entry, first)
			stale := sent != nil && sent.PayAgain && sent.Status == "replaced" && out.signed == entry && s.nonce == 0
			if stale && try < staleNonces {
				continue
			}
			if err = out.show(sent, err); err == nil && r.advice != nil && s.Output == "table" {
				out.advise(&r)
			}
			return err
		}
	})
}

// advise has a time limit of its own, since the transaction may have used up that of the command.
func (s *sender) advise(r *request) {
	ctx, cancel := context.WithTimeout(s.cmd.Context(), s.Timeout)
	defer cancel()
	fmt.Fprint(s.cmd.OutOrStdout(), r.advice(ctx, s, r.tx.From))
}

// staleNonces is how often a nonce is asked for that is used already: a node that has just started may be behind.
const staleNonces = 5

// begin returns the payment of this name that was begun earlier, or else signs, keeps and sends a new one and returns the first answer, if any.
// While no node answers, other commands have their turn in between.
func (s *sender) begin(ctx context.Context, r *request) (*outbox.Entry, *api.Outcome, error) {
	for {
		e, first, err := s.beginLocked(ctx, r)
		if !errors.Is(err, errLockedCall) || ctx.Err() != nil {
			return e, first, err
		}
	}
}

func (s *sender) beginLocked(ctx context.Context, r *request) (*outbox.Entry, *api.Outcome, error) {
	tx := r.tx
	if s.box != nil {
		// Other commands choose their nonces when the node has this transaction.
		release, err := s.box.Lock()
		if err == nil {
			defer release()
		} else if err := s.outboxUnavailable(err); err != nil {
			return nil, nil, err
		}
	}
	var kept []*outbox.Entry
	if s.box != nil {
		if s.once != "" {
			if e, err := s.box.Find(s.hash, s.once); e != nil || err != nil {
				return e, nil, errors.Join(err, samePayment(e, r))
			}
		}
		var err error
		if kept, err = s.unfinished(); err != nil {
			return nil, nil, err
		}
	}
	ctx, cancel := context.WithTimeoutCause(ctx, lockedCall, errLockedCall)
	defer cancel()
	if err := s.complete(ctx, r, &tx, kept); err != nil {
		return nil, nil, err
	}
	raw := s.sign(r.key, &tx)
	e := outbox.New(s.once, s.hash, &tx, raw)
	e.Request = r.summary
	if slices.ContainsFunc(kept, func(k *outbox.Entry) bool { return k.ID == e.ID }) {
		return nil, nil, fmt.Errorf("the very same transaction, %s, was sent before: leave --nonce or --valid-until to this command", e.ID)
	}
	if s.box != nil {
		if err := s.box.Put(e); err != nil {
			if err := s.outboxUnavailable(err); err != nil {
				return nil, nil, err
			}
		}
	}
	s.signed = e
	first, err := s.client.Put(ctx, raw, 0)
	if client.Refused(err) {
		if e.Name == "" {
			s.forget(e)
		} else { // these bytes stay the only ones of its name, as a proxy may have refused them after the node took them
			e.State = settlement.Refused
			s.keep(e)
		}
		return nil, nil, refusedError(err)
	}
	if err != nil {
		return e, nil, nil // settle asks again
	}
	e.State = settlement.Sent // later commands skip its nonce, also at a node that has not received it
	s.keep(e)
	return e, first, nil
}

func refusedError(err error) error { return fmt.Errorf("the transaction was refused: %w", err) }

// complete adds what depends on the chain: nonce, fee and how long it is valid.
func (s *sender) complete(ctx context.Context, r *request, tx *chain.Tx, kept []*outbox.Entry) error {
	account, err := s.client.Account(ctx, tx.From, false)
	if err != nil {
		return err
	}
	tx.Fee, tx.Nonce = client.Fee(account, s.genesisFee), s.nonce
	if tx.ValidUntil, err = s.validUntil.of(account); err != nil {
		return err
	}
	if s.fee != "" {
		if tx.Fee, err = chain.ParsePOS(s.fee); err != nil {
			return fmt.Errorf("--fee: %w", err)
		}
	}
	if tx.Nonce == 0 {
		if tx.Nonce, err = s.nextNonce(ctx, account, kept); err != nil {
			return err
		}
	}
	if r.fill != nil {
		if err := r.fill(ctx, s, account, kept, tx); err != nil {
			return err
		}
	}
	for _, e := range kept {
		if s.once == "" && r.summary == "" && e.State != settlement.Refused && samePayment(e, r) == nil {
			s.warn("an equal payment may still happen, and this is one more; --once NAME pays once however often it is run. The outcome of the other: %s", s.resumeCommand(e))
			break
		}
	}
	return tx.Check()
}

func (s *sender) sign(key keys.PrivateKey, tx *chain.Tx) []byte {
	return chain.Encode(&chain.SignedTx{Tx: *tx, Signature: key.Sign(chain.TxMessage(s.hash, tx))})
}

// unfinished are the payments on this chain whose outcome is unknown.
func (s *sender) unfinished() ([]*outbox.Entry, error) {
	all, err := s.box.Unfinished()
	return slices.DeleteFunc(all, func(e *outbox.Entry) bool { return e.Genesis != s.hash }), err
}

// samePayment refuses a name that was given to another payment.
func samePayment(e *outbox.Entry, r *request) error {
	if e == nil {
		return nil
	}
	tx := &r.tx
	old, _, err := e.Decode()
	if err != nil {
		return err
	}
	if r.summary != "" && e.Request == r.summary && old.From == tx.From {
		return nil
	}
	if e.Request != "" {
		return fmt.Errorf("--once %s: this name was given to something else, %q by %s: choose another name", e.Name, e.Request, old.From)
	}
	if r.summary != "" || old.Kind != tx.Kind || old.From != tx.From || old.To != tx.To || old.Amount != tx.Amount || string(old.Memo) != string(tx.Memo) {
		return fmt.Errorf("--once %s: this name was given to another payment, of %s POS from %s to %s with the memo %q: choose another name",
			e.Name, chain.FormatPOS(old.Amount), old.From, old.To, old.Memo)
	}
	return nil
}

// nextNonce is the lowest that no payment holds which a node has taken. Those that this node lacks are sent again, as this one would
// wait for them.
func (s *sender) nextNonce(ctx context.Context, a *api.Account, kept []*outbox.Entry) (uint64, error) {
	held := map[uint64]bool{}
	for _, e := range kept {
		tx, raw, err := e.Decode()
		if err != nil {
			return 0, err
		}
		if e.State == settlement.Signed || e.State == settlement.Refused || tx.From != a.Address || tx.Nonce <= a.Nonce || client.Expired(a, tx.ValidUntil) {
			continue
		}
		held[tx.Nonce] = true
		if tx.Nonce >= a.NextNonce && e.State == settlement.Sent {
			_, _ = s.client.Put(ctx, raw, 0) // it is asked for by 'posnet tx resume'
		}
	}
	next := a.NextNonce
	for held[next] {
		next++
	}
	return next, nil
}
