//go:build !race || full

package main

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/process"
)

// exampleBalances is what [firstExample] prints last: Acme's euros and bolts, in base units.
const exampleBalances = `["90000","5"]`

func TestTheFirstExampleWorksOnNodesThatAreStartedByHand(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("starts three nodes")
	}
	const page = "nodes.md"

	script := []string{"export POSNET_NODE=http://127.0.0.1:8050", blockWith(t, page, "posnet init --data-dir n1")}
	for i := range 3 {
		node := blockWith(t, page, fmt.Sprintf("--api-port %d", 8050+i))
		script = append(script, fmt.Sprintf("%s >n%d.log 2>&1 &", node, i))
	}
	script = append(script,
		"posnet query node --node http://127.0.0.1:8052", // retries until the third node has made its keys
		blockWith(t, page, "posnet tx register"),
		firstExample(t),
		"kill $(jobs -p); wait",
	)

	var ports []string
	first := process.Ports(t, 9)
	for i, written := range []string{"8010", "8011", "8012", "8050", "8051", "8052", "9464", "9465", "9466"} {
		ports = append(ports, written, strconv.Itoa(first+i))
	}
	said := runWithJobs(t, strings.NewReplacer(ports...).Replace(strings.Join(script, "\n")), posnetDir(t))
	clitest.Shows(t, said, exampleBalances)
}

// firstExample returns a script that creates the accounts of the example in Getting started, runs it twice, and prints
// [exampleBalances]. POSNET_FAUCET_KEY must name an account with 31 POS.
func firstExample(t *testing.T) string {
	t.Helper()
	return strings.Join([]string{
		blockWith(t, "getting-started.md", "for name in bank acme mill"),
		blockWith(t, "getting-started.md", "posnet tx issue"),
		blockWith(t, "getting-started.md", "posnet tx issue"),
		`posnet query balances acme.pem -o json | jq -c '[.balances[] | select(.asset != "POS") | .amount]'`,
	}, "\n")
}

// blockWith returns the first script of a page that contains the text.
func blockWith(t *testing.T, page, text string) string {
	t.Helper()
	for _, block := range codeBlocks(t, page, "sh") {
		if strings.Contains(block, text) {
			return block
		}
	}
	t.Fatalf("no script of %s contains %q", page, text)
	return ""
}
