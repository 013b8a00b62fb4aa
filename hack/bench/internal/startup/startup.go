// Package startup measures what a newcomer sees first: start times, the latency and memory of an idle network, and the size of
// the image.
package startup

import (
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/posnet"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

const nodes = 4

// Settings are the sizes of the benchmark.
type Settings struct {
	Rounds    int           // starts of a devnet, and of a network on the cluster
	Transfers int           // that are sent one at a time
	Idle      time.Duration // before memory is read
}

// report is the table of figures.
type report struct{ *figure.Table }

// none is a figure that was not measured.
var none = math.NaN()

// addOr adds a figure that may be missing, with the command that makes it measurable.
func (r report) addOr(key, title string, value float64, command string) {
	row := r.Add(key, title, value)
	if !figure.Measured(value) {
		row.Remark = "run " + command + " first"
	}
}

// Run measures, and fills the sheet.
func (s *Settings) Run(ctx context.Context, w *workspace.Workspace, sheet *figure.Sheet) error {
	r := report{sheet.Table("start", "figure", figure.Column("measured", "measured"))}
	if err := s.measureDevnet(ctx, w, r); err != nil {
		return err
	}

	bytes, err := compressedImage(ctx, w)
	if err != nil {
		return fmt.Errorf("compress the image: %w", err)
	}
	r.addOr("imageMB", "compressed image, MB", bytes/1e6, "make image")

	seconds, err := applyToFirstBlock(ctx, w, s.Rounds)
	if err != nil {
		return fmt.Errorf("apply a network: %w", err)
	}
	r.addOr("applySeconds", "from kubectl apply to the first final block, s", seconds, "make up")

	times := readUpTimes()
	r.addOr("upWarmSeconds", "make up, already built, s", upTime(times, "warm"), "make up")
	r.addOr("upColdSeconds", "make up, the first time, s", upTime(times, "cold"), "make up")
	return nil
}

func (s *Settings) measureDevnet(ctx context.Context, w *workspace.Workspace, r report) error {
	w.Notef("starting a devnet %d times", s.Rounds)
	var starts []float64
	for round := 1; ; round++ {
		n, err := posnet.StartDevnet(ctx, w, posnet.Spec{Name: "devnet-" + strconv.Itoa(round), Validators: nodes})
		if err != nil {
			return err
		}
		seconds, err := n.ReadySeconds(ctx)
		starts = append(starts, seconds)

		last := round == s.Rounds
		if err == nil && last {
			r.Add("devnetSeconds", "start of a devnet, s", figure.MedianOf(starts))
			err = s.measureIdle(ctx, w, n, r)
		}
		n.Close()
		if err != nil || last {
			return err
		}
	}
}

func (s *Settings) measureIdle(ctx context.Context, w *workspace.Workspace, n *posnet.Network, r report) error {
	w.Notef("sending %d transfers, one at a time", s.Transfers)
	p50, p99, err := n.OneAtATime(ctx, s.Transfers, 1)
	if err != nil {
		return err
	}
	r.Add("p50Ms", "latency, p50 ms", p50)
	r.Add("p99Ms", "latency, p99 ms", p99)

	var all posnet.Metrics
	for _, node := range n.Nodes {
		metrics, err := node.Metrics(ctx)
		if err != nil {
			return err
		}
		all = append(all, metrics...)
	}
	r.Add("syncsMs", "the six syncs that a transfer waits for, mean ms", syncMillis(all))

	w.Notef("resting for %s", s.Idle)
	before, err := n.Usage(ctx)
	if err != nil {
		return err
	}
	if err := workspace.Pause(ctx, s.Idle); err != nil {
		return err
	}
	after, err := n.Usage(ctx)
	if err != nil {
		return err
	}
	mib, err := n.NodeMiB()
	if err != nil {
		return err
	}
	r.Add("idleMiB", "memory of an idle node, MiB", mib)
	r.Add("idleCPUPercent", "CPU time of an idle node, % of a core", 100*after.Since(before).CPU/nodes/s.Idle.Seconds())
	return nil
}

// syncMillis adds up the mean times of consecutive syncs: the signer's for the proposal, log and signer for each of the two
// votes, and the store's.
func syncMillis(m posnet.Metrics) float64 {
	seconds, counts := m.By("file", "posnet_fsync_seconds_sum", ""), m.By("file", "posnet_fsync_seconds_count", "")
	mean := func(file string) float64 { return figure.Ratio(seconds[file], counts[file]) }
	return 1000 * (2*mean("wal") + 3*mean("signer") + mean("store"))
}

// readUpTimes returns the lines of "KIND SECONDS" that 'make up' has noted, if there are any.
func readUpTimes() string {
	cache, _ := os.UserCacheDir()
	text, _ := os.ReadFile(filepath.Join(cache, "posnet", "up-times"))
	return string(text)
}

// upTime is the median of the last three times of a kind.
func upTime(lines, kind string) float64 {
	var times []float64
	for line := range strings.Lines(lines) {
		text, isKind := strings.CutPrefix(strings.TrimSpace(line), kind+" ")
		seconds, err := strconv.ParseFloat(text, 64)
		if isKind && err == nil {
			times = append(times, seconds)
		}
	}
	return figure.MedianOf(times[max(0, len(times)-3):])
}
