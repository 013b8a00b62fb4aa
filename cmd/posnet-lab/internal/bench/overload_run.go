package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/pause"
)

// maxPeak bounds the measured peak, and with it what is signed and kept in memory.
const maxPeak = 100_000

func (o *overload) runPhases(ctx context.Context, into *overloadResult) error {
	into.Peak = o.peak
	if o.peak == 0 {
		o.queue.signAhead(ctx, min(maxAhead, int(15_000*o.measure.Seconds())), o.progress)
		o.runPhase(ctx, "warming up", 0, o.measure/4)
		peak := o.runPhase(ctx, "finding the peak", 0, o.measure)
		into.Peak, into.PeakMeasured, into.PeakSeconds = min(peak.FinalPerSecond, maxPeak), true, peak.Seconds
		if into.Peak < 1 {
			return cmp.Or(o.stopped, errors.New("no transfer became final while the peak was measured"))
		}
	}
	half := into.Peak / 2
	seconds := (o.duration + 2*o.normal).Seconds()
	o.queue.signAhead(ctx, min(maxAhead, int(into.Peak*seconds)), o.progress)
	o.finish(ctx)
	into.Before = o.runPhase(ctx, "before", half, o.normal)
	into.Overload = o.runPhase(ctx, "overload", into.Peak*o.times, o.duration)
	into.After = o.runPhase(ctx, "after", half, o.normal)
	into.Waiting = o.finish(ctx)
	pause.For(ctx, 200*time.Millisecond) // for the last block to be read
	for _, p := range []*phase{&into.Before, &into.Overload, &into.After} {
		p.Finality = spreadOf(o.chain.sentBetween(p.Began, p.Ended))
	}
	into.Memory = overloadMemory{into.Before.lastMemory, into.Overload.mostMemory, into.Overload.lastMemory, into.After.lastMemory}
	into.RecoverySeconds = o.chain.findRecovery(into.Overload.Ended, into.After.Ended, half, into.Before.Finality.P99)
	return o.stopped
}

// runPhase offers transfers at a rate (0: as many as are accepted) for a time. Once the run has ended, it returns the zero value.
func (o *overload) runPhase(ctx context.Context, name string, rate float64, length time.Duration) phase {
	offering, stop := context.WithTimeout(ctx, length)
	defer stop()
	o.resetCounts()
	o.memory.most, o.memory.last = nil, nil
	began, cpu := time.Now(), ownCPU()
	senders := o.start(offering, o.clients, func(c *client.Client, i int) error { return o.offer(offering, c, i, began, rate) })
	o.report(offering, name, began, func(time.Time) { o.memory.record(offering) })
	senders.Wait()
	ended := utcMillis(time.Now())
	o.memory.record(ctx)
	if ctx.Err() != nil {
		o.stopped = cmp.Or(o.stopped, fmt.Errorf("%s: %w", name, context.Cause(ctx)))
		return phase{}
	}
	got, final := o.counts(), o.chain.between(began, ended)
	return phase{
		Began: utcMillis(began), Ended: ended, Seconds: final.Seconds, Asked: rate, OfferedPerSecond: float64(got.offered) / final.Seconds,
		TakenPerSecond: float64(got.taken) / final.Seconds, FinalPerSecond: final.TxPerSecond,
		Refused: total(got.codes), RefusedCodes: got.codes, Lost: got.lost, CPUPercent: cpuSince(began, cpu).CPUPercent,
		mostMemory: o.memory.most, lastMemory: o.memory.last,
	}
}

// stream is the transfers that one stream of requests sends next. The first ones were offered before, and are not accepted yet.
type stream struct {
	next    [][]byte
	offered int
}

// offer sends a stream's share of a rate whether or not the network accepts it. Transfers that are refused temporarily are offered again and
// count again, so that the offered rate stays constant.
func (o *overload) offer(ctx context.Context, c *client.Client, i int, began time.Time, rate float64) error {
	s, size := &o.unsent[i], o.queue.size
	for sent, failures := 0, 0; ; sent += size {
		if len(s.next) < size {
			s.next = append(s.next, o.queue.nextBatch(i)...)
		}
		o.queue.waitUntilDue(ctx, began, rate, i, sent)
		if ctx.Err() != nil {
			return nil //nolint:nilerr // the end of ctx is no failure
		}
		err := o.offerBatch(ctx, c, s, size)
		if err != nil && client.Code(err) == "" {
			failures++
			if failures > maxFailures {
				return err
			}
			pause.For(ctx, 50*time.Millisecond)
			continue
		}
		failures = 0
		if rate == 0 && s.offered > 0 {
			pause.For(ctx, poolFullBackoff)
		}
	}
}

// offerBatch offers the first n transfers of a stream once, and keeps those to offer again.
func (o *overload) offerBatch(ctx context.Context, c *client.Client, s *stream, n int) error {
	o.chain.markSent(ctx, s.next[:n], time.Time{})
	ctx, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	again, err := o.submit(ctx, c, s.next[:n])
	s.next, s.offered = slices.Concat(again, s.next[n:]), len(again)
	return err
}

// finish offers again what was offered and not accepted, and nothing new: later transfers of the same accounts depend on it. Then it waits
// until the pools are empty, and returns what is left.
func (o *overload) finish(ctx context.Context) *backlog {
	finishing, done := context.WithTimeout(ctx, finishTimeout)
	defer done()
	o.start(finishing, o.clients, func(c *client.Client, i int) error {
		for s := &o.unsent[i]; s.offered > 0 && finishing.Err() == nil; {
			if o.offerBatch(finishing, c, s, s.offered) != nil || s.offered > 0 {
				pause.For(finishing, poolFullBackoff)
			}
		}
		return nil
	}).Wait()
	return o.drain(ctx, afterLoad)
}

// recoveryStep is the resolution of the recovery time.
const recoveryStep = 250 * time.Millisecond

// findRecovery finds the first second between two times in which at least 90 % of a rate became final, with a p99 of at most
// twice the given one, or 100 ms more.
func (w *chainWatch) findRecovery(from, to time.Time, rate, p99 float64) *float64 {
	for at := from; !at.Add(time.Second).After(to); at = at.Add(recoveryStep) {
		if p := w.between(at, at.Add(time.Second)); float64(p.own) >= 0.9*rate && p.own > 0 && p.Finality.P99 <= max(2*p99, p99+100) {
			return new(at.Sub(from).Seconds())
		}
	}
	return nil
}
