//go:build !linux

package machines

import (
	"errors"
	"syscall"
)

func isolateThread() (int, error) { return 0, errors.ErrUnsupported }

func endsWithThread() *syscall.SysProcAttr { return nil }
