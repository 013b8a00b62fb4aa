package proc

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"
)

// Command is a program to run. Only Name and Exe are required.
type Command struct {
	Name string // of its log, and in errors
	Exe  string
	Args []string
	Dir  string   // its working directory
	Env  []string // in addition to the environment of this process
	// Unset is a prefix of variables that it does not inherit; "": none.
	Unset string

	// Stdout and Stderr replace the log for one kind of output.
	Stdout, Stderr io.Writer
	// Attributes choose its user and its namespaces.
	Attributes syscall.SysProcAttr
	// Group sends signals to its children too. It is for programs that do not pass them on.
	Group bool
}

// Process is a program that runs.
type Process struct {
	Name  string
	cmd   *exec.Cmd
	group bool
	log   string
	ended chan struct{}
	err   error // why it ended; read after ended
}

// Start runs a program in the background. dir remembers it, and its output
// goes to the file NAME.log there.
func Start(dir, name, exe string, args ...string) (*Process, error) {
	return Command{Name: name, Exe: exe, Args: args}.Start(dir)
}

// Output runs a program to its end, or until ctx ends, and returns what it
// wrote to its standard output, also when it failed. Otherwise it is as Start.
func Output(ctx context.Context, dir, name, exe string, args ...string) ([]byte, error) {
	return Command{Name: name, Exe: exe, Args: args}.Output(ctx, dir)
}

// Output is [Command.Run], and returns the standard output, also after a failure.
func (c Command) Output(ctx context.Context, dir string) ([]byte, error) {
	var out bytes.Buffer
	c.Stdout = &out
	_, err := c.Run(ctx, dir)
	return out.Bytes(), err
}

// Run runs the program to its end, or until ctx ends. It returns the CPU time of the program in seconds.
func (c Command) Run(ctx context.Context, dir string) (float64, error) {
	if ctx.Err() != nil {
		return 0, context.Cause(ctx)
	}
	p, err := c.Start(dir)
	if err != nil {
		return 0, err
	}

	select {
	case <-p.ended:
	case <-ctx.Done():
		return 0, errors.Join(context.Cause(ctx), p.Stop())
	}
	if p.err != nil {
		return 0, p.Failure()
	}
	return (p.cmd.ProcessState.UserTime() + p.cmd.ProcessState.SystemTime()).Seconds(), nil
}

// Start runs the program in the background. dir remembers it, and holds its log.
func (c Command) Start(dir string) (*Process, error) {
	p := &Process{Name: c.Name, group: c.Group, log: filepath.Join(dir, c.Name+".log"), ended: make(chan struct{})}
	out, err := os.OpenFile(p.log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", c.Name, err)
	}

	p.cmd = exec.CommandContext(context.Background(), c.Exe, c.Args...) // Stop ends it, gently
	p.cmd.Dir = c.Dir
	p.cmd.Env = append(slices.DeleteFunc(p.cmd.Environ(), c.unsets), c.Env...)
	p.cmd.Stdout = cmp.Or[io.Writer](c.Stdout, out)
	p.cmd.Stderr = cmp.Or[io.Writer](c.Stderr, out)
	p.cmd.WaitDelay = time.Second // a child of it that lives on may hold a pipe

	// Ctrl-C is for the benchmark alone, which then ends all in order; and if the
	// benchmark is killed, the kernel tells the process.
	c.Attributes.Setpgid, c.Attributes.Pdeathsig = true, syscall.SIGTERM
	p.cmd.SysProcAttr = &c.Attributes

	started := make(chan error)
	go func() {
		// The kernel sends that signal when the thread ends that started the process,
		// so this one must stay until it is over.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		defer out.Close()
		if err := p.cmd.Start(); err != nil {
			started <- fmt.Errorf("start %s: %w", c.Name, err)
			return
		}
		started <- Remember(dir, p.PID(), c.Exe) // before the wait: until then its id is its own
		p.err = p.cmd.Wait()
		_ = Forget(dir, p.cmd.Process.Pid) // Clean finds that it has ended
		close(p.ended)
	}()
	if err := <-started; err != nil {
		if p.cmd.Process != nil {
			err = errors.Join(err, p.Stop())
		}
		return nil, err
	}
	return p, nil
}

func (c Command) unsets(variable string) bool {
	return c.Unset != "" && strings.HasPrefix(variable, c.Unset)
}

// PID is its process id.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Ended is closed when it has ended.
func (p *Process) Ended() <-chan struct{} { return p.ended }

// Running reports whether it has not ended yet.
func (p *Process) Running() bool {
	select {
	case <-p.ended:
		return false
	default:
		return true
	}
}

// Log is the file with its output.
func (p *Process) Log() string { return p.log }

// Failure says why it ended by itself, with the last line it wrote.
func (p *Process) Failure() error {
	return fmt.Errorf("%s ended by itself (%v): %s", p.Name, p.err, lastLine(p.log))
}

// patience is how long a process may take to stop when asked to.
const patience = 15 * time.Second

// Stop asks it to end, waits, and makes it end if need be.
func (p *Process) Stop() error {
	p.signal(syscall.SIGTERM)
	select {
	case <-p.ended:
		return nil
	case <-time.After(patience):
	}
	p.Kill()
	return fmt.Errorf("%s did not stop within %s and was killed", p.Name, patience)
}

// Kill ends it at once, as a crash would.
func (p *Process) Kill() {
	p.signal(syscall.SIGKILL)
	<-p.ended
}

// signal does nothing if the process has ended.
func (p *Process) signal(sig syscall.Signal) {
	err := p.cmd.Process.Signal(sig)
	if err == nil && p.group {
		_ = syscall.Kill(-p.PID(), sig) // the group may have ended meanwhile
	}
}

// lastLine of a log, for messages.
func lastLine(file string) string {
	b, err := os.ReadFile(file)
	if err != nil {
		return err.Error()
	}
	text := strings.TrimSpace(string(b))
	if text == "" {
		return "it wrote nothing"
	}
	return text[strings.LastIndexByte(text, '\n')+1:]
}
