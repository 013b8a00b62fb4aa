package payment

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/signal"
	"strings"
	"syscall"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// settle finds out the outcome of a payment, and keeps it. o is the reply of a node so far, or nil. An error with an exit code
// explains the result that is returned with it.
func (s *sender) settle(ctx context.Context, e *outbox.Entry, o *api.Outcome) (*cli.Sent, error) {
	tx, raw, err := e.Decode()
	if err != nil {
		return nil, err
	}
	sent := sentOf(e, tx)
	s.client.AtLeast(e.Height)
	if e.Open() {
		if o == nil {
			o, err = s.client.Put(ctx, raw, 0)
		}
		if s.wait && err == nil && o.Status == string(api.Pending) {
			o, err = s.client.Settle(ctx, raw)
		}
		if e.State == settlement.Refused && client.Refused(err) {
			return nil, refusedError(err)
		}
		if err != nil { // another node may have taken it
			return nil, unknown(fmt.Errorf("%w; it is not known whether the payment happens; %s", err, s.nextStep(e)))
		}
		if err := s.learn(ctx, e, sent, o); err != nil {
			return sent, err
		}
	}
	if e.State == settlement.Cancelled {
		return sent, &cli.ExitError{Code: 1, Err: fmt.Errorf("payment %s was cancelled and did not happen; to make it after all, give it another name", e.Label())}
	}
	return sent, nil
}

func sentOf(e *outbox.Entry, tx *chain.Tx) *cli.Sent {
	return &cli.Sent{
		Name: e.Name, ID: e.ID, Status: string(e.State), From: tx.From, To: tx.To, Amount: api.Units(tx.Amount), Nonce: tx.Nonce,
		Fee: api.Units(tx.Fee), Height: e.Height, Request: e.Request,
	}
}

// learn records what a node reports about an open payment, and explains it.
func (s *sender) learn(ctx context.Context, e *outbox.Entry, sent *cli.Sent, o *api.Outcome) error {
	err := s.record(e, o)
	sent.Status, sent.MissingNonces, sent.Height = o.Status, o.MissingNonces, e.Height
	var equal *settlement.EqualPaymentError
	switch {
	case errors.Is(err, settlement.ErrNoHistory):
		return unknown(fmt.Errorf("%w: ask another one with --node", err))
	case errors.As(err, &equal):
		return unknown(fmt.Errorf("%w. If it was sent in place of this one, posnet tx cancel %s forgets this one; if not, make this one under another name", err, e.Label()))
	case e.State == settlement.Failed:
		sent.PayAgain = true
		return &cli.ExitError{Code: cli.ExitPayAgain, Err: fmt.Errorf("payment %s did not happen, and cannot any more: pay again", e.Label())}
	case !e.State.Open():
		sent.Status = string(e.State)
	case s.wait:
		return unknown(fmt.Errorf("not final within --timeout %s; %s; %s", s.Timeout, s.client.WhyPending(ctx, e.ID), s.nextStep(e)))
	}
	return nil
}

// record moves a payment to the state that follows from a node's report. Outcomes are kept for payments with a name only.
func (s *sender) record(e *outbox.Entry, o *api.Outcome) error {
	defer s.reread(e)()
	next, err := e.State.After(o, func(id chain.Hash) bool { return s.signed == e || s.isNamed(id) })
	if err != nil || next == e.State {
		return err
	}
	if e.State = next; o.Transaction != nil {
		e.Height = o.Transaction.Height
	}
	if next.Open() || e.Name != "" && next != settlement.Failed {
		s.keep(e)
	} else {
		s.forget(e)
	}
	return nil
}

// reread takes over what other commands have written of a payment while this one waited, and keeps them from writing until the returned
// function is called. Where its name has another payment meanwhile, keep and forget leave that alone.
func (s *sender) reread(e *outbox.Entry) (release func()) {
	if s.box == nil {
		return func() {}
	}
	release, err := s.box.Lock()
	if err != nil {
		s.warn("%v", err)
		return func() {}
	}
	now, err := s.box.Current(e)
	if now != nil {
		e.State, e.Height = now.State, now.Height
	} else if err == nil {
		s.gone = e
	}
	return release
}

// isNamed reports whether a transaction was signed here for another payment.
func (s *sender) isNamed(id chain.Hash) bool {
	if s.box == nil {
		return false
	}
	named, err := s.box.HasNamed(id)
	return named && err == nil
}

// keep and forget only warn if they fail: the next command asks the node again, and nothing is paid twice.
func (s *sender) keep(e *outbox.Entry) {
	if s.box == nil || s.gone == e {
		return
	}
	if err := s.box.Put(e); err != nil {
		s.warn("the outcome of payment %s cannot be kept: %v", e.Label(), err)
	}
}

func (s *sender) forget(e *outbox.Entry) {
	if s.box == nil || s.gone == e {
		return
	}
	if err := s.box.Remove(e); err != nil {
		s.warn("payment %s cannot be removed from the outbox: %v", e.Label(), err)
	}
}

// nextStep is what to do about a payment whose outcome is not known.
func (s *sender) nextStep(e *outbox.Entry) string {
	switch {
	case s.hint != "":
		return s.hint
	case s.box == nil:
		return fmt.Sprintf("ask with: posnet query tx %s", e.ID)
	}
	return "continue with: " + s.resumeCommand(e)
}

// resumeCommand is the command that asks for the outcome of a payment, to be pasted into a shell.
func (s *sender) resumeCommand(e *outbox.Entry) string {
	args := []string{"posnet", "tx", "resume", "--wait"}
	if s.outbox != "" {
		args = append(args, "--outbox", s.outbox)
	}
	if strings.HasPrefix(e.Label(), "-") {
		args = append(args, "--")
	}
	return cli.ShellCommand(append(args, e.Label())...)
}

// show writes the outcome of a payment, and passes on the error that explains it.
func (s *sender) show(sent *cli.Sent, err error) error {
	if sent == nil {
		return err
	}
	return answered(cli.Render(s.cmd.OutOrStdout(), s.Output, sent, showSent), err)
}

// answered marks an error as one whose answer was shown.
func answered(shown, err error) error {
	if exit, ok := errors.AsType[*cli.ExitError](err); ok && shown == nil {
		exit.Answered = true
	}
	return errors.Join(shown, err)
}

func showSent(w io.Writer, o *cli.Sent) {
	if o.Name != "" {
		cli.Row(w, "payment", o.Name)
	}
	if o.Request != "" {
		cli.Row(w, "request", o.Request)
	}
	cli.Row(w, "transaction", o.ID)
	cli.Row(w, "status", cli.TxStatus(o.Status, o.MissingNonces))
	if o.Height > 0 {
		cli.Row(w, "block", o.Height)
	}
	cli.Row(w, "from", o.From)
	if o.Amount > 0 {
		cli.Row(w, "to", o.To)
		cli.Row(w, "amount", cli.POS(o.Amount))
	}
	cli.Row(w, "nonce", o.Nonce)
	cli.Row(w, "fee", cli.POS(o.Fee))
}

// surviveLostOutput keeps a command that may have paid from failing because its answer cannot be written: the exit code is its
// outcome, and a script that reads a full disk as a refusal pays again. A closed pipe is no failure: its reader has finished.
func (s *sender) surviveLostOutput() {
	signal.Ignore(syscall.SIGPIPE)
	s.cmd.SetOut(&lossyWriter{to: s.cmd.OutOrStdout(), warn: s.warn})
}

// lossyWriter never fails. It warns of the first error, and discards everything after it.
type lossyWriter struct {
	to   io.Writer
	warn func(format string, args ...any)
}

func (w *lossyWriter) Write(p []byte) (int, error) {
	if _, err := w.to.Write(p); err != nil {
		w.to = io.Discard
		if !errors.Is(err, syscall.EPIPE) {
			w.warn("the answer could not be written, but the exit code is right: %v", err)
		}
	}
	return len(p), nil
}
