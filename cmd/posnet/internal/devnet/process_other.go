//go:build !linux && !windows

package devnet

import "syscall"

// ChildAttributes puts nodes into a process group of their own, so that Ctrl-C reaches only the devnet, which stops them. If the
// devnet is killed, they keep running.
func ChildAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
