package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/posnet/posnet/hack/bench/internal/comet"
	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/posnet"
	"github.com/posnet/posnet/hack/bench/internal/round"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// bench is the command chain or curve.
type bench struct {
	*options
	w        *workspace.Workspace
	tell     *progress
	programs map[string]program
}

// chain reads the flags of the commands chain and curve.
func chain(args []string, help io.Writer) (work, error) {
	o, err := parse(args, help)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context, tell *progress) error {
		w, err := o.open(tell)
		if err != nil {
			return err
		}
		b := &bench{options: o, w: w, tell: tell}
		return errors.Join(b.all(ctx), w.Close())
	}, nil
}

// all measures, and tells what was measured even if not all was.
func (b *bench) all(ctx context.Context) error {
	if len(b.curve) > 0 {
		curve, err := b.runCurve(ctx)
		b.tell.clear()
		if len(curve.Points) > 0 {
			err = errors.Join(err, curve.Table(os.Stdout), curve.JSON(os.Stdout))
		}
		return err
	}
	report, err := b.run(ctx)
	b.tell.clear()
	if len(report.Runs) > 0 {
		err = errors.Join(err, report.Table(os.Stdout), report.JSON(os.Stdout))
	}
	return err
}

// run measures all turns. What was measured until an error comes is returned
// with it.
func (b *bench) run(ctx context.Context) (*figure.Report, error) {
	r := &figure.Report{
		Machine:  b.w.Machine,
		Setting:  figure.Setting{Validators: b.validators, Rounds: b.rounds, Seconds: b.duration.Seconds(), Rate: b.rate},
		Versions: map[string]string{},
	}
	r.Comparison, r.SameWork = comparisons(b.systems)
	if err := b.build(ctx, r); err != nil {
		return r, err
	}
	for _, t := range plan(b.rounds, b.systems) {
		b.tell.prefix = fmt.Sprintf("%d/%d %s: ", t.round, b.rounds, t.system)
		one, err := b.turn(ctx, t)
		if err != nil {
			return r, fmt.Errorf("round %d of %s: %w (logs in %s)", t.round, t.system, err, b.w.Records)
		}
		r.Runs = append(r.Runs, one)
		b.tell.note(fmt.Sprintf("%.0f final a second, p50 %.0f ms, one at a time %.1f ms",
			one.Peak.TxPerSecond(), one.Peak.P50, one.IdleP50))
	}
	b.tell.prefix = ""
	return r, nil
}

// comparisons keeps the systems that verify signatures apart from the rest of CometBFT, so that a ratio never mixes them.
// sameWork is empty if only one kind is measured.
func comparisons(systems []string) (first, sameWork figure.Comparison) {
	plain := slices.DeleteFunc(slices.Clone(systems), verifies)
	verifying := slices.DeleteFunc(slices.Clone(systems), func(s string) bool { return !verifies(s) && !isPosnet(s) })
	first = figure.Comparison{Systems: plain, Rivals: bothOf(plain, cometName, cometLibp2pName)}
	sameWork = figure.Comparison{Systems: verifying, Rivals: bothOf(verifying, verifyingName, verifyingLibp2pName)}

	switch {
	case len(plain) == len(systems):
		return first, figure.Comparison{}
	case len(verifying) == len(systems):
		return sameWork, figure.Comparison{}
	}
	return first, sameWork
}

// bothOf returns two transports if both are among the systems, and otherwise nil.
func bothOf(systems []string, own, libp2p string) []string {
	if slices.Contains(systems, own) && slices.Contains(systems, libp2p) {
		return []string{own, libp2p}
	}
	return nil
}

func isPosnet(system string) bool { return system == posnetName || system == otherName }

// build makes the programs.
func (b *bench) build(ctx context.Context, r *figure.Report) error {
	b.programs = map[string]program{}
	for _, s := range b.systems {
		var p program
		var err error
		switch s {
		case posnetName:
			p.version, err = b.w.BuildPosnet(ctx)
		case otherName:
			p, err = buildOther(ctx, b.w, b.other)
		case verifyingName, verifyingLibp2pName:
			p, err = buildVerifying(ctx, b.w)
		default:
			p, err = buildComet(ctx, b.w)
		}
		if err != nil {
			return err
		}
		b.programs[s], r.Versions[s] = p, p.version
	}
	return nil
}

// setup is one round with so many validators.
func (b *bench) setup(validators int) round.Setup {
	return round.Setup{
		Validators: validators, Idle: b.idle,
		Warmup: b.warmup, Duration: b.duration, Rate: b.rate, InFlight: b.inFlight, Tell: b.tell.tell,
	}
}

// turn measures one system once, and removes its data.
func (b *bench) turn(ctx context.Context, t turn) (r figure.Run, err error) {
	s := b.setup(b.validators)
	s.Exe = b.programs[t.system].exe
	if isPosnet(t.system) {
		return posnet.Run(ctx, b.w, t.system, s)
	}

	s.Dir, s.Records = filepath.Join(b.w.Data, t.system), b.w.Records
	if err := os.Mkdir(s.Dir, 0o700); err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(s.Dir)) }()
	variants := map[string]comet.Variant{
		cometName: comet.Tuned, cometLibp2pName: comet.Libp2p, cometDefaultName: comet.Default,
		verifyingName: comet.Tuned, verifyingLibp2pName: comet.Libp2p,
	}
	v := variants[t.system]
	v.Name = t.system
	return comet.Run(ctx, s, v)
}
