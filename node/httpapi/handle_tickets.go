package httpapi

import (
	"context"
	"errors"
	"net/http"
	"strconv"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// GetTicket serves the state of an account's ticket.
func (s *Server) GetTicket(c echo.Context, p api.GetTicketParams) error {
	account, err := addressParam(c)
	if err != nil {
		return err
	}
	nonce, err := strconv.ParseUint(pathParam(c, "ticket"), 10, 64)
	if err != nil || !chain.IsTicket(nonce) {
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
