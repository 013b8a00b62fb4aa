package txcmd

import (
	"context"
	"io"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
)

// approvableFile is the [approvable] for a single transaction in an approval file.
type approvableFile struct {
	path   string
	file   *approval.File
	copies []cosign.Copy

	// The other fields are set by open.
	session  *session
	proposal *payer.Proposal
	view     *cosign.View
}

// newApprovableFile parses the file at a path, which is the first source, and its copies.
func newApprovableFile(path string, sources []cosign.Source) (approvable, error) {
	file, copies, err := cosign.ReadWithCopies(sources)
	if err != nil {
		return nil, err
	}
	return &approvableFile{path: path, file: file, copies: copies}, nil
}

func (f *approvableFile) firstTx() *chain.Tx { return &f.file.Tx }

func (f *approvableFile) open(ctx context.Context, s *session, use opening) (err error) {
	f.session = s
	f.proposal, err = s.engine.Open(ctx, f.file, f.path, use.name, use.terms)
	if err != nil {
		return err
	}
	f.view, err = cosign.Describe(ctx, s.client, s.assets, s.book, f.proposal, f.path)
	if err != nil {
		return err
	}
	_ = f.view.FindPaidInvoices(s.cmd.Context(), s.invoices) // the view warns of a failure, and approving reads them again
	s.addKeyFiles(&f.view.Parties)
	if f.view.Status == payer.StatusIncomplete || f.view.Status == payer.StatusComplete {
		s.warnOfPayments(ctx, f.file.Tx.From, &f.file.Tx)
	}
	return f.view.Merge(f.copies, s.warn)
}

func (f *approvableFile) show(ctx context.Context) error {
	f.view.Lost = f.session.lossOfName(ctx, f.file.Tx.From, f.proposal.Name())
	if f.pendingConsent() != nil {
		f.view.LaterFile = f.proposal.LaterFile()
	}
	return f.render(cosign.Show)
}

func (f *approvableFile) showSigned(w io.Writer) { cosign.ShowSigned(w, f.view) }

func (f *approvableFile) pendingConsent() *consentTo {
	complete := f.view.Status == payer.StatusComplete
	if !complete && f.view.Status != payer.StatusIncomplete {
		return nil
	}
	return &consentTo{
		subject: "it", complete: complete, hasCopies: len(f.copies) > 0, wouldSign: f.proposal.WouldSign, invoices: f.view.Findings,
	}
}

func (f *approvableFile) approve(ctx context.Context) error {
	return f.view.Approve(ctx, f.session.invoices)
}

func (f *approvableFile) conclude(ctx context.Context) error {
	var result payer.Result
	if f.view.Progress = f.proposal.Progress(); f.view.Status != payer.StatusIncomplete || f.session.needsFinal() {
		f.view.Progress, result = f.proposal.Send(ctx)
	}
	if f.session.remote.Output == "json" && f.view.Status == payer.StatusComplete {
		return exit(result) // it was not accepted, and the error is the answer
	}
	return exitAfterOutput(f.render(cosign.ShowState), result)
}

func (f *approvableFile) classify(err error) error { return f.proposal.Classify(err) }

func (f *approvableFile) render(show func(io.Writer, *cosign.View)) error {
	return cli.Render(f.session.cmd.OutOrStdout(), f.session.remote.Output, f.view, show)
}
