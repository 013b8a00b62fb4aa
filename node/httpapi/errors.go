package httpapi

import (
	"context"
	"errors"
	"log/slog"
	"net/http"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/pkg/server/listen"
	"github.com/posnet/posnet/pkg/telemetry"
)

// apiError is an error with the body of its answer.
type apiError struct{ body api.ErrorBody }

func (e *apiError) Error() string { return e.body.Message }

func fail(code, message string) *apiError {
	return &apiError{api.ErrorBody{Code: code, Message: ShortenMessage(message)}}
}

// with adds a detail for programs.
func (e *apiError) with(key string, value any) *apiError {
	if e.body.Details == nil {
		e.body.Details = map[string]any{}
	}
	e.body.Details[key] = value
	return e
}

// refusalError converts the refusal of a transaction, with its details.
func refusalError(refusal *chain.Refusal) *apiError {
	e := fail(string(refusal.Code), refusal.Message)
	if refusal.Details == nil {
		return e
	}

	if part := refusal.Details.Part; part != nil {
		e = e.with(api.DetailPart, *part)
	}
	if height := refusal.Details.PaidAt; height > 0 {
		e = e.with(api.DetailPaidAt, height)
	}
	if missing := refusal.Details.Missing; len(missing) > 0 {
		e = e.with(api.DetailMissing, missing)
	}
	return e
}

// asAPIError converts any error. Unknown ones are internal errors, whose text only the log gets.
func asAPIError(err error) *apiError {
	var (
		known   *apiError
		refusal *chain.Refusal
		before  BeforeHistory
		other   OtherBlock
		lost    LostCursor
		noAsset NoAsset
		omitted Omitted
	)
	switch {
	case errors.As(err, &known):
		return known
	case errors.As(err, &refusal):
		return refusalError(refusal)
	case errors.As(err, &noAsset) && noAsset.Other != "":
		return fail(api.CodeBadParameter, "asset: "+noAsset.Error())
	case errors.As(err, &omitted):
		return useEntries(omitted.Error()+" (kinds=all lists transactions of all kinds)").with("height", omitted.Height)
	case errors.As(err, &before):
		return fail(api.CodePruned, before.Error()).with("firstHeight", before.First)
	case errors.Is(err, ErrNoHistory):
		return fail(api.CodePruned, ErrNoHistory.Error())
	case errors.Is(err, notary.ErrGap):
		return fail(api.CodePruned, notary.ErrGap.Error())
	case errors.Is(err, ErrPruned):
		return fail(api.CodePruned, "this node keeps only recent blocks; ask one that keeps more")
	case errors.Is(err, ErrOtherChain):
		return fail(api.CodeOtherChain, "cursor: it is a position in another chain, perhaps one that was here before: begin without it")
	case errors.Is(err, ErrCursorPastBlock):
		return cursorAhead("cursor: its block has fewer transactions", err)
	case errors.As(err, &lost):
		return cursorAhead("cursor: "+lost.Error(), err).with("height", lost.Height)
	case errors.As(err, &other):
		return cursorAhead("blockHash: "+other.Error(), err).with("height", other.Height).with("blockHash", other.Hash)
	case errors.Is(err, ErrBadCursor):
		return fail(api.CodeBadParameter, "cursor: pass the `next` of a page of this same list, or nothing")
	case errors.Is(err, listen.ErrNoRoom):
		return fail(api.CodeTooManyWaiters, "this node is busy with other requests, or with answers that are not read yet: "+
			"read or close yours, and ask again in a moment")
	case errors.Is(err, ErrUnavailable):
		return fail(api.CodeUnavailable, err.Error())
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return fail(api.CodeTimeout, "the node could not answer in time; ask again")
	case errors.Is(err, echo.ErrNotFound):
		return fail(api.CodeNotFound, "no such path; the API is described at "+BasePath+"/docs/")
	case errors.Is(err, echo.ErrMethodNotAllowed):
		return fail(api.CodeMethodNotAllowed, "this path does not take that method; the header Allow lists those it takes")
	}
	return fail(api.CodeInternal, "the node failed to answer; its log has the reason under this request's X-Request-Id")
}

// useEntries refuses a request whose answer would miss payments. Clients stop at bad_parameter and show its message.
// It must not say "unknown parameter", or the Go client of 0.11.0 takes the node for an old one, and waits for another.
func useEntries(reason string) *apiError {
	return fail(api.CodeBadParameter, reason+": read payments with "+BasePath+"/entries, or with the entries of a client library")
}

// shuttingDown is the error of requests that the shutdown ends.
func shuttingDown() *apiError {
	return fail(api.CodeShuttingDown, "this node is stopping; ask another, or this one again later")
}

// retryAfter is how many seconds a caller should wait, by code.
var retryAfter = map[string]string{
	api.CodeWaitTimeout: "1", api.CodeAwaitingGenesis: "1", api.CodeTooManyWaiters: "1", api.CodeRateLimited: "1",
	api.CodeUnavailable: "5", api.CodeShuttingDown: "5", string(chain.RefusedPoolFull): "1",
}

// failure is the key in [echo.Context] of an internal error, for the access log.
const failure = "failure"

// writeError writes every error answer.
func (s *Server) writeError(err error, c echo.Context) {
	e := asAPIError(err)
	if e.body.Code == api.CodeInternal && s.closing.Err() != nil {
		e = shuttingDown() // what the request needs may be closed already
	}
	if e.body.Code == api.CodeInternal {
		c.Set(failure, err)
	}
	if c.Response().Committed {
		return
	}
	c.Set(errorCode, e.body.Code)
	header := c.Response().Header()
	if wait := retryAfter[e.body.Code]; wait != "" && header.Get(echo.HeaderRetryAfter) == "" {
		header.Set(echo.HeaderRetryAfter, wait)
	}
	switch status := api.StatusOf(e.body.Code); {
	case s.opts.Site == nil || !wantsPage(c.Request()):
		if status == http.StatusRequestEntityTooLarge {
			err = refuseBody(c, api.Error{Error: e.body})
		} else {
			err = c.JSON(status, api.Error{Error: e.body})
		}
	case status == http.StatusUnauthorized, status == http.StatusUpgradeRequired: // each asset of a page would be refused too
		err = c.String(status, e.body.Message)
	default:
		shortenParameters(c)
		err = s.opts.Site.ShowError(c, status, e.body.Message)
	}
	if err != nil {
		s.opts.Logger.LogAttrs(c.Request().Context(), slog.LevelDebug, "error answer not written", telemetry.Err(err))
	}
}
