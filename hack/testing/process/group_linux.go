package process

import "syscall"

// ownGroup gives a process its own group, and ends the process if the test program is killed.
func ownGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
