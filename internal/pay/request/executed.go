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

// Execution asks the nodes about the deal with an index, whose ticket must be used.
func (o *Opened) Execution(ctx context.Context, index int) (execution Execution, _ error) {
	nodes, deal, file := o.tracker.engine.Nodes(), o.Deals[index], o.request.files[index]
	err := o.tracker.timed(ctx, func(ctx context.Context) error {
		for _, number := range slices.Concat(payer.TicketsOf(file), payer.TicketsOf(o.request.files[0])) {
			ticket, err := nodes.Ticket(ctx, o.request.Sender(), number, false)
			if tag := o.request.field().Tag; err == nil && o.request.hasField() && (settlement.Name{Tag: tag}).IsHiddenBy(ticket) {
				ticket, err = nodes.TicketOfName(ctx, o.request.Sender(), number, tag, false)
			}
			if err != nil {
				return err
			}
			if used := ticket.UsedBy; used != nil && used.Id == deal.Transaction() {
				execution, err = executionOf(ctx, nodes, used)
				return err
			}
		}
		return errors.New("the nodes disagree on whether a name is used: try again")
	})
	return execution, err
}

func executionOf(ctx context.Context, nodes *client.Client, used *api.UsedBy) (execution Execution, _ error) {
	if used.Transaction == nil {
		return execution, nil
	}
	tx := &used.Transaction.Tx
	if tx.Signature != (chain.Signature{}) {
		execution.Approvers = append(execution.Approvers, chain.Signer{Account: tx.From, Key: tx.From})
	}
	for _, a := range tx.ApprovalList() {
		execution.Approvers = append(execution.Approvers, chain.Signer{Account: a.Account, Key: a.Key})
	}

	block, err := nodes.Block(ctx, strconv.FormatUint(used.Height, 10))
	if client.Code(err) == api.CodePruned {
		return execution, nil
	}
	if err != nil {
		return execution, err
	}
	execution.Time = block.Time.UTC()
	return execution, nil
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
