package request

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// Transaction is the one that has used the deal's ticket, or zero.
func (d Deal) Transaction() chain.Hash {
	if d.Height == 0 {
		return chain.Hash{}
	}
	return cmp.Or(d.UsedBy, d.ID)
}

// Execution is what a block says about the transaction that has used a ticket. It is empty if no node has the block.
type Execution struct {
	Time      time.Time      `json:"time,omitzero"`
	Approvers []chain.Signer `json:"approvers,omitempty"`
}

// Executions asks the nodes about the deals with some indices, whose tickets must be used. It returns them in that order.
//
// A long run has a hundred deals in a few blocks. So it reads several tickets at once, and each block only once.
func (o *Opened) Executions(ctx context.Context, indices []int) ([]Execution, error) {
	uses := make([]*api.UsedBy, len(indices))
	err := o.tracker.timedEach(ctx, len(indices), func(ctx context.Context, i int) (err error) {
		uses[i], err = o.readUse(ctx, indices[i])
		return err
	})
	if err != nil {
		return nil, err
	}

	var heights []uint64
	for _, used := range uses {
		if used.Transaction != nil && !slices.Contains(heights, used.Height) {
			heights = append(heights, used.Height)
		}
	}
	times := make([]time.Time, len(heights))
	err = o.tracker.timedEach(ctx, len(heights), func(ctx context.Context, i int) (err error) {
		times[i], err = blockTime(ctx, o.tracker.engine.Nodes(), heights[i])
		return err
	})
	if err != nil {
		return nil, err
	}

	executions := make([]Execution, len(uses))
	for i, used := range uses {
		if used.Transaction != nil {
			executions[i] = Execution{Time: times[slices.Index(heights, used.Height)], Approvers: approversOf(used.Transaction)}
		}
	}
	return executions, nil
}

// readUse returns what has used the ticket of the deal with an index.
func (o *Opened) readUse(ctx context.Context, index int) (*api.UsedBy, error) {
	nodes, deal, file := o.tracker.engine.Nodes(), o.Deals[index], o.request.files[index]
	for _, number := range slices.Concat(payer.TicketsOf(file), payer.TicketsOf(o.request.files[0])) {
		ticket, err := nodes.Ticket(ctx, o.request.Sender(), number, false)
		if tag := o.request.field().Tag; err == nil && o.request.hasField() && (settlement.Name{Tag: tag}).IsHiddenBy(ticket) {
			ticket, err = nodes.TicketOfName(ctx, o.request.Sender(), number, tag, false)
		}
		if err != nil {
			return nil, err
		}
		if used := ticket.UsedBy; used != nil && used.Id == deal.Transaction() {
			return used, nil
		}
	}
	return nil, errors.New("the nodes disagree on whether a name is used: try again")
}

func approversOf(shown *api.Transaction) (approvers []chain.Signer) {
	tx := &shown.Tx
	if tx.Signature != (chain.Signature{}) {
		approvers = append(approvers, chain.Signer{Account: tx.From, Key: tx.From})
	}
	for _, a := range tx.ApprovalList() {
		approvers = append(approvers, chain.Signer{Account: a.Account, Key: a.Key})
	}
	return approvers
}

// blockTime is zero if the nodes have pruned the block.
func blockTime(ctx context.Context, nodes *client.Client, height uint64) (time.Time, error) {
	block, err := nodes.Block(ctx, strconv.FormatUint(height, 10))
	switch {
	case client.Code(err) == api.CodePruned:
		return time.Time{}, nil
	case err != nil:
		return time.Time{}, err
	}
	return block.Time.UTC(), nil
}

// Recall gives an [Unknown] deal the status that it had while a node still had the block of its transaction.
func (o *Opened) Recall(index int, transaction chain.Hash, status string) {
	if deal := &o.Deals[index]; deal.Status == Unknown && deal.Transaction() == transaction {
		deal.Status = status
		o.update()
	}
}

// HasExpired reports whether the time of the request is over, whatever has used its tickets.
func (o *Opened) HasExpired() bool { return client.Expired(o.sender, o.request.ValidUntil()) }

// IsStopped reports whether some deals are unpaid, and no copy of the request can pay them any more.
func (o *Opened) IsStopped() bool {
	unpaid := o.Count(Cancelled, Expired)
	isContested := slices.ContainsFunc(o.Deals, func(d Deal) bool { return d.contested })
	return unpaid > 0 && unpaid+o.Count(Final) == len(o.Deals) && !isContested
}
