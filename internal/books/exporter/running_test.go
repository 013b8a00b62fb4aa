package exporter

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/internal/books/database"
)

// running is an exporter in the background.
type running struct {
	f       *fixture
	metrics *metrics
	stop    func() // fails the test if the exporter has ended by itself

	mu  sync.Mutex
	log strings.Builder
}

// connectTo makes the fixture's exporters use a connection string.
func (f *fixture) connectTo(connection string) {
	f.t.Helper()
	target, err := database.NewTarget(connection, "posnet")
	must(f.t, err)
	f.target = target
}

// withOwnServer moves the fixture to a server that the test may stop.
func (f *fixture) withOwnServer() *pgtest.Server {
	server := pgtest.New(f.t)
	f.db = &server.Database
	f.connectTo(server.URL())
	return server
}

// restarted returns the fixture's exporter without its memory, as a new process would have it.
func (f *fixture) restarted() *exporter {
	return &exporter{
		target: f.target, scope: f.scope, dial: f.dial, checkEvery: f.checkEvery, interval: f.interval, pageSize: f.pageSize,
		log: f.log, metrics: newMetrics(f.target),
	}
}

func (f *fixture) start() *running {
	e := f.restarted()
	r := &running{f: f, metrics: e.metrics}
	e.log = slog.New(slog.NewTextHandler(r, nil))
	e.interval = 50 * time.Millisecond

	ctx, cancel := context.WithCancel(f.t.Context())
	ended := make(chan error, 1)
	go func() {
		err := e.run(ctx)
		fmt.Fprintf(r, "%s: %v\n", endOfLog, err)
		ended <- err
	}()
	r.stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			f.t.Errorf("the exporter ended with: %v", err)
		}
	})

	f.t.Cleanup(func() {
		r.stop()
		if f.t.Failed() {
			f.t.Logf("an exporter said:\n%s", r.logged())
		}
	})
	return r
}

const endOfLog = "the exporter has ended"

func (r *running) Write(line []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.log.Write(line)
}

func (r *running) logged() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.log.String()
}

// until waits for a condition while the exporter runs.
func (r *running) until(what string, holds func() bool) {
	r.f.t.Helper()
	ctx, cancel := context.WithTimeout(r.f.t.Context(), testTimeout)
	defer cancel()

	must(r.f.t, cli.WaitFor(ctx, func() error {
		if holds() {
			return nil
		}
		if strings.Contains(r.logged(), endOfLog) {
			r.f.t.Fatalf("%s before this held: %s", endOfLog, what)
		}
		return fmt.Errorf("this does not hold: %s", what)
	}))
}

func (r *running) logs(text string) {
	r.f.t.Helper()
	r.until("the log has "+text, func() bool { return strings.Contains(r.logged(), text) })
}

func (r *running) reports(problem string) {
	r.f.t.Helper()
	r.until("the status has "+problem, func() bool { return strings.Contains(r.metrics.status().Problem, problem) })
}

// exportsAPayment pays a new account, and waits until the books are complete and equal the chain from a block on.
func (r *running) exportsAPayment(from uint64) {
	f := r.f
	f.t.Helper()
	height := f.payNewAccount()

	r.until("the payment is exported", func() bool { return r.metrics.status().Height == height })
	f.awaitRow(`SELECT height, complete FROM posnet.export`, fmt.Sprint(height, "|t"))
	f.matchesChain(from)
}

// payNewAccount forges a block with a payment to an account that has had none, and returns its height.
func (f *fixture) payNewAccount() uint64 {
	f.node.pay(addressOf(10+byte(f.node.nonces[f.node.Faucet.Public()])), pos, "")
	return f.node.Forge()
}
