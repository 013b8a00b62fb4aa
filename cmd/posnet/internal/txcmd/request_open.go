package txcmd

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/payer"
	requests "github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// followLink fetches the request of a link. classifyDesk is applied to the errors of the desk.
func (s *txFlags) followLink(cmd *cobra.Command, link string, classifyDesk func(error) error) (*cosign.Place, error) {
	desk, id, err := s.deskOfLink(link)
	if err != nil {
		return nil, err
	}

	ctx, cancel := s.deskLimit(cmd)
	defer cancel()
	place, err := cosign.AtDesk(ctx, desk, id)
	if err != nil {
		return nil, classifyDesk(err)
	}
	return place, nil
}

// openRequest is a request that a command shows, approves or sends. Each of its steps has the whole of --timeout.
type openRequest struct {
	*requests.Opened
	session     *session
	place       *cosign.Place
	description *requests.Description
}

func (s *session) tracker() *requests.Tracker {
	tracker := requests.NewTracker(s.engine, s.remote.Timeout)
	tracker.Invoices = s.invoices
	return tracker
}

func (s *session) openRequest(place *cosign.Place) (*openRequest, error) {
	ctx := s.cmd.Context()
	opened, err := place.Open(ctx, s.tracker())
	if err != nil {
		return nil, err
	}
	description, err := opened.Describe(ctx, s.book, audience.Terminal)
	if err != nil {
		return nil, err
	}
	s.addKeyFiles(&description.Parties)
	if description.Transaction != nil {
		s.addKeyFiles(&description.Transaction.Parties)
	}

	cli.Warn(s.cmd, description.FeeWarning)
	s.note(description.NewPayeeNote)
	for _, note := range place.DeskNotes() {
		s.note("the desk says: " + terminal.Line(note))
	}
	for _, warning := range place.DeskWarnings() {
		s.warn("the desk says: %s", terminal.Line(warning))
	}

	r := &openRequest{Opened: opened, session: s, place: place, description: description}
	_, deals := opened.CancelledDeals()
	s.signsRun = r.view().IsRun() || deals > 1
	return r, nil
}

func (r *openRequest) view() *cosign.RequestView { return r.place.View(r.description) }

func (r *openRequest) store() error {
	ctx, cancel := r.session.stepContext()
	defer cancel()
	return r.place.Store(ctx, r.Opened)
}

// send makes a complete request final.
func (r *openRequest) send(terms payer.Terms) error {
	cmd := r.session.cmd
	err := r.Send(cmd.Context(), terms, func(number int) {
		if len(r.Deals) > 1 {
			_ = cli.Printf(cmd.ErrOrStderr(), "posnet: deal %d of %d is final in block %d", number, len(r.Deals), r.Deals[number-1].Height)
		}
	})
	return r.place.Classify(r.Opened, err)
}

// finish sends the request if that is asked for, writes it with show, and returns the error with which the command ends.
func (r *openRequest) finish(terms payer.Terms, sends bool, show func(io.Writer, *cosign.RequestView)) error {
	var err error
	switch {
	case sends && r.IsSendable():
		err = r.send(terms)
	case r.session.needsFinal() || !r.IsOpen():
		err = r.Err()
	}

	writeErr := r.render(r.view(), show)
	if err == nil {
		return writeErr
	}
	return exitAfterOutput(writeErr, r.session.engine.Classify(err, payer.Subject{}))
}

func (r *openRequest) render(view *cosign.RequestView, show func(io.Writer, *cosign.RequestView)) error {
	return cli.Render(r.session.cmd.OutOrStdout(), r.session.remote.Output, view, show)
}

// warningOnce returns terms that pass each warning on once, although every deal of a run may have it.
func warningOnce(terms payer.Terms) payer.Terms {
	warn, seen := terms.Warn, map[string]bool{}
	terms.Warn = func(text string) {
		if !seen[text] {
			seen[text] = true
			warn(text)
		}
	}
	return terms
}
