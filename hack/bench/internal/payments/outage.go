package payments

import (
	"cmp"
	"context"
	"errors"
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
	systemThis   = "this"
	systemOther  = "other"
	systemMixed  = "mixed"
	systemComet  = "cometbft"
	systemLibp2p = "cometbft-libp2p"
)

// Systems are the choices for [Settings.Systems].
var Systems = []string{systemThis, systemOther, systemMixed, systemComet, systemLibp2p}

// cometVariants are the systems that are CometBFT.
var cometVariants = map[string]comet.Variant{systemComet: comet.Tuned, systemLibp2p: comet.Libp2p}

// outages is what the rounds have measured of one system.
type outages struct {
	system, title string
	loads         map[scenario][]figure.Load
	// failures has an error for each round in which CometBFT did not get through a scenario.
	failures map[scenario][]error
	// alone and withSpare are the milliseconds of a program that pays once, without and with a silent spare node.
	alone, withSpare []float64
}

// systemTitles has the title of each of the [Systems] that this run can measure.
func (b *benchmark) systemTitles() map[string]string {
	titles := map[string]string{systemThis: b.this.Name, systemComet: b.comet.Name, systemLibp2p: b.comet.Name + " with libp2p"}
	if b.Other != NoOther {
		titles[systemOther], titles[systemMixed] = b.other.Name, "both builds, mixed"
	}
	return titles
}

// measureOutage runs the scenarios with each system in turn. Each round has a new network, and only one runs at a time.
func (b *benchmark) measureOutage(ctx context.Context) error {
	titles := b.systemTitles()
	var all []*outages
	for _, system := range b.Systems {
		if title, ok := titles[system]; ok {
			all = append(all, &outages{
				system: system, title: title, loads: map[scenario][]figure.Load{}, failures: map[scenario][]error{},
			})
		}
	}
	defer b.addOutages(all)

	for range b.Rounds {
		for _, found := range all {
			measure := b.posnetOutages
			if _, ok := cometVariants[found.system]; ok {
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
	for _, s := range scenarios {
		if err := b.runScenario(ctx, ledgerValidators{l}, s, found); err != nil {
			return fmt.Errorf("%s: %w", s, err)
		}
	}
	return l.verify(ctx)
}

func (b *benchmark) cometOutages(ctx context.Context, found *outages) error {
	for left := scenarios; len(left) > 0; {
		dir, err := os.MkdirTemp(b.w.Data, found.system)
		if err != nil {
			return err
		}
		setup := round.Setup{Exe: b.comet.Exe, Dir: dir, Records: b.w.Records, Validators: owners, Tell: func(string) {}}
		v, err := comet.StartOutage(ctx, setup, cometVariants[found.system])
		if err != nil {
			return err
		}
		left = b.runUntilFailure(ctx, v, left, found)
		v.Close()
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
	}
	return nil
}

// runUntilFailure returns the scenarios after the first that fails, which need a new network. A failure of CometBFT is
// a finding, and does not end the benchmark.
func (b *benchmark) runUntilFailure(ctx context.Context, v validators, list []scenario, found *outages) []scenario {
	for i, s := range list {
		err := b.runScenario(ctx, v, s, found)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			found.failures[s] = append(found.failures[s], err)
			b.w.Notef("  %s, %s: %v", found.title, s, err)
			return list[i+1:]
		}
	}
	return nil
}

func (b *benchmark) runScenario(ctx context.Context, v validators, s scenario, found *outages) error {
	load, err := s.measure(ctx, v, b.Duration)
	if err == nil || errors.Is(err, errNoReturn) { // the load before that error is complete
		found.loads[s] = append(found.loads[s], load)
		b.w.Notef("  %s, %s: %d in %.1f s, p50 %.1f ms", found.title, s, load.Final, load.Seconds, load.P50)
	}
	return err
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
			if len(o.loads[s]) > 0 || len(o.failures[s]) > 0 {
				values, base := o.medians(s), o.medians(scenario{healthy, s.rate, s.callers})
				table.Add(s.key(), s.String(), slices.Concat(values, ratios(values, base))...).Remark = o.remark(s)
			}
		}
	}

	b.addBetterTransport(all)
	ranComet := slices.ContainsFunc(all, func(o *outages) bool {
		_, ok := cometVariants[o.system]
		return ok && len(o.loads) > 0
	})
	if ranComet {
		comet.AddTimeouts(b.sheet.Table(partOutage+"/cometbftTimeoutsMs", "timeouts of CometBFT, ms"))
	}
}

// addBetterTransport divides each figure of this build by that of the transport that is better for CometBFT.
func (b *benchmark) addBetterTransport(all []*outages) {
	bySystem := map[string]*outages{}
	for _, o := range all {
		bySystem[o.system] = o
	}
	this, own, libp2p := cmp.Or(bySystem[systemThis], &outages{}), bySystem[systemComet], bySystem[systemLibp2p]
	if own == nil || libp2p == nil {
		return
	}

	table := b.newBetterTable(partOutage)
	for _, s := range scenarios {
		table.add(s.key(), s.String(), s.rate > 0, this.medians(s), own.medians(s), libp2p.medians(s))
	}
}

// remark says how often a scenario failed, and why it did the first time.
func (o *outages) remark(s scenario) string {
	if len(o.failures[s]) == 0 {
		return ""
	}
	return fmt.Sprintf("failed in %d of the rounds: %v", len(o.failures[s]), o.failures[s][0])
}

// loadFigures are the figures of a load that all systems have.
var loadFigures = []struct {
	key, title string
	better     figure.Direction
	of         func(figure.Load) float64
}{
	{"perSecond", "a second", figure.More, figure.Load.TxPerSecond},
	{"p50Ms", "p50 ms", figure.Less, func(l figure.Load) float64 { return l.P50 }},
	{"p99Ms", "p99 ms", figure.Less, func(l figure.Load) float64 { return l.P99 }},
}

// medians returns a value for each of [loadFigures].
func (o *outages) medians(s scenario) []float64 {
	var values []float64
	for _, f := range loadFigures {
		values = append(values, figure.Median(o.loads[s], f.of))
	}
	return values
}
