package txcmd

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/internal/pay/payer"
	requests "github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// approvableRequest is the [approvable] for a request in a file or at a desk. Each of its steps has the whole of
// --timeout, so it does not use the contexts that it is given.
type approvableRequest struct {
	place *cosign.Place

	// The other fields are set by open.
	request *openRequest
	terms   payer.Terms
	signing *requests.Signing
}

func newApprovableRequest(place *cosign.Place, copies []cosign.Source) (approvable, error) {
	if err := place.AddCopies(copies); err != nil {
		return nil, err
	}
	return &approvableRequest{place: place}, nil
}

func (a *approvableRequest) firstTx() *chain.Tx { return &a.place.Request.Files()[0].Tx }

func (a *approvableRequest) open(_ context.Context, s *session, use opening) (err error) {
	a.request, err = s.openRequest(a.place)
	if err != nil {
		return err
	}
	if err := a.place.CheckNotRejected(); err != nil && use.approves && a.request.IsOpen() {
		return a.classify(err)
	}

	// Preparing also warns of the other files that the outbox has for the name.
	a.terms = warningOnce(use.terms)
	a.signing, err = a.request.Prepare(s.cmd.Context(), a.place.Path, use.name, a.terms)
	if use.approves {
		return a.place.Classify(a.request.Opened, err)
	}
	return err
}

func (a *approvableRequest) show(context.Context) error {
	s := a.request.session
	view := a.request.view()
	view.LaterFile = a.signing.LaterFile()
	if view.Lost == nil {
		ctx, cancel := s.stepContext()
		defer cancel()
		view.Lost = s.lossOfName(ctx, view.From, view.Name)
	}
	return a.request.render(view, cosign.ShowRequest)
}

func (a *approvableRequest) showSigned(w io.Writer) { cosign.ShowRequestSigned(w, a.request.view()) }

func (a *approvableRequest) pendingConsent() *consentTo {
	r := a.request
	if !r.IsOpen() || r.Count(requests.Incomplete, requests.Complete) == 0 {
		return nil
	}
	return &consentTo{
		subject: subjectOf(r.view()), complete: r.IsSendable(), hasCopies: a.place.HasCopies(), wouldSign: a.signing.WouldSign,
		invoices: r.description.Findings,
	}
}

func (a *approvableRequest) approve(context.Context) error {
	r := a.request
	err := a.signing.Approve(r.session.cmd.Context())
	if err == nil {
		err = r.store()
	}
	return a.place.Classify(r.Opened, err)
}

// conclude sends a complete file, and with --wait also a request that a desk would send.
func (a *approvableRequest) conclude(context.Context) error {
	return a.request.finish(a.terms, a.request.session.needsFinal() || a.place.Desk == nil, cosign.ShowRequestState)
}

func (a *approvableRequest) classify(err error) error {
	return a.place.Classify(a.request.Opened, a.request.Classify(err))
}

// subjectOf is what a question calls a request. It repeats the totals of a run, which its rows have moved off the screen.
func subjectOf(v *cosign.RequestView) string {
	if !v.IsRun() {
		return "it"
	}

	var facts []string
	for _, total := range v.Totals {
		facts = append(facts, total.Format(uint64(total.Unpaid)))
	}
	if unknown := len(v.UnknownPayees); unknown > 0 {
		facts = append(facts, cli.Plural(unknown, "unknown payee"))
	}
	if v.NewPayeeNote != "" {
		facts = append(facts, "a note on new payees")
	}
	if len(v.Warnings) > 0 {
		facts = append(facts, cli.Plural(len(v.Warnings), "warning"))
	}
	return fmt.Sprintf("%s (%s)", cli.Plural(v.Rows-v.PaidRows, "payment"), strings.Join(facts, ", "))
}
