//go:build !linux

package pgtest

import "syscall"

// endWithParent does nothing: the server keeps running if the test is killed.
func endWithParent(*syscall.SysProcAttr) {}
