package cosign

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/cmd/posnet/internal/deskapi"
	"github.com/posnet/posnet/cmd/posnet/internal/payer"
	"github.com/posnet/posnet/cmd/posnet/internal/request"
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
// fails if that does something else, or costs more. An error is judged.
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
		return nil, o.Judge(err)
	case rival == nil:
		return own, nil
	case !rival.Request.SamePayments(r):
		return nil, o.Judge(fmt.Errorf("nothing was signed: another request with the name %s waits, and does something else: "+
			"approve, reject or cancel %s", r.Name(), rival.Path))
	case costsMore(rival.Request, o):
		return nil, o.Judge(fmt.Errorf("nothing was signed: this request waits already, but with a higher fee: "+
			"approve or reject %s", rival.Path))
	}
	return rival, nil
}

// costsMore compares the fees of the unpaid deals of two requests with the same payments.
func costsMore(other *request.Request, o *request.Opened) bool {
	own := o.Request().Files()
	for i, file := range other.Files() {
		if o.Deals[i].Height == 0 && file.Tx.Fee > own[i].Tx.Fee {
			return true
		}
	}
	return false
}

// Find returns the open request of a sender that isWanted accepts, or nil. It fetches those with a related name.
func Find(
	ctx context.Context, desk *deskapi.Client, genesis chain.Hash, sender chain.Address, name string,
	isWanted func(*request.Request) bool,
) (*Place, error) {
	list, err := desk.List(ctx)
	if err != nil {
		return nil, JudgeDesk(err)
	}
	if list.GenesisHash != genesis {
		return nil, fmt.Errorf("the desk belongs to chain %s, and the nodes to chain %s: name others with --node",
			list.GenesisHash.Short(), genesis.Short())
	}

	for _, item := range list.Requests {
		if item.Sender != sender || runOf(item.Name) != runOf(name) {
			continue
		}
		r, err := desk.Fetch(ctx, item.ID)
		if err != nil {
			return nil, JudgeDesk(err)
		}
		if r.Sender() == sender && isWanted(r) {
			return &Place{Request: r, Path: item.Link, Desk: desk, item: &item}, nil
		}
	}
	return nil, nil
}

// runOf is the same for a name, its aliases and the names of its deals.
func runOf(name string) string {
	for {
		name = settlement.VisibleName(name)
		run, _, isDeal := settlement.PayrollOf(name)
		if !isDeal {
			return name
		}
		name = run
	}
}

// JudgeDesk makes the outcome unknown if a desk has not answered: it may have the request, and send it.
func JudgeDesk(err error) error {
	if deskapi.Refused(err) {
		return err
	}
	return payer.Undecided(err)
}

// CheckNotRejected fails if the desk has closed the request.
func (p *Place) CheckNotRejected() error {
	if p.item == nil || p.item.Status != deskapi.Rejected {
		return nil
	}
	return fmt.Errorf("%s was rejected: propose the payment again if it is still wanted", p.Path)
}

func (p *Place) submit(ctx context.Context, o *request.Opened) error {
	item, err := p.Desk.Submit(ctx, o.Request())
	if err != nil {
		return JudgeDesk(err)
	}
	p.item = item
	if err := p.CheckNotRejected(); err != nil {
		return err
	}

	othersApproved := o.Status == request.Incomplete && item.Status != request.Incomplete
	if !othersApproved {
		return nil
	}
	stored, err := p.Desk.Fetch(ctx, item.ID)
	if err != nil {
		return payer.Undecided(err)
	}
	return o.Merge(stored)
}
