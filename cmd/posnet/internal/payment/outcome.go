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
	"github.com/posnet/posnet/cmd/posnet/internal/review"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/node/terminal"
)

// report explains the outcome of a payment that is not open any more. err is that of its last answer.
func (s *sender) report(p *tracked, state settlement.State, err error) (*cli.Sent, error) {
	sent := sentOf(p, state)
	switch {
	case state == settlement.Final:
		return sent, nil
	case state == settlement.Cancelled:
		return sent, certain(fmt.Errorf("payment %s was cancelled and did not happen; "+
			"to make it after all, give it another name", p.Label()))
	case state == settlement.Superseded:
		return sent, unknown(fmt.Errorf("payment %s: %w. If so, the payment is made; if not, make it under another name", p.Label(), err))
	case p.Foreign:
		return sent, certain(fmt.Errorf("transaction %s has failed without a cancellation, "+
			"so the program that sent it may sign the payment again", p.ID))
	case p.Name == "" && errors.Is(p.detached, errGone):
		return sent, unknown(fmt.Errorf("transaction %s failed, and another command that waited for it may have paid again: "+
			"see 'posnet query history'", p.ID))
	}

	sent.PayAgain = true
	next := "pay again"
	if s.validUntil.given && sent.Status == api.OutcomeExpired {
		next += ", with a later --valid-until; a number without a unit is a block height"
	}
	err = fmt.Errorf("payment %s did not happen, and cannot any more: %s", p.Label(), next)
	return sent, &cli.ExitError{Code: cli.ExitPayAgain, Err: err}
}

// stillPending explains a payment that is not final when the command has to end.
func (s *sender) stillPending(ctx context.Context, p *tracked) error {
	return s.notFinal(ctx, p.ID, s.nextStep(p.Entry))
}

// notFinal explains a transaction that is pending when the command has to end, and names the next step.
func (s *sender) notFinal(ctx context.Context, id chain.Hash, next string) error {
	ended := "interrupted"
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		ended = fmt.Sprintf("not final within --timeout %s", s.Timeout)
	}
	return unknown(fmt.Errorf("%s; %s; %s", ended, s.client.WhyPending(ctx, id), next))
}

// undecided explains an error of the nodes for a payment that one of them may have accepted.
func (s *sender) undecided(p *tracked, err error) error {
	next := s.nextStep(p.Entry)
	if client.Code(err) == string(chain.RefusedFee) {
		next += " --key-file FILE, which raises the fee to the network's minimum"
	}
	return unknown(fmt.Errorf("%w; it is not known whether the payment happens; %s", err, next))
}

// sentOf describes a payment by its last answer.
func sentOf(p *tracked, state settlement.State) *cli.Sent {
	sent := cli.SentOf(p.Tx(), string(state))
	sent.Name = p.Name
	sent.Request = p.Request

	o := p.recorded
	switch {
	case state == settlement.Final && o != nil && o.Status != api.OutcomePending:
		paid := settlement.Paid(o)
		sent.ID, sent.Height, sent.Fee = paid.Id, paid.Height, paid.Tx.Fee
		sent.Asset = paid.Asset
	case state == settlement.Final:
		sent.Height = p.Height
	case o != nil && state != settlement.Cancelled && state != settlement.Cancelling:
		sent.Status, sent.MissingNonces = o.Status, o.MissingNonces
	}
	return sent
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
	return terminal.Command(append(args, e.Label())...)
}

// show writes the outcome of a payment, and passes on the error that explains it.
func (s *sender) show(sent *cli.Sent, err error) error {
	if sent == nil {
		return err
	}
	return answered(cli.Render(s.cmd.OutOrStdout(), s.Output, s.withEffect(sent), showSent), err)
}

// shown is an outcome with the payload of a kind of protocol version 3.
type shown struct {
	*cli.Sent
	*review.Effect
}

// withEffect has a time limit of its own, since the transaction may have used up that of the command.
func (s *sender) withEffect(sent *cli.Sent) shown {
	if sent.Tx.Kind.Version() < chain.Version3 {
		return shown{Sent: sent}
	}

	ctx, cancel := context.WithTimeout(s.cmd.Context(), min(lockedCall, s.Timeout))
	defer cancel()
	effect, err := review.EffectOf(ctx, s.assets, sent.Tx)
	if err != nil {
		s.warn("what transaction %s does cannot be shown: %v", sent.ID, err)
	}
	return shown{Sent: sent, Effect: effect}
}

// answered marks an error as one whose answer was shown.
func answered(shown, err error) error {
	if exit, ok := errors.AsType[*cli.ExitError](err); ok && shown == nil {
		exit.Answered = true
	}
	return errors.Join(shown, err)
}

func showSent(w io.Writer, o shown) {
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
	if o.Effect != nil {
		o.Show(w)
	}
	if o.Asset != "" {
		cli.Row(w, "asset", o.Asset)
	} else if o.Tx.Kind == chain.TxIssue && o.Status == api.OutcomePending {
		cli.Row(w, "asset", "gets its full name when this is final: posnet tx resume --wait "+o.ID.String())
	}
	cli.Row(w, review.NonceLabel(o.Nonce), o.Nonce)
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
