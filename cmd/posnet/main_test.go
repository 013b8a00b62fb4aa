package main

import (
	"os"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/browsertest"
	"github.com/posnet/posnet/hack/testing/clitest"
)

func TestMain(m *testing.M) {
	clitest.Main(m, commands.New)
	browsertest.End()
	_ = os.RemoveAll(builtDir)
}
