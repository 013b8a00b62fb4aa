package export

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
	w       *world
	metrics *metrics
	stop    func() // fails the test if the exporter has ended by itself

	mu  sync.Mutex
	log strings.Builder
}

// connectTo makes the world's exporters use a connection string.
func (w *world) connectTo(connection string) {
	w.t.Helper()
	target, err := database.NewTarget(connection, "posnet")
	must(w.t, err)
	w.target = target
}

// withOwnServer moves the world to a server that the test may stop.
func (w *world) withOwnServer() *pgtest.Server {
	server := pgtest.New(w.t)
	w.db = &server.Database
	w.connectTo(server.URL())
	return server
}

// restarted returns the world's exporter without its memory, as a new process would have it.
func (w *world) restarted() *exporter {
	return &exporter{
		target: w.target, scope: w.scope, dial: w.dial, checkEvery: w.checkEvery, interval: w.interval, pageSize: w.pageSize,
		log: w.log, metrics: newMetrics(w.target),
	}
}

func (w *world) start() *running {
	e := w.restarted()
	r := &running{w: w, metrics: e.metrics}
	e.log = slog.New(slog.NewTextHandler(r, nil))
	e.interval = 50 * time.Millisecond

	ctx, cancel := context.WithCancel(w.t.Context())
	ended := make(chan error, 1)
	go func() {
		err := e.run(ctx)
		fmt.Fprintf(r, "%s: %v\n", endOfLog, err)
		ended <- err
	}()
	r.stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			w.t.Errorf("the exporter ended with: %v", err)
		}
	})

	w.t.Cleanup(func() {
		r.stop()
		if w.t.Failed() {
			w.t.Logf("an exporter said:\n%s", r.said())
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

func (r *running) said() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.log.String()
}

// until waits for a condition while the exporter runs.
func (r *running) until(what string, holds func() bool) {
	r.w.t.Helper()
	ctx, cancel := context.WithTimeout(r.w.t.Context(), patience)
	defer cancel()

	must(r.w.t, cli.WaitFor(ctx, func() error {
		if holds() {
			return nil
		}
		if strings.Contains(r.said(), endOfLog) {
			r.w.t.Fatalf("%s before this held: %s", endOfLog, what)
		}
		return fmt.Errorf("this does not hold: %s", what)
	}))
}

func (r *running) logs(text string) {
	r.w.t.Helper()
	r.until("the log has "+text, func() bool { return strings.Contains(r.said(), text) })
}

func (r *running) reports(problem string) {
	r.w.t.Helper()
	r.until("the status has "+problem, func() bool { return strings.Contains(r.metrics.status().Problem, problem) })
}

// exportsAPayment pays a new account, and waits until the books are complete and equal the chain from a block on.
func (r *running) exportsAPayment(from uint64) {
	w := r.w
	w.t.Helper()
	height := w.payNewAccount()

	r.until("the payment is exported", func() bool { return r.metrics.status().Height == height })
	w.awaitRow(`SELECT height, complete FROM posnet.export`, fmt.Sprint(height, "|t"))
	w.matchesChain(from)
}

// payNewAccount forges a block with a payment to an account that has had none, and returns its height.
func (w *world) payNewAccount() uint64 {
	w.node.pay(addressOf(10+byte(w.node.nonces[w.node.Faucet.Public()])), pos, "")
	return w.node.Forge()
}
