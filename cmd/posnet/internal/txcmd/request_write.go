package txcmd

import (
	"context"
	"errors"
	"slices"

	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/payer"
	requests "github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// proposeAtDesk is --desk for a single transaction.
func (s *session) proposeAtDesk(ctx context.Context, flags *txFlags, order payer.Order) error {
	order.Terms = warningOnce(order.Terms)
	r, err := requests.Propose(ctx, s.engine, order)
	if err != nil {
		return s.classifyProposal(flags, order.Tx.From, order.Name, err)
	}
	if err := s.refuseImpliedPOS(ctx, order.Tx.From); err != nil {
		name, unread := s.engine.Lookup(ctx, order.Tx.From, order.Name)
		if unread != nil || (name.State() != payer.NamePaid && name.State() != payer.NamePending) {
			return s.classifyProposal(flags, order.Tx.From, order.Name, err)
		}
	}
	return s.publish(flags, r, nil, order.Terms)
}

// classifyProposal is [cosign.ClassifyWaiting] for the error of a proposal with --desk.
func (s *session) classifyProposal(flags *txFlags, sender chain.Address, name string, err error) error {
	desk, unusable := deskAt(flags.desk) // also without --desk
	if unusable != nil || s.engine.Classify(err, payer.Subject{}).Outcome != payer.Refused {
		return err
	}
	ctx, cancel := s.stepContext()
	defer cancel()
	return cosign.ClassifyWaiting(ctx, desk, sender, name, err)
}

// publish signs a new request as its author, if there is a key, and stores it: in the file of --out, or else at the desk
// of --desk, or else at the given one. It then shows the request.
func (s *session) publish(flags *txFlags, made *requests.Request, desk *deskapi.Client, terms payer.Terms) error {
	place, err := s.placeFor(flags, made, desk)
	if err != nil {
		return s.classifyProposal(flags, made.Sender(), made.Name(), err)
	}
	place.FileReport = s.fileReport
	r, err := s.openRequest(place)
	if err != nil {
		return err
	}

	if r.IsOpen() && terms.Signer.HasKey() {
		if err := s.refuseUndecided(r.Opened, terms.Signer); err != nil {
			return err
		}
		if err := r.signAsAuthor(terms); err != nil {
			return place.Classify(r.Opened, err)
		}
	}
	isPaidFile := place.Desk == nil && r.Status == requests.Final // so that a script's next step finds it
	if r.IsOpen() || isPaidFile {
		if err := r.store(); err != nil {
			return place.Classify(r.Opened, err)
		}
	}
	return r.finish(terms, s.needsFinal(), cosign.ShowRequest)
}

func (s *session) placeFor(flags *txFlags, made *requests.Request, desk *deskapi.Client) (_ *cosign.Place, err error) {
	if flags.out != "" {
		return cosign.NewFile(made, flags.out), nil
	}
	if desk == nil {
		if desk, err = deskAt(flags.desk); err != nil {
			return nil, err
		}
	}

	opened, err := s.tracker().Open(s.cmd.Context(), made)
	if err != nil {
		return nil, err
	}
	ctx, cancel := s.stepContext()
	defer cancel()
	return cosign.NewAtDesk(ctx, desk, opened)
}

func (r *openRequest) signAsAuthor(terms payer.Terms) error {
	ctx := r.session.cmd.Context()
	signing, err := r.Prepare(ctx, r.place.Path, "", terms)
	if err != nil {
		return err
	}
	return signing.SignAsAuthor(ctx)
}

// cancelRequest cancels what is unpaid of the request in a place. Without --out and a desk, the key must suffice.
func (s *session) cancelRequest(flags *txFlags, place *cosign.Place, terms payer.Terms) error {
	if place.Request.IsCancellation() {
		return errors.New("this request is a cancellation itself: approve it, or let it expire")
	}
	terms = warningOnce(terms)
	made, err := s.tracker().ProposeCancellation(s.cmd.Context(), place.Request, terms)
	if err != nil {
		return err
	}
	if place.Desk != nil || flags.proposes() {
		return s.publish(flags, made, place.Desk, terms)
	}

	r, err := s.openRequest(cosign.NewFile(made, ""))
	if err != nil {
		return err
	}
	lacksOthers := func(m chain.Missing) bool { return m.More > 1 || !slices.Contains(m.Keys, terms.Signer.Key) }
	if slices.ContainsFunc(r.Missing, lacksOthers) {
		return errors.New("nothing was cancelled: this key alone does not suffice: " + r.Missing[0].String() +
			". Sign with one of those and --out FILE, and let the others run 'posnet tx approve FILE'")
	}
	if err := r.signAsAuthor(terms); err != nil {
		return err
	}
	return r.finish(terms, true, cosign.ShowRequest)
}
