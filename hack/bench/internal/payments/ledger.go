package payments

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/posnet"
	"github.com/posnet/posnet/hack/bench/internal/proc"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

const (
	payerKey = "payer.pem"
	// opening and amount are base units of the asset: the payer's first balance, and one payment.
	opening = 100_000_000_000
	amount  = 100
	// usualPayees is how many accounts are paid in turns.
	usualPayees = 100
	// countTimeout is how long a job may take that ends by its count.
	countTimeout = time.Hour
)

// ledger is a new network in which one account holds an asset, and the count of what it has paid.
type ledger struct {
	*posnet.Network
	w      *workspace.Workspace
	payers payers

	asset  string
	payer  string
	payees []string
	jobs   int
	paid   int // in the asset
}

// openLedger starts a network. The faucet issues the asset, so the payer is an ordinary holder.
func openLedger(ctx context.Context, w *workspace.Workspace, spec posnet.Spec, p payers, payees int) (*ledger, error) {
	n, err := posnet.Start(ctx, w, spec)
	if err != nil {
		return nil, err
	}

	l := &ledger{Network: n, w: w, payers: p}
	if err := l.fund(ctx, payees); err != nil {
		n.Close()
		return nil, fmt.Errorf("issue the asset: %w", err)
	}
	return l, nil
}

// open is [openLedger] for a side on loopback. The name of spec is a suffix of the side's.
func (b *benchmark) open(ctx context.Context, s *side, spec posnet.Spec, payees int) (*ledger, error) {
	spec.Name = s.key + spec.Name
	spec.Exe = s.Exe
	spec.Second = s == b.other
	return openLedger(ctx, b.w, spec, s.payers, payees)
}

// openAll opens a ledger for each side. It returns those that it has opened, also with an error.
func (b *benchmark) openAll(ctx context.Context, spec posnet.Spec, payees int) (ledgers, error) {
	all := ledgers{}
	for _, s := range b.sides {
		l, err := b.open(ctx, s, spec, payees)
		if err != nil {
			return all, err
		}
		all[s] = l
	}
	return all, nil
}

var (
	oneValidator   = posnet.Spec{Validators: 1}
	fourValidators = posnet.Spec{Name: "-four", Validators: owners}
)

type ledgers map[*side]*ledger

func (all ledgers) close() {
	for _, l := range all {
		l.Close()
	}
}

func (all ledgers) verify(ctx context.Context) error {
	for _, l := range all {
		if err := l.verify(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (l *ledger) fund(ctx context.Context, payees int) error {
	fromFaucet := func(args ...string) []string {
		return slices.Concat([]string{"tx"}, args, []string{"--key-file", posnet.Faucet, "--wait", "--output", "json"})
	}
	err := l.Run(ctx, []string{"keys", "generate", "--out", payerKey}, fromFaucet("transfer", payerKey, "1000000", "--asset", "POS"))
	if err != nil {
		return err
	}

	var issued struct {
		Asset string `json:"asset"`
	}
	if err := l.decode(ctx, l.Command(fromFaucet("issue", "EUR", "--decimals", "0", "--control", "freeze")...), &issued); err != nil {
		return err
	}
	l.asset = issued.Asset
	if err := l.Run(ctx, fromFaucet("transfer", payerKey, strconv.Itoa(opening), "--asset", l.asset)); err != nil {
		return err
	}

	address, err := l.Command("keys", "show", payerKey, "--address").Output(ctx, l.w.Records)
	if err != nil {
		return err
	}
	l.payer = strings.TrimSpace(string(address))

	list := proc.Command{Name: "payees", Exe: l.payers[clientGo][0], Args: []string{"payees", strconv.Itoa(payees)}}
	return l.decode(ctx, list, &l.payees)
}

// decode runs a command that prints JSON.
func (l *ledger) decode(ctx context.Context, c proc.Command, into any) error {
	out, err := c.Output(ctx, l.w.Records)
	if err != nil {
		return err
	}
	return json.Unmarshal(out, into)
}

// pay lets the callers of a client pay for some time.
func (l *ledger) pay(ctx context.Context, c calling, duration time.Duration) (sample, error) {
	j := job{Callers: c.callers, Seconds: duration.Seconds(), Parts: 1}
	if c.distant {
		proxy, err := startDistantProxy(l.Nodes[0].URL())
		if err != nil {
			return sample{}, err
		}
		defer proxy.Close()
		j.Node = proxy.URL
	}
	return l.run(ctx, c.client, j)
}

// send sends so many transactions in batches. Parts is as in a [job].
func (l *ledger) send(ctx context.Context, count, batch, parts int) (sample, error) {
	return l.run(ctx, batches, job{Count: count, Batch: batch, Parts: parts, Seconds: countTimeout.Seconds()})
}

// run completes a job, and measures it.
func (l *ledger) run(ctx context.Context, client string, j job) (sample, error) {
	l.jobs++
	j.Node, j.Key, j.Prefix = cmp.Or(j.Node, l.Nodes[0].URL()), payerKey, fmt.Sprintf("invoice-%d-", l.jobs)
	j.Asset, j.Amount, j.Payees = l.asset, amount, l.payees
	if j.meanwhile != nil {
		j.StopFile, j.Seconds = filepath.Join(l.Dir, j.Prefix+"stop"), math.MaxInt32
	}
	text, err := json.Marshal(j)
	if err != nil {
		return sample{}, err
	}
	if err := os.WriteFile(filepath.Join(l.Dir, "job.json"), text, 0o600); err != nil {
		return sample{}, err
	}

	before, err := l.Usage(ctx)
	if err != nil {
		return sample{}, err
	}
	words := slices.Concat(l.payers[client], []string{"job.json"})
	payer := proc.Command{Name: "payer-" + client, Exe: words[0], Args: words[1:], Dir: l.Dir, Unset: posnet.UserSettings}
	out, err := l.runPayer(ctx, payer, j)
	if err != nil {
		return sample{}, cmp.Or(l.Failure(), err)
	}
	after, err := l.Usage(ctx)
	if err != nil {
		return sample{}, err
	}

	s, err := newSample(out, after.Since(before))
	if j.Parts > 0 {
		l.paid += s.Paid
	}
	return s, err
}

// runPayer runs a payer beside the job's meanwhile, and returns its output. If either fails, the other is ended.
func (l *ledger) runPayer(ctx context.Context, payer proc.Command, j job) ([]byte, error) {
	ctx, fail := context.WithCancelCause(ctx)
	var beside sync.WaitGroup
	defer beside.Wait()
	defer fail(nil)

	if j.meanwhile != nil {
		beside.Go(func() {
			err := j.meanwhile(ctx)
			if err == nil {
				err = os.WriteFile(j.StopFile, nil, 0o600)
			}
			if err != nil {
				fail(err)
			}
		})
	}
	return payer.Output(ctx, l.w.Records)
}

// verify checks that the balances of every running node hold exactly the payments that were counted. A node may take
// some time to get them.
func (l *ledger) verify(ctx context.Context) error {
	for _, node := range l.Nodes {
		if node.PID() == 0 {
			continue
		}
		err := l.AwaitWithin(ctx, 30*time.Second, func() error {
			balances, err := node.Balances(ctx, l.asset)
			if err != nil {
				return err
			}
			return l.addsUp(balances)
		})
		if err != nil {
			return fmt.Errorf("verify the books at %s: %w", node.URL(), err)
		}
	}
	l.w.Notef("the books of %s add up: %d payments", filepath.Base(l.Dir), l.paid)
	return nil
}

func (l *ledger) addsUp(balances map[string]int) error {
	received := 0
	for _, payee := range l.payees {
		received += balances[payee]
	}
	spent, want := opening-balances[l.payer], l.paid*amount
	if spent != want || received != want {
		return fmt.Errorf("%d payments are %d units, but the payer has spent %d, and the payees have received %d",
			l.paid, want, spent, received)
	}
	return nil
}
