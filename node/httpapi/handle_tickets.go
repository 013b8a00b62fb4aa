package httpapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// maxTickets is the most tickets of one request. It is part of the specification.
const maxTickets = 256

// GetTicket serves the state of an account's ticket.
func (s *Server) GetTicket(c echo.Context, p api.GetTicketParams) error {
	account, err := addressParam(c)
	if err != nil {
		return err
	}
	nonce, ok := parseTicket(pathParam(c, "ticket"))
	if !ok {
		return fail(api.CodeBadParameter, "ticket: it is a whole number from 2^52 to 2^53 - 1, in decimal digits")
	}
	name, err := nameParam(p.Name)
	if err != nil {
		return err
	}

	ctx := c.Request().Context()
	ticket, err := s.backend.Chain().Ticket(ctx, account, nonce, name, p.Proof != nil && *p.Proof)
	if err != nil {
		return err
	}

	out, err := s.describeTicket(ctx, account, nonce, name, ticket)
	return respond(c, out, err)
}

func (s *Server) describeTicket(
	ctx context.Context, account chain.Address, nonce uint64, name chain.Tag, ticket *Ticket,
) (out *api.Ticket, err error) {
	out = &api.Ticket{
		Account: account, Ticket: nonce, Name: name.String(), Status: api.TicketUnused, Height: ticket.Height,
		Proof: ticket.Proof, CollisionProof: ticket.CollisionProof,
	}
	switch {
	case ticket.UsedBy != nil:
		out.Status = api.TicketUsed
		out.UsedBy, err = s.describeUser(ctx, ticket.UsedBy)
	case ticket.Pending != nil:
		out.Status = api.TicketPending
		out.Pending, err = s.describeTx(ctx, ticket.Pending)
	}
	return out, err
}

// GetTickets serves an account, and those of some tickets that it has not used. It can add the others' records.
func (s *Server) GetTickets(c echo.Context, p api.GetTicketsParams) error {
	address, err := addressParam(c)
	if err != nil {
		return err
	}
	tickets, err := parseTickets(text(p.Tickets))
	if err != nil {
		return err
	}
	name, err := nameParam(p.Name)
	if err != nil {
		return err
	}
	if err := s.checkRate(c, (len(tickets)-1)/perToken); err != nil {
		return err
	}

	// The account is read first: a payment that its balance reflects must not show as unused.
	ctx := c.Request().Context()
	account, err := s.backend.Chain().Account(ctx, address, false)
	if err != nil {
		return err
	}
	out := api.TicketBatch{Account: *account, Unused: []uint64{}}
	if account.Protocol < chain.Version3 {
		return c.JSON(http.StatusOK, &out)
	}

	out.Unused, err = s.backend.Chain().UnusedTickets(ctx, address, tickets, name)
	if err == nil && p.Records != nil && *p.Records {
		out.Records, err = s.ticketRecords(ctx, address, name, tickets, out.Unused)
	}
	return respond(c, &out, err)
}

// ticketRecords describes each of the tickets that are not unused, until their transactions fill a page.
func (s *Server) ticketRecords(
	ctx context.Context, account chain.Address, name chain.Tag, tickets, unused []uint64,
) ([]api.Ticket, error) {
	var records []api.Ticket
	size := 0
	for i, nonce := range tickets {
		if slices.Contains(unused, nonce) || slices.Contains(tickets[:i], nonce) {
			continue
		}

		ticket, err := s.backend.Chain().Ticket(ctx, account, nonce, name, false)
		if err != nil {
			return nil, err
		}
		record, err := s.describeTicket(ctx, account, nonce, name, ticket)
		if err != nil {
			return nil, err
		}
		records = append(records, *record)

		size += encodedSize(ticket)
		if size >= MaxPageBytes {
			break
		}
	}
	return records, nil
}

// encodedSize is the size of the transaction that has a ticket, or 0 if the node has none.
func encodedSize(ticket *Ticket) int {
	switch {
	case ticket.Pending != nil:
		return len(ticket.Pending.Raw)
	case ticket.UsedBy != nil && ticket.UsedBy.Tx != nil:
		return len(ticket.UsedBy.Tx.Raw)
	}
	return 0
}

// nameParam reads ?name=. The tag is zero if there is none.
func nameParam(given *string) (chain.Tag, error) {
	if given == nil {
		return chain.Tag{}, nil
	}
	tag, err := chain.ParseTag(*given)
	if err != nil { // err would repeat the value, which may be the private text of the name
		return tag, fail(api.CodeBadParameter, "name: send the tag of the name, which has 32 hexadecimal digits, and not its text")
	}
	return tag, nil
}

func parseTicket(digits string) (ticket uint64, ok bool) {
	ticket, err := strconv.ParseUint(digits, 10, 64)
	return ticket, err == nil && chain.IsTicket(ticket)
}

// parseTickets reads a list of tickets with commas between them.
func parseTickets(list string) ([]uint64, error) {
	count := strings.Count(list, ",") + 1
	if list == "" || count > maxTickets {
		return nil, fail(api.CodeBadParameter, fmt.Sprintf("tickets: list from 1 to %d tickets, with commas between them", maxTickets))
	}

	tickets := make([]uint64, 0, count)
	for digits := range strings.SplitSeq(list, ",") {
		ticket, ok := parseTicket(digits)
		if !ok {
			const wrong = "tickets: item %d is not a whole number from 2^52 to 2^53 - 1, in decimal digits"
			return nil, fail(api.CodeBadParameter, fmt.Sprintf(wrong, len(tickets)+1))
		}
		tickets = append(tickets, ticket)
	}
	return tickets, nil
}

// describeUser converts the record of a used ticket.
func (s *Server) describeUser(ctx context.Context, user *UsedBy) (out *api.UsedBy, err error) {
	out = &api.UsedBy{Id: user.ID, Height: user.Height, Tag: user.Name.String(), Content: user.Content.String(), Unpaid: user.Unpaid}
	if user.Tx == nil {
		return out, nil
	}

	out.Transaction, err = s.describeTx(ctx, user.Tx)
	if errors.Is(err, ErrPruned) { // since it was found
		return out, nil
	}
	return out, err
}
