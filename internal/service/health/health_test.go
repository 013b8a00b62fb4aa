package health

import (
	"bytes"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/pkg/telemetry"
)

var errDown = errors.New("the database is down")

// program is what a command has of this package.
type program struct {
	Endpoints
	t   *testing.T
	log bytes.Buffer
}

func newProgram(t *testing.T) *program {
	p := &program{t: t}
	p.Logging = telemetry.NewLogging(telemetry.LogOptions{Output: &p.log, Format: telemetry.FormatJSON})
	p.Monitor = NewMonitor(p.Logging.Logger)
	p.Status = func() any { return p.Monitor.State() }

	registry := NewRegistry()
	registry.MustRegister(p.Monitor.StuckGauge("test"))
	p.Metrics = registry
	return p
}

// failFor makes an attempt each second, and one at the end.
func (p *program) failFor(d time.Duration) {
	for range d / time.Second {
		p.Monitor.Failed(errDown)
		time.Sleep(time.Second)
	}
	p.Monitor.Failed(errDown)
}

func (p *program) expectAnswer(path string, status int, says string) {
	p.t.Helper()
	answer := httptest.NewRecorder()
	p.handler().ServeHTTP(answer, httptest.NewRequest(http.MethodGet, path, nil))
	if answer.Code != status || !strings.Contains(answer.Body.String(), says) {
		p.t.Errorf("%s answers %d, want %d with %q: %s", path, answer.Code, status, says, answer.Body)
	}
}

func (p *program) expectLogged(message string, times int) {
	p.t.Helper()
	if got := strings.Count(p.log.String(), message); got != times {
		p.t.Errorf("the log has %q %d times, want %d:\n%s", message, got, times, &p.log)
	}
}

func (p *program) expectWorking() {
	p.t.Helper()
	p.expectAnswer("/metrics", http.StatusOK, "\nposnet_test_stuck 0\n")
	p.expectAnswer("/readyz", http.StatusOK, "ok")
}

func TestAProgramThatIsStuckSaysSoByMetricReadinessAndLog(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := newProgram(t)
		p.expectWorking()

		p.failFor(StuckAfter)
		p.expectAnswer("/metrics", http.StatusOK, "\nposnet_test_stuck 1\n")
		p.expectAnswer("/readyz", http.StatusServiceUnavailable, errDown.Error())
		p.expectAnswer("/healthz", http.StatusOK, "ok")
		p.expectAnswer("/status", http.StatusOK, `"Stuck":true`)
		p.expectLogged("is stuck", 1)
		p.expectLogged(errDown.Error(), 1)

		p.Monitor.Succeeded()
		p.Monitor.Succeeded()
		p.expectWorking()
		p.expectLogged("recovered", 1)
	})
}

func TestShortOutagesDoNotAddUp(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := newProgram(t)
		for range 3 {
			p.failFor(StuckAfter - time.Second)
			p.expectWorking()
			p.expectAnswer("/status", http.StatusOK, errDown.Error())
			p.Monitor.Succeeded()
		}

		time.Sleep(time.Hour)
		if state := p.Monitor.State(); state != (State{}) {
			t.Errorf("got %+v", state)
		}
		p.expectLogged("\n", 3)
		p.expectLogged("recovered", 3)
		p.expectLogged(`"duration":29000000000`, 3)
	})
}

func TestAProgramIsStuckAlsoWhileItWaitsForItsNextAttempt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := newProgram(t)
		p.Monitor.Failed(errDown)
		time.Sleep(StuckAfter)
		p.expectAnswer("/readyz", http.StatusServiceUnavailable, errDown.Error())
	})
}

func TestTheLogRepeatsEveryFiveMinutesAndForEachOutage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := newProgram(t)
		p.failFor(StuckAfter + 2*reminderInterval)
		p.expectLogged("is stuck", 3)

		p.Monitor.Succeeded()
		p.failFor(StuckAfter)
		p.expectLogged("is stuck", 4)
	})
}

func TestAnAddressThatIsTakenNamesItsFlag(t *testing.T) {
	t.Parallel()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()

	_, err = Serve(t.Context(), taken.Addr().String(), newProgram(t).Endpoints)
	if err == nil || !strings.Contains(err.Error(), "--metrics-address") {
		t.Errorf("got %v", err)
	}
}
