package cosign

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// AtDesk is the place of a request that a desk has.
func AtDesk(ctx context.Context, desk *deskapi.Client, id chain.Hash) (*Place, error) {
	item, err := desk.Item(ctx, id)
	if err != nil {
		return nil, err
	}
	r, err := desk.Fetch(ctx, id)
	if err != nil {
		return nil, err
	}
	return &Place{Request: r, Path: desk.Link(id), Desk: desk, item: item}, nil
}

// NewAtDesk returns the place at a desk for a new request: that of the open request with its name, if there is one. It
// fails if that does something else, or has worse terms, because its author signs it unseen. An error carries its outcome.
func NewAtDesk(ctx context.Context, desk *deskapi.Client, o *request.Opened) (*Place, error) {
	r := o.Request()
	own := &Place{Request: r, Path: desk.Link(r.ID()), Desk: desk, isNew: true}
	if !o.IsOpen() {
		own.item, _ = desk.Item(ctx, r.ID()) // the chain has decided, and the desk adds only the link
		return own, nil
	}

	isRival := func(other *request.Request) bool { return other.ID() == r.ID() || other.Competes(r) }
	rival, err := Find(ctx, desk, r.Genesis(), r.Sender(), r.Name(), isRival)
	switch {
	case err != nil:
		return nil, o.Classify(err)
	case rival == nil:
		return own, nil
	case !rival.Request.SamePayments(r):
		return nil, o.Classify(fmt.Errorf("nothing was signed: another request with the name %s waits, and does something else%s: "+
			"approve, reject or cancel %s", r.Name(), o.Differences(rival.Request), rival.Path))
	}
	if worse := worseTerms(rival.Request, o); worse != "" {
		return nil, o.Classify(fmt.Errorf("nothing was signed: this request waits already, but with %s: "+
			"approve or reject %s", worse, rival.Path))
	}
	return rival, nil
}

// worseTerms says in what an unpaid deal of another request with the same payments is worse, or is "".
func worseTerms(other *request.Request, o *request.Opened) string {
	own := o.Request().Files()
	for i, file := range other.Files() {
		switch {
		case o.Deals[i].Height > 0:
		case file.Tx.Fee > own[i].Tx.Fee:
			return "a higher fee"
		case mayOutlast(file.Tx.ValidUntil, own[i].Tx.ValidUntil):
			return "another expiry, " + chain.FormatUntil(file.Tx.ValidUntil)
		}
	}
	return ""
}

// clockSkew is by how much the clock of another proposer may be ahead.
const clockSkew = 5 * time.Minute

// mayOutlast compares two expiries. A height and a time cannot be compared.
func mayOutlast(other, own uint64) bool {
	if own < chain.FirstTime {
		return other > own
	}
	return other < chain.FirstTime || other > own+uint64(clockSkew.Milliseconds())
}

// Find returns the open request of a sender that isWanted accepts, or nil. It fetches those with a related name.
func Find(
	ctx context.Context, desk *deskapi.Client, genesis chain.Hash, sender chain.Address, name string,
	isWanted func(*request.Request) bool,
) (*Place, error) {
	list, err := desk.List(ctx)
	if err != nil {
		return nil, ClassifyDesk(err)
	}
	if list.GenesisHash != genesis {
		return nil, fmt.Errorf("the desk belongs to chain %s, and the nodes to chain %s: name others with --node",
			list.GenesisHash.Short(), genesis.Short())
	}

	for _, item := range list.Requests {
		if item.Sender != sender || !mayShareName(item.Name, name) {
			continue
		}
		r, err := desk.Fetch(ctx, item.ID)
		if err != nil {
			return nil, ClassifyDesk(err)
		}
		if r.Sender() == sender && isWanted(r) {
			return &Place{Request: r, Path: item.Link, Desk: desk, item: &item}, nil
		}
	}
	return nil, nil
}

// mayShareName reports whether two names are equal, or may be those of a run and its deals. Only the requests can tell a
// deal from a single payment with such a name.
func mayShareName(a, b string) bool {
	withRun := func(name string) []string {
		if run, _, isDeal := settlement.PayrollOf(name); isDeal {
			return []string{name, run}
		}
		return []string{name}
	}
	return slices.ContainsFunc(withRun(a), func(name string) bool { return slices.Contains(withRun(b), name) })
}

// ClassifyDesk makes the outcome unknown if a desk has not answered: it may have the request, and send it.
func ClassifyDesk(err error) error {
	if deskapi.Refused(err) {
		return err
	}
	return payer.Undecided(err)
}

// ClassifyWaiting makes the outcome of a refused proposal unknown if the desk is sending a request of its name.
func ClassifyWaiting(ctx context.Context, desk *deskapi.Client, sender chain.Address, name string, refusal error) error {
	list, err := desk.List(ctx)
	if err != nil {
		return ClassifyDesk(fmt.Errorf("%v; %w", refusal, err))
	}
	for _, item := range list.Requests {
		isApproved := item.Status != request.Incomplete && !item.Cancellation
		if isApproved && item.Sender == sender && hasName(ctx, desk, item, name) {
			return payer.AsUnknown(fmt.Errorf("%v; %s has this name and all approvals, and %s", refusal, item.Link, maySend))
		}
	}
	return refusal
}

// hasName reports whether a request has a name, or is a deal of its run. One that cannot be fetched may be.
func hasName(ctx context.Context, desk *deskapi.Client, item deskapi.Item, name string) bool {
	if run, _, isDeal := settlement.PayrollOf(item.Name); !isDeal || run != name {
		return item.Name == name
	}
	r, err := desk.Fetch(ctx, item.ID)
	return err != nil || r.IsLoneDeal()
}

// DeskWarnings are those that the desk has given with the request. They are its own words.
func (p *Place) DeskWarnings() []string {
	if p.item == nil {
		return nil
	}
	return p.item.Warnings
}

// DeskNotes are the other facts that the desk has given for approvers, such as the control total.
func (p *Place) DeskNotes() []string {
	if p.item == nil {
		return nil
	}
	return p.item.Notes
}

// CheckNotRejected fails if the desk has closed the request.
func (p *Place) CheckNotRejected() error {
	if p.item == nil || p.item.Status != deskapi.Rejected {
		return nil
	}
	return fmt.Errorf("%s was rejected: if it is still wanted, propose it again under the same name, with a new expiry", p.Path)
}

// errNotKept reports an approval that a desk has dropped as void, which it does without an error.
var errNotKept = errors.New("the desk has not kept the approval: its nodes and yours may disagree on the account's keys; " +
	"if those have just changed, repeat the command in a minute")

func (p *Place) submit(ctx context.Context, o *request.Opened) error {
	item, err := p.Desk.Submit(ctx, o.Request(), p.FileReport)
	if err != nil {
		return ClassifyDesk(err)
	}
	p.item = item
	if err := p.CheckNotRejected(); err != nil {
		return err
	}

	stored, err := p.Desk.Fetch(ctx, item.ID)
	if err != nil {
		return payer.Undecided(err)
	}
	if request.IsOpen(item.Status) && o.HasMoreThan(stored) {
		return errNotKept
	}

	othersApproved := o.Status == request.Incomplete && item.Status != request.Incomplete
	if !othersApproved {
		return nil
	}
	return o.Merge(stored)
}
