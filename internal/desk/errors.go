package desk

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"syscall"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/httpapi/client"
)

// The codes of a desk's errors, besides those in package deskapi. After a status below 500, no signature was stored.
const (
	CodeInvalid     = "invalid"     // the message has a line for each fault
	CodeNotFound    = "not_found"   // the request was never stored
	CodeNotOurs     = "not_ours"    // the request needs none of the desk's accounts
	CodeNotAsked    = "not_asked"   // the key does not count for the account
	CodeLongExpiry  = "long_expiry" // for the desk, or for an exchange without consent
	CodeEnded       = "ended"       // the request is rejected, or not open any more
	CodeApproved    = "approved"    // the request is complete, so only a cancellation stops it
	CodeIncomplete  = "incomplete"  // a lost request lacks approvals, so it cannot be sent again
	CodeCancelled   = "cancelled"   // the chain has lost a cancellation of the name
	CodeFull        = "full"        // a limit is reached
	CodeTooLarge    = "too_large"   // the upload has more than [request.MaxBytes]
	CodeUnavailable = "unavailable" // no node answers
	CodeInternal    = "internal"    // only the log has the reason
)

var errNotFound = refuse(http.StatusNotFound, CodeNotFound,
	"this desk has no such request: check the link")

var errDamaged = refuse(http.StatusInternalServerError, CodeInternal,
	"the desk's files of this request are damaged: upload a copy, or propose it again under the same name")

// ErrTooLarge refuses an upload.
var ErrTooLarge = refuse(http.StatusRequestEntityTooLarge, CodeTooLarge,
	"a desk takes files of up to %s: divide the run, and give each part a name of its own", humanize.IBytes(request.MaxBytes))

func refuse(status int, code, format string, args ...any) *deskapi.Error {
	return &deskapi.Error{Status: status, Code: code, Message: fmt.Sprintf(format, args...)}
}

func invalid(err error) *deskapi.Error {
	return refuse(http.StatusUnprocessableEntity, CodeInvalid, "%v", err)
}

// ErrorOf returns what a caller may see of an error. It never has the name of a file of the server.
func ErrorOf(err error) *deskapi.Error {
	if known, ok := errors.AsType[*deskapi.Error](err); ok {
		return known
	}
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		return refuse(http.StatusInsufficientStorage, CodeFull, "the desk's disk is full: tell its administrator, and then try again")
	}
	return refuse(http.StatusInternalServerError, CodeInternal, "the desk has failed: try again, or ask its administrator to read its log")
}

// storeFailed logs an error of the store, whose text [ErrorOf] hides.
func (d *Desk) storeFailed(err error) error {
	if errors.Is(err, store.ErrNotFound) {
		return errNotFound
	}
	d.config.Log.Error("the data directory has failed", "error", err)
	return err
}

// Explain converts the error of a step that has asked the nodes. If they have answered in time, and answer now, the fault
// lies with the input.
func (d *Desk) Explain(ctx context.Context, err error) error {
	if _, isPaid := client.PaidAt(err); isPaid {
		return refuse(http.StatusUnprocessableEntity, deskapi.CodeInvoicePaid, "%v", err)
	}
	if errors.Is(err, errStale) {
		return refuse(http.StatusServiceUnavailable, CodeUnavailable, "%v: try again later, or tell its administrator", err)
	}
	if errors.Is(err, client.ErrCallTimeout) || d.ping(ctx) != nil {
		return refuse(http.StatusServiceUnavailable, CodeUnavailable, "no node answers the desk: try again later, or tell its administrator")
	}
	return invalid(err)
}

// pingTimeout lets a node that lags catch up with the others.
const pingTimeout = 3 * time.Second

func (d *Desk) ping(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, min(pingTimeout, d.config.Timeout))
	defer cancel()
	if _, err := d.Nodes().Account(ctx, d.config.Accounts[0], false); err != nil {
		return fmt.Errorf("no node answers: %w", err)
	}
	_, err := d.losses(ctx)
	return err
}
