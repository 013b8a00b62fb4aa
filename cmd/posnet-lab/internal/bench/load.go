package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
)

// load offers transfers from many accounts concurrently and counts what becomes final.
type load struct {
	sender
	accounts int
	rate     float64
	warmup   time.Duration
	duration time.Duration
	batch    int
	streams  int
	inFlight int
	ahead    int
	idle     uint64
	total    uint64
}

func newLoadCommand(t *targets) *cobra.Command {
	l := &load{targets: t}
	cmd := &cobra.Command{
		Use:   "load",
		Short: "Measure transfers per second",
		Long: `Send a running network as many signed transfers as it accepts, or --rate a second, and count those that become final.

Transfers of 0.000001 POS between --accounts random accounts are signed in advance and sent in batches to all nodes given. The result
counts the blocks of the first node, within --duration after --warmup. The time of a transfer is from when its batch is due, or with
--rate 0 sent, to seeing its block. With --rate 0, transfers that find the pool full are sent again, so that most of their time is
spent in the pool. --in-flight limits how many are sent and not yet seen in a block, and with that the length of the queue.
A load of two minutes or more is also reported by the minute, to compare the last with the first.

With --parts, the key issues an asset, and each transaction is a deal that pays it to so many random accounts. The other flags and
the result then count deals, and the default of --batch is divided by the parts. The chain needs protocol version 3.

The accounts are derived from the key and its nonce, and funded by it first for their transfers and fees. They keep the rest.`,
		Example: `  posnet bench load --key-file /tmp/posnet-devnet-…/faucet.pem --target http://127.0.0.1:8050,http://127.0.0.1:8051
  posnet bench load --key-file faucet.pem --in-flight 10000
  posnet bench load --key-file faucet.pem --parts 100 --in-flight 400
  posnet bench load --key-file faucet.pem --rate 2000 --duration 5m
  posnet bench load --key-file faucet.pem --in-flight 10000 --transfers 10000000 --duration 2h
  posnet bench load --key-file faucet.pem --accounts 1000 --output json`,
		Args: cobra.NoArgs,
	}
	l.addFlags(cmd)
	f := cmd.Flags()
	f.Float64Var(&l.rate, "rate", 0, "transfers to offer, `tx/s`; 0: as many as are taken")
	f.DurationVar(&l.warmup, "warmup", 10*time.Second, "how long to send before counting")
	f.DurationVar(&l.duration, "duration", time.Minute, "how long to count")
	f.Uint64Var(&l.total, "transfers", 0, "end when so many are final, if that comes before --duration is over; 0: continue until then")
	f.IntVar(&l.set.parts, "parts", 0, "send deals with so many payments each, 1 to 100; 0: transfers of POS")
	f.BoolVar(&l.set.tickets, "tickets", false, "give each deal a ticket, as the clients do; each adds a permanent record to the state")
	f.IntVar(&l.streams, "streams", 2, "concurrent requests to each node")
	f.IntVar(&l.inFlight, "in-flight", 0, "most transfers sent and not yet seen in a block, --batch or more; 0: as many as the pools take")
	f.IntVar(&l.ahead, "signed-ahead", 0, "transfers to sign before sending, 0.3 kB each in memory; 0: as many as --rate takes, or 20000 a second, but not above 2000000. What is missing is signed on the way, at the cost of the load")
	f.Uint64Var(&l.idle, "idle-accounts", 0, "accounts to make first that then do nothing, to measure with a large state; one validator makes some 14000 a second, four on two cores 5000")
	cmd.RunE = t.runE(l.check, l.run)
	return cmd
}

// addFlags adds the flags that load and overload share.
func (l *load) addFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	cli.PathVarFromEnv(f, &l.set.keyFile, "key-file", "POSNET_KEY_FILE",
		"account key `file` that funds the accounts, such as a faucet's (PKCS#8 PEM)")
	f.IntVar(&l.accounts, "accounts", 10_000, "between how many accounts to transfer")
	f.IntVar(&l.batch, "batch", 250, "transfers in one request")
}

// loadResult is the JSON output. What is counted is counted after the warm-up.
type loadResult struct {
	network
	Accounts   int       `json:"accounts"`
	Rate       float64   `json:"rate"`     // offered; 0: as many as were accepted
	InFlight   int       `json:"inFlight"` // limit; 0: none
	Began      time.Time `json:"began"`
	Ended      time.Time `json:"ended"`
	Submitted  uint64    `json:"submitted"` // accepted by a node
	Refused    uint64    `json:"refused"`   // permanently
	Full       uint64    `json:"full"`      // refusals because the pool was full
	Blocks     uint64    `json:"blocks"`
	FirstBlock uint64    `json:"firstBlock"`
	LastBlock  uint64    `json:"lastBlock"`
	period
	Minutes []period `json:"minutes,omitempty"` // of a load of two minutes or more
	cpuUse
	Interrupted bool     `json:"interrupted,omitempty"` // ended early; the figures are valid until then
	Waiting     *backlog `json:"leftWaiting,omitempty"` // in the pools some seconds after the end

	Parts             int     `json:"parts,omitempty"` // of each deal; 0: transfers
	PaymentsPerSecond float64 `json:"paymentsPerSecond"`
}

func showLoad(w io.Writer, r *loadResult) {
	offered := "as many as were taken"
	if r.Rate > 0 {
		offered = fmt.Sprintf("%.0f a second", r.Rate)
	}
	cli.Row(w, "offered", offered+fmt.Sprintf(", between %s, to %s of %s", cli.Plural(r.Accounts, "account"), cli.Plural(len(r.Nodes), "node"), r.ChainID))
	cli.Row(w, "taken", fmt.Sprintf("%d, and %d refused; %d times a full pool", r.Submitted, r.Refused, r.Full))
	cli.Row(w, "final", fmt.Sprintf("%d in %.1f s and %s: %.0f a second", r.Final, r.Seconds, cli.Plural(int(r.Blocks), "block"), r.TxPerSecond))
	if r.Final > r.Submitted {
		cli.Row(w, "", "more than were taken: some were taken before the counting began")
	}
	if r.Parts > 0 {
		cli.Row(w, "payments", fmt.Sprintf("%.0f a second, %d in each deal", r.PaymentsPerSecond, r.Parts))
	}
	cli.Row(w, "time to finality", fmt.Sprintf("p50 %.1f ms, p90 %.1f ms, p99 %.1f ms, max %.1f ms", r.Finality.P50, r.Finality.P90, r.Finality.P99, r.Finality.Max))
	showMinutes(w, r.Minutes)
	r.cpuUse.show(w)
	showInterrupted(w, r.Interrupted)
	showBacklog(w, r.Waiting)
}

func showInterrupted(w io.Writer, was bool) {
	if was {
		cli.Row(w, "interrupted", "it ended before --duration; the figures are those until then")
	}
}

// Limits of one run.
const (
	maxLoadAccounts = 1_000_000
	maxLoadBatch    = 10_000
	maxAhead        = 20_000_000
	defaultAhead    = 2_000_000 // by default; a longer run signs the rest while it sends
	aheadBytes      = 300       // of memory for each, garbage included
	reportedAhead   = 500_000   // from here on signing takes seconds, so the user is informed
	maxExpected     = 1e15      // keeps the budget within 64 bits
)

func (l *load) check(cmd *cobra.Command) error {
	if !cmd.Flags().Changed("batch") {
		l.batch /= l.set.payments()
	}

	err := cmp.Or(
		checkCount("parts", l.set.parts, 0, chain.MaxParts),
		checkRate("rate", l.rate), checkPause("warmup", l.warmup), checkDuration("duration", l.duration), checkCount("accounts", l.accounts, 2, maxLoadAccounts),
		checkCount("batch", l.batch, 1, maxLoadBatch), checkCount("streams", l.streams, 1, 64), checkCount("signed-ahead", l.ahead, 0, maxAhead),
	)
	if err == nil && l.set.tickets && l.set.parts == 0 {
		err = errors.New("--tickets needs --parts, such as --parts 1")
	}
	if err == nil && l.idle > maxIdleAccounts {
		err = fmt.Errorf("--idle-accounts %d: at most %d", l.idle, maxIdleAccounts)
	}
	if err == nil && (l.inFlight < 0 || l.inFlight > 0 && l.inFlight < l.batch) {
		err = fmt.Errorf("--in-flight %d: 0, or --batch %d or more", l.inFlight, l.batch)
	}
	return cmp.Or(err, l.set.loadKey(cmd))
}

func (l *load) run(cmd *cobra.Command) error {
	return l.withAccounts(cmd.Context(), func(ctx context.Context) error {
		ahead := cmp.Or(l.ahead, int(min(float64(defaultAhead/l.set.payments()), l.expected())))
		if ahead >= reportedAhead {
			l.progress.Note(fmt.Sprintf("signing %d transfers before the first is sent, %s in memory",
				ahead, humanize.IBytes(uint64(ahead)*aheadBytes)))
		}
		l.queue.signAhead(ctx, ahead, l.progress)
		l.chain.limit = l.inFlight
		result := &loadResult{network: l.network(), Accounts: l.accounts, Rate: l.rate, InFlight: l.inFlight}
		l.measure(ctx, result)
		result.Parts = l.set.parts
		result.PaymentsPerSecond = result.TxPerSecond * float64(l.set.payments())
		if result.Final == 0 {
			return cmp.Or(context.Cause(ctx), errors.New("nothing became final while it was counted: choose a longer --duration, or a smaller --batch for a low --rate"))
		}
		return render(cmd, l.targets, result, showLoad, context.Cause(ctx))
	})
}

// withAccounts derives and funds the accounts, and calls measure. It ends ctx if the chain halts or a stream fails.
func (l *load) withAccounts(ctx context.Context, measure func(context.Context) error) error {
	budget, err := l.budget(ctx)
	if err != nil {
		return err
	}
	l.progress.Show(fmt.Sprintf("making %d accounts", l.accounts))
	l.set.derive(l.accounts)
	l.queue = newTxQueue(&l.set, min(len(l.clients)*l.streams, l.accounts), l.batch) // each stream needs an account of its own
	l.chain = newChainWatch(l.clients[0], l.status.Height, l.Timeout)
	var watching sync.WaitGroup
	defer watching.Wait()
	ctx, l.fail = context.WithCancelCause(ctx)
	defer l.fail(nil)
	watching.Go(func() { l.fail(l.chain.run(ctx)) })
	l.strict = true
	if l.set.parts > 0 {
		if err := l.distributeAsset(ctx); err != nil {
			return fmt.Errorf("issue and mint an asset: %w", err)
		}
	}
	if err := l.fund(ctx, budget); err != nil {
		return fmt.Errorf("fund the accounts: %w", err)
	}
	if err := l.populate(ctx, l.idle); err != nil {
		return fmt.Errorf("make idle accounts: %w", err)
	}
	l.strict = false
	l.chain.record(0, nil)
	return measure(ctx)
}

// expected estimates how many transfers the whole run sends.
func (l *load) expected() float64 {
	rate := cmp.Or(l.rate, assumedRate)
	return rate*l.warmup.Seconds() + min(rate*l.duration.Seconds(), cmp.Or(float64(l.total), maxExpected))
}

// assumedRate is the rate a second for which transfers are signed in advance when there is no --rate.
const assumedRate = 20_000

// budget is the opening balance of each account. It checks that the payer can fund them.
func (l *load) budget(ctx context.Context) (uint64, error) {
	p := &l.set.payer
	if err := p.lookUp(ctx, l.targets); err != nil {
		return 0, err
	}
	each := uint64(min(max(l.expected(), float64(l.ahead)), maxExpected))/uint64(l.accounts) + 1
	each = 4*each + 64                          // random choice is uneven, and more may be signed while sending
	each += 2 * (l.idle/uint64(l.accounts) + 1) // streams share the idle accounts unevenly
	cost := 1 + p.params.MinFee*uint64(l.set.payments())
	need := (each + 2) * cost
	if have := uint64(p.account.Balance); have/need < uint64(l.accounts) {
		return 0, fmt.Errorf("%s has %s: %d accounts need %s each; use fewer --accounts, or a shorter --duration",
			chain.Address(p.key.Public()), cli.POS(p.account.Balance), l.accounts, chain.FormatPOS(need))
	}
	return each * cost, nil
}
