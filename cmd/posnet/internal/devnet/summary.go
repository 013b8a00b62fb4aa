package devnet

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/httpapi/api"
)

// printSummary lists the nodes and files, and commands to try.
func (d *devnet) printSummary(nodes []*api.Node, took time.Duration) {
	w := tabwriter.NewWriter(d.out, 0, 8, 2, ' ', 0)
	fmt.Fprintf(w, "%s ready in %.1f s\n\n", cli.Plural(d.nodes, "node"), took.Seconds())
	cli.Row(w, "NODE", "API", "METRICS", "STAKE", "ADDRESS")
	var urls []string
	for i, n := range nodes {
		urls = append(urls, d.url(i))
		cli.Row(w, fmt.Sprintf("n%d", i), d.url(i)+"/api/v1/docs/", fmt.Sprintf("http://127.0.0.1:%d/metrics", d.privatePort+i), cli.POS(n.Stake), n.Address)
	}
	_ = w.Flush()
	var try strings.Builder
	add := func(at []string, args ...string) { // quoted, to be pasted into a shell
		fmt.Fprintf(&try, "  %s\n", cli.ShellCommand(slices.Concat([]string{os.Args[0]}, args, at)...))
	}
	var at []string
	if d.apiPort != 8050 {
		at = []string{"--node", d.url(0)}
	}
	add(at, "query", "status")
	inPairs := d.params.MinTxs == 2 && d.params.MaxTxs == 2 && d.params.MaxIdle == 0
	if inPairs {
		add(nil, "sample", "--faucet-key", d.faucet(), "--node", strings.Join(urls, ","))
	} else {
		add(at, "tx", "faucet", filepath.Join(d.dir, "n0", "account.pem"), "100", "--key-file", d.faucet(), "--wait")
		add(at, "notarise", "FILE", "--key-file", d.faucet())
	}
	add(at, "query", "draw", "1")
	if !inPairs { // it sends one transfer at a time, and a block needs two
		add(nil, "bench", "--key-file", d.faucet(), "--target", strings.Join(urls, ","))
	}
	fmt.Fprintf(d.out, `
data        %s
logs        %s/n*.log
prometheus  %s/prometheus.yml
faucet key  %s

Try:
%s
Look at it: %s

Ctrl-C stops the network.
`, d.dir, d.dir, d.dir, d.faucet(), &try, d.url(0))
}
