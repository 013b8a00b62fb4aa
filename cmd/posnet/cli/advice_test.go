package cli

import (
	"fmt"
	"net"
	"strings"
	"syscall"
	"testing"

	_ "github.com/posnet/posnet/hack/testing/cleanenv"
)

func TestOnlyAMissingLocalNodeIsAnsweredWithADevnet(t *testing.T) {
	t.Parallel()
	for ip, want := range map[string]string{"127.0.0.1": "'posnet devnet'", "::1": "'posnet devnet'", "192.0.2.1": "does a node run there?"} {
		refused := &net.OpError{Op: "dial", Addr: &net.TCPAddr{IP: net.ParseIP(ip), Port: 8050}, Err: syscall.ECONNREFUSED}
		if got := whyNoAnswer(fmt.Errorf("ask: %w", refused)); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", ip, got, want)
		}
	}
}
