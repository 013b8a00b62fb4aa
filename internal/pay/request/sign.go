package request

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
)

// ErrEnded means that a request cannot be approved, because it is not open.
var ErrEnded = errors.New("the request has ended")

// AddSignatures adds signatures that were made elsewhere, one for each of [Request.Messages], as far as they are needed.
// It reports whether any was. accepted is an expiry of another account's deal to which the signer has consented, or 0.
//
// After an error nothing is added. It may be [ErrEnded], [approval.ErrNotAsked] or [approval.ErrLongExpiry].
func (o *Opened) AddSignatures(ctx context.Context, by chain.Signer, signatures [][]byte, accepted uint64) (bool, error) {
	if !o.IsOpen() {
		return false, fmt.Errorf("%w: it is %s", ErrEnded, o.Status)
	}
	if len(signatures) != len(o.Deals) {
		return false, fmt.Errorf("the request needs %d signatures, one for each transaction, not %d", len(o.Deals), len(signatures))
	}

	signed, addedAny := o.request.clone(), false
	for i, file := range signed.files {
		deal := o.Deals[i]
		if !IsOpen(deal.Status) {
			continue
		}
		added, err := file.Approve(ctx, deal.agreement, by.Account, by.Key, func([]byte) ([]byte, error) { return signatures[i], nil })
		if err == nil && added && by.Account == file.Tx.From && file.LacksName() {
			err = payer.NamelessError(labelOf(file))
		}
		if err == nil && added {
			err = approval.CheckExpiry(&file.Tx, by.Account, time.Now(), accepted)
		}
		if err != nil {
			return false, err
		}
		addedAny = addedAny || added
	}

	o.request = signed
	o.update()
	return addedAny, nil
}

// NeedsConsent reports whether an account pays in another account's deal that is valid for long, and must accept that.
func (o *Opened) NeedsConsent(account chain.Address) bool {
	return approval.CheckExpiry(&o.request.files[0].Tx, account, time.Now(), 0) != nil // only a single file has other payers
}

// Signing approves a request with a [payer.Signer], under the rules of [payer.Proposal].
type Signing struct {
	opened    *Opened
	proposals []*payer.Proposal // of the deals that were unsent
	preread   *payer.Preread    // which they share; nil unless there are several files
}

// Prepare opens each unsent deal in the engine, which refuses a name that the outbox knows for something else, and warns
// of other files for it. path is where the request is kept: a file or a link. name is that of [payer.Engine.Open].
func (o *Opened) Prepare(ctx context.Context, path, name string, terms payer.Terms) (*Signing, error) {
	terms.Review = nil // the description has its warnings
	s := &Signing{opened: o}
	if files := o.request.files; len(files) > 1 {
		s.preread = o.tracker.prereadOf(files)
	}
	terms.Preread = s.preread

	for i, file := range o.request.files {
		maySign := o.IsOpen() && isUnsent(o.Deals[i].Status)
		checksName := i == 0 && name != "" // another payment that is final must not pass for that of the name
		if !maySign && !checksName {
			continue
		}

		var p *payer.Proposal
		err := o.tracker.timed(ctx, func(ctx context.Context) (err error) {
			p, err = o.tracker.engine.Open(ctx, file, cmp.Or(path, labelOf(file)), name, terms)
			return err
		})
		if err != nil {
			return nil, o.Classify(err)
		}
		switch {
		case !maySign:
		case isUnsent(p.Progress().Status):
			s.proposals = append(s.proposals, p)
		default:
			// Another process has sent it, or used its ticket, since the state was read. It needs no approval any more, and must
			// not hold up the others, such as the rest of a cancellation that races its run.
			o.Deals[i].recordOpened(p)
		}
	}

	o.update()
	return s, nil
}

// LaterFile is the first [payer.Proposal.LaterFile] of the unsent deals, or "".
func (s *Signing) LaterFile() string {
	for _, p := range s.proposals {
		if later := p.LaterFile(); later != "" {
			return later
		}
	}
	return ""
}

// WouldSign reports whether [Signing.Approve] would add an approval. It fails if the signer cannot help.
func (s *Signing) WouldSign() (signs bool, _ error) {
	for _, p := range s.proposals {
		needed, err := p.WouldSign()
		if err != nil {
			return false, err
		}
		signs = signs || needed
	}
	return signs, nil
}

// Approve is [payer.Proposal.Approve] for each deal. The caller then stores [Opened.Request]. An error carries its outcome.
func (s *Signing) Approve(ctx context.Context) error { return s.sign(ctx, (*payer.Proposal).Approve) }

// SignAsAuthor is [Signing.Approve] with [payer.Proposal.SignAsAuthor].
func (s *Signing) SignAsAuthor(ctx context.Context) error {
	return s.sign(ctx, (*payer.Proposal).SignAsAuthor)
}

func (s *Signing) sign(ctx context.Context, sign func(*payer.Proposal, context.Context) error) error {
	o := s.opened
	s.preread.Expire() // a person may have read the request for a long time
	if err := o.CheckInvoices(ctx, audience.Terminal); err != nil {
		return o.Classify(fmt.Errorf("nothing was signed: %w", err))
	}
	for _, p := range s.proposals {
		if err := o.tracker.timed(ctx, func(ctx context.Context) error { return sign(p, ctx) }); err != nil {
			return o.Classify(p.Classify(err))
		}
	}
	o.update()
	return nil
}
