// Package signals ends programs in order when they are asked to stop.
package signals

import (
	"context"
	"os"
	"os/signal"
	"syscall"
)

// Context returns a context that ends with the first signal to stop: Ctrl-C, kill, or a terminal that closes. Later ones change
// nothing: a shell and the kernel both send SIGHUP when its terminal closes. Under nohup SIGHUP stays without effect.
func Context(parent context.Context) (ctx context.Context, stop context.CancelFunc) {
	ending := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) {
		ending = append(ending, syscall.SIGHUP)
	}
	return signal.NotifyContext(parent, ending...)
}
