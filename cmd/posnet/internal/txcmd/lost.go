package txcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/archivecmd"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/pay/payer"
)

const lostName = "lost"

// lostFlags are those of 'posnet tx lost'.
type lostFlags struct {
	*txFlags
	archive archivecmd.Source
	repeat  bool
}

func lostCommand(s *txFlags) *cobra.Command {
	f := &lostFlags{txFlags: s}
	cmd := &cobra.Command{
		Use:   lostName + " [ACCOUNT ...]",
		Short: "List the payments that a recovery has undone, and repeat them",
		Long: `List the transactions that were final, and that the chain lacks since a recovery has accepted a loss. It sends nothing
without --repeat. ACCOUNT is an address or a key file; the default is all accounts that have paid from this machine, and that of the key.

This machine keeps its payments that have a name. Only the archive has those without one, and those of other machines and programs.

--repeat sends each as the same payment, so it cannot pay twice, and may be run again. Cancellations, freezes and changes of
keys come first. A payment that was cancelled is never sent. One that has expired is signed again if its key is given.
If a run was cancelled halfway, the deals that were final are repeated before its cancellation, which waits until all of them are.

Exit codes:
  0  listed; with --repeat, all are final (with --wait=false: were sent)
  1  some cannot be repeated: the list says what to do
  3  an outcome is unknown: run it again, and then 'posnet tx resume --wait'
  4  one has failed: pay it again`,
		Example: `  posnet tx lost
  posnet tx lost acme.pem --archive s3://books/web --identity backup.key
  posnet tx lost --repeat --key-file acme.pem --wait`,
		Args:        cobra.ArbitraryArgs,
		Annotations: map[string]string{cli.TimeoutPerRequest: "true"},
		RunE:        f.run,
	}
	f.archive.AddFlags(cmd)
	cmd.Flags().BoolVar(&f.repeat, "repeat", false, "send them again, which cannot pay twice")
	s.declare(cmd, flagUse{
		uses:    slices.Concat(signerFlags, sendFlags),
		refuses: []string{"out", "desk", "once"},
		because: "it repeats all that is lost; to repeat one payment, run its own command",
	})
	return s.withForce(cmd)
}

func (f *lostFlags) run(cmd *cobra.Command, args []string) error {
	var search payer.LostSearch
	for _, arg := range args {
		account, err := keyfile.ReadAddress(cmd, arg)
		if err != nil {
			return err
		}
		search.Accounts = append(search.Accounts, account)
	}
	by, err := f.signer(cmd)
	if err != nil && !errors.Is(err, errNoKey) {
		return err
	}
	if !f.repeat {
		warnNoEffect(cmd, "wait", "without --repeat")
	}

	box := payer.Outbox{Dir: f.outbox, ReadOnly: !f.repeat}
	return connect(cmd, f.Remote, box, payer.Subject{}, func(ctx context.Context, out *session) error {
		view, lost, err := f.find(ctx, out, search, by)
		if err != nil {
			return err
		}

		var whole payer.Result
		if f.repeat {
			var each []payer.Result
			each, whole = out.engine.RepeatLost(ctx, lost, out.terms(f.txFlags, by))
			view.addResults(each)
		}
		view.putUrgentFirst()
		return exitAfterOutput(cli.Render(cmd.OutOrStdout(), f.Output, view, showLostView), whole)
	})
}

// find searches the outbox, and the archive if there is one.
func (f *lostFlags) find(ctx context.Context, out *session, search payer.LostSearch, by *signer) (*lostView, []*payer.Lost, error) {
	var err error
	if search.Losses, err = out.engine.Losses(ctx); err != nil {
		return nil, nil, err
	}
	out.engine.NoteListed(search.Losses)
	view := newLostView(search.Losses)
	if len(search.Losses) == 0 {
		return view, nil, nil
	}

	if f.archive.URL != "" {
		if view.Archive, err = f.readArchive(ctx, out, &search, by); err != nil {
			return nil, nil, err
		}
	}
	lost, complete, err := out.engine.FindLost(ctx, search, out.warnText)
	if err != nil {
		return nil, nil, err
	}

	for _, l := range lost {
		view.Lost = append(view.Lost, out.describeLost(ctx, l))
	}
	view.noteLimits(complete)
	return view, lost, nil
}

// readArchive adds the transactions of the lost blocks to a search.
func (f *lostFlags) readArchive(ctx context.Context, out *session, search *payer.LostSearch, by *signer) ([]archive.LostRange, error) {
	senders := search.Accounts
	if len(senders) == 0 {
		senders = out.engine.Senders()
		if by != nil {
			senders = append(senders, by.account)
		}
	}
	if len(senders) == 0 {
		return nil, errors.New("--archive: this machine knows no account to look for: give its address or key file as an argument")
	}

	collect := func(block *archive.LostBlock) error {
		for _, signed := range block.Txs {
			if slices.Contains(senders, signed.Tx.From) {
				search.Archived = append(search.Archived, payer.Archived{Signed: signed, Height: block.Header.Height, Loss: block.Loss})
			}
		}
		return nil
	}
	return f.archive.ReadLost(ctx, out.cmd, out.client, out.engine.Genesis(), search.Losses, collect)
}

// warnOfNewLoss tells the first command that notices a loss. 'posnet tx lost' says more.
func (s *session) warnOfNewLoss(ctx context.Context) {
	if firstLost, isNew := s.engine.NoticeLoss(ctx); isNew && s.cmd.Name() != lostName {
		s.warn("a recovery has undone final blocks; the first lost height is %d. Before you pay more, list your lost payments: %s",
			firstLost, s.engine.LostCommand())
	}
}

// maxNamedLost is how many lost payments a warning names.
const maxNamedLost = 20

// warnOfLost names the payments that were finished, and that the chain lacks.
func (s *session) warnOfLost() {
	lost, err := s.engine.StillLost(s.cmd.Context(), s.warnText)
	if err != nil {
		s.warn("payments may be lost: %v; see %s", err, s.engine.LostCommand())
	}
	if len(lost) == 0 {
		return
	}

	var labels []string
	firstLost := lost[0].Loss.FirstHeight
	for _, l := range lost {
		labels = append(labels, l.Label())
		firstLost = min(firstLost, l.Loss.FirstHeight)
	}
	if more := len(labels) - maxNamedLost; more > 0 {
		labels = append(labels[:maxNamedLost], fmt.Sprintf("and %d more", more))
	}
	s.warn("a recovery has undone these, and this command does not repeat them (the first lost height is %d): %s. See: %s",
		firstLost, strings.Join(labels, ", "), s.engine.LostCommand())
}
