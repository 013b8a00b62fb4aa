package payments

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
)

// fakeValidators record what is done to them.
type fakeValidators struct{ steps []string }

func (f *fakeValidators) record(step string, what any) error {
	f.steps = append(f.steps, fmt.Sprintf("%s %v", step, what))
	return nil
}

func (f *fakeValidators) Kill(i int)                           { f.record("kill", i) }
func (f *fakeValidators) Freeze(i int) error                   { return f.record("freeze", i) }
func (f *fakeValidators) Stop(i int) error                     { return f.record("stop", i) }
func (f *fakeValidators) Start(_ context.Context, i int) error { return f.record("start", i) }

func (f *fakeValidators) Load(ctx context.Context, _, _ int, during func(context.Context) error) (figure.Load, error) {
	began := time.Now()
	err := during(ctx)
	f.record("paid", time.Since(began))
	return figure.Load{}, err
}

func TestAFailureLastsThroughItsLoadAndIsThenRepaired(t *testing.T) {
	t.Parallel()
	for state, want := range map[string]string{
		healthy: "paid 2s, paid 10s",
		killed:  "kill 3, paid 2s, paid 10s, kill 3, start 3",
		frozen:  "freeze 3, paid 2s, paid 10s, kill 3, start 3",
		rolling: "paid 2s, stop 3, start 3, stop 2, start 2, stop 1, start 1, paid 6s",
	} {
		synctest.Test(t, func(t *testing.T) {
			v := &fakeValidators{}
			_, err := scenario{state: state, rate: steadyRate}.measure(t.Context(), v, 5*time.Second)
			if got := strings.Join(v.steps, ", "); err != nil || got != want {
				t.Errorf("%s: got %q (%v), want %q", state, got, err, want)
			}
		})
	}
}

func TestAnOutageIsDividedByTheHealthyChainUnderTheSameLoad(t *testing.T) {
	t.Parallel()
	b := twoBuilds()
	b.addOutages([]*outages{{system: systemThis, loads: map[scenario][]figure.Load{
		{healthy, steadyRate, 0}:  {{Final: 20, Seconds: 1, P50: 10, P99: 20}},
		{killed, steadyRate, 0}:   {{Final: 20, Seconds: 1, P50: 15, P99: 80}},
		{healthy, 0, manyCallers}: {{Final: 1000, Seconds: 1, P50: 50, P99: 100}},
		{killed, 0, manyCallers}:  {{Final: 800, Seconds: 1, P50: 100, P99: 300}},
	}}})
	expectRows(t, b, killed, "killed, 20 a second 20 15 80 1 1.50 4", "killed, 100 at once 800 100 300 0.80 2 3")
}

func TestAnOutageIsDividedByTheBetterTransportOfEachFigure(t *testing.T) {
	t.Parallel()
	system := func(name string, final int, p50, p99 float64) *outages {
		return &outages{system: name, loads: map[scenario][]figure.Load{
			{killed, 0, manyCallers}: {{Final: final, Seconds: 1, P50: p50, P99: p99}},
		}}
	}
	own := system(systemComet, 200, 400, 900)
	own.loads[scenario{killed, steadyRate, 0}] = []figure.Load{{Final: 20, Seconds: 1, P50: 300, P99: 800}}

	b := twoBuilds()
	b.addBetterTransport([]*outages{system(systemThis, 800, 40, 60), own, system(systemLibp2p, 400, 500, 600)})
	expectRows(t, b, killed,
		"killed, 20 a second: p50 ms - 300 - 300 - its own",
		"killed, 20 a second: p99 ms - 800 - 800 - its own",
		"killed, 100 at once: a second 800 200 400 400 2 libp2p",
		"killed, 100 at once: p50 ms 40 400 500 400 0.10 its own",
		"killed, 100 at once: p99 ms 60 900 600 600 0.10 libp2p")
}

// neverReturning are validators that cannot be started again.
type neverReturning struct{ fakeValidators }

func (*neverReturning) Start(context.Context, int) error { return errors.New("no peers") }

func TestAScenarioThatCometBFTFailsIsReportedAndTheRestContinues(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := twoBuilds()
		b.w.Note = func(string) {}
		found := &outages{system: systemLibp2p, loads: map[scenario][]figure.Load{}, failures: map[scenario][]error{}}

		left := b.runUntilFailure(t.Context(), &neverReturning{}, scenarios, found)
		if !slices.Equal(left, scenarios[2:]) {
			t.Errorf("%v are left, want all after the rolling restart", left)
		}
		b.runUntilFailure(t.Context(), &neverReturning{}, left, found)

		b.addOutages([]*outages{found})
		expectRows(t, b, rolling, "rolling, 20 a second - - - - - - failed in 1 of the rounds: no peers")
		expectRows(t, b, frozen,
			"frozen, 20 a second - 0 0 - - - failed in 1 of the rounds: "+errNoReturn.Error()+": no peers")
	})
}

func TestTheServiceMovesOnlyNewConnections(t *testing.T) {
	t.Parallel()
	node := func(name string) string {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			io.WriteString(w, name)
		}))
		t.Cleanup(server.Close)
		return server.URL
	}
	s, err := startService(node("first"))
	if err != nil {
		t.Fatal(err)
	}
	defer s.listener.Close()
	expect := func(over *http.Transport, want string) {
		t.Helper()
		resp, err := (&http.Client{Transport: over}).Get(s.url())
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		if got, err := io.ReadAll(resp.Body); err != nil || string(got) != want {
			t.Errorf("%q answers (%v), want %q", got, err, want)
		}
	}

	open := &http.Transport{MaxConnsPerHost: 1}
	expect(open, "first")
	s.route(node("second"))
	expect(open, "first")
	expect(&http.Transport{}, "second")
}
