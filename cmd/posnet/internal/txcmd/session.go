package txcmd

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/quorum"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
)

// session is a command's connection to a chain, and its output.
type session struct {
	cmd    *cobra.Command
	remote *cli.Remote
	engine *payer.Engine
	client *client.Client
	assets *amounts.Catalog
	book   *addressbook.Book // may be nil
	stdout io.Writer         // of the command, as it was given

	invoices *invoices.Finder
	reviewer *review.Reviewer
	// reviewsAsRun is set when the command warns of fees and new payees for a whole run, and so not for each deal.
	reviewsAsRun bool
	// fileReport is about the file of --parts, once it is proposed as a whole. A desk shows it to the approvers.
	fileReport *payroll.Report
	// leftToApprovers is the refusal that the warnings about that file would be without --desk, or nil.
	leftToApprovers error
	// expectsNewPayees is set by a command whose purpose is to fund new addresses.
	expectsNewPayees bool
	// impliesPOS is set by a command that pays POS because no asset was named.
	impliesPOS bool

	// signsRun is set when the command has opened a request with several deals. The deals that a signer command signs
	// are then announced in one line each, instead of a table.
	signsRun bool
}

// connect calls do with a session and the command's time limit. subject is what earlier commands may have paid, which
// decides the exit code of an error that carries no outcome.
func connect(
	cmd *cobra.Command, remote *cli.Remote, box payer.Outbox, subject payer.Subject, do func(context.Context, *session) error,
) error {
	local := subject.MaybePaidElsewhere(false)
	book, err := cli.AddressBook(cmd)
	if err != nil {
		return exit(box.Classify(err, local))
	}
	nodes, ctx, done, err := remote.Dial(cmd)
	if err != nil {
		return exit(box.Classify(err, local))
	}
	defer done()

	s := &session{cmd: cmd, remote: remote, client: nodes, assets: amounts.NewCatalog(nodes), book: book, stdout: cmd.OutOrStdout()}
	s.reviewer = review.NewReviewer(nodes, s.assets, audience.Terminal)
	s.ignoreOutputErrors()
	config := payer.Config{
		Nodes: nodes, Outbox: box, Timeout: remote.Timeout, LastChain: remote.Recall().Genesis, Reached: remote.Remember,
		IssuerOf: s.issuerOf,
	}
	if s.engine, err = payer.Connect(ctx, config, subject); err != nil {
		return exit(box.Classify(err, subject))
	}
	s.invoices = s.newFinder()
	if !nodes.NamedByFallback() {
		remote.Remember(s.engine.Genesis(), 0)
	}
	s.engine.AskAllNodes(ctx)
	s.engine.WarnOfMissedLoss(ctx, s.warn)
	remote.AwaitOwnWrites(ctx, cmd)
	s.warnOfNewLoss(ctx)

	if err := do(ctx, s); err != nil {
		return exit(s.engine.Classify(err, local)) // the engine has classified its own failures to read a ticket
	}
	return nil
}

// newFinder returns one that says now and then how far a long search has come.
func (s *session) newFinder() *invoices.Finder {
	const noteInterval = 5 * time.Second
	finder, notedAt := invoices.NewFinder(s.engine, s.remote.Timeout), time.Now()
	finder.Progress = func(reached time.Time) {
		if time.Since(notedAt) >= noteInterval {
			s.note("looking for invoices that are already paid: read up to " + reached.UTC().Format(time.DateOnly))
			notedAt = time.Now()
		}
	}
	return finder
}

// connectFor is [connect] for a command that pays an order.
func (s *txFlags) connectFor(cmd *cobra.Command, order *payer.Order, do func(context.Context, *session) error) error {
	return connect(cmd, s.Remote, payer.Outbox{Dir: s.outbox, Required: order.NeedsOutbox()}, order.Subject(), do)
}

// terms are those of the flags. by may be nil.
func (s *session) terms(flags *txFlags, by *signer) payer.Terms {
	return payer.Terms{
		Signer:      s.bind(by),
		Fee:         flags.fee,
		Expiry:      flags.validUntil,
		Wait:        flags.waits,
		Insists:     flags.insist,
		ProposeAs:   flags.proposeAs(),
		Review:      s.warnBeforeSigning,
		KeepsQuorum: quorum.Guard{Nodes: s.client, Force: flags.force, Warn: s.warn}.Check,
		Warn:        s.warnText,
	}
}

// needsFinal reports whether --wait was given. The command then also waits for what a desk would send, and fails while
// approvals are missing.
func (s *session) needsFinal() bool {
	wait, _ := s.cmd.Flags().GetBool("wait")
	return wait
}

// partiesOf labels the accounts of a transaction with the address book, and with the command's key files.
func (s *session) partiesOf(tx *chain.Tx) review.Parties {
	parties := review.PartiesOf(s.book, tx)
	s.addKeyFiles(&parties)
	return parties
}

func (s *session) addKeyFiles(parties *review.Parties) { parties.KeyFiles = cli.KeyFileLabels(s.cmd) }

func (s *session) issuerOf(ctx context.Context, id chain.AssetID) (chain.Address, error) {
	asset, err := s.assets.Numbered(ctx, id)
	return asset.Issuer, err
}

// optionalRequestTimeout limits a request that a command can do without.
const optionalRequestTimeout = 8 * time.Second

// stepContext returns the context of a further step, which has the whole of --timeout.
func (s *session) stepContext() (context.Context, context.CancelFunc) {
	limit := s.remote.Timeout
	return context.WithTimeoutCause(s.cmd.Context(), limit, fmt.Errorf("no answer within --timeout %s", limit))
}

func (s *session) warn(format string, args ...any) { cli.Warn(s.cmd, fmt.Sprintf(format, args...)) }

func (s *session) warnText(text string) { cli.Warn(s.cmd, text) }
