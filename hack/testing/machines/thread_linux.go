package machines

import (
	"runtime"
	"syscall"
)

// The main thread cannot end before the process does, so it must never hold a namespace. This keeps other goroutines off it.
func init() { runtime.LockOSThread() }

// isolateThread moves the calling goroutine into a new network namespace until it returns, and reports the id of its thread.
func isolateThread() (int, error) {
	runtime.LockOSThread()
	return syscall.Gettid(), syscall.Unshare(syscall.CLONE_NEWNET)
}

// endsWithThread makes a process end with the thread that starts it.
func endsWithThread() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }
