package payments

import (
	"context"
	"fmt"
	"net"
	"os"
	"slices"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/comet"
	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/round"
)

const (
	systemThis  = "this"
	systemOther = "other"
	systemMixed = "mixed"
	systemComet = "cometbft"
)

// Systems are the choices for [Settings.Systems].
var Systems = []string{systemThis, systemOther, systemMixed, systemComet}

// outages is what the rounds have measured of one system.
type outages struct {
	system, title string
	loads         map[scenario][]figure.Load
	// alone and withSpare are the milliseconds of a program that pays once, without and with a silent spare node.
	alone, withSpare []float64
}

// measureOutage runs the scenarios with each system in turn. Each round has a new network, and only one runs at a time.
func (b *benchmark) measureOutage(ctx context.Context) error {
	titles := map[string]string{systemThis: b.this.Name, systemComet: b.comet.Name}
	if b.Other != NoOther {
		titles[systemOther], titles[systemMixed] = b.other.Name, "both builds, mixed"
	}
	var all []*outages
	for _, system := range b.Systems {
		if title, ok := titles[system]; ok {
			all = append(all, &outages{system: system, title: title, loads: map[scenario][]figure.Load{}})
		}
	}
	defer b.addOutages(all)

	for range b.Rounds {
		for _, found := range all {
			measure := b.posnetOutages
			if found.system == systemComet {
				measure = b.cometOutages
			}
			if err := measure(ctx, found); err != nil {
				return fmt.Errorf("%s: %w", found.title, err)
			}
		}
	}
	return nil
}

func (b *benchmark) posnetOutages(ctx context.Context, found *outages) error {
	s, spec := b.other, fourValidators
	switch found.system {
	case systemThis:
		s = b.this
	case systemMixed:
		spec.Name = "-mixed"
		spec.Exes = map[int]string{1: b.this.Exe, 2: b.this.Exe} // half of an upgrade: every quorum needs both builds
	}
	l, err := b.open(ctx, s, spec, usualPayees)
	if err != nil {
		return err
	}
	defer l.Close()

	if found.system != systemMixed { // its client is that of the other build
		if err := found.measureSpare(ctx, l); err != nil {
			return err
		}
	}
	if err := b.runScenarios(ctx, ledgerValidators{l}, found); err != nil {
		return err
	}
	return l.verify(ctx)
}

func (b *benchmark) cometOutages(ctx context.Context, found *outages) error {
	dir, err := os.MkdirTemp(b.w.Data, systemComet)
	if err != nil {
		return err
	}
	setup := round.Setup{Exe: b.comet.Exe, Dir: dir, Records: b.w.Records, Validators: owners, Tell: func(string) {}}
	v, err := comet.StartOutage(ctx, setup)
	if err != nil {
		return err
	}
	defer v.Close()
	return b.runScenarios(ctx, v, found)
}

func (b *benchmark) runScenarios(ctx context.Context, v validators, found *outages) error {
	for _, s := range scenarios {
		load, err := s.measure(ctx, v, b.Duration)
		if err != nil {
			return fmt.Errorf("%s: %w", s, err)
		}
		found.loads[s] = append(found.loads[s], load)
		b.w.Notef("  %s, %s: %d in %.1f s, p50 %.1f ms", found.title, s, load.Final, load.Seconds, load.P50)
	}
	return nil
}

// measureSpare lists a spare node that neither answers nor refuses.
func (o *outages) measureSpare(ctx context.Context, l *ledger) error {
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer silent.Close()

	alone, err := l.payOnce(ctx)
	if err != nil {
		return err
	}
	withSpare, err := l.payOnce(ctx, "http://"+silent.Addr().String())
	if err != nil {
		return err
	}
	o.alone, o.withSpare = append(o.alone, alone), append(o.withSpare, withSpare)
	return nil
}

// payOnce returns the milliseconds in which a program starts, connects and makes one payment.
func (l *ledger) payOnce(ctx context.Context, spares ...string) (float64, error) {
	began := time.Now()
	_, err := l.run(ctx, clientGo, job{Callers: 1, Parts: 1, Spares: spares})
	return figure.Milliseconds(time.Since(began)), err
}

func (b *benchmark) addOutages(all []*outages) {
	spares := b.sheet.Table(partOutage+"/spare", "a program that pays once", figure.Column("aloneMs", "ms"),
		figure.Column("withSpareMs", "with a silent spare"), figure.Column("moreMs", "more"))

	for _, o := range all {
		if len(o.alone) > 0 {
			alone, withSpare := figure.MedianOf(o.alone), figure.MedianOf(o.withSpare)
			spares.Add(o.system, o.title, alone, withSpare, withSpare-alone)
		}

		table := b.sheet.Table(partOutage+"/"+o.system, "outages of "+o.title,
			figure.Column("perSecond", "a second"), figure.Column("p50Ms", "p50 ms"), figure.Column("p99Ms", "p99 ms"),
			figure.Column("perSecondRatio", "rate / healthy"),
			figure.Column("p50Ratio", "p50 / healthy"), figure.Column("p99Ratio", "p99 / healthy"))
		for _, s := range scenarios {
			if len(o.loads[s]) > 0 {
				values, base := o.medians(s), o.medians(scenario{healthy, s.rate, s.callers})
				table.Add(s.key(), s.String(), slices.Concat(values, ratios(values, base))...)
			}
		}
		if o.system == systemComet && len(o.loads) > 0 {
			comet.AddTimeouts(b.sheet.Table(partOutage+"/cometbftTimeoutsMs", "its timeouts, ms"))
		}
	}
}

func (o *outages) medians(s scenario) []float64 {
	return []float64{
		figure.Median(o.loads[s], figure.Load.TxPerSecond),
		figure.Median(o.loads[s], func(l figure.Load) float64 { return l.P50 }),
		figure.Median(o.loads[s], func(l figure.Load) float64 { return l.P99 }),
	}
}
