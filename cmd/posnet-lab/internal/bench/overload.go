package bench

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// overload offers a network more than it can accept, and measures the effect and the recovery.
type overload struct {
	load
	peak    float64
	times   float64
	measure time.Duration // duration of the peak measurement
	normal  time.Duration // duration of the normal load before and after
	metrics []string
	pids    []int

	memory  memorySampler
	unsent  []stream // which the next phase continues
	stopped error    // why the run has ended early, and in which phase
}

func newOverloadCommand(t *targets) *cobra.Command {
	o := &overload{targets: t}
	cmd := &cobra.Command{
		Use:   "overload",
		Short: "Measure a network at three times its peak load",
		Long: `Find the peak of a running network, offer it half of that, then --times the peak for --duration, then half again. For each part, report
how long transfers took, what was refused with which code, and the memory of the nodes; and how soon after the overload the network had
recovered.

Transfers that are refused temporarily are offered again, as by a client, and every offer counts. The time of a transfer is from the
offer that was accepted to seeing its block. The network has recovered when for a whole second at least 90 % of the load becomes
final, and 99 in 100 transfers take at most twice as long as before the overload, or 100 ms more.

Memory is read once a second from --metrics, the private ports of the nodes, or by --pid on the same machine.`,
		Example: `  posnet bench overload --key-file /tmp/posnet-devnet-…/faucet.pem --target http://127.0.0.1:8050,http://127.0.0.1:8051 \
      --metrics 127.0.0.1:9464,127.0.0.1:9465
  posnet bench overload --key-file faucet.pem --peak 7000 --duration 60s --output json`,
		Args: cobra.NoArgs,
	}
	o.addFlags(cmd)
	f := cmd.Flags()
	f.Float64Var(&o.peak, "peak", 0, "transfers that the network can take, `tx/s`, as measured before; 0: measured first")
	f.DurationVar(&o.measure, "measure", 20*time.Second, "how long to measure the peak, after a quarter of that to warm up")
	f.Float64Var(&o.times, "times", 3, "how many times the peak to offer")
	f.DurationVar(&o.duration, "duration", time.Minute, "how long to offer it")
	f.DurationVar(&o.normal, "normal", 20*time.Second, "how long to offer half of the peak before and after; recovery takes a whole second of the latter")
	f.IntVar(&o.streams, "streams", 6, "concurrent requests to each node; a node works on 8 batches at once")
	f.StringSliceVar(&o.metrics, "metrics", nil, "`URLs` of the nodes' private ports, to read their memory")
	f.IntSliceVar(&o.pids, "pid", nil, "process `ids` of the nodes instead, on this machine")
	cmd.RunE = t.runE(o.check, o.run)
	return cmd
}

type overloadResult struct {
	network
	Accounts     int            `json:"accounts"`
	Peak         float64        `json:"peakTxPerSecond"`
	PeakMeasured bool           `json:"peakMeasured"` // false: given by --peak
	PeakSeconds  float64        `json:"peakSeconds"`  // duration of the measurement
	Before       phase          `json:"before"`
	Overload     phase          `json:"overload"`
	After        phase          `json:"after"`
	Memory       overloadMemory `json:"memoryBytes"` // of all nodes together
	// RecoverySeconds is from the end of the overload; null if the network had not recovered when the load ended.
	RecoverySeconds *float64 `json:"recoverySeconds"`
	// Interrupted: it ended early, and later phases are missing.
	Interrupted bool `json:"interrupted,omitempty"`
	// Waiting is what the pools held some seconds after the end; null if that is unknown.
	Waiting *backlog `json:"leftWaiting"`
}

// phase is one part of the load.
type phase struct {
	Began            time.Time         `json:"began"`
	Ended            time.Time         `json:"ended"`
	Seconds          float64           `json:"seconds"`
	Asked            float64           `json:"askedPerSecond"`   // target rate
	OfferedPerSecond float64           `json:"offeredPerSecond"` // including repeated offers
	TakenPerSecond   float64           `json:"takenPerSecond"`
	FinalPerSecond   float64           `json:"finalPerSecond"` // in blocks seen in this phase
	Refused          uint64            `json:"refused"`
	RefusedCodes     map[string]uint64 `json:"refusedByCode"`
	Lost             uint64            `json:"lost"`       // permanently refused, and not in a block
	Finality         spread            `json:"finalityMs"` // of those accepted in this phase
	CPUPercent       float64           `json:"cpuPercent"` // of this program, of all CPUs

	mostMemory, lastMemory *float64 // of its samples; nil: it has none
}

// overloadMemory has nil where there was no sample.
type overloadMemory struct {
	Before *float64 `json:"before"` // at the end of the load before
	Most   *float64 `json:"most"`   // during the overload
	End    *float64 `json:"end"`    // at its end
	After  *float64 `json:"after"`  // at the end of the load after
}

// maxOverload is the longest run: the time of each transfer is kept.
const maxOverload = 2 * time.Hour

func (o *overload) check(cmd *cobra.Command) error {
	err := cmp.Or(checkRate("peak", o.peak), checkDuration("measure", o.measure), checkDuration("duration", o.duration), checkDuration("normal", o.normal))
	switch {
	case err != nil:
		return err
	case len(o.metrics) > 0 && len(o.pids) > 0:
		return errors.New("--metrics and --pid exclude each other: the same nodes would count twice")
	case !(o.times > 0 && o.times <= 100): // also for NaN
		return fmt.Errorf("--times %v: more than 0, and at most 100", o.times)
	case o.measure > maxOverload || o.duration > maxOverload || o.normal > maxOverload || o.measure+o.duration+2*o.normal > maxOverload:
		return fmt.Errorf("--measure %s, --duration %s and twice --normal %s: two hours in all at most", o.measure, o.duration, o.normal)
	}
	return o.load.check(cmd)
}

func (o *overload) run(cmd *cobra.Command) error {
	o.ahead = min(maxAhead, int(cmp.Or(o.peak, assumedRate)*1.5*(o.measure+o.duration+2*o.normal).Seconds())) // for which the accounts get money
	o.memory = newMemorySampler(o.metrics, o.pids)
	if err := o.memory.check(cmd.Context()); err != nil {
		return err
	}
	return o.withAccounts(cmd.Context(), func(ctx context.Context) error {
		result := &overloadResult{network: o.network(), Accounts: o.accounts}
		o.repeats, o.unsent = true, make([]stream, o.queue.streams())
		err := cmp.Or(o.runPhases(ctx, result), context.Cause(ctx))
		result.Interrupted = result.After.Seconds == 0
		if result.Memory.Most == nil {
			err = errors.Join(err, o.memory.err)
		}
		if result.Overload.Seconds == 0 {
			return err
		}
		o.progress.Clear()
		if o.Output == "json" { // one line, so that results can be appended to a file
			return errors.Join(json.NewEncoder(cmd.OutOrStdout()).Encode(result), err)
		}
		return render(cmd, o.targets, result, showOverload, err)
	})
}

// shortMeasure is too short to find a peak: pools fill for seconds before blocks are full.
const shortMeasure = 10 * time.Second

func showOverload(w io.Writer, r *overloadResult) {
	source := "as given"
	if r.PeakMeasured {
		source = fmt.Sprintf("measured for %.1f s", r.PeakSeconds)
		if r.PeakSeconds < shortMeasure.Seconds() {
			source += ": too short to call it the network's peak (--measure 20s)"
		}
	}
	cli.Row(w, "peak", fmt.Sprintf("%.0f transfers a second, %s", r.Peak, source))
	cli.Row(w)
	cli.Row(w, "", "ASKED/s", "OFFERED/s", "TAKEN/s", "FINAL/s", "p50 ms", "p99 ms", "MAX ms", "REFUSED")
	for i, p := range []phase{r.Before, r.Overload, r.After} {
		_, _ = fmt.Fprintf(w, "%s\t%.0f\t%.0f\t%.0f\t%.0f\t%.0f\t%.0f\t%.0f\t%d%s\n", []string{"before", "overload", "after"}[i], p.Asked, p.OfferedPerSecond,
			p.TakenPerSecond, p.FinalPerSecond, p.Finality.P50, p.Finality.P99, p.Finality.Max, p.Refused, byCode(p.RefusedCodes))
	}
	cli.Row(w)
	cli.Row(w, "memory of all nodes", fmt.Sprintf("before %s, most %s, at the end of the overload %s, after %s",
		memoryText(r.Memory.Before), memoryText(r.Memory.Most), memoryText(r.Memory.End), memoryText(r.Memory.After)))
	back := "not before the load ended"
	if r.RecoverySeconds != nil {
		back = fmt.Sprintf("%.2f s after the overload", *r.RecoverySeconds)
	}
	cli.Row(w, "as quick as before", back)
	showInterrupted(w, r.Interrupted)
	showBacklog(w, r.Waiting)
	for _, note := range r.notes() {
		cli.Row(w)
		_, _ = fmt.Fprintln(w, note)
	}
}

// notes explain what the table does not, where that is needed.
func (r *overloadResult) notes() (all []string) {
	codes, lost, more := map[string]bool{}, uint64(0), false
	for _, p := range []phase{r.Before, r.Overload, r.After} {
		more = more || p.FinalPerSecond > p.OfferedPerSecond
		lost += p.Lost
		for code := range p.RefusedCodes {
			codes[code] = true
		}
	}
	if r.PeakMeasured && r.Overload.FinalPerSecond > 1.1*r.Peak { // up to a tenth is run-to-run variance
		all = append(all, fmt.Sprintf("In the overload %.0f a second became final, more than the peak that was measured: less was offered than --times says. Measure it\n"+
			"for longer (--measure 60s), or give what the network takes (--peak %.0f).", r.Overload.FinalPerSecond, r.Overload.FinalPerSecond))
	}
	if more {
		all = append(all, "FINAL/s is what came into blocks during a part, with what was taken in the part before and still waited: so it may be\n"+
			"more than OFFERED/s. The times are those of what was taken in the part itself.")
	}
	if codes[string(chain.RefusedPoolFull)] || codes[string(chain.RefusedNonceGap)] || codes[api.CodeTooManyWaiters] || codes[api.CodeRateLimited] {
		all = append(all, "REFUSED counts every offering: what was refused for the moment (pool_full, nonce_gap, rate_limited, too_many_waiters) was\n"+
			"offered again.")
	}
	if codes[string(chain.RefusedNonceUsed)] {
		all = append(all, "bad_nonce: the transfer is in a block already. The answer to its first offering did not come before its part ended or its\n"+
			"connection broke, so it was offered again. None of these is lost.")
	}
	if lost > 0 {
		all = append(all, fmt.Sprintf("%s permanently refused.", cli.Plural(int(lost), "transfer")))
	}
	return all
}

func memoryText(b *float64) string {
	if b == nil {
		return "-"
	}
	return humanize.IBytes(uint64(*b))
}
