package client

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// ErrNoBatches means that [Client.Tickets] or [Client.PutBatch] has failed because the request is not available, as behind a
// proxy that does not pass it on.
var ErrNoBatches = errors.New("the request for a batch is not available")

// Tickets checks 1 to 256 tickets of an account in one request. A ticket is a nonce that is derived from a payment's
// name, its idempotency key. The result has the account, and lists the tickets that are neither used nor pending. Use
// [Client.Ticket] to read the others. Tickets asks each node at most once.
func (c *Client) Tickets(ctx context.Context, account chain.Address, tickets []uint64) (*api.TicketBatch, error) {
	return c.tickets(ctx, account, tickets, url.Values{})
}

// TicketRecords is like [Client.Tickets], and also returns the records of the tickets that are used or pending. Any
// record may be missing, so a missing record does not mean that a ticket is unused.
func (c *Client) TicketRecords(ctx context.Context, account chain.Address, tickets []uint64) (*api.TicketBatch, error) {
	return c.tickets(ctx, account, tickets, url.Values{"records": {"true"}})
}

func (c *Client) tickets(ctx context.Context, account chain.Address, tickets []uint64, query url.Values) (*api.TicketBatch, error) {
	numbers := make([]string, len(tickets))
	for i, ticket := range tickets {
		numbers[i] = strconv.FormatUint(ticket, 10)
	}
	path := "/accounts/" + account.String() + "/tickets"
	query.Set("tickets", strings.Join(numbers, ","))

	ask := func(ctx context.Context, node *Client) (*api.TicketBatch, error) {
		var answer []byte
		if err := node.request(ctx, http.MethodGet, path, query, nil, &answer); err != nil {
			return nil, err
		}

		out, err := decodeTickets(answer, len(tickets))
		if err != nil || out.Account.Address != account {
			text := "GET of tickets without their account"
			return nil, &unexpectedResponse{address: node.Address(), code: http.StatusOK, text: text, err: err}
		}

		isImplausible := func(record api.Ticket) bool { return !plausibleTicket(&record, account, record.Ticket) }
		out.Records = slices.DeleteFunc(out.Records, isImplausible)
		return out, nil
	}
	return askForBatch(ctx, c, question[api.TicketBatch]{ask: ask})
}

// decodeTickets decodes the answer to a request for asked tickets. [decode] guards against hostile JSON, and would
// reject a long list of numbers. So the list of unused tickets bypasses it, and is limited by the number of tickets that
// were asked for.
func decodeTickets(answer []byte, asked int) (*api.TicketBatch, error) {
	var parts struct{ Account, Unused, Records json.RawMessage }
	if err := json.Unmarshal(answer, &parts); err != nil {
		return nil, err
	}

	const bytesPerTicket = 32 // with white space
	if len(parts.Unused) > (asked+1)*bytesPerTicket || bytes.Count(parts.Unused, []byte(",")) >= asked {
		return nil, errors.New("it lists more tickets than the request")
	}

	out := new(api.TicketBatch)
	if err := decode(parts.Account, &out.Account); err != nil {
		return nil, err
	}
	if err := json.Unmarshal(parts.Unused, &out.Unused); err != nil {
		return nil, err
	}
	if parts.Records == nil {
		return out, nil
	}
	return out, decode(parts.Records, &out.Records)
}

// Delivery is what [Client.PutBatch] has learned about one transaction.
type Delivery struct {
	ID chain.Hash
	// Status is [api.OutcomeFinal], [api.OutcomePending], or empty if only [Client.Put] can say what has happened.
	Status string
	// Height is that of the block of a final transaction.
	Height uint64
	// Delay is the node's reason why a transaction is still pending, if it has one.
	Delay string
	// MayBeAccepted is false only if every request has proved that it did not put the transaction into a pool.
	MayBeAccepted bool
}

// PutBatch submits 1 to 1,000 signed transactions, and waits until one of them is final. The timeout of that wait is
// wait, but at most a minute. It fails over to the other nodes, and asks each at most once. It returns a [Delivery] for
// each transaction even with an error, because a request that has failed may still have reached a node.
func (c *Client) PutBatch(ctx context.Context, raws [][]byte, wait time.Duration) ([]Delivery, error) {
	body := putBatchBody(raws)
	query := waitFor(min(wait, time.Minute))

	arrivals := 0 // the requests that a node may have acted on
	q := question[api.BatchOutcomes]{hold: held(query), submits: true}
	q.ask = func(ctx context.Context, node *Client) (*api.BatchOutcomes, error) {
		out := new(api.BatchOutcomes)
		err := node.request(ctx, http.MethodPut, "/transactions", query, body, out)
		if !notDelivered(err) && !lacksRoute(err) {
			arrivals++
		}

		if err != nil {
			return nil, err
		}
		if len(out.Outcomes) != len(raws) {
			text := "PUT of transactions without an outcome for each"
			return nil, &unexpectedResponse{address: node.Address(), code: http.StatusOK, text: text}
		}
		return out, nil
	}
	out, err := askForBatch(ctx, c, q)

	deliveries := make([]Delivery, len(raws))
	for i, raw := range raws {
		d := &deliveries[i]
		d.ID = chain.Sum(chain.BodyOf(raw))
		d.MayBeAccepted = arrivals > 0
		if err == nil {
			d.learn(&out.Outcomes[i], out.Delay, arrivals == 1)
			c.AtLeast(d.Height)
		}
	}
	return deliveries, err
}

// putBatchBody encodes an [api.PutBatchRequest] with one allocation. With a string for each transaction and a JSON encoder,
// the body made a third of a busy payer's garbage.
func putBatchBody(raws [][]byte) encodedJSON {
	const begin, end = `{"transactions":[`, `]}`
	size := len(begin) + len(end)
	for _, raw := range raws {
		size += hex.EncodedLen(len(raw)) + len(`"",`)
	}

	body := append(make([]byte, 0, size), begin...)
	for i, raw := range raws {
		if i > 0 {
			body = append(body, ',')
		}
		body = append(hex.AppendEncode(append(body, '"'), raw), '"')
	}
	return append(body, end...)
}

// learn updates d from the node's outcome for its transaction, and ignores an outcome with another ID. onlyRequest means
// that no other request of the call may have reached a node. Only then does a refusal prove that no node has accepted
// the transaction.
func (d *Delivery) learn(o *api.BatchOutcome, delay string, onlyRequest bool) {
	if o.Id == nil || *o.Id != d.ID {
		return
	}

	switch {
	case o.Status == api.OutcomeFinal && o.Height > 0:
		d.Status = api.OutcomeFinal
		d.Height = o.Height
	case o.Status == api.OutcomePending:
		d.Status = api.OutcomePending
		d.Delay = delay
	case o.Status == api.OutcomeRefused && onlyRequest:
		d.MayBeAccepted = false
	}
}

// onlyWaits reports whether transactions of a batch are pending, and none is final.
func onlyWaits(batch *api.BatchOutcomes) bool {
	has := func(status string) bool {
		return slices.ContainsFunc(batch.Outcomes, func(o api.BatchOutcome) bool { return o.Status == status })
	}
	return has(api.OutcomePending) && !has(api.OutcomeFinal)
}

// askForBatch asks each node at most once, because the caller can make single requests instead.
func askForBatch[T any](ctx context.Context, c *Client, q question[T]) (*T, error) {
	ask, unavailable := q.ask, false
	q.oneRound = true
	q.ask = func(ctx context.Context, node *Client) (*T, error) {
		out, err := ask(ctx, node)
		unavailable = unavailable || refusesBatches(err)
		return out, err
	}

	out, err := q.answer(ctx, c)
	if err != nil && unavailable {
		return nil, fmt.Errorf("%w: %w", ErrNoBatches, err)
	}
	return out, err
}

// refusesBatches reports whether the next batch would get the same error.
func refusesBatches(err error) bool {
	if strange, ok := errors.AsType[*unexpectedResponse](err); ok {
		return strange.code/100 != 2 && !strange.passes()
	}

	e, ok := errors.AsType[*Error](err)
	if !ok {
		return false
	}
	switch e.Status {
	case http.StatusBadRequest, http.StatusNotFound, http.StatusMethodNotAllowed,
		http.StatusRequestEntityTooLarge, http.StatusRequestURITooLong, http.StatusNotImplemented:
		return true
	}
	return false
}
