// Remove shows that the conformance suite notices when a client loses a guard: see [guards.RemoveEach].
//
// It runs in the root of the checkout, with the suite's variables naming the intact clients: use
// `make conformance-guards`. The optional argument is a regular expression that selects rows by CLIENT/GUARD.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/posnet/posnet/hack/conformance/guards"
)

func main() {
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := guards.RemoveEach(ctx, flag.Arg(0))
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "guards:", err)
		os.Exit(1)
	}
}
