//go:build unix

package signing

import (
	"os"
	"os/exec"
	"syscall"
)

// stopWithChildren makes the end of a command's context kill its children too. That takes a process group of its own,
// which could not read from a terminal, so with a terminal only the shell is killed.
func stopWithChildren(shell *exec.Cmd) {
	if terminal, err := os.Open("/dev/tty"); err == nil {
		_ = terminal.Close()
		return
	}
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	shell.Cancel = func() error { return syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) }
}
