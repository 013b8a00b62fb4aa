package httpapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"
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

	ctx := c.Request().Context()
	ticket, err := s.backend.Chain().Ticket(ctx, account, nonce, p.Proof != nil && *p.Proof)
	if err != nil {
		return err
	}

	out := api.Ticket{Account: account, Ticket: nonce, Status: api.TicketUnused, Height: ticket.Height, Proof: ticket.Proof}
	switch {
	case ticket.UsedBy != nil:
		out.Status = api.TicketUsed
		out.UsedBy, err = s.describeUser(ctx, ticket.UsedBy)
	case ticket.Pending != nil:
		out.Status = api.TicketPending
		out.Pending, err = s.describeTx(ctx, ticket.Pending)
	}
	if err != nil {
		return err
	}
	return c.JSON(http.StatusOK, out)
}

// GetTickets serves an account, and those of some tickets that it has not used.
func (s *Server) GetTickets(c echo.Context, p api.GetTicketsParams) error {
	address, err := addressParam(c)
	if err != nil {
		return err
	}
	tickets, err := parseTickets(text(p.Tickets))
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
	if account.Protocol >= chain.Version3 {
		out.Unused, err = s.backend.Chain().UnusedTickets(ctx, address, tickets)
	}
	return respond(c, &out, err)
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
	out = &api.UsedBy{Id: user.ID, Height: user.Height}
	if user.Tx == nil {
		return out, nil
	}

	out.Transaction, err = s.describeTx(ctx, user.Tx)
	if errors.Is(err, ErrPruned) { // since it was found
		return out, nil
	}
	return out, err
}
