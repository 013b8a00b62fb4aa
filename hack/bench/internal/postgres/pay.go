package postgres

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/proc"
)

// Account 0 pays 100 units at a time to one of the accounts 1 to 100.
const schema = `
CREATE TABLE balances (account integer PRIMARY KEY, units bigint NOT NULL CHECK (units >= 0));
CREATE TABLE names (name text PRIMARY KEY);
CREATE TABLE entries (account integer, number bigserial, units bigint NOT NULL, name text NOT NULL, PRIMARY KEY (account, number));
INSERT INTO balances SELECT account, 0 FROM generate_series(1, 100) AS account;
INSERT INTO balances VALUES (0, 100000000000)`

// payment uses up a name, and books both sides. It changes the payer's row last, to hold that lock only for the commit.
const payment = `\set payee random(1, 100)
\set name random(1, 4000000000000000000)
BEGIN;
INSERT INTO names VALUES (:name);
INSERT INTO entries (account, units, name) VALUES (:payee, 100, :name), (0, -100, :name);
UPDATE balances SET units = units + 100 WHERE account = :payee;
UPDATE balances SET units = units - 100 WHERE account = 0;
COMMIT;
`

// paymentRequests is the number of statements in payment.
const paymentRequests = 6

// batch books as many payments as the variable size says, with one statement and one commit. As in a batch of posnet, a
// name that is already paid fails no other payment.
const batch = `WITH orders AS (
	SELECT (random() * 4e18)::bigint::text AS name, 1 + floor(random() * 100)::integer AS payee
	FROM generate_series(1, CAST(:size AS integer))
), unpaid AS (
	INSERT INTO names SELECT name FROM orders ON CONFLICT DO NOTHING RETURNING name
), written AS (
	INSERT INTO entries (account, units, name)
	SELECT payee, 100, name FROM orders JOIN unpaid USING (name)
	UNION ALL SELECT 0, -100, name FROM unpaid
	RETURNING account, units
), changes AS (
	SELECT account, sum(units) AS change FROM written GROUP BY account
)
UPDATE balances SET units = units + change FROM changes WHERE balances.account = changes.account;
`

// audit gives the number of payments three times: by the names, the payees' entries and the payer's balance. Then follow the
// sum of all entries, and the change of all balances.
const audit = `SELECT
	(SELECT count(*) FROM names),
	(SELECT coalesce(sum(units), 0)::bigint / 100 FROM entries WHERE account > 0),
	(SELECT (100000000000 - units) / 100 FROM balances WHERE account = 0),
	(SELECT coalesce(sum(units), 0) FROM entries),
	(SELECT sum(units) - 100000000000 FROM balances)`

// Load is a way to pay. Each connection begins a transaction when its last one is committed.
type Load struct {
	script             string
	connections        int
	payments, requests int // of a transaction
}

// OneByOne gives each caller a connection, and each payment a commit.
func OneByOne(callers int) Load {
	return Load{script: payment, connections: callers, payments: 1, requests: paymentRequests}
}

// Batched commits one payment of each caller together, as posnet's clients gather concurrent calls into one request.
func Batched(callers int) Load {
	return Load{script: batch, connections: 1, payments: callers, requests: 1}
}

// Result is what one load has measured.
type Result struct {
	Paid, Requests       int
	Latencies            []time.Duration // of each transaction
	PerSecond            float64         // payments, without the time to connect
	ClientCPU, ServerCPU float64         // seconds
}

// Pay runs a load. pgbench needs whole seconds, so the duration is rounded up.
func (s *Server) Pay(ctx context.Context, l Load, duration time.Duration) (Result, error) {
	if err := os.WriteFile(filepath.Join(s.dir, "payment.sql"), []byte(l.script), 0o644); err != nil {
		return Result{}, err
	}
	before, err := proc.FamilyCPU(s.process.PID())
	if err != nil {
		return Result{}, err
	}

	var summary strings.Builder
	seconds := int(math.Ceil(duration.Seconds()))
	pgbench := s.command("pgbench", "--no-vacuum", "--protocol", "prepared", "--file", "payment.sql",
		"--client", strconv.Itoa(l.connections), "--define", "size="+strconv.Itoa(l.payments),
		"--time", strconv.Itoa(seconds), "--log", "--log-prefix", "payments")
	pgbench.Stdout = &summary
	clientCPU, err := pgbench.Run(ctx, s.w.Records)
	if err != nil {
		return Result{}, err
	}

	after, err := proc.FamilyCPU(s.process.PID())
	if err != nil {
		return Result{}, err
	}
	log, err := s.takeLog()
	if err != nil {
		return Result{}, err
	}

	r, err := l.parseResult(summary.String(), log)
	r.ClientCPU, r.ServerCPU = clientCPU, after-before
	s.paid += r.Paid
	return r, err
}

// takeLog reads and removes the log of the last load.
func (s *Server) takeLog() (string, error) {
	files, _ := filepath.Glob(filepath.Join(s.dir, "payments.*"))
	if len(files) != 1 {
		return "", fmt.Errorf("pgbench has written %d logs, and one was expected", len(files))
	}
	log, err := os.ReadFile(files[0])
	return string(log), errors.Join(err, os.Remove(files[0]))
}

var rateLine = regexp.MustCompile(`(?m)^tps = ([0-9.]+) \((without|excluding)`)

func (l Load) parseResult(summary, log string) (r Result, err error) {
	match := rateLine.FindStringSubmatch(summary)
	if match == nil {
		return Result{}, fmt.Errorf("pgbench reports no rate: %.300q", summary)
	}
	if r.PerSecond, err = strconv.ParseFloat(match[1], 64); err != nil {
		return Result{}, err
	}

	for line := range strings.Lines(log) {
		var client, number, microseconds int
		if _, err := fmt.Sscan(line, &client, &number, &microseconds); err != nil {
			return Result{}, fmt.Errorf("read %q in the log of pgbench: %w", line, err)
		}
		r.Latencies = append(r.Latencies, time.Duration(microseconds)*time.Microsecond)
	}
	if len(r.Latencies) == 0 {
		return Result{}, errors.New("pgbench has made no payment")
	}

	r.Paid = len(r.Latencies) * l.payments
	r.Requests = len(r.Latencies) * l.requests
	r.PerSecond *= float64(l.payments)
	return r, nil
}

// Settle does the work that loads have left for the background, which would otherwise slow the next system down.
func (s *Server) Settle(ctx context.Context) error {
	if _, err := s.query(ctx, "VACUUM ANALYZE"); err != nil {
		return err
	}
	_, err := s.query(ctx, "CHECKPOINT")
	return err
}

// Verify checks that the books hold exactly the payments that were counted.
func (s *Server) Verify(ctx context.Context) error {
	got, err := s.query(ctx, audit)
	if err != nil {
		return err
	}
	if want := fmt.Sprintf("%[1]d|%[1]d|%[1]d|0|0", s.paid); got != want {
		return fmt.Errorf("the books of PostgreSQL do not add up: their sums are %s, and should be %s", got, want)
	}
	return nil
}
