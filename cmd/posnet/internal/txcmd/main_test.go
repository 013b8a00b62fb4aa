package txcmd_test

import (
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
)

func TestMain(m *testing.M) { clitest.Main(m, commands.New) }
