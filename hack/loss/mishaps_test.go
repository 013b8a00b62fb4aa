//go:build unix

package loss

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/node/httpapi/api"
)

// unlucky is a user of the command line whose commands are killed, and who meets the old validator.
type unlucky struct{ commandLine }

func newUnlucky(w *world) *unlucky { return &unlucky{commandLine{w: w, from: w.accounts["unlucky"]}} }

// killAtSubmission runs a command, and kills it when it submits its transaction, which reaches no node.
func (u *unlucky) killAtSubmission(args []string) {
	ctx, kill := context.WithTimeout(u.w.t.Context(), process.Patience)
	defer kill()

	proxy := proxytest.Start(u.w.t, u.w.validator.URL(), func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if r.Method == http.MethodPut {
			kill()
			proxytest.Drop()
		}
		forward.ServeHTTP(w, r)
	})

	args = slices.Concat([]string{u.w.program}, args, []string{"--wait", "--node", proxy})
	out, err := u.w.command(ctx, u.from.name, args...).CombinedOutput()
	if !errors.Is(ctx.Err(), context.Canceled) {
		u.w.t.Fatalf("%q has ended before its submission: %v\n%s", args, err, out)
	}
}

// letPaymentExpire leaves an unfinished payment in the outbox, and returns when a block is later than its expiry.
func (u *unlucky) letPaymentExpire() *order {
	const validity = time.Second
	o := u.w.oracle.newPayment(nil, u.from, "expired")
	u.killAtSubmission(u.transfer(o.name, "--once", o.name, "--valid-until", validity.String()))

	expiry := time.Now().Add(validity)
	u.w.until(o.name+" has expired", func(ctx context.Context) error {
		account, err := u.w.validator.Client.Account(ctx, u.from.address, false)
		if err == nil && !account.BlockTime.After(expiry) {
			return errors.New("the last block is older")
		}
		return err
	})
	return o
}

// checkNotLost follows the runbook, which must not pay what had expired before the loss.
func (u *unlucky) checkNotLost(expired *order) {
	if u.status(expired) == "lost" {
		u.w.t.Errorf("%s had expired before the loss, and is called lost", expired.name)
	}
	u.w.must(u.from.name, u.tx("lost", "--repeat", "--wait")...)
	if u.w.readChain().has(expired) {
		u.w.t.Errorf("%s had expired before the loss, and is paid", expired.name)
	}
}

// resumeCancellation kills a cancellation, and requires that 'tx resume' finishes it.
func (u *unlucky) resumeCancellation() {
	o := u.w.oracle.newCancellation(nil, u.from)
	u.killAtSubmission(u.tx("cancel", o.name, "--ticket"))

	_, err := u.w.run(u.from.name, u.tx("resume", "--wait")...) // it exits with 1 for a cancelled payment
	if !u.w.readChain().has(o) {
		u.w.t.Errorf("%s was killed, and has an open ticket after tx resume: %v", o.name, err)
	}
}

// payBesideOldValidator starts the lost validator, which continues the abandoned branch, and lists it first for a new
// payment. The payer's machine knows nothing of the loss.
func (u *unlucky) payBesideOldValidator() {
	w, old := u.w, u.w.oldValidator
	old.AddPeers(w.validator)
	w.net.Start(old)
	defer old.Kill()
	w.until("the old validator has heard of the recovery", func(ctx context.Context) error {
		status, err := old.Client.Status(ctx)
		differs := func(warning api.Warning) bool { return warning.Reason == api.WarningRecoveryDiffers }
		if err == nil && !slices.ContainsFunc(status.Warnings, differs) {
			return errors.New("it has no such warning")
		}
		return err
	})

	o := w.oracle.newPayment(nil, u.from, "beside-old-validator")
	w.must("new-machine", u.transfer(o.name, "--once", o.name, "--wait", "--node", old.URL()+","+w.validator.URL())...)
	w.oracle.final(o)
}
