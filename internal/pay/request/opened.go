package request

import (
	"context"
	"slices"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Opened is a request with what the chain says about it. Its methods update its state. One goroutine owns it.
type Opened struct {
	State

	tracker *Tracker
	request *Request   // with the approvals that count
	copies  []*Request // all that were merged, with their spare and void approvals

	sender *api.Account // as of the last read of the state
}

// Request returns the request with the approvals that count.
func (o *Opened) Request() *Request { return o.request.clone() }

// Needs reports whether an account must agree to a deal whose ticket is unused.
func (o *Opened) Needs(account chain.Address) bool {
	return slices.ContainsFunc(o.Deals, func(d Deal) bool {
		return slices.ContainsFunc(d.agreement, func(q chain.Quorum) bool { return q.Account == account })
	})
}

// HasMoreThan reports whether the request has an approval that a copy lacks and needs.
func (o *Opened) HasMoreThan(other *Request) bool {
	if o.request.CheckCopy(other) != nil {
		return true
	}
	for i, file := range o.request.files {
		for _, m := range other.files[i].Missing(o.Deals[i].agreement) {
			isMissed := func(a chain.Approval) bool {
				return a.Signer().Account == m.Account && slices.Contains(m.Keys, a.Signer().Key)
			}
			if slices.ContainsFunc(file.Approvals, isMissed) {
				return true
			}
		}
	}
	return false
}

// Merge adds the approvals of a copy, as far as they are needed, and its name if the request has lost that.
func (o *Opened) Merge(other *Request) error {
	if err := o.request.CheckCopy(other); err != nil {
		return err
	}
	if o.request.name == "" { // even if the copy has no approval that is needed
		o.request.name, o.request.files[0].Name = other.name, other.files[0].Name
	}
	o.copies = append(o.copies, other)
	return o.mergeCopies()
}

// read asks the nodes for the state. cached returns deals that need not be read again. ahead has read the tickets already,
// or is nil. It starts over if it learns of a loss meanwhile, so that no deal comes from a node that has missed a recovery.
func (o *Opened) read(ctx context.Context, cached func(chain.Hash) (Deal, bool), ahead *reader) error {
	t := o.tracker
	for r := ahead; ; r = nil {
		if r == nil {
			var err error
			if r, err = t.newReader(ctx, cached, o.request); err != nil {
				return payer.Undecided(err)
			}
		}
		if err := o.readDeals(ctx, r); err != nil {
			return err
		}

		if slices.ContainsFunc(o.Deals, func(d Deal) bool { return d.Height > 0 }) {
			t.engine.AskAllNodes(ctx)
		}
		if t.lossMark() == r.losses {
			return nil
		}
	}
}

func (o *Opened) readDeals(ctx context.Context, r *reader) error {
	t := o.tracker
	deals := make([]Deal, len(o.request.files))
	preread := r.prereadOf(o.request)
	for i := range deals {
		err := t.timed(ctx, func(ctx context.Context) (err error) {
			deals[i], err = r.readDeal(ctx, o.request, i, preread)
			return err
		})
		if err != nil {
			return payer.OrUndecided(err)
		}
		t.updateCache(deals[i], r.losses)

		// The cancellation of a name leaves the later tickets of a nameless run unused, but no client sends those deals.
		if first, deal := deals[0], &deals[i]; first.Status == Cancelled && deal.Height == 0 && deal.Status != Pending {
			deal.Status, deal.Height, deal.UsedBy, deal.agreement = Cancelled, first.Height, first.UsedBy, nil
		}
	}
	o.Deals = deals
	o.sender = r.accounts[o.request.Sender()]
	return o.mergeCopies()
}

// mergeCopies applies rule 5. A file whose ticket is used needs no approval any more, so it keeps those of all copies.
func (o *Opened) mergeCopies() error {
	all := append([]*Request{o.request.clone()}, o.copies...)
	for i, file := range o.request.files {
		agreement := o.Deals[i].agreement
		if agreement != nil {
			file.Approvals = nil
		}

		for _, other := range all {
			copied := other.files[i]
			switch {
			case agreement == nil:
				file.Approvals = unionOf(file.Approvals, copied.Approvals)
			case len(file.Missing(agreement)) > 0:
				if err := file.Merge(agreement, copied); err != nil {
					return err
				}
			}
		}
	}
	o.update()
	return nil
}

// unionOf adds the approvals of further signers, as far as a transaction has room. People who approve at the same time
// leave one copy each, so no single copy need have them all.
func unionOf(approvals, others []chain.Approval) []chain.Approval {
	all := slices.Clone(approvals)
	for _, other := range others {
		isKnown := slices.ContainsFunc(all, func(a chain.Approval) bool { return a.Signer() == other.Signer() })
		if !isKnown && len(all) < chain.MaxApprovals {
			all = append(all, other)
		}
	}
	chain.SortApprovals(all)
	return all
}

// update derives the state from the deals and their approvals.
func (o *Opened) update() {
	if o.request.name == "" {
		o.request.name = o.request.files[0].Name // a caller may have restored it
	}

	o.State = State{Deals: slices.Clone(o.Deals), Approvals: o.approvals()}
	for i := range o.Deals {
		deal := &o.Deals[i]
		o.Rows += deal.Rows
		if deal.Status == Final {
			o.PaidRows += deal.Rows
		}
		if !isUnsent(deal.Status) {
			continue
		}

		deal.Status = Complete
		for _, m := range o.request.files[i].Missing(deal.agreement) {
			deal.Status = Incomplete
			o.addMissing(m)
		}
	}

	o.Status = o.statusOfRun()
	if o.request.IsCancellation() {
		o.Status = o.statusOfCancellation()
	}
	if o.Status != Incomplete {
		o.Missing = nil
	}
}

// unusedOrAll returns the indexes of the deals whose tickets are unused, or of all deals if there are none.
func (o *Opened) unusedOrAll() []int {
	var unused, all []int
	for i, deal := range o.Deals {
		all = append(all, i)
		if deal.Height == 0 {
			unused = append(unused, i)
		}
	}
	if len(unused) == 0 {
		return all
	}
	return unused
}

// approvals lists the keys whose signatures count, and then those that are void.
func (o *Opened) approvals() []Approval {
	approvals := []Approval{}
	add := func(a Approval) {
		if !slices.Contains(approvals, a) && len(approvals) < maxListed {
			approvals = append(approvals, a)
		}
	}

	for _, i := range o.unusedOrAll() {
		for _, a := range o.request.files[i].Approvals {
			add(Approval{Signer: a.Signer()})
		}
	}
	for i, deal := range o.Deals {
		for _, other := range o.copies {
			for _, a := range other.files[i].Approvals {
				if deal.agreement != nil && !deal.agreement.Counts(a.Signer()) {
					add(Approval{Signer: a.Signer(), Void: true})
				}
			}
		}
	}
	return approvals
}

// maxListed bounds the list of approvals, since any key can add a void one to a copy.
const maxListed = 2 * chain.MaxApprovals
