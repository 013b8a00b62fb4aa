// Package workspace is where a benchmark works: its directory, the programs that it builds, and its progress.
//
// One benchmark at a time owns the directory. Programs stay there for the next run, logs until the next run, and the data
// of networks until the benchmark ends.
package workspace

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/proc"
)

// Options say where to work.
type Options struct {
	Root   string // posnet's source tree
	Dir    string // on a disk
	Posnet string // the program to measure, with posnet-lab beside it; "": [Workspace.BuildPosnet] builds it
	Port   int    // the first of [Ports] consecutive ports

	// Tell shows a line of progress that the next one replaces, and Note one that stays. Both are safe for concurrent use.
	Tell, Note func(text string)
}

// Ports is how many ports a benchmark may use.
const Ports = 120

// Workspace is a directory that this process owns.
type Workspace struct {
	Options
	Bin     string // programs
	Records string // records and logs of processes
	Data    string // what [Workspace.Close] removes
	Machine figure.Machine

	lock *os.File
}

// Open takes the directory, and removes the processes and files that an earlier run has left.
func Open(o Options) (*Workspace, error) {
	w := &Workspace{
		Options: o,
		Bin:     filepath.Join(o.Dir, "bin"),
		Records: filepath.Join(o.Dir, "run"),
		Data:    filepath.Join(o.Dir, "data"),
		Machine: figure.Machine{CPU: proc.CPUModel(), Cores: runtime.NumCPU()},
	}
	if err := os.MkdirAll(w.Bin, 0o750); err != nil {
		return nil, fmt.Errorf("make the benchmark's directory: %w", err)
	}

	var err error
	if w.Machine.Filesystem, err = proc.Filesystem(w.Dir); err != nil {
		return nil, err
	}
	if w.lock, err = proc.Lock(w.Dir); err != nil {
		return nil, err
	}
	if err := w.clean(); err != nil {
		return nil, errors.Join(fmt.Errorf("remove what an earlier run left: %w", err), w.lock.Close())
	}
	return w, nil
}

func (w *Workspace) clean() error {
	ended, err := proc.Clean(w.Records)
	if err != nil {
		return err
	}
	if ended > 0 {
		w.Notef("ended %d processes that an earlier run left", ended)
	}

	logs, _ := filepath.Glob(filepath.Join(w.Records, "*.log"))
	for _, log := range logs {
		err = errors.Join(err, os.Remove(log))
	}
	return errors.Join(err, os.RemoveAll(w.Data), os.MkdirAll(w.Data, 0o700), os.MkdirAll(w.Records, 0o750))
}

// Close removes the data, and frees the directory.
func (w *Workspace) Close() error { return errors.Join(os.RemoveAll(w.Data), w.lock.Close()) }

// Notef is Note with a format.
func (w *Workspace) Notef(format string, args ...any) { w.Note(fmt.Sprintf(format, args...)) }

// Pause waits for a time, or returns the reason why ctx has ended.
func Pause(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(d):
		return nil
	}
}

// Await calls check until it succeeds. After the limit it returns the last error. A [Fatal] error ends it at once.
func Await(ctx context.Context, limit time.Duration, check func() error) error {
	deadline := time.Now().Add(limit)
	for {
		err := check()
		_, fatal := errors.AsType[fatalError](err)
		if err == nil || fatal {
			return err
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("after %s: %w", limit, err)
		}
		if err := Pause(ctx, 20*time.Millisecond); err != nil {
			return err
		}
	}
}

type fatalError struct{ error }

// Fatal marks an error after which [Await] does not try again.
func Fatal(err error) error { return fatalError{err} }
