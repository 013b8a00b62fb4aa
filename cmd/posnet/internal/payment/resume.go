package payment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

func (s *txFlags) resume() *cobra.Command {
	return &cobra.Command{
		Use:   "resume [NAME|ID ...]",
		Short: "Resend payments whose outcome is unknown",
		Long: `Resend payments whose outcome is unknown, with the same signed bytes, and show the outcome. None is paid twice. Without
arguments: all that were begun on this machine. The answer in JSON is a list. The exit code is 3 if any outcome is unknown.

With the payer's key, a fee that is below the network's minimum or below --fee is raised.`,
		Example: "  posnet tx resume --wait",
		Args:    cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, labels []string) error {
			if err := refuseFlags(cmd, "it sends what was signed before", "out"); err != nil {
				return err
			}
			err := s.with(cmd, called(labels), func(ctx context.Context, out *sender) error { return out.resumeAll(ctx, labels) })
			return s.withExitCode(err, called(labels))
		},
	}
}

// resumeAll sends all payments before it waits for any, since one may wait for the nonce of another.
func (s *sender) resumeAll(ctx context.Context, labels []string) error {
	payments, worst := s.resumable(ctx, labels)
	if len(payments) == 0 && worst != nil {
		return worst
	}

	all := make([]shown, 0, len(payments))
	note := func(sent *cli.Sent, err error) {
		if sent != nil {
			all = append(all, s.withEffect(sent))
		}
		worst = joinBySeverity(worst, err)
	}

	var pending []settler
	for _, settle := range payments {
		sent, err := settle(false)
		if s.wait && err == nil && sent.Status != string(settlement.Final) {
			pending = append(pending, settle)
		} else {
			note(sent, err)
		}
	}
	for _, settle := range pending {
		note(settle(true))
	}
	if len(all) == 0 && worst != nil && s.Output == "table" {
		return worst
	}
	return answered(cli.Render(s.cmd.OutOrStdout(), s.Output, all, showAll), worst)
}

// settler finds out the outcome of one payment.
type settler func(wait bool) (*cli.Sent, error)

// resumable is [sender.selected] with the payments that have tickets.
func (s *sender) resumable(ctx context.Context, labels []string) (all []settler, _ error) {
	tickets, others, worst := s.selectedTickets(labels)

	var payments []*tracked
	if len(labels) == 0 || len(others) > 0 {
		var err error
		payments, err = s.selected(ctx, others)
		if err != nil && len(labels) > 0 {
			return nil, s.explainPayrolls(others, err)
		}
		worst = joinBySeverity(worst, err)
	}

	signer := s.optionalSigner()
	for _, p := range payments {
		if hasTicket(p) {
			tickets = append(tickets, ticketOfFetched(p))
			continue
		}
		p.signer = signer
		all = append(all, func(wait bool) (*cli.Sent, error) { return s.settle(ctx, p, wait) })
	}
	for _, t := range tickets {
		all = append(all, func(wait bool) (*cli.Sent, error) { return s.resumeTicket(ctx, t, wait) })
	}
	return all, worst
}

// optionalSigner is the signer of the flags, or nil.
func (s *sender) optionalSigner() *signer {
	signer, err := s.signer(s.cmd)
	if err != nil && !errors.Is(err, errNoKey) {
		s.warn("%v", err)
	}
	return signer
}

// selected returns the payments of these names or IDs, or all that are unfinished. If some entries cannot be read, it
// returns the others with an error.
func (s *sender) selected(ctx context.Context, labels []string) ([]*tracked, error) {
	var payments []*tracked
	for _, label := range labels {
		p, err := s.find(ctx, label)
		if err != nil {
			return nil, err
		}
		payments = append(payments, p)
	}
	if len(labels) > 0 {
		return payments, nil
	}
	if s.box == nil {
		return nil, errNoOutbox
	}

	unfinished, unreadable := s.unfinished()
	unfinished = slices.DeleteFunc(unfinished, isRefused) // their refusal was reported
	slices.SortStableFunc(unfinished, func(a, b *outbox.Entry) int { return cmp.Compare(a.Tx().Nonce, b.Tx().Nonce) })
	for _, e := range unfinished {
		payments = append(payments, &tracked{Entry: e})
	}
	if unreadable != nil {
		return payments, unknown(unreadable)
	}
	return payments, nil
}

var errNoOutbox = errors.New("no payments are kept on this machine: --outbox names another place")

// find returns the payment of a name or an ID. An ID that is not in the outbox is looked up at the nodes.
func (s *sender) find(ctx context.Context, label string) (*tracked, error) {
	e, err := s.findStored(label)
	if e != nil {
		return &tracked{Entry: e}, nil
	}

	var id chain.Hash
	isID := id.UnmarshalText([]byte(label)) == nil
	switch {
	case isID:
		return s.fetch(ctx, id)
	case err != nil:
		return nil, err
	}
	return nil, fmt.Errorf("no payment %q was begun for this chain with the outbox %s, "+
		"or it has failed; --outbox names another", label, s.box.Dir())
}

func (s *sender) findStored(label string) (*outbox.Entry, error) {
	if s.box == nil {
		return nil, errNoOutbox
	}
	if e, err := s.box.Find(s.hash, label); e != nil || err != nil {
		return e, err
	}

	all, _ := s.box.All() // the nodes are asked for an ID that is not among the readable entries
	i := slices.IndexFunc(all, func(e *outbox.Entry) bool { return e.Genesis == s.hash && e.IsCalled(label) })
	if i < 0 {
		return nil, nil
	}
	return all[i], nil
}

// fetch returns a transaction that only the nodes have: it was final and has left the outbox, or a program sent it.
func (s *sender) fetch(ctx context.Context, id chain.Hash) (*tracked, error) {
	found, err := s.client.Transaction(ctx, id)
	if err != nil {
		return nil, unknown(fmt.Errorf("transaction %s is not in the outbox, and its outcome is unknown: %w", id, err))
	}

	raw := chain.Encode(settlement.SignedOf(&found.Tx))
	tx, err := settlement.Verify(s.hash, raw)
	if err != nil || tx.ID() != id {
		return nil, unknown(fmt.Errorf("the node at %s answered with another transaction than %s", s.client.Address(), id))
	}
	e := outbox.New("", s.hash, tx, raw)
	e.Foreign = true
	return &tracked{Entry: e, fetched: true}, nil
}

// joinBySeverity puts the error first whose exit code is that of the command: an unknown outcome comes before a certain one.
func joinBySeverity(a, b error) error {
	if exit, ok := errors.AsType[*cli.ExitError](b); ok && exit.Code == cli.ExitUnknown {
		return errors.Join(b, a)
	}
	return errors.Join(a, b)
}

func showAll(w io.Writer, all []shown) {
	if len(all) == 0 {
		cli.Row(w, "no payment is unfinished")
	}
	for i, o := range all {
		if i > 0 {
			cli.Row(w)
		}
		showSent(w, o)
	}
}
