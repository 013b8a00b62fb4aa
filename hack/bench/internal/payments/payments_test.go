package payments

import (
	"encoding/json"
	"math"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/posnet"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

func twoBuilds() *benchmark {
	b := newBenchmark(&workspace.Workspace{}, &figure.Sheet{}, Settings{})
	b.other.Name = "0.6.0"
	b.sides = []*side{b.this, b.other}
	return b
}

// expectRows compares the rows of all tables that begin with a prefix, with single spaces between their cells.
func expectRows(t *testing.T, b *benchmark, prefix string, want ...string) {
	t.Helper()
	var text strings.Builder
	if err := b.sheet.Write(&text); err != nil {
		t.Fatal(err)
	}

	var got []string
	for line := range strings.Lines(text.String()) {
		if strings.HasPrefix(line, prefix) {
			got = append(got, strings.Join(strings.Fields(line), " "))
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWhatBothBuildsHaveMeasuredIsAlsoShownAsARatio(t *testing.T) {
	t.Parallel()
	b := twoBuilds()
	lone, many := headline[0], headline[1]
	b.addComparison(partHeadline, "four validators", headline, map[*side]calls{
		b.this: {
			lone: {{Paid: 60, Heights: 60, PerSecond: 60, ServerMicros: 14_000}},
			many: {{Paid: 900, Heights: 18, PerSecond: 900, ServerMicros: 800}},
		},
		b.other: {lone: {{Paid: 40, Heights: 40, PerSecond: 40, ServerMicros: 20_000}}},
	})

	expectRows(t, b, "Go",
		"Go, 1 at once 60 0 0 0 0 14,000 1 14",
		"Go, 100 at once 900 0 0 0 0 800 50 40",
		"Go, 1 at once 40 0 0 0 0 20,000 1 20",
		"Go, 1 at once 1.50 - - - - 0.70 1 0.70")
}

func TestTheBuildsTakeTurnsAtBeingFirst(t *testing.T) {
	t.Parallel()
	b := twoBuilds()
	for round, want := range []*side{b.this, b.other, b.this} {
		if got := b.inTurns(round)[0]; got != want {
			t.Errorf("round %d begins with %s, want %s", round, got.Name, want.Name)
		}
	}
}

func TestGrowthShowsThePeakOfALargeStateOnly(t *testing.T) {
	t.Parallel()
	this, other := &growth{from: 500, peakMiB: 300}, &growth{from: 500, peakMiB: 400}
	this.add(400, 900, []time.Duration{time.Second})
	this.add(500, 240, []time.Duration{10 * time.Millisecond})
	this.add(600, 200, []time.Duration{30 * time.Millisecond})
	other.add(500, math.NaN(), []time.Duration{20 * time.Millisecond})

	b := twoBuilds()
	b.addGrowth("growth", map[*side]*growth{b.this: this, b.other: other})
	expectRows(t, b, "this build", "this build 240 200 10 30 30 300", "this build, times 0.6.0 - - 0.50 1.50 1.50 0.75")
}

func TestASampleIsForOnePayment(t *testing.T) {
	t.Parallel()
	const output = `{"paid":4,"seconds":2,"cpuSeconds":0.5,"millis":[40,10,20,30],"txBytes":388}`
	got, err := newSample([]byte(output), posnet.Usage{CPU: 0.25, Requests: 6, Heights: 3, Rounds: 4})
	want := sample{
		Paid: 4, PerSecond: 2, P50: 20, P99: 40, Requests: 1.5, ClientMicros: 125_000, ServerMicros: 62_500,
		TxBytes: 388, Heights: 3, Rounds: 4,
		latencies: []time.Duration{10 * time.Millisecond, 20 * time.Millisecond, 30 * time.Millisecond, 40 * time.Millisecond},
	}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %#v (%v), want %#v", got, err, want)
	}

	for _, output := range []string{"", "{}", `{"paid":0,"seconds":1}`, `{"paid":1}`} {
		if _, err := newSample([]byte(output), posnet.Usage{}); err == nil {
			t.Errorf("%q is taken for a measurement", output)
		}
	}
}

func TestBooksAddUpOnlyWithExactlyTheCountedPayments(t *testing.T) {
	t.Parallel()
	l := &ledger{payer: "payer", payees: []string{"a", "b"}, paid: 3}
	for name, c := range map[string]struct {
		balances map[string]int
		right    bool
	}{
		"all":         {map[string]int{"issuer": -opening, "payer": opening - 300, "a": 200, "b": 100}, true},
		"one is lost": {map[string]int{"payer": opening - 200, "a": 200}, false},
		"one twice":   {map[string]int{"payer": opening - 400, "a": 200, "b": 200}, false},
		"a stranger":  {map[string]int{"payer": opening - 300, "a": 200, "c": 100}, false},
		"not debited": {map[string]int{"payer": opening, "a": 300}, false},
	} {
		if err := l.addsUp(c.balances); (err == nil) != c.right {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestEveryChosenLibraryPaysWithEachNumberOfCallers(t *testing.T) {
	t.Parallel()
	s := Settings{Parts: Parts, Clients: []string{clientPostgres, clientPython, clientGo}, Callers: []int{1, 8}}
	var keys []string
	for _, c := range s.callings() {
		keys = append(keys, c.key())
	}
	if got, want := strings.Join(keys, " "), "go/1 go/1/50ms go/8 python/1 python/1/50ms python/8"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTheFindingsOfTheEnclosedProcessSurviveItsFile(t *testing.T) {
	t.Parallel()
	want := linkFindings{Trials: map[string]linkSample{bytesTrial: {sample{Paid: 1, P99: 2, Rounds: 3}, 4, "failed"}}, IdleBytesPerDay: 5}
	text, err := json.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}

	var got linkFindings
	if err := json.Unmarshal(text, &got); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %#v (%v) from %s", got, err, text)
	}
}

func TestAMissingProgramIsNamedWithTheFlagThatLeavesItOut(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	b := newBenchmark(&workspace.Workspace{}, &figure.Sheet{}, Settings{Parts: []string{partClients}, Clients: []string{clientPython}})
	err := b.checkPrograms(t.Context())
	if want := "python3 is not on PATH: install it, or leave python out of --clients"; err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}

	b.Clients = []string{clientGo}
	if err := b.checkPrograms(t.Context()); err != nil {
		t.Errorf("the Go client alone: %v", err)
	}
}

func TestOnlyABuildWithoutTheFieldNameSendsNamelessBatches(t *testing.T) {
	t.Parallel()
	root := filepath.Join("..", "..", "..", "..")
	source := filepath.Join(root, "hack", "payers")
	for tree, want := range map[string]string{root: "name.go", t.TempDir(): "nameless.go"} {
		files, err := goFilesFor(tree, source)
		files = slices.DeleteFunc(files, func(file string) bool { return !strings.HasPrefix(filepath.Base(file), "name") })
		if err != nil || !slices.Equal(files, []string{filepath.Join(source, want)}) {
			t.Errorf("%s: got %q (%v), want only %s", tree, files, err, want)
		}
	}
}
