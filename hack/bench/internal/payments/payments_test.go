package payments

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/posnet"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

func rates(perSecond ...float64) []sample {
	var rounds []sample
	for _, rate := range perSecond {
		rounds = append(rounds, sample{PerSecond: rate, Requests: 0.5})
	}
	return rounds
}

// goalRows returns the rows of the table of goals, with single spaces.
func goalRows(t *testing.T, b *benchmark) []string {
	t.Helper()
	b.addGoals()
	var text strings.Builder
	if err := b.sheet.Write(&text); err != nil {
		t.Fatal(err)
	}

	var rows []string
	for line := range strings.Lines(text.String()) {
		if strings.Contains(line, "at least") || strings.Contains(line, "at most") {
			rows = append(rows, strings.Join(strings.Fields(line), " "))
		}
	}
	return rows
}

func TestEachGoalIsARatioOfFiguresOfOneRun(t *testing.T) {
	t.Parallel()
	b := newBenchmark(&workspace.Workspace{}, &figure.Sheet{}, Settings{})
	b.other.Name = "0.4.0"
	b.postgres = map[int][]sample{1: rates(900), 8: rates(100, 1000, 5000), 100: rates(400)}

	inGo, inPython := calling{client: clientGo, callers: 100}, calling{client: clientPython, callers: 100, outbox: true}
	b.this.calls = map[calling][]sample{inGo: rates(2000), inPython: {{PerSecond: 400, Requests: 1.25}}, {client: clientGo, callers: 1}: {{Requests: 4}}}
	b.this.calls[headline] = rates(700)
	b.other.calls = map[calling][]sample{inGo: rates(300), inPython: {{PerSecond: 100, Requests: 5}}}
	b.this.transfers, b.this.payments = []sample{{ServerMicros: 50}}, []sample{{ServerMicros: 85}}
	b.this.freshMillis, b.this.laterMillis = 10, 40
	b.this.peakMiB, b.other.peakMiB = 900, 1000
	b.this.links.Trials = map[string]linkSample{
		bytesTrial:  {sample{Paid: 10, TxBytes: 400}, 16_000},
		roundsTrial: {sample{Rounds: 20, Heights: 19}, 0},
	}

	want := []string{
		"Go, 100 at once, outbox, four validators, times PostgreSQL's best - 0.70 0.60 at least, met",
		"Go, 100 at once, times PostgreSQL's best 0.30 2 1.50 at least, met",
		"Python, 100 at once, outbox, times 0.4.0 1 4 5 at least, MISSED",
		"requests for a payment, 100 at once, the most of any client 5 1.25 1.50 at most, met",
		"requests for a lone payment, the most of any client - 4 2.10 at most, MISSED",
		"node's CPU time for a named payment, times a transfer's - 1.70 1.70 at most, met",
		"bytes that four validators send, times the payment's size - 4 5 at most, met",
		"failed rounds at 40 ms and 10 Mbit/s, % - 5 10 at most, met",
		"an old statement, times its first cost - 4 3 at most, MISSED",
		"memory of four nodes at the peak, times 0.4.0 1 0.90 1 at most, met",
	}
	if got := goalRows(t, b); !reflect.DeepEqual(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestAGoalWithoutItsComparisonIsLeftOut(t *testing.T) {
	t.Parallel()
	b := newBenchmark(&workspace.Workspace{}, &figure.Sheet{}, Settings{})
	b.this.calls[calling{client: clientGo, callers: 100}] = rates(2000)
	b.this.calls[calling{client: clientTypeScript, callers: 100}] = rates(500)
	b.this.peakMiB = 900

	if got := goalRows(t, b); len(got) != 1 || !strings.HasPrefix(got[0], "requests") {
		t.Errorf("got %q, want only the goal for requests", got)
	}
}

func TestOnlyAMissedCountFailsTheRun(t *testing.T) {
	t.Parallel()
	inGo := calling{client: clientGo, callers: 100}
	sending := func(bytes float64) linkFindings {
		return linkFindings{Trials: map[string]linkSample{bytesTrial: {sample{Paid: 1, TxBytes: 400}, bytes}}}
	}
	for name, c := range map[string]struct {
		found findings
		want  string // in the error; empty: none
	}{
		"nothing is measured": {},
		"counts at the limit": {found: findings{calls: map[calling][]sample{inGo: {{Requests: 1.5}}}, links: sending(2000)}},
		"too many requests":   {findings{calls: map[calling][]sample{inGo: {{Requests: 1.6}}}}, "requests for a payment"},
		"too many copies":     {findings{links: sending(2100)}, "bytes that four validators send"},
		"a slow machine": {found: findings{
			calls: map[calling][]sample{inGo: rates(1)}, freshMillis: 1, laterMillis: 100,
			links: linkFindings{Trials: map[string]linkSample{roundsTrial: {sample{Rounds: 20, Heights: 1}, 0}}},
		}},
	} {
		b := newBenchmark(&workspace.Workspace{}, &figure.Sheet{}, Settings{})
		b.postgres[100] = rates(1000)
		b.this.findings = c.found

		err := b.checkCounts()
		if (err != nil) != (c.want != "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}

func TestASampleIsForOnePayment(t *testing.T) {
	t.Parallel()
	const output = `{"paid":4,"seconds":2,"cpuSeconds":0.5,"millis":[40,10,20,30],"txBytes":388}`
	got, err := newSample([]byte(output), posnet.Usage{CPU: 0.25, Requests: 6, Heights: 3, Rounds: 4})
	want := sample{
		Paid: 4, PerSecond: 2, P50: 20, P99: 40, Requests: 1.5, ClientMicros: 125_000, ServerMicros: 62_500,
		TxBytes: 388, Heights: 3, Rounds: 4,
	}
	if err != nil || got != want {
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

func TestEveryChosenLibraryPaysWithAndWithoutAnOutbox(t *testing.T) {
	t.Parallel()
	s := Settings{Parts: Parts, Clients: []string{clientPostgres, clientPython, clientGo}, Callers: []int{8}}
	var keys []string
	for _, c := range s.callings() {
		keys = append(keys, c.key())
	}
	if got, want := strings.Join(keys, " "), "go/8 go/8/outbox python/8 python/8/outbox"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTheFirstRowIsGoWithAnOutboxAtFourValidators(t *testing.T) {
	t.Parallel()
	s := Settings{Parts: Parts, Clients: Clients, Callers: []int{1, manyCallers}}
	if got, want := s.callings()[0].String(), "Go, 100 at once, outbox, four validators"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTheFindingsOfTheEnclosedProcessSurviveItsFile(t *testing.T) {
	t.Parallel()
	want := linkFindings{Trials: map[string]linkSample{bytesTrial: {sample{Paid: 1, P99: 2, Rounds: 3}, 4}}, IdleBytesPerDay: 5}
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
