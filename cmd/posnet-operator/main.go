// Command posnet-operator runs the proof-of-stake networks that PoSNetwork objects declare.
//
// Each flag is also an environment variable POSNET_OPERATOR_<UPPER_SNAKE>; a flag wins. On SIGTERM, SIGINT or SIGHUP it finishes
// the reconciles in progress, releases its lease, and exits 0.
//
// `posnet-operator pick-keys` is an init container, which copies a validator's own keys from a Secret with the keys of all.
// `posnet-operator backup` is for a CronJob, which saves what a network cannot make again.
package main

import (
	"fmt"
	"os"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/posnet/posnet/node/signals"
	"github.com/posnet/posnet/node/terminal"
)

func main() {
	ctx, stop := signals.Context(ctrl.SetupSignalHandler()) // which ends the program at once with the second Ctrl-C
	defer stop()
	if err := newCommand().ExecuteContext(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "posnet-operator: "+terminal.Message(err.Error()))
		stop()
		os.Exit(1) //nolint:gocritic // stop was called above
	}
}
