package chainclient_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/url"
	"syscall"
	"testing"

	"github.com/posnet/posnet/controllers/chainclient"
)

func TestTheCauseOfAFailureIsTheSameInEachAttempt(t *testing.T) {
	t.Parallel()
	reset := &net.OpError{Op: "read", Net: "tcp", Source: &net.TCPAddr{Port: 54321}, Err: syscall.ECONNRESET}
	for want, cause := range map[string]error{
		syscall.ECONNRESET.Error(): reset,
		"no answer in time":        context.DeadlineExceeded,
		"EOF":                      io.EOF,
	} {
		err := fmt.Errorf("ask the node: %w", &url.Error{Op: "Get", URL: "http://node/blocks?before=7", Err: cause})
		if got := chainclient.Cause(err); got != want {
			t.Errorf("the cause of %q is %q, want %q", err, got, want)
		}
	}
}
