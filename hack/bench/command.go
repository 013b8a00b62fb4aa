package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// benchmark measures, and puts the figures on the sheet.
type benchmark func(context.Context, *workspace.Workspace, *figure.Sheet) error

// command is a benchmark with its flags.
type command struct {
	name, summary string
	declare       func(*flag.FlagSet) benchmark
	quick         string // the flags for which --quick stands
	noProgram     bool   // it does not run posnet
}

// request is a command whose flags have been read.
type request struct {
	command
	place
	measure benchmark
	flags   *flag.FlagSet
	isQuick bool
}

// parse reads the flags of a command. Those on the command line win over those of --quick.
func (c command) parse(args []string, help io.Writer) (*request, error) {
	r, err := c.parseOnce(args, help)
	if err == nil && r.isQuick {
		return c.parseOnce(append(strings.Fields(c.quick), args...), help)
	}
	return r, err
}

func (c command) parseOnce(args []string, help io.Writer) (*request, error) {
	f := flag.NewFlagSet(c.name, flag.ContinueOnError)
	r := &request{command: c, measure: c.declare(f), flags: f}
	r.place.declare(f)
	f.BoolVar(&r.isQuick, "quick", false, "a first look: "+c.quick)

	f.SetOutput(io.Discard) // the caller reports the error
	err := f.Parse(args)
	if errors.Is(err, flag.ErrHelp) {
		fmt.Fprintf(help, "%s\n\nusage: bench %s [flags]\n\n", c.summary, c.name)
		f.SetOutput(help)
		f.PrintDefaults()
	}
	if err != nil {
		return nil, err
	}
	if f.NArg() > 0 {
		return nil, fmt.Errorf("%q is no flag", f.Arg(0))
	}
	return r, r.resolve()
}

// run measures, and prints what was measured even if not all was.
func (r *request) run(ctx context.Context, tell *progress) error {
	w, err := r.open(tell)
	if err != nil {
		return err
	}

	sheet := &figure.Sheet{Machine: w.Machine}
	if !r.noProgram {
		sheet.Version, err = w.BuildPosnet(ctx)
	}
	if err == nil {
		err = r.measure(ctx, w, sheet)
	}
	if err != nil {
		err = fmt.Errorf("%w (logs in %s)", err, w.Records)
	}

	tell.clear()
	return errors.Join(err, sheet.Write(os.Stdout), w.Close())
}
