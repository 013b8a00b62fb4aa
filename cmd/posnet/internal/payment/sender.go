package payment

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/amounts"
	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// sender sends transactions of this user to the nodes of one chain.
type sender struct {
	*txFlags
	cmd        *cobra.Command
	client     *client.Client
	genesisFee uint64      // of a transaction, for nodes that do not report the present one
	hash       chain.Hash  // of the genesis
	box        *outbox.Box // nil: nothing can be stored
	assets     *amounts.Catalog
	stdout     io.Writer // of the command, as it was given
	hint       string    // how to continue after a failure; "": with posnet tx resume
}

// subject selects the stored payments that a command is about. nil selects none: the command makes a new payment.
type subject func(*outbox.Entry) bool

// named is the subject of a command that pays.
func (s *txFlags) named() subject {
	if s.once == "" {
		return nil
	}
	return func(e *outbox.Entry) bool { return e.Name == s.once }
}

// called is the subject of a command with these names or IDs; without any, all unfinished payments.
func called(labels []string) subject {
	if len(labels) == 0 {
		return (*outbox.Entry).Open
	}
	return func(e *outbox.Entry) bool { return slices.ContainsFunc(labels, e.IsCalled) }
}

// stored returns the payments of a subject, on all chains, that may have happened. It reads the whole outbox.
func (s *txFlags) stored(about subject) ([]*outbox.Entry, error) {
	box, err := outbox.At(s.outbox)
	if about == nil || err != nil {
		return nil, nil //nolint:nilerr // without a home directory there is no outbox
	}
	all, err := box.All()
	return slices.DeleteFunc(all, func(e *outbox.Entry) bool { return !about(e) || !e.State.MayHaveHappened() }), err
}

// with calls do with a sender, and ends with its time limit.
func (s *txFlags) with(cmd *cobra.Command, about subject, do func(context.Context, *sender) error) error {
	c, ctx, done, err := s.Dial(cmd)
	if err != nil {
		return err
	}
	defer done()
	s.dialled = true

	out := &sender{txFlags: s, cmd: cmd, client: c, assets: amounts.NewCatalog(c), stdout: cmd.OutOrStdout()}
	out.surviveLostOutput()
	if err := out.openOutbox(); err != nil {
		return err
	}
	g, err := out.identifyChain(ctx, about)
	if err != nil {
		return err
	}

	out.genesisFee = g.Params.MinFee
	out.hash = g.Hash()
	s.connectedTo = out.hash
	if !c.NamedByFallback() {
		s.Remember(out.hash, 0)
	}
	s.AwaitOwnWrites(ctx, cmd)
	return do(ctx, out)
}

// openOutbox leaves s.box nil if there is no place for an outbox, as in some containers, and the command line does not
// rely on one.
func (s *sender) openOutbox() error {
	box, err := outbox.At(s.outbox)
	if err == nil {
		err = box.Create()
	}
	if err == nil {
		s.box = box
	} else if s.needsOutbox() {
		return s.outboxUnavailable(err)
	}
	return nil
}

func (s *txFlags) needsOutbox() bool {
	return s.once != "" && !s.byTicket || s.keepsName || s.outbox != ""
}

// outboxUnavailable continues without an outbox that cannot be written, unless the command line relies on it.
func (s *sender) outboxUnavailable(why error) error {
	if s.needsOutbox() {
		return fmt.Errorf("what is signed cannot be kept: %w; name a directory that stays with --outbox", why)
	}
	s.warn("what is signed cannot be kept on this machine: %v", why)
	s.box = nil
	return nil
}

// identifyChain returns the genesis of the chain to pay on: that of --genesis-hash, or else that of the first node. While
// that node is down, another one must not move the payment to a different chain.
func (s *sender) identifyChain(ctx context.Context, about subject) (*chain.Genesis, error) {
	g, _, err := s.client.Genesis(ctx)
	if err != nil || !s.client.NamedByFallback() {
		return g, err
	}

	expected := s.earlierChain(g.Hash(), about)
	if expected == g.Hash() {
		return g, nil
	}
	s.client.Expect(expected)
	g, _, err = s.client.Genesis(ctx)
	if err != nil {
		return nil, fmt.Errorf("no node of chain %s answers, and another node of --node belongs to a different chain: %w; "+
			"if the network was reset, name the new chain with --genesis-hash", expected.Short(), err)
	}
	return g, nil
}

// earlierChain is the chain that the first node had last, or else that of the command's payments. If neither is known,
// it is the offered one.
func (s *sender) earlierChain(offered chain.Hash, about subject) chain.Hash {
	if seen := s.Recall().Genesis; !seen.IsZero() {
		return seen
	}

	payments, _ := s.stored(about) // a damaged entry is reported when it is needed
	onOffered := func(e *outbox.Entry) bool { return e.Genesis == offered }
	if len(payments) > 0 && !slices.ContainsFunc(payments, onOffered) {
		return payments[0].Genesis
	}
	return offered
}

func (s *sender) warn(format string, args ...any) { cli.Warn(s.cmd, fmt.Sprintf(format, args...)) }

// unknown is the error of a payment that may have happened. It hides the code of a node's refusal, which a script would
// take for the outcome.
func unknown(err error) error {
	if client.NotAccepted(err) {
		err = errors.New(err.Error())
	}
	return &cli.ExitError{Code: cli.ExitUnknown, Err: err}
}

// certain is an error with exit code 1, whatever the outbox holds.
func certain(err error) error { return &cli.ExitError{Code: 1, Err: err} }

// refusedError is the error of a transaction that no node has accepted.
func refusedError(err error) error {
	return certain(fmt.Errorf("the transaction was refused: %w", err))
}

// withExitCode decides the exit code of an error that has none. Code 1 would tell the caller that the payment was not
// made, so it is 3 if an earlier command may have made it.
func (s *txFlags) withExitCode(err error, about subject) error {
	if _, decided := errors.AsType[*cli.ExitError](err); decided || err == nil || !s.mayHaveHappened(about) {
		return err
	}
	return unknown(fmt.Errorf("%w; the outcome of the payment is unknown: run the same command again", err))
}

func (s *txFlags) mayHaveHappened(about subject) bool {
	paidElsewhere := s.byTicket && !s.ticketRead && s.dialled && s.out == "" // only a node could rule that out
	if paidElsewhere || s.ticketMayHaveHappened(about) {
		return true
	}
	if s.once == "" || s.connectedTo.IsZero() {
		payments, unreadable := s.stored(about)
		return len(payments) > 0 || unreadable != nil
	}

	box, err := outbox.At(s.outbox)
	if err != nil {
		return false
	}
	e, unreadable := box.Find(s.connectedTo, s.once)
	return unreadable != nil || e != nil && e.State.MayHaveHappened()
}

// unfinished are the payments on this chain whose outcome is unknown. The error lists entries that cannot be read.
func (s *sender) unfinished() ([]*outbox.Entry, error) {
	if s.box == nil {
		return nil, nil
	}
	all, err := s.box.Unfinished()
	return slices.DeleteFunc(all, func(e *outbox.Entry) bool { return e.Genesis != s.hash }), err
}

// isRefused reports whether no node has accepted a payment.
func isRefused(e *outbox.Entry) bool { return e.State == settlement.Refused }
