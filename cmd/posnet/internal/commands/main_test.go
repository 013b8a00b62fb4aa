package commands_test

import (
	"net"
	"os"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
)

func TestMain(m *testing.M) {
	if os.Getenv(allNamesAreLocal) != "" {
		net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: dialLoopbackDNS}
	}
	clitest.Main(m, commands.New)
}
