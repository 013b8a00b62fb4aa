package payments

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/comet"
	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/posnet"
	"github.com/posnet/posnet/hack/bench/internal/round"
	"github.com/posnet/posnet/hack/bench/internal/wan"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// distantOwners are four validators and their links.
type distantOwners struct {
	*ledger
	wan *wan.WAN
}

// measureOwners is the work of the enclosed process for a build of posnet.
func measureOwners(ctx context.Context, w *workspace.Workspace, links *wan.WAN, j linksJob) (linkFindings, error) {
	spec := posnet.Spec{Name: j.System, Exe: j.Build.Exe, Validators: owners, Hosts: links.Hosts}
	l, err := openLedger(ctx, w, spec, j.Payers, usualPayees)
	if err != nil {
		return linkFindings{}, err
	}
	defer l.Close()
	o := distantOwners{l, links}

	found := linkFindings{Trials: map[string]linkSample{}}
	for _, t := range j.trials() {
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

	client := clientGo
	switch {
	case t.batch > 0:
		client = batches
	case t.rate > 0:
		client = paced
	}

	before := o.wan.Sent()
	got, err := o.run(ctx, client, job{
		Callers: t.callers, Rate: t.rate, Random: true, Batch: t.batch, Parts: 1,
		meanwhile: t.meanwhile(ledgerValidators{o.ledger}, unit),
	})
	return linkSample{sample: got, Sent: o.wan.Sent() - before}, err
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

// measureCometOwners is [measureOwners] for CometBFT. A trial that it fails is a finding, and does not end the benchmark.
func measureCometOwners(ctx context.Context, w *workspace.Workspace, links *wan.WAN, j linksJob) (linkFindings, error) {
	found := linkFindings{Trials: map[string]linkSample{}}
	for _, t := range j.trials() {
		load, err := tryComet(ctx, w, links, j, t)
		if ctx.Err() != nil {
			return linkFindings{}, context.Cause(ctx)
		}
		if err != nil {
			found.Trials[t.key] = linkSample{Failure: "failed: " + err.Error()}
			w.Notef("  %s, %s: %v", j.Build.Name, t.title, err)
			continue
		}

		got := sample{Paid: load.Final, PerSecond: load.TxPerSecond(), P50: load.P50, P99: load.P99}
		found.Trials[t.key] = linkSample{sample: got}
		w.Notef("  %s, %s: %s", j.Build.Name, t.title, got)
	}
	return found, nil
}

// tryComet runs a trial on a new network, which the failure of an earlier trial cannot have damaged.
func tryComet(ctx context.Context, w *workspace.Workspace, links *wan.WAN, j linksJob, t trial) (figure.Load, error) {
	dir, err := os.MkdirTemp(w.Data, j.System)
	if err != nil {
		return figure.Load{}, err
	}
	links.SetLink(t.link)
	setup := round.Setup{Exe: j.Build.Exe, Dir: dir, Records: w.Records, Validators: owners, Hosts: links.Hosts, Tell: func(string) {}}
	v, err := comet.StartOutage(ctx, setup, cometVariants[j.System])
	if err != nil {
		return figure.Load{}, err
	}
	defer v.Close()
	v.RandomArrivals = true

	if _, err := v.Load(ctx, steadyRate, 0, pause(warmup)); err != nil {
		return figure.Load{}, err
	}
	return v.Load(ctx, t.rate, t.callers, t.meanwhile(v, j.Duration))
}
