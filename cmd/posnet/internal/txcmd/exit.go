package txcmd

import (
	"errors"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/pay/payer"
)

// exitCode is the only place that turns a result into an exit code.
func exitCode(r payer.Result) int {
	switch {
	case r.Err == nil:
		return 0
	case r.Outcome == payer.Unknown:
		return cli.ExitUnknown
	case r.Outcome == payer.Failed:
		return cli.ExitPayAgain
	}
	return 1
}

// exit is the error with which a command ends after a result, or nil.
func exit(r payer.Result) error {
	if _, hasCode := errors.AsType[*cli.ExitError](r.Err); hasCode || r.Err == nil {
		return r.Err
	}
	return &cli.ExitError{Code: exitCode(r), Err: r.Err}
}

// exitAfterOutput is [exit] for a result that the command has shown. writeErr is the error of showing it.
func exitAfterOutput(writeErr error, r payer.Result) error {
	if r.Err == nil {
		return writeErr
	}
	return errors.Join(writeErr, &cli.ExitError{Code: exitCode(r), Err: r.Err, Answered: writeErr == nil})
}
