//go:build !race || full

package sim_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/hack/testing/require"
)

const tablePath = "testdata/scenes.txt"

const tableHead = `# What payers see in the scenes of scenes_test.go, in simulated milliseconds. A scene is named after its validators, and the
# one-way delay between them. To write this file: go test ./node/sim -run OutageScenes -update
#
#   p50, p99  percentiles of the time until a payment is final
#   pause     the longest time in which a payment waited, and none became final
#   failed    rounds without a block, for which payments waited at least the propose timeout
#   skipped   the other rounds without a block
#   tolerant  how often the running nodes said faultTolerant, in percent
#   online    the fewest and the most validators that one of them called online, including nodes that are far behind
#
#                                                 p50    p99  pause failed skipped tolerant online
`

// nameWidth is that of the first column.
const nameWidth = 46

// row has the figures of a scene.
type row struct {
	p50, p99, pause, failed, skipped, tolerant uint64
	online                                     string
}

func rowOf(f *outageFigures) row {
	return row{
		p50: f.percentile(50), p99: f.percentile(99), pause: f.longestPause,
		failed: f.failedRounds, skipped: f.skippedRounds,
		tolerant: uint64(100 * f.said.tolerant / f.said.count),
		online:   fmt.Sprintf("%d-%d", f.said.fewestOnline, f.said.mostOnline),
	}
}

func (r row) String() string {
	return fmt.Sprintf(" %6d %6d %6d %6d %7d %8d %6s", r.p50, r.p99, r.pause, r.failed, r.skipped, r.tolerant, r.online)
}

// resembles reports whether no figure differs by more than a tenth and 2. The status must agree on "never" and "always".
func (r row) resembles(want row) bool {
	isClose := func(a, b uint64) bool { return max(a, b)-min(a, b) <= b/10+2 }
	sameTimes := isClose(r.p50, want.p50) && isClose(r.p99, want.p99) && isClose(r.pause, want.pause)

	isAbsolute := want.tolerant == 0 || want.tolerant == 100
	sameStatus := r.online == want.online && (r.tolerant == want.tolerant || (!isAbsolute && isClose(r.tolerant, want.tolerant)))
	return sameTimes && sameStatus && isClose(r.failed, want.failed) && isClose(r.skipped, want.skipped)
}

// readTable returns the recorded rows by the names of their scenes.
func readTable(t *testing.T) map[string]row {
	t.Helper()
	text, err := os.ReadFile(tablePath)
	require.NoError(t, err)

	rows := map[string]row{}
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		var r row
		_, err := fmt.Sscan(line[nameWidth:], &r.p50, &r.p99, &r.pause, &r.failed, &r.skipped, &r.tolerant, &r.online)
		require.NoError(t, err)
		rows[strings.TrimSpace(line[:nameWidth])] = r
	}
	return rows
}

// A change of timing near consensus shows its side effects here. A row that has become better fails too, so that the
// table stays true. With -short, each scene runs in one form.
func TestOutageScenesHaveTheRecordedFigures(t *testing.T) {
	t.Parallel()
	all, recorded := allScenes(), readTable(t)
	rows := make([]row, len(all))

	t.Run("scenes", func(t *testing.T) {
		for i, s := range all {
			rows[i] = recorded[s.name]
			if testing.Short() && !s.inShort {
				continue
			}
			t.Run(s.name, func(t *testing.T) {
				t.Parallel()
				if got := rowOf(s.run(t)); golden.Updating() || !got.resembles(rows[i]) {
					rows[i] = got
				}
			})
		}
	})

	table := []string{tableHead}
	for i, s := range all {
		table = append(table, fmt.Sprintf("%-*s%v\n", nameWidth, s.name, rows[i]))
	}
	golden.Check(t, tablePath, strings.Join(table, ""))
}

// These promises hold whatever -update has written.
func TestOutageScenesKeepThePromises(t *testing.T) {
	t.Parallel()
	recorded := readTable(t)
	for _, s := range allScenes() {
		got, healthy := recorded[s.name], recorded[scenes[0].with(s.validators, s.link).name]
		if s.isNotAwaited && s.link == near && (got.p99 > 2*healthy.p99 || got.failed > 0) {
			t.Errorf("%s: p99 is %d ms against %d, and %d rounds have failed", s.name, got.p99, healthy.p99, got.failed)
		}

		if s.hasSpare && got.pause > 2*second {
			t.Errorf("%s: payments paused for %d ms", s.name, got.pause)
		}

		if s.worksOff && (got.pause > 15*second || got.p50 > 5*second) {
			t.Errorf("%s: payments paused for %d ms, and p50 is %d ms", s.name, got.pause, got.p50)
		}

		allOnline := fmt.Sprintf("%d-%d", s.validators, s.validators)
		if s.keepsPace && (got.tolerant != 100 || got.online != allOnline) {
			t.Errorf("%s: %s validators were online, and the chain was fault tolerant at %d %%", s.name, got.online, got.tolerant)
		}
	}
}
