//go:build !race || full

package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/process"
)

func TestTheRecipeForCIGivesTestsANetworkWithAssets(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("starts a devnet")
	}
	runner := newHost(t)
	port := runner.apiPort
	script := strings.NewReplacer(
		"-n 1", fmt.Sprintf("-n 1 --api-port %d --node-port %d --private-port %d", port, port+1, port+2),
		"127.0.0.1:8050", process.Loopback(port),
		"npm test", firstExample(t),
	).Replace(codeBlocks(t, "payments.md", "bash")[0])

	clitest.Shows(t, runner.run(script), exampleBalances)
}
