package devnet

import "syscall"

// ChildAttributes returns nil: nodes do not run on Windows.
func ChildAttributes() *syscall.SysProcAttr { return nil }
