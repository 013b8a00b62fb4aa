package payments

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"strconv"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/proc"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

const (
	// slowSync is what a slow disk adds to each sync.
	slowSync = 30 * time.Millisecond
	// commonSync is what each sync takes more when all disks are equally slow, as network storage is.
	commonSync = 5 * time.Millisecond
	// reactionLimit is how long a chain, a probe or a payer may take to react to a failure.
	reactionLimit = 30 * time.Second
)

// errNoReaction is a finding, and does not end the benchmark. It leaves a payment open, so the books are not verified.
var errNoReaction = fmt.Errorf("not within %s", reactionLimit)

// measureDisk gives one of four validators a slow disk, and in another network, a disk that hangs. Then it compares
// the builds on healthy chains whose disks are all a little slower.
func (b *benchmark) measureDisk(ctx context.Context) error {
	for _, s := range b.sides {
		table := b.sheet.Table(partDisk+"/"+s.key, "a failing disk with "+s.Name)
		for _, measure := range []func(context.Context, *ledger, *figure.Table) error{b.slowDisk, hangingDisk} {
			l, err := b.open(ctx, s, fourValidators, usualPayees)
			if err != nil {
				return err
			}
			if err = measure(ctx, l, table); err == nil {
				err = l.verify(ctx)
			}
			l.Close()
			if err != nil && !errors.Is(err, errNoReaction) {
				return fmt.Errorf("%s: %w", s.Name, err)
			}
		}
	}

	spec := fourValidators
	spec.Wrapper = withSlowDisk(commonSync)
	title := fmt.Sprintf("four disks with %s more for each sync", commonSync)
	return b.compareHeadline(ctx, partDisk+"/all", title, spec)
}

// withSlowDisk returns the command that runs a node whose syncs take longer.
func withSlowDisk(d time.Duration) []string {
	// The seccomp filter keeps all other system calls fast. It only works for a process that strace starts.
	return append([]string{"strace", "-D", "--seccomp-bpf"}, delaySyncs(d)...)
}

// delaySyncs returns the arguments with which strace delays each sync.
func delaySyncs(d time.Duration) []string {
	inject := fmt.Sprintf("inject=fsync,fdatasync:delay_exit=%d", d.Microseconds())
	return []string{"-f", "-o", os.DevNull, "-e", "trace=fsync,fdatasync", "-e", inject}
}

func (b *benchmark) slowDisk(ctx context.Context, l *ledger, table *figure.Table) error {
	v := ledgerValidators{l}
	base, err := scenario{state: healthy, rate: steadyRate}.measure(ctx, v, b.Duration)
	if err != nil {
		return err
	}
	table.Add("healthyP50Ms", fmt.Sprintf("healthy, %d a second: p50 ms", steadyRate), base.P50)
	table.Add("healthyP99Ms", "  p99 ms", base.P99)

	l.Nodes[failing].Wrapper = withSlowDisk(slowSync)
	if err := v.restart(ctx, failing); err != nil {
		return err
	}
	var members, behind float64
	slow, err := v.Load(ctx, steadyRate, 0, func(ctx context.Context) (err error) {
		members, behind, err = watchSlowValidator(ctx, l, b.Slow)
		return err
	})
	if err != nil {
		return err
	}
	table.Add("slowP50Ms", fmt.Sprintf("one adds %s to each sync, for %s: p50 ms", slowSync, b.Slow), slow.P50)
	table.Add("slowP99Ms", "  p99 ms", slow.P99)
	table.Add("slowP50Ratio", "  p50 / healthy", figure.Ratio(slow.P50, base.P50))
	table.Add("mostBehind", "  most blocks that it was behind", behind)
	table.Add("fewestValidators", fmt.Sprintf("  fewest validators in the set, of %d", owners), members)

	v.Kill(failing - 1)
	began := time.Now()
	ctx, cancel := context.WithTimeoutCause(ctx, reactionLimit, errNoReaction)
	defer cancel()
	_, err = l.payOnce(ctx)
	addReaction(table, "continuesSeconds", "  another is killed: s until the chain continues", began, err)
	return err
}

// watchSlowValidator returns the fewest members of the set, and the most blocks that the validator was behind. It looks
// every second, because a validator that has left the set enters it again by itself.
func watchSlowValidator(ctx context.Context, l *ledger, d time.Duration) (members, behind float64, err error) {
	members = owners
	for began := time.Now(); time.Since(began) < d; {
		if err := workspace.Pause(ctx, time.Second); err != nil {
			return 0, 0, err
		}
		metrics, metricsErr := l.Nodes[0].Metrics(ctx)
		first, firstErr := l.Nodes[0].Status(ctx)
		slow, slowErr := l.Nodes[failing].Status(ctx)
		if err := errors.Join(metricsErr, firstErr, slowErr); err != nil {
			return 0, 0, err
		}
		members = min(members, metrics.Sum("posnet_validators"))
		behind = max(behind, float64(first.Height)-float64(slow.Height))
	}
	return members, behind, nil
}

// hangingDisk lets a lone caller pay through a Service. Concurrent calls would escape over new connections.
func hangingDisk(ctx context.Context, l *ledger, table *figure.Table) error {
	node := l.Nodes[failing]
	service, err := startService(node.URL())
	if err != nil {
		return err
	}
	defer service.listener.Close()

	ctx, giveUp := context.WithCancelCause(ctx)
	defer giveUp(nil)
	var strace *proc.Process
	var unready time.Time
	hang := func(ctx context.Context) error {
		err := workspace.Pause(ctx, warmup)
		if err != nil {
			return err
		}
		args := append(delaySyncs(4*reactionLimit), "-p", strconv.Itoa(node.PID()))
		if strace, err = proc.Start(l.w.Records, "strace", "strace", args...); err != nil {
			return err
		}

		began := time.Now()
		err = l.AwaitWithin(ctx, reactionLimit, func() error {
			if !strace.Running() {
				return workspace.Fatal(strace.Failure())
			}
			if ready := node.Ready(ctx) == nil; ready {
				return errNoReaction
			}
			return context.Cause(ctx)
		})
		addReaction(table, "unreadySeconds", "one's disk hangs: s until it is unready", began, err)
		if err != nil {
			return err
		}

		unready = time.Now()
		service.route(l.Nodes[0].URL())
		time.AfterFunc(reactionLimit, func() { giveUp(errNoReaction) })
		return nil
	}

	// After hang, the payer only finishes the payment that is stuck.
	_, err = l.run(ctx, clientGo, job{Node: service.url(), Callers: 1, Parts: 1, meanwhile: hang})
	if !unready.IsZero() {
		addReaction(table, "movesOnSeconds", "  s from then until its payer moves on", unready, err)
	}
	if strace != nil {
		strace.Kill()
	}
	return err
}

// addReaction adds the seconds since a failure began, or says that nothing has reacted. Other errors add no row.
func addReaction(table *figure.Table, key, title string, began time.Time, err error) {
	if err == nil {
		table.Add(key, title, time.Since(began).Seconds())
	} else if errors.Is(err, errNoReaction) {
		table.Add(key, title, math.NaN()).Remark = errNoReaction.Error()
	}
}
