package txcmd

import (
	"fmt"
	"io"
	"strings"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/internal/pay/payer"
	requests "github.com/posnet/posnet/internal/pay/request"
)

// approveRequest shows a request, and adds the signer's approval. It sends a complete file, and with --wait also a
// request that a desk would send. name is that of --once.
func (a approver) approveRequest(place *cosign.Place, name string, terms payer.Terms) error {
	r, err := a.openRequest(place)
	if err != nil {
		return err
	}
	terms = warningOnce(terms)
	if err := a.addApproval(r, name, terms); err != nil {
		return place.Judge(r.Opened, err)
	}
	return r.finish(terms, terms.Wait || place.Desk == nil, cosign.ShowRequestState)
}

// addApproval shows a request, asks, signs if that is needed, and stores the approvals.
func (a approver) addApproval(r *openRequest, name string, terms payer.Terms) error {
	if err := r.place.CheckNotRejected(); err != nil && r.IsOpen() {
		return r.Judge(err)
	}
	signing, err := r.Prepare(a.cmd.Context(), r.place.Path, name, terms)
	if err != nil {
		return err
	}
	if err := a.showBeforeSigning(func(w io.Writer) { cosign.ShowRequestSigned(w, r.view()) }); err != nil {
		return r.Judge(err)
	}

	hasUnsent := r.Count(requests.Incomplete, requests.Complete) > 0
	if !r.IsOpen() || !hasUnsent {
		return nil
	}
	if err := a.consent(signing, subjectOf(r.view()), r.IsSendable(), r.place.HasCopies()); err != nil {
		return r.Judge(err)
	}
	if err := signing.Approve(a.cmd.Context()); err != nil {
		return err
	}
	return r.store()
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
	if len(v.Warnings) > 0 {
		facts = append(facts, cli.Plural(len(v.Warnings), "warning"))
	}
	return fmt.Sprintf("%s (%s)", cli.Plural(v.Rows-v.PaidRows, "payment"), strings.Join(facts, ", "))
}
