package client

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/connection"
	"github.com/posnet/posnet/pkg/pause"
)

// The values of [api.Outcome].Status that end a transaction without putting it into a block.
const (
	StatusExpired  = api.OutcomeExpired
	StatusReplaced = api.OutcomeReplaced
)

const (
	// pendingHold is the timeout of one long poll for a pending transaction. It is short, and the next poll goes to the
	// next node, because this node may be cut off from the network and never see the transaction become final.
	pendingHold = 2 * time.Second
	// pendingPause is the least time between such requests: some nodes and proxies answer at once.
	pendingPause = 200 * time.Millisecond
)

// Put submits a signed transaction and returns its outcome. While the transaction is pending, the node delays its answer
// for up to wait, but at most a minute. Put is idempotent, so it is safe to retry, at any node.
//
// An error does not mean that the transaction has failed: a node may have accepted it, unless [NotAccepted] reports
// otherwise. If a transaction with a ticket is final and its block is pruned, the outcome has UsedBy instead of
// Transaction.
func (c *Client) Put(ctx context.Context, raw []byte, wait time.Duration) (*api.Outcome, error) {
	out, _, err := c.submit(ctx, raw, waitFor(min(wait, time.Minute)))
	return out, err
}

// PutNew is [Client.Put], without waiting, for a transaction that has never been sent.
//
// If the first request that can have delivered it finds that another transaction has already used its nonce, earlier is
// the ID of that transaction. Otherwise it is zero. That transaction had the nonce before any node saw raw, so it was not
// sent as a replacement of raw. This helps a caller to tell two equal payments apart.
func (c *Client) PutNew(ctx context.Context, raw []byte) (out *api.Outcome, earlier chain.Hash, err error) {
	return c.submit(ctx, raw, nil)
}

func (c *Client) submit(ctx context.Context, raw []byte, query url.Values) (_ *api.Outcome, earlier chain.Hash, _ error) {
	signed, err := chain.DecodeTx(raw)
	if err != nil {
		return nil, earlier, err
	}

	var (
		unexplained *api.Outcome // the nonce is used, and the node does not know by which transaction
		delivered   bool
	)
	// The caller of a transaction with a name reads that name next, so it need not wait for a node that has the history.
	q := question[api.Outcome]{hold: held(query), submits: true, acceptsPruned: len(signed.Tx.Name) > 0}
	q.ask = func(ctx context.Context, node *Client) (*api.Outcome, error) {
		out, err := node.put(ctx, raw, &signed.Tx, query)
		if err == nil && out.By != nil && !delivered {
			earlier = out.By.Id
		}
		delivered = delivered || !notDelivered(err)

		if err == nil && isUnexplained(out) {
			unexplained = out
			return nil, errNoHistory
		}
		return out, err
	}

	out, err := q.answer(ctx, c)
	if errors.Is(err, errNoHistory) { // no other node knows more
		return unexplained, earlier, nil
	}
	return out, earlier, err
}

// isUnexplained reports whether an outcome says that another transaction has used the nonce, but does not include that
// transaction. The node may have pruned it, and another node may still have it. A record with a tag needs no transaction.
func isUnexplained(o *api.Outcome) bool {
	hasTicketUser := o.UsedBy != nil && (o.UsedBy.Transaction != nil || o.UsedBy.Tag != "")
	return o.Status == api.OutcomeReplaced && o.By == nil && !hasTicketUser
}

// put is Put at one node.
func (c *Client) put(ctx context.Context, raw []byte, tx *chain.Tx, query url.Values) (*api.Outcome, error) {
	encoded := hex.EncodeToString(raw)
	out := new(api.Outcome)
	err := c.request(ctx, http.MethodPut, "/transactions/"+tx.ID().String(), query, api.CreateRequest{Transaction: &encoded}, out)
	switch {
	case lacksPut(err):
		out, errPost := c.postInstead(ctx, raw, tx.ID())
		if errPost != nil && mayHavePassedOn(err) && notDelivered(errPost) {
			return nil, fmt.Errorf("%w: %v; a node now answers: %v", errMayBeSent, err, errPost)
		}
		return out, errPost
	case err != nil:
		return nil, err
	case !plausible(out, tx):
		return nil, &unexpectedResponse{address: c.Address(), code: http.StatusOK, text: "PUT of a transaction without an outcome"}
	}
	return out, nil
}

// lacksPut reports whether a proxy blocks the method PUT, or the node has no such request.
func lacksPut(err error) bool {
	if strange, ok := errors.AsType[*unexpectedResponse](err); ok {
		return strange.code/100 == 4 && !strange.passes() || strange.code == http.StatusNotImplemented
	}
	return lacksRoute(err)
}

// mayHavePassedOn reports whether a proxy may have sent its error after it passed a PUT on to a node.
func mayHavePassedOn(err error) bool {
	strange, ok := errors.AsType[*unexpectedResponse](err)
	return ok && strange.code != http.StatusMethodNotAllowed && strange.code != http.StatusNotImplemented
}

// plausible reports whether an answer is a consistent outcome of tx. A malformed answer, or one about another
// transaction, must become an error: a caller that read it as expired or replaced might pay again.
func plausible(o *api.Outcome, tx *chain.Tx) bool {
	id := tx.ID()
	if o.Id != id {
		return false
	}
	if o.UsedBy != nil {
		return plausibleWithUsedTicket(o, tx)
	}

	switch o.Status {
	case api.OutcomePending:
		return !o.PayAgain && o.Transaction == nil
	case api.OutcomeFinal:
		return o.Transaction != nil && o.Transaction.Id == id
	case api.OutcomeExpired:
		return o.PayAgain && o.Transaction == nil
	case api.OutcomeReplaced:
		tookNonce := o.By == nil || o.By.Id != id && o.By.Tx.From == tx.From && o.By.Tx.Nonce == tx.Nonce
		return tookNonce && o.Transaction == nil && !chain.IsTicket(tx.Nonce)
	}
	return false
}

// plausibleWithUsedTicket is plausible for an outcome that has the record of a ticket.
func plausibleWithUsedTicket(o *api.Outcome, tx *chain.Tx) bool {
	if !chain.IsTicket(tx.Nonce) || o.PayAgain || o.By != nil || o.Transaction != nil || !hasUsed(o.UsedBy, tx.From, tx.Nonce) {
		return false
	}
	if o.UsedBy.Id == o.Id {
		return o.Status == api.OutcomeFinal
	}
	return o.Status == api.OutcomeReplaced
}

// postInstead is Put without the method PUT.
func (c *Client) postInstead(ctx context.Context, raw []byte, id chain.Hash) (*api.Outcome, error) {
	_, refused := c.Submit(ctx, raw)
	tx, err := c.Transaction(ctx, id)
	switch {
	case err == nil && tx.Id == id && tx.Status == api.Final:
		return &api.Outcome{Id: id, Status: api.OutcomeFinal, Height: tx.Height, Transaction: tx}, nil
	case err == nil || refused == nil: // another node behind the same address may not have received it yet
		pending := &api.Outcome{Id: id, Status: api.OutcomePending}
		if c.visit != nil {
			pending.Height = c.visit.minHeight // the node's height is unknown, so use the highest that the client has seen
		}
		return pending, nil
	case usedBefore[Code(refused)]: // perhaps by this very transaction, which the node does not find
		return nil, fmt.Errorf("the node does not report the outcome of the transaction: %v", refused)
	}
	return nil, refused
}

// usedBefore are the refusals of a transaction that may have happened already.
var usedBefore = map[string]bool{
	string(chain.RefusedDuplicate): true, string(chain.RefusedNonceUsed): true, string(chain.RefusedExpired): true,
}

// Poll is [Client.Put] for a transaction that is pending. It waits for about two seconds at one node, or for half of the
// time until the deadline of ctx if that is shorter.
func (c *Client) Poll(ctx context.Context, raw []byte) (*api.Outcome, error) {
	began := time.Now()
	out, err := c.Put(ctx, raw, holdWithin(ctx, pendingHold))
	if Garbled(err) || err == nil && out.Status == api.OutcomePending {
		pause.For(ctx, pendingPause-time.Since(began)) // the caller sees the end of ctx
	}
	return out, err
}

// holdWithin shortens the time for which a node may hold a request, so that the answer comes before the deadline of ctx.
func holdWithin(ctx context.Context, hold time.Duration) time.Duration {
	if deadline, ok := ctx.Deadline(); ok {
		hold = min(hold, time.Until(deadline)/2)
	}
	return max(hold, time.Millisecond).Round(time.Millisecond)
}

// Settle repeats [Client.Put] until the outcome of a transaction is known. When ctx ends it returns the last outcome,
// which is pending, or an error if there was none.
func (c *Client) Settle(ctx context.Context, raw []byte) (*api.Outcome, error) {
	var last *api.Outcome
	mayBeSent := false
	for {
		out, err := c.Poll(ctx, raw)
		isFinal := (Refused(err) && !c.outlasts("", err)) || errors.Is(err, connection.ErrInvalidToken) || errors.Is(err, ErrTooOld)
		if Refused(err) && mayBeSent {
			err = fmt.Errorf("%w; a node now answers: %v", errMayBeSent, err)
		}

		switch {
		case err == nil && out.Status != api.OutcomePending:
			return out, nil
		case err == nil:
			last = out
		case isFinal:
			return nil, err
		default:
			pause.For(ctx, retryDelay(err))
		}
		mayBeSent = mayBeSent || !notDelivered(err)

		if ctx.Err() != nil && last != nil {
			return last, nil
		}
		if ctx.Err() != nil {
			return nil, errors.Join(err, withoutForeignCause(ctx, context.Cause(ctx)))
		}
	}
}

// WaitFinal returns the transaction once it is final. It polls until ctx ends, so it can wait longer than the API allows
// for one request, and it retries after temporary errors such as a rate limit. It also waits for a transaction that the
// node has not seen yet, and for a node that has answered before and is down.
func (c *Client) WaitFinal(ctx context.Context, id chain.Hash) (*api.Transaction, error) {
	hold := LongPoll
	if c.failover != nil {
		hold = pendingHold
	}

	var unseen error // why the last request did not find the transaction pending
	for ctx.Err() == nil {
		tx, err := get[api.Transaction](ctx, c, "/transactions/"+id.String(), waitFor(holdWithin(ctx, hold)))
		switch Code(err) {
		case api.CodeWaitTimeout:
			unseen = nil
		case api.CodeTxNotFound:
			unseen = err
			pause.For(ctx, pendingPause)
		case api.CodeTooManyWaiters, api.CodeRateLimited, api.CodeUnavailable:
			pause.For(ctx, retryDelay(err))
		default:
			if err == nil || ctx.Err() == nil && !c.keepsWaiting(err) {
				return tx, err
			}
			if ctx.Err() == nil {
				unseen = fmt.Errorf("it is unknown whether transaction %s is final: %v", id, err)
				pause.For(ctx, retryDelay(err))
			}
		}
	}

	if unseen != nil {
		return nil, fmt.Errorf("%w; %w", unseen, context.Cause(ctx))
	}
	return nil, fmt.Errorf("transaction %s is not final yet; %s: %w", id, c.WhyPending(ctx, id), context.Cause(ctx))
}

// WhyPending describes what a transaction waits for, also after the deadline of ctx.
func (c *Client) WhyPending(ctx context.Context, id chain.Hash) string {
	if !errors.Is(ctx.Err(), context.Canceled) { // else the user interrupted, and waits for the end
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 3*time.Second)
		defer cancel()
		s, statusErr := c.Status(ctx) // first, because a search for the transaction may wait for a node that is down
		if tx, err := c.Transaction(ctx, id); err == nil && len(tx.MissingNonces) > 0 {
			return api.WaitsFor(tx.MissingNonces)
		}
		if statusErr == nil && s.Delay() != "" {
			return s.Delay()
		}
	}
	return "it still waits and may become final"
}
