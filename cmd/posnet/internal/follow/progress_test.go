package follow

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/process"
	reports "github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/node/httpapi/api"
)

// observed is a command with --metrics-address.
type observed struct {
	*running
	address string
}

func observe(t *testing.T, args []string) *observed {
	t.Helper()
	o := &observed{address: process.Loopback(process.Ports(t, 1))}
	o.running = start(t, append(args, "--metrics-address", o.address))
	o.await(o.stderr, started)
	return o
}

func (o *observed) get(path string) string {
	o.t.Helper()
	response, err := http.Get("http://" + o.address + path)
	must(o.t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	must(o.t, err)
	return string(body)
}

func (o *observed) status() (status reports.Status) {
	o.t.Helper()
	must(o.t, json.Unmarshal([]byte(o.get(reports.Path)), &status))
	return status
}

// awaitStatus returns the first status for which a condition holds.
func (o *observed) awaitStatus(holds func(reports.Status) bool) reports.Status {
	o.t.Helper()
	deadline := time.After(patience)
	for poll := time.Tick(10 * time.Millisecond); ; {
		status := o.status()
		if holds(status) {
			return status
		}

		select {
		case <-poll:
		case <-deadline:
			o.t.Fatalf("the status stays %+v:\n%s", status, o.stderr)
		}
	}
}

func TestTheStatusNamesARefusedEntryButNotTheURL(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.chain.block(t, 1)
	s.chain.block(t, 2)
	entries := s.chain.entries(t, s.chain.Spare)
	target := strings.Replace(s.receiver.url, "//", "//shop:sesame@", 1) + "/sesame?key=sesame"

	run := observe(t, s.posting("--from", "1", "--accounts", s.chain.Spare.String(), "--post", target))
	s.receiver.accept(entries[0])
	s.receiver.expect(entries[1]).status <- http.StatusUnprocessableEntity
	again := s.receiver.expect(entries[1])

	status := run.awaitStatus(func(s reports.Status) bool { return s.Entry != "" })
	if status.Entry != entries[1].ID || status.Height != 1 || !status.CurrentAt.Equal(entries[1].Time.Time) {
		t.Errorf("got %+v, want height 1, and the id and the time of %+v", status, entries[1])
	}
	clitest.Shows(t, status.Problem, "422 Unprocessable Entity")
	clitest.Shows(t, run.stderr.String(), "posnet: warning: post entry "+entries[1].ID, "--skip "+entries[1].ID)

	metrics := run.get("/metrics")
	clitest.Shows(t, metrics, "posnet_follow_entries_total 1\n", "posnet_follow_height 1\n")
	if strings.Contains(metrics, "age_seconds 0\n") || strings.Contains(metrics, "failures_total 0\n") {
		t.Errorf("the metrics do not show the refused entry:\n%s", metrics)
	}
	if shown := run.get(reports.Path) + run.get("/readyz") + run.get("/logs"); strings.Contains(shown, "sesame") {
		t.Errorf("the URL is shown:\n%s", shown)
	}

	again.status <- http.StatusOK
	status = run.awaitStatus(func(s reports.Status) bool { return s.Height == 2 })
	if status.Entry != "" || status.Problem != "" {
		t.Errorf("after the delivery, the status is %+v", status)
	}
	clitest.Shows(t, run.get("/metrics"), "posnet_follow_undelivered_age_seconds 0\n")
}

func TestAnEntryIsNotBlamedWithoutAnAnswer(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.chain.block(t, 1)
	plainAsTLS := strings.Replace(s.receiver.url, "http://", "https://", 1)

	run := observe(t, s.posting("--from", "1", "--post", plainAsTLS))
	run.awaitStatus(func(reports.Status) bool { return strings.Contains(run.stderr.String(), "warning: post entry") })
	if status := run.status(); status.Entry != "" || status.Problem == "" || strings.Contains(run.stderr.String(), "--skip") {
		t.Errorf("the status is %+v, and the log:\n%s", status, run.stderr)
	}
}

// writeStatus answers as a node that has this status.
func writeStatus(w http.ResponseWriter, status api.Status) {
	w.Header().Set(api.HeaderGenesisHash, status.GenesisHash.String())
	w.Header().Set(api.HeaderLosses, status.Losses.Mark().String())
	json.NewEncoder(w).Encode(status)
}

func TestTheLagGrowsOnlyWhileTheNodeIsCutOff(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.chain.block(t, 1)

	var isCutOff atomic.Bool
	var doubts atomic.Int64 // statuses without a quorum
	s.serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !isCutOff.Load() || !strings.HasSuffix(r.URL.Path, "/status") {
			s.chain.ServeHTTP(w, r)
			return
		}
		status := s.chain.Status()
		status.OnlineStake = status.TotalStake / 2
		doubts.Add(1)
		writeStatus(w, status)
	}))

	run := observe(t, s.printing())
	awaitCurrent := func() {
		now := time.Now()
		run.awaitStatus(func(s reports.Status) bool { return s.Height == 1 && s.CurrentAt.After(now) })
	}
	awaitCurrent()

	isCutOff.Store(true)
	cutAt := time.Now()
	run.awaitStatus(func(reports.Status) bool { return doubts.Load() >= 2 })
	if status := run.status(); status.CurrentAt.After(cutAt) {
		t.Errorf("the status is %+v, although the node was cut off at %s", status, cutAt)
	}
	clitest.Shows(t, run.stderr.String(), "has no quorum")

	isCutOff.Store(false)
	awaitCurrent()
	clitest.Shows(t, run.stderr.String(), "the node is in sync again")
}

func TestTheStatusShowsANodeThatIsDown(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	run := observe(t, s.printing())

	s.serve(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }))
	run.awaitStatus(func(s reports.Status) bool { return strings.Contains(s.Problem, "502") })
	s.serve(s.chain)
	run.awaitStatus(func(s reports.Status) bool { return s.Problem == "" })
}

func TestFromWaitsForANodeThatCatchesUp(t *testing.T) {
	t.Parallel()
	for name, status := range map[string]api.Status{"it is behind": {CatchingUp: true}, "it keeps pace": {SyncTarget: 1}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newScene(t)
			s.chain.block(t, 1)
			status.GenesisHash = s.chain.GenesisHash()
			s.serve(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { writeStatus(w, status) }))

			run := start(t, s.printing("--from", "2"))
			run.await(run.stderr, "waiting for block 1")
			s.serve(s.chain)
			run.await(run.stderr, started+" 2.0.")
		})
	}
}

func TestFromMayBeTheHeightOfAnyNodePlusOne(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	ahead := newScene(t).chain
	ahead.block(t, 1)
	second := httptest.NewServer(ahead)
	t.Cleanup(second.Close)

	run := start(t, s.printing("--node", second.URL, "--from", "2"))
	run.await(run.stderr, started+" 2.0.")
}
