// Package bench measures a running network as its clients see it: through the API, with transfers that it signs itself.
// A load is made of an accountSet, a txQueue with transfers signed in advance, streams of requests that send them in order of
// their nonces, and a chainWatch that reads the blocks.
package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/pause"
)

// bench measures the time to finality of single transfers.
type bench struct {
	*targets
	payer
	count  int
	warmup int
	pause  time.Duration
}

// maxBench is the largest number of transfers, whose times are kept in memory.
const maxBench = 1_000_000

// NewCommand returns posnet bench with its subcommands.
func NewCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "bench",
		Short: "Measure a network's latency or throughput",
		Long: `Measure how long a running network takes to make a transfer final, as its user sees it.

Transfers of 0.000001 POS to a new address are sent one at a time, each when the previous one is final: in a certified block that
is on the node's disk. The time of each is from before the signature to the node's response, both HTTP requests included.

Several nodes are used in turn. With --pause the network is idle in between; without it, nodes are still busy with the previous block
when the next transfer arrives. It works on any network, with any account that can pay for the transfers.

'posnet bench load' offers as many transfers as the network takes, and counts them; 'posnet bench overload' offers three times
as many; 'posnet bench reads' asks for accounts.`,
		Example: `  posnet bench --key-file /tmp/posnet-devnet-…/faucet.pem
  posnet bench --key-file faucet.pem --target http://127.0.0.1:8050,http://127.0.0.1:8051 --count 1000
  posnet bench --key-file faucet.pem --pause 100ms --output json`,
		Args: cobra.NoArgs,
	}
	t := addTargetFlags(cmd)
	cmd.AddCommand(newLoadCommand(t), newOverloadCommand(t), newReadsCommand(t), newStreamsCommand(t))
	b := &bench{targets: t}
	f := cmd.Flags()
	cli.PathVarFromEnv(f, &b.keyFile, "key-file", "POSNET_KEY_FILE",
		"account key `file` that pays and signs, such as a faucet's (PKCS#8 PEM)")
	f.IntVarP(&b.count, "count", "n", 100, "how many transfers to measure")
	f.IntVar(&b.warmup, "warmup", 5, "how many transfers to send before, unmeasured: they open connections and fill caches")
	f.DurationVar(&b.pause, "pause", 0, "rest between a final transfer and the next")
	cmd.RunE = t.runE(b.check, b.run)
	return cmd
}

type benchResult struct {
	network
	Transfers  int    `json:"transfers"`
	FirstBlock uint64 `json:"firstBlock"`
	LastBlock  uint64 `json:"lastBlock"`
	Finality   spread `json:"finalityMs"`
}

func showBench(w io.Writer, r *benchResult) {
	_, _ = fmt.Fprintf(w, "%s to %s of %s, one at a time, in blocks %d to %d\n\n", cli.Plural(r.Transfers, "transfer"), cli.Plural(len(r.Nodes), "node"),
		r.ChainID, r.FirstBlock, r.LastBlock)
	cli.Row(w, "time to finality", "")
	s := r.Finality
	_, _ = fmt.Fprintf(w, "  min\t%8.1f ms\n  p50\t%8.1f ms\n  p90\t%8.1f ms\n  p99\t%8.1f ms\n  max\t%8.1f ms\n", s.Min, s.P50, s.P90, s.P99, s.Max)
}

func (b *bench) check(cmd *cobra.Command) error {
	return cmp.Or(checkCount("count", b.count, 1, maxBench), checkCount("warmup", b.warmup, 0, maxBench), checkPause("pause", b.pause), b.loadKey(cmd))
}

func (b *bench) run(cmd *cobra.Command) error {
	first, err := b.prepare(cmd)
	if err != nil {
		return err
	}
	result := &benchResult{network: b.network()}
	times, err := b.oneAtATime(cmd.Context(), first, result)
	if len(times) == 0 {
		return err
	}
	result.Transfers, result.Finality = len(times), spreadOf(times)
	if err != nil { // the measured times are valid nevertheless
		err = fmt.Errorf("stopped after %d of %s: %w", len(times), cli.Plural(b.count, "transfer"), err)
	}
	return render(cmd, b.targets, result, showBench, err)
}

// oneAtATime repeats a transfer, each time when the previous one is final. It returns the measured times, also with an error.
func (b *bench) oneAtATime(ctx context.Context, tx chain.Tx, into *benchResult) ([]time.Duration, error) {
	times := make([]time.Duration, 0, b.count)
	var last *api.Transaction
	var sum time.Duration
	for i := range b.warmup + b.count {
		c := b.clients[i%len(b.clients)]
		if last != nil {
			if err := b.waitForNext(ctx, c, last.Tx.Id); err != nil {
				return times, fmt.Errorf("%s: %w", c.Address(), err)
			}
		}
		ctx, cancel := context.WithTimeoutCause(ctx, b.Timeout, fmt.Errorf("not final within --timeout %s", b.Timeout))
		began := time.Now()
		id, err := cli.Submit(ctx, c, b.hash, b.key, tx)
		if err == nil {
			last, err = c.WaitFinal(ctx, id)
		}
		took := time.Since(began)
		tx.Nonce++
		cancel()
		if err != nil {
			return times, fmt.Errorf("%s: %w", c.Address(), err)
		}
		if i < b.warmup {
			b.progress.Show(fmt.Sprintf("warming up, %d of %d  %.1f ms", i+1, b.warmup, milliseconds(took)))
			continue
		}
		times, sum = append(times, took), sum+took
		into.FirstBlock, into.LastBlock = cmp.Or(into.FirstBlock, last.Height), last.Height
		b.progress.Show(fmt.Sprintf("%d of %d  last %.1f ms  mean %.1f ms", len(times), b.count, milliseconds(took), milliseconds(sum/time.Duration(len(times)))))
	}
	return times, nil
}

// waitForNext waits for --pause, and until the previous transfer is final on the next node too. That node must know the next nonce, and its time
// for the last block must not count.
func (b *bench) waitForNext(ctx context.Context, c *client.Client, before chain.Hash) error {
	pause.For(ctx, b.pause)
	if ctx.Err() != nil || len(b.clients) == 1 {
		return context.Cause(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, b.Timeout)
	defer cancel()
	return cli.WaitFor(ctx, func() error {
		tx, err := c.Transaction(ctx, before)
		if err == nil && tx.Status != api.Final {
			err = errors.New("the previous transfer is not final there")
		}
		return err
	})
}

// prepare makes the first transfer, and refuses an account that cannot pay for all of them.
func (b *bench) prepare(cmd *cobra.Command) (tx chain.Tx, err error) {
	if err := b.lookUp(cmd.Context(), b.targets); err != nil {
		return tx, err
	}
	if b.params.MinTxs > 1 && b.params.MaxIdle == 0 {
		return tx, fmt.Errorf("a block of this network waits for %d transactions: one at a time, none would become final", b.params.MinTxs)
	}
	if n := b.status.Mempool.Transactions; n > 0 {
		cli.Warn(cmd, cli.Plural(n, "transaction")+" waiting already: this network is not idle")
	}
	to, err := keys.Generate(nil)
	if err != nil {
		return tx, err
	}
	tx = chain.Tx{Kind: chain.TxTransfer, From: b.key.Public(), To: to.Public(), Amount: 1, Fee: b.params.MinFee, Nonce: b.account.NextNonce}
	if have, n := b.account.Balance, uint64(b.warmup+b.count); uint64(have)/tx.Cost() < n {
		return tx, fmt.Errorf("%s has %s: %d transfers cost %s each", tx.From, cli.POS(have), n, cli.POS(api.Units(tx.Cost())))
	}
	return tx, nil
}
