package pgtest

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"syscall"
	"time"

	"github.com/posnet/posnet/pkg/pause"
)

// Start starts a server that is down, and waits until it answers.
func (s *Server) Start() {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), patience)
	defer cancel()

	for {
		// After a kill, a new server exits as long as a process of the old one still has the shared memory.
		if !s.isRunning() {
			s.launch(s.command("postgres", "-D", "data", "-k", s.dir, "-h", s.listen, "-p", strconv.Itoa(int(s.port))))
		}
		_, err := s.Query(ctx, "SELECT")
		if err == nil {
			return
		}

		if !pause.For(ctx, 50*time.Millisecond) {
			s.t.Fatalf("PostgreSQL does not answer: %v\n%s", err, s.logTail())
		}
	}
}

func (s *Server) logFile() string { return filepath.Join(s.dir, "log") }

func (s *Server) logTail() []byte {
	log, _ := os.ReadFile(s.logFile())
	return log[max(0, len(log)-4000):]
}

func (s *Server) isRunning() bool {
	if s.process == nil {
		return false
	}
	select {
	case <-s.ended:
		return false
	default:
		return true
	}
}

func (s *Server) launch(process *exec.Cmd) {
	log, err := os.OpenFile(s.logFile(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	s.must(err)
	defer log.Close()

	process.Stdout = log
	process.Stderr = log

	started := make(chan error)
	ended := make(chan struct{})
	go func() {
		// The server ends with the thread that starts it, so no other goroutine may take that thread and end it.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()

		started <- process.Start()
		_ = process.Wait() // a killed server has no exit code of interest
		close(ended)
	}()
	s.must(<-started)

	s.process = process
	s.ended = ended
}

// Stop shuts the server down, and returns the CPU time that all its processes have used since it started.
func (s *Server) Stop() time.Duration {
	if s.process == nil {
		return 0
	}
	_ = s.process.Process.Signal(syscall.SIGINT) // a fast shutdown
	<-s.ended

	state := s.process.ProcessState
	s.process = nil
	return state.UserTime() + state.SystemTime()
}

// Kill ends the server with SIGKILL, and the connections that have an application name. Its other processes then exit.
func (s *Server) Kill() {
	s.t.Helper()
	backends := s.Must(s.t, `SELECT pid FROM pg_stat_activity WHERE backend_type = 'client backend' AND application_name <> ''`)

	s.must(s.process.Process.Kill())
	for _, text := range backends {
		pid, err := strconv.Atoi(text)
		s.must(err)
		_ = syscall.Kill(pid, syscall.SIGKILL) // it may have ended already
	}
	<-s.ended
	s.process = nil
}
