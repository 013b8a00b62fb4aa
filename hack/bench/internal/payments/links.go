package payments

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/wan"
)

// linkFindings are the figures of one system over links.
type linkFindings struct {
	Trials map[string]linkSample
	// IdleBytesPerDay is what one validator sends on a chain without payments; 0: not measured.
	IdleBytesPerDay float64
}

type linkSample struct {
	sample
	Sent float64 // bytes of all validators
	// Failure says why CometBFT did not get through the trial, which then has no figures.
	Failure string
}

func (s linkSample) bytesPerPayment() float64 { return figure.Ratio(s.Sent, float64(s.Paid)) }

// copies is how many times the size of a payment the validators send for it.
func (s linkSample) copies() float64 { return figure.Ratio(s.bytesPerPayment(), s.TxBytes) }

// figures returns a value for each of [loadFigures].
func (f linkFindings) figures(t trial) []float64 {
	got, measured := f.Trials[t.key]
	if !measured || got.Failure != "" {
		return slices.Repeat([]float64{math.NaN()}, len(loadFigures))
	}
	return []float64{got.PerSecond, got.P50, got.P99}
}

// measureLinks runs the trials of each system, in an enclosed process for each congestion control algorithm.
func (b *benchmark) measureLinks(ctx context.Context) error {
	titles, all := b.systemTitles(), map[string]linkFindings{}
	for _, system := range b.Systems {
		title, ok := titles[system]
		if !ok || system == systemMixed {
			continue
		}

		found := linkFindings{Trials: map[string]linkSample{}}
		for _, congestion := range []wan.Congestion{wan.CUBIC, wan.BBR} {
			part, err := b.enclose(ctx, b.linksJob(system, title, congestion))
			if err != nil {
				return fmt.Errorf("%s: %w", title, err)
			}
			maps.Copy(found.Trials, part.Trials)
			found.IdleBytesPerDay += part.IdleBytesPerDay
		}
		all[system] = found
		b.addLinks(system, title, found)
	}

	b.addBetterLinks(all)
	return nil
}

func (b *benchmark) linksJob(system, title string, congestion wan.Congestion) linksJob {
	j := linksJob{System: system, Build: b.comet, Congestion: congestion, Duration: b.Duration}
	switch system {
	case systemThis:
		j.Build, j.Payers = b.this.Build, b.this.payers
		if congestion == wan.CUBIC {
			j.Idle = b.Idle
		}
	case systemOther:
		j.Build, j.Payers = b.other.Build, b.other.payers
	}
	j.Build.Name = title
	return j
}

func (b *benchmark) addLinks(system, title string, found linkFindings) {
	_, isComet := cometVariants[system]
	columns := []figure.Name{figure.Column("perSecond", "a second"), figure.Column("p50Ms", "p50 ms"), figure.Column("p99Ms", "p99 ms")}
	if !isComet {
		columns = append(columns, figure.Column("rounds", "rounds"), figure.Column("failedRounds", "failed"),
			figure.Column("sentBytes", "bytes a payment"), figure.Column("copies", "times its size"))
	}

	table := b.sheet.Table(partLinks+"/"+system, "four validators of "+title, columns...)
	for _, t := range trials {
		got, tried := found.Trials[t.key]
		if !tried {
			continue
		}
		values := found.figures(t)
		if !isComet {
			values = append(values, got.Rounds, got.Rounds-got.Heights, got.bytesPerPayment(), got.copies())
		}
		table.Add(t.key, t.title, values...).Remark = got.Failure
	}

	if found.IdleBytesPerDay > 0 {
		egress := b.sheet.Table("egress", "egress")
		egress.Add("idleMBPerDay", "an idle validator, MB a day", found.IdleBytesPerDay/1e6)
		egress.Add("paymentBytes", "size of a payment, bytes", found.Trials[bytesTrial].TxBytes)
	}
}

// addBetterLinks compares this build with CometBFT, if both of its transports have run.
func (b *benchmark) addBetterLinks(all map[string]linkFindings) {
	own, ranOwn := all[systemComet]
	libp2p, ranLibp2p := all[systemLibp2p]
	if !ranOwn || !ranLibp2p {
		return
	}

	table := b.newBetterTable(partLinks)
	for _, t := range trials {
		table.add(t.key, t.title, t.rate > 0, all[systemThis].figures(t), own.figures(t), libp2p.figures(t))
	}
}
