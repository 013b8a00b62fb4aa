package txcmd

import (
	"context"
	"errors"
	"io"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
)

// approvable is what 'posnet tx show' and 'approve' work on: a single transaction in a file, or a request in a file or at
// a desk. The two take the same steps. They differ, as released, in their output and in how they are sent.
type approvable interface {
	// firstTx returns the first transaction. All other methods need a successful open.
	firstTx() *chain.Tx
	// open reads the state from the nodes, and merges the approvals of the copies. It writes nothing.
	open(ctx context.Context, s *session, use opening) error

	// show writes the answer of 'posnet tx show'.
	show(ctx context.Context) error
	// showSigned writes what an approval agrees to.
	showSigned(w io.Writer)

	// pendingConsent returns what the signer is asked about, or nil if there is nothing left to sign or send.
	pendingConsent() *consentTo
	// approve adds the signer's approval if that is needed, and stores the approvals. An error carries its outcome.
	approve(ctx context.Context) error
	// conclude sends what is complete, unless that is left to a desk, and writes the answer of 'posnet tx approve'. It
	// returns the error with which the command ends.
	conclude(ctx context.Context) error

	// classify gives an error of the command's own the outcome of the payment.
	classify(err error) error
}

// opening says what an [approvable] is opened for.
type opening struct {
	terms    payer.Terms
	name     string // of --once, or ""
	approves bool   // false if it is only shown
}

// readApprovable reads a file or a link, and the copies that follow it. classifyDesk is applied to the errors of a desk.
func (s *txFlags) readApprovable(cmd *cobra.Command, args []string, classifyDesk func(error) error) (approvable, error) {
	if deskapi.IsLink(args[0]) {
		place, err := s.followLink(cmd, args[0], classifyDesk)
		if err != nil {
			return nil, err
		}
		copies, err := cosign.Load(args[1:]...)
		if err != nil {
			return nil, err
		}
		return newApprovableRequest(place, copies)
	}

	if s.desk != "" {
		return nil, errors.New("--desk goes with a link, not with a file: upload a file on the desk's page")
	}
	sources, err := cosign.Load(args...)
	if err != nil {
		return nil, err
	}
	if !sources[0].IsRequest() {
		return newApprovableFile(args[0], sources)
	}
	place, err := cosign.InFile(sources[0])
	if err != nil {
		return nil, err
	}
	return newApprovableRequest(place, sources[1:])
}
