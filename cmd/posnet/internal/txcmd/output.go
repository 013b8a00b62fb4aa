package txcmd

import (
	"context"
	"errors"
	"io"
	"os/signal"
	"strconv"
	"syscall"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// show writes the outcome of a payment, and returns the error with which the command ends.
func (s *session) show(r payer.Result) error {
	if r.Sent == nil {
		return exit(r)
	}
	return exitAfterOutput(cli.Render(s.cmd.OutOrStdout(), s.remote.Output, s.withEffect(r.Sent), showSent), r)
}

// shown is an outcome with the payload of a kind of protocol version 3.
type shown struct {
	*cli.Sent
	*review.Effect
	review.Parties
}

// withEffect has a time limit of its own, since the transaction may have used up that of the command.
func (s *session) withEffect(sent *cli.Sent) shown {
	ctx, cancel := context.WithTimeout(s.cmd.Context(), min(optionalRequestTimeout, s.remote.Timeout))
	defer cancel()
	if sent.Earlier {
		sent.Time = s.engine.BlockTime(ctx, sent.Height)
	}
	parties := s.partiesOf(sent.Tx)
	if sent.Tx.Kind.Version() < chain.Version3 {
		return shown{Sent: sent, Parties: parties}
	}

	effect, err := review.EffectOf(ctx, s.assets, sent.Tx)
	if err != nil {
		s.warn("what transaction %s does cannot be shown: %v", sent.ID, err)
	}
	return shown{Sent: sent, Effect: effect, Parties: parties}
}

// partlyPaidNote is for the cancellation of a run that has begun.
const partlyPaidNote = "some deals of the payroll were paid first, and stay paid: its command with --dry-run lists the unpaid rows"

// showSent writes a receipt.
func showSent(w io.Writer, o shown) {
	if o.Name != "" {
		cli.Row(w, "name", o.Name)
	}
	if o.Request != "" {
		cli.Row(w, "request", o.Request)
	}
	cli.Row(w, "status", cli.TxStatus(o.Status, o.MissingNonces))
	if o.Earlier {
		cli.Row(w, "note", review.PaidEarlier(o.Time))
	}
	if o.PartlyPaid {
		cli.Row(w, "note", partlyPaidNote)
	}
	if o.File != "" {
		cli.Row(w, "waits in", o.File)
	}

	showEffect(w, o)

	if !o.Pruned {
		cli.Row(w, "fee", cli.POS(o.Fee))
	}
	if o.Height > 0 {
		cli.Row(w, "block", o.Height)
	}
	cli.Row(w, "transaction", o.ID)
}

// showEffect writes who pays whom how much, or what else the transaction does.
func showEffect(w io.Writer, o shown) {
	cli.Row(w, "from", o.Label(o.From))
	if review.IsCancellation(o.Tx) {
		cli.Row(w, "kind", "cancellation")
	} else if o.Amount > 0 {
		cli.Row(w, "to", o.Recipient(o.Tx.Kind, o.From, o.To))
		cli.Row(w, "amount", cli.POS(o.Amount))
	}
	if o.Tx.Kind == chain.TxTransfer && len(o.Tx.Memo) > 0 {
		cli.Row(w, "memo", strconv.Quote(string(o.Tx.Memo)))
	}
	if rows := len(o.Tx.Payments()); rows > 1 && settlement.IsDealOfRun(o.Tx) {
		cli.Row(w, "rows", rows) // the run's file has them
	} else if o.Effect != nil {
		cosign.ShowFields(w, o.PayloadFields(o.Parties))
	}

	if o.Asset != "" {
		cli.Row(w, "asset", o.Asset)
	} else if o.Tx.Kind == chain.TxIssue && o.Status == api.OutcomePending {
		cli.Row(w, "asset", "gets its ID when this is final: posnet tx resume --wait "+o.ID.String())
	}
}

// ignoreOutputErrors keeps a command that may have paid from failing because its answer cannot be written: the exit
// code is its outcome, and a script that reads a full disk as a refusal pays again. A closed pipe is no failure: its
// reader has finished.
func (s *session) ignoreOutputErrors() {
	signal.Ignore(syscall.SIGPIPE)
	s.cmd.SetOut(&lossyWriter{to: s.cmd.OutOrStdout(), warn: s.warn})
}

// lossyWriter never fails. It warns of the first error, and discards everything after it.
type lossyWriter struct {
	to   io.Writer
	warn func(format string, args ...any)
}

// Unwrap lets [cli.Render] find a terminal.
func (w *lossyWriter) Unwrap() io.Writer { return w.to }

func (w *lossyWriter) Write(p []byte) (int, error) {
	if _, err := w.to.Write(p); err != nil {
		w.to = io.Discard
		if !errors.Is(err, syscall.EPIPE) {
			w.warn("the answer could not be written, but the exit code is right: %v", err)
		}
	}
	return len(p), nil
}
