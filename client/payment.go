package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// payment is one call of Pay with an ordinary nonce, the account's next number. Only the outbox ties that nonce to the
// name (the idempotency key), so each transaction is stored before it is sent. See docs/client-rules.md, "Pay once".
type payment struct {
	Payment
	name   string
	ticket uint64 // the nonce derived from the name; only used to look for an earlier payment with it
	from   chain.Address
	key    signingKey
	weight uint64 // of its transaction
	box    Outbox
	// unstored is a transaction whose write has failed. The outbox may return it and still lose it, so it is not sent.
	unstored []byte
	wasOpen  bool // the call saw the payment unfinished, or may have made it final; the [OnEarlier] hook is not run
	delay    delay

	net    *Network
	node   *client.Client
	nonces *nonces
}

// stored is a transaction in the outbox, and what this call knows about it.
type stored struct {
	raw []byte
	tx  *chain.Tx

	fresh      bool         // this call chose its nonce
	unaccepted bool         // this call stored it, and it is certain that no node has accepted it
	cameFirst  chain.Hash   // a transaction that had the nonce before any node saw this one; zero: none
	sent       bool         // a request for it has ended, with outcome or err
	outcome    *api.Outcome // the last answer
	err        error
}

// weight is how many times the transaction must pay the network's minimum fee.
func (s *stored) weight() uint64 { return decoded(s.raw).Weight() }

// decoded reads a transaction that has been signed or verified.
func decoded(raw []byte) *chain.SignedTx {
	signed, _ := chain.DecodeTx(raw)
	return signed
}

// run returns the receipt, or an error that tells the caller what is known.
func (p *payment) run(ctx context.Context) (*Receipt, error) {
	var failed *stored // the previous transaction, if it can never become final and must be replaced
	for {
		s, err := p.obtain(ctx, failed)
		if err != nil {
			return nil, err
		}

		seen := p.net.survey.mark()
		s, state, err := p.settle(ctx, s)
		switch {
		case err != nil:
			return nil, err
		case !s.fresh && p.net.survey.outdates(ctx, seen): // a recovery may have undone this outcome: ask again
			continue
		case state == settlement.Cancelled:
			return nil, ErrCancelled
		case state == settlement.Final:
			paid := settlement.Paid(s.outcome)
			receipt := Receipt{ID: paid.Id, Height: paid.Height}
			if !p.wasOpen {
				reportEarlier(ctx, receipt)
			}
			return &receipt, nil
		}
		p.wasOpen = true
		failed = s
	}
}

// obtain returns the transaction of the name. If there is none, or only the failed one, it signs and stores a new one.
func (p *payment) obtain(ctx context.Context, failed *stored) (*stored, error) {
	s, err := p.load(ctx, failed)
	if s != nil || err != nil {
		return s, err
	}

	s, cause := p.create(ctx, failed)
	if cause == nil {
		return s, nil
	}

	// Another call may have stored and sent the payment meanwhile.
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastLookup)
	defer cancel()
	s, err = p.load(last, failed)
	if err != nil {
		return nil, fmt.Errorf("%w (after: %v)", err, cause)
	}
	if s != nil {
		return s, nil
	}
	if errors.Is(cause, ErrOutcomeUnknown) {
		return nil, cause
	}
	if err := checkVisibleName(last, p.box, p.name); err != nil { // that payment may have been sent
		return nil, err
	}
	return nil, cause
}

// lastLookup is how long the outbox may take for the lookup that precedes an error, also after the caller's deadline.
const lastLookup = 5 * time.Second

// create signs a transaction, stores it in place of the failed one, and sends it once. If another call stores one first,
// it returns that.
func (p *payment) create(ctx context.Context, failed *stored) (*stored, error) {
	unlock, err := p.lockNonces(ctx, failed)
	if err != nil {
		return nil, err
	}
	defer unlock()
	if s, err := p.load(ctx, failed); s != nil || err != nil {
		return s, err
	}

	account, err := p.account(ctx)
	if err != nil {
		return nil, err
	}
	p.net.noteProtocol(account)
	otherRoute := p.checkRoute(ctx, account, failed)

	// That may have taken long, and a signature may need a person's approval.
	if s, err := p.load(ctx, failed); s != nil || err != nil {
		return s, err
	}
	if failed != nil && failed.outcome.Status == api.OutcomeExpired && account.Nonce >= failed.tx.Nonce {
		// The expired transaction's nonce is used now, perhaps by an equal payment that was sent in its place. Signing
		// again could then pay twice, so ask for its outcome again.
		return &stored{raw: failed.raw, tx: failed.tx}, nil
	}
	if otherRoute != nil {
		return nil, otherRoute
	}
	if !p.affords(account) {
		return nil, lackOfFunds(account, p.Amount, p.fee(account))
	}
	if account.Height == 0 && account.Protocol < chain.Version3 {
		warnBeforeFirstBlock(ctx, p.name)
	}

	tx := &chain.Tx{
		Kind: chain.TxTransfer, From: p.from, To: p.To, Amount: p.Amount, Memo: []byte(p.Memo),
		Nonce: p.nonce(account, failed), Fee: p.fee(account), ValidUntil: client.Expiry(account),
	}
	s, own, err := p.signAndStore(ctx, tx, failed)
	if err != nil || !own {
		return s, err
	}

	s.fresh = true
	s.unaccepted = true
	p.send(ctx, s)
	return s, nil
}

// account reads the payer's account. If the balance is too low, a node with newer blocks may know of more.
func (p *payment) account(ctx context.Context) (*api.Account, error) {
	account, err := p.node.Account(ctx, p.from, false)
	if err != nil || p.affords(account) {
		return account, err
	}

	p.node.FindNewest(ctx)
	return p.node.Account(ctx, p.from, false)
}

func (p *payment) affords(account *api.Account) bool {
	return affords(account, p.Amount, p.fee(account))
}

func affords(account *api.Account, amount, fee uint64) bool {
	balance := uint64(account.Balance)
	return amount <= balance && fee <= balance-amount
}

// lackOfFunds returns the refusal that a node would give. Nothing is stored for such a payment, so that a later call knows
// that no node has accepted it.
func lackOfFunds(account *api.Account, amount, fee uint64) error {
	return &client.Error{
		Status: http.StatusUnprocessableEntity,
		Code:   string(chain.RefusedBalance),
		Message: fmt.Sprintf("the amount is %s POS and the fee %s POS, but the account %s has %s POS",
			chain.FormatPOS(amount), chain.FormatPOS(fee), account.Address, chain.FormatPOS(uint64(account.Balance))),
	}
}

func (p *payment) fee(account *api.Account) uint64 {
	return max(p.Fee, client.Fee(account, p.net.minFee)*p.weight)
}

// nonce chooses the nonce of a new transaction. If the failed transaction has left its nonce unused, the new one takes
// that or a lower free one, because the account's later payments wait until the gap is filled.
func (p *payment) nonce(account *api.Account, failed *stored) uint64 {
	p.nonces.release(p)
	next := p.nonces.next(account.NextNonce)
	if failed != nil && failed.tx.Nonce > account.Nonce {
		return min(next, failed.tx.Nonce)
	}
	return next
}

// signAndStore stores tx in place of old, which may be nil. It returns what the outbox has afterwards, and whether that
// is tx.
func (p *payment) signAndStore(ctx context.Context, tx *chain.Tx, old *stored) (s *stored, own bool, err error) {
	raw, err := p.key.signTx(ctx, p.net.genesis, tx)
	if err != nil {
		return nil, false, err
	}

	var replaces []byte
	if old != nil {
		replaces = old.raw
	}
	if err := p.box.Put(ctx, p.name, raw, replaces); err != nil {
		p.unstored = raw
		return nil, false, fmt.Errorf("store it in the outbox: %w", err)
	}

	s, err = p.load(ctx, old)
	if err != nil {
		return nil, false, err
	}
	if s == nil {
		return nil, false, errors.New("the outbox does not return what it was given")
	}
	return s, bytes.Equal(s.raw, raw), nil
}

// load returns the transaction that the outbox has for the name: nil if there is none, or only old.
func (p *payment) load(ctx context.Context, old *stored) (*stored, error) {
	raw, err := p.box.Get(ctx, p.name)
	switch {
	case err != nil:
		return nil, unknown(fmt.Errorf("look it up in the outbox: %w", err))
	case len(raw) == 0 && old != nil:
		return nil, unknown(errors.New("it has disappeared from the outbox"))
	case len(raw) == 0, old != nil && bytes.Equal(raw, old.raw):
		return nil, nil
	case bytes.Equal(raw, p.unstored):
		return nil, unknown(errors.New("the outbox returns a transaction that it has failed to store"))
	}

	tx, err := settlement.Verify(p.net.genesis, raw)
	if err != nil {
		return nil, unknown(fmt.Errorf("the outbox has an unusable transaction for it: %w", err))
	}
	if chain.IsTicket(tx.Nonce) {
		return nil, errOtherNonce
	}
	if tx.From != p.from || tx.To != p.To || tx.Amount != p.Amount || string(tx.Memo) != p.Memo {
		return nil, fmt.Errorf("%w, of %s POS to %s", ErrOtherPayment, chain.FormatPOS(tx.Amount), tx.To)
	}
	return &stored{raw: raw, tx: tx}, nil
}

// send submits a transaction once, and records the answer in s. The first request for s does not wait. Later ones are
// long polls, which the node holds for a while if the transaction is pending.
func (p *payment) send(ctx context.Context, s *stored) {
	if !s.sent {
		addToIndex(ctx, p.box, s.tx.ID(), s.raw)
	}

	switch {
	case s.sent:
		s.outcome, s.err = p.node.Poll(ctx, s.raw)
	case s.fresh:
		s.outcome, s.cameFirst, s.err = p.node.PutNew(ctx, s.raw)
	default:
		s.outcome, s.err = p.node.Put(ctx, s.raw, 0)
	}

	s.sent = true
	p.delay.note(s.outcome)
	if s.fresh || s.err != nil || s.outcome.Status == api.OutcomePending {
		p.wasOpen = true
	}
	if !client.NotAccepted(s.err) {
		s.unaccepted = false
	}
	if s.err == nil {
		p.nonces.hold(p, s.tx.Nonce)
	}
}

// settle sends a transaction until it is final, cancelled or failed. It returns the transaction that ended so, which
// may have a higher fee.
func (p *payment) settle(ctx context.Context, s *stored) (*stored, settlement.State, error) {
	waited := false // a node has held a request, and the transaction is still pending
	for {
		if !s.sent {
			p.send(ctx, s)
		}

		if s.err == nil {
			state, err := settlement.Sent.After(s.tx, s.outcome, p.evidence(ctx, s))
			if err != nil {
				return nil, "", unknown(err)
			}
			if !state.Open() {
				return s, state, nil
			}
		}

		if s.err != nil || waited {
			raised, err := p.raiseFee(ctx, s)
			if err != nil {
				return nil, "", unknown(err)
			}
			if raised != nil {
				s = raised
				continue
			}
		}

		switch {
		case s.err != nil && s.unaccepted:
			return nil, "", s.err
		case s.err != nil && (!client.Garbled(s.err) || ctx.Err() != nil):
			return nil, "", unknown(s.err)
		case ctx.Err() != nil:
			return nil, "", unknown(fmt.Errorf("it is not final yet: %w", context.Cause(ctx)))
		}
		p.send(ctx, s)
		waited = true
	}
}

// evidence returns what this call knows about another transaction that has used the nonce of s. If that transaction is
// an equal payment, the evidence can prove that it is a separate one, and was not sent in place of s.
func (p *payment) evidence(ctx context.Context, s *stored) settlement.Evidence {
	by := s.outcome.By
	if by == nil || s.outcome.Status != api.OutcomeReplaced {
		return settlement.Evidence{}
	}

	// The outbox's index lists by ID the transactions that were sent with this outbox, so one that is listed belongs to
	// another payment. The exception is this payment with another fee, which has the same expiry.
	other := !settlement.SameExpiry(s.tx, settlement.TxOf(&by.Tx)) && isIndexed(ctx, p.box, by.Id)
	return settlement.Evidence{OtherPayment: other, CameFirst: by.Id == s.cameFirst}
}

// raiseFee replaces a transaction whose fee is below the network's current minimum. It returns nil if the fee suffices.
func (p *payment) raiseFee(ctx context.Context, s *stored) (*stored, error) {
	account, err := p.node.Account(ctx, p.from, false)
	if err != nil {
		return nil, nil //nolint:nilerr // the answer to the transaction explains more
	}
	aboutToEnd := client.Code(s.err) != string(chain.RefusedFee) && account.Nonce >= s.tx.Nonce
	if client.Fee(account, p.net.minFee)*s.weight() <= s.tx.Fee || aboutToEnd || !p.affords(account) {
		return nil, nil
	}

	raised, own, err := p.signAndStore(ctx, settlement.WithFee(s.tx, p.fee(account)), s)
	if err != nil {
		return nil, fmt.Errorf("raise its fee to the network's new minimum: %v", err)
	}
	raised.unaccepted = own && s.unaccepted
	return raised, nil
}

// unknown wraps err in [ErrOutcomeUnknown]: the payment may have happened. Two kinds of error are kept only as text,
// because a caller would mistake them for this payment's outcome: a node's refusal, and a result such as [ErrCancelled],
// which another payment may have left as the cause of a shared context.
func unknown(err error) error {
	if client.Refused(err) || isVerdict(err) {
		return fmt.Errorf("%w: %v", ErrOutcomeUnknown, err)
	}
	return fmt.Errorf("%w: %w", ErrOutcomeUnknown, err)
}
