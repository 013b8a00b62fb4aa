package payments

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/posnet"
	"github.com/posnet/posnet/hack/bench/internal/wan"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// owners is the number of validators, each on a host of its own.
const owners = 4

var (
	near    = wan.Link{}
	distant = wan.Link{Delay: 40 * time.Millisecond}
	slow    = wan.Link{Delay: 40 * time.Millisecond, BitsPerSecond: 10e6}
)

// bytesTrial is the key of the trial that gives the size of a payment.
const bytesTrial = "40ms/batches"

// trial is a load over a link. Callers use the Go client. Batches are the same load for every build, whatever
// its client can do, so only they are compared.
type trial struct {
	key, title     string
	link           wan.Link
	callers, batch int
	length         int // in multiples of the settings' duration
}

var trials = []trial{
	{key: "unlimited/1", title: "unlimited, 1 at once", link: near, callers: 1, length: 1},
	{key: "unlimited/100", title: "unlimited, 100 at once", link: near, callers: manyCallers, length: 1},
	{key: "40ms/1", title: "40 ms, 1 at once", link: distant, callers: 1, length: 1},
	{key: "40ms/100", title: "40 ms, 100 at once", link: distant, callers: manyCallers, length: 2},
	{key: bytesTrial, title: "40 ms, batches of 150", link: distant, batch: 150, length: 2},
	{key: "40ms-10mbit/1", title: "40 ms, 10 Mbit/s, 1 at once", link: slow, callers: 1, length: 1},
	{key: "40ms-10mbit/100", title: "40 ms, 10 Mbit/s, 100 at once", link: slow, callers: manyCallers, length: 2},
	{key: "40ms-10mbit/batches", title: "40 ms, 10 Mbit/s, batches of 500", link: slow, batch: 500, length: 4},
}

// linkFindings are the figures of one build over links.
type linkFindings struct {
	Trials map[string]linkSample
	// IdleBytesPerDay is what one validator sends on a chain without payments; 0: not measured.
	IdleBytesPerDay float64
}

type linkSample struct {
	sample
	Sent float64 // bytes of all validators
}

func (s linkSample) bytesPerPayment() float64 { return figure.Ratio(s.Sent, float64(s.Paid)) }

// copies is how many times the size of a payment the validators send for it.
func (s linkSample) copies() float64 { return figure.Ratio(s.bytesPerPayment(), s.TxBytes) }

// measureLinks runs the trials of each build in an enclosed process.
func (b *benchmark) measureLinks(ctx context.Context) error {
	for _, s := range b.sides {
		j := linksJob{Key: s.key, Build: s.Build, Payers: s.payers, Duration: b.Duration, Idle: b.Idle}
		if s == b.other {
			j.OnlyBatches, j.Idle = true, 0
		}

		found, err := b.enclose(ctx, j)
		if err != nil {
			return fmt.Errorf("%s: %w", s.Name, err)
		}
		b.addLinks(s, found)
	}
	return nil
}

func (b *benchmark) addLinks(s *side, found linkFindings) {
	table := b.sheet.Table("links/"+s.key, "four validators of "+s.Name,
		figure.Column("perSecond", "a second"), figure.Column("p50Ms", "p50 ms"), figure.Column("p99Ms", "p99 ms"),
		figure.Column("rounds", "rounds"), figure.Column("failedRounds", "failed"),
		figure.Column("sentBytes", "bytes a payment"), figure.Column("copies", "times its size"))
	for _, t := range trials {
		if got, measured := found.Trials[t.key]; measured {
			table.Add(t.key, t.title,
				got.PerSecond, got.P50, got.P99, got.Rounds, got.Rounds-got.Heights, got.bytesPerPayment(), got.copies())
		}
	}

	if found.IdleBytesPerDay > 0 {
		egress := b.sheet.Table("egress", "egress")
		egress.Add("idleMBPerDay", "an idle validator, MB a day", found.IdleBytesPerDay/1e6)
		egress.Add("paymentBytes", "size of a payment, bytes", found.Trials[bytesTrial].TxBytes)
	}
}

// distantOwners are four validators and their links.
type distantOwners struct {
	*ledger
	wan *wan.WAN
}

// measureOwners is the work of the enclosed process.
func measureOwners(ctx context.Context, w *workspace.Workspace, links *wan.WAN, j linksJob) (linkFindings, error) {
	spec := posnet.Spec{Name: j.Key, Exe: j.Build.Exe, Validators: owners, Hosts: links.Hosts}
	l, err := openLedger(ctx, w, spec, j.Payers, usualPayees)
	if err != nil {
		return linkFindings{}, err
	}
	defer l.Close()
	o := distantOwners{l, links}

	found := linkFindings{Trials: map[string]linkSample{}}
	for _, t := range trials {
		if j.OnlyBatches && t.batch == 0 {
			continue
		}
		got, err := o.try(ctx, t, j.Duration)
		if err != nil {
			return linkFindings{}, fmt.Errorf("%s: %w", t.title, err)
		}
		found.Trials[t.key] = got
		w.Notef("  %s, %s: %s", j.Build.Name, t.title, got)
	}
	if err := l.verify(ctx); err != nil {
		return linkFindings{}, err
	}

	if j.Idle > 0 {
		w.Notef("  %s, idle for %s", j.Build.Name, j.Idle)
		found.IdleBytesPerDay, err = o.idleEgress(ctx, j.Idle)
	}
	return found, err
}

func (o distantOwners) try(ctx context.Context, t trial, unit time.Duration) (linkSample, error) {
	// Connections adapt to the link, and the rest of the last load arrives.
	o.wan.SetLink(t.link)
	if _, err := o.pay(ctx, calling{client: clientGo, callers: 1}, unit/4); err != nil {
		return linkSample{}, err
	}

	var got sample
	var err error
	before, duration := o.wan.Sent(), time.Duration(t.length)*unit
	if t.batch > 0 {
		got, err = o.run(ctx, batches, job{Batch: t.batch, Parts: 1, Seconds: duration.Seconds()})
	} else {
		got, err = o.pay(ctx, calling{client: clientGo, callers: t.callers}, duration)
	}
	return linkSample{got, o.wan.Sent() - before}, err
}

// idleEgress scales what a validator sends during some time to a day.
func (o distantOwners) idleEgress(ctx context.Context, duration time.Duration) (float64, error) {
	o.wan.SetLink(distant)
	if err := workspace.Pause(ctx, duration/3); err != nil { // gossip about the last payments ends
		return 0, err
	}

	before := o.wan.Sent()
	if err := workspace.Pause(ctx, duration); err != nil {
		return 0, err
	}
	const day = 24 * time.Hour
	return (o.wan.Sent() - before) / owners * day.Seconds() / duration.Seconds(), o.Failure()
}
