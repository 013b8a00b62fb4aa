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
		Systems:  b.systems,
		Versions: map[string]string{},
	}
	if slices.Contains(b.systems, cometName) && slices.Contains(b.systems, cometLibp2pName) {
		r.Rivals = []string{cometName, cometLibp2pName}
	}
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
	if t.system == posnetName || t.system == otherName {
		return posnet.Run(ctx, b.w, t.system, s)
	}

	s.Dir, s.Records = filepath.Join(b.w.Data, t.system), b.w.Records
	if err := os.Mkdir(s.Dir, 0o700); err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(s.Dir)) }()
	variants := map[string]comet.Variant{
		cometName: comet.Tuned, cometLibp2pName: comet.Libp2p, cometDefaultName: comet.Default,
	}
	return comet.Run(ctx, s, variants[t.system])
}
